#include "reports/text/junit_xml.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "reports/text/escape.h"

namespace reports {
namespace {

std::string junit_counts(std::span<const JunitSuite> suites) {
  std::vector<JunitResult> results;
  for (const JunitSuite& suite : suites) {
    for (const JunitCase& row : suite.cases) results.push_back(row.result);
  }
  const auto count = [&](JunitResult result) { return std::ranges::count(results, result); };
  return fmt::format(R"(tests="{}" failures="{}" errors="{}" skipped="{}")", results.size(),
                     count(JunitResult::failure), count(JunitResult::error), count(JunitResult::skipped));
}

std::string xml_of_case(const JunitCase& row) {
  std::string xml =
      fmt::format("    <testcase classname=\"{}\" name=\"{}\" file=\"{}\" line=\"{}\">\n", xml_attribute(row.classname),
                  xml_attribute(row.name), xml_attribute(row.file), std::max(row.line, 1));
  if (row.result == JunitResult::skipped) {
    xml += fmt::format("      <skipped message=\"{}\"/>\n", xml_attribute(row.message));
  } else if (row.result != JunitResult::passed) {
    xml += fmt::format("      <{0} type=\"{1}\" message=\"{2}\">{3}</{0}>\n",
                       row.result == JunitResult::error ? "error" : "failure", xml_attribute(row.type),
                       xml_attribute(row.message), xml_text(row.details));
  }
  if (!row.output.empty()) xml += fmt::format("      <system-out>{}</system-out>\n", xml_text(row.output));
  return xml + "    </testcase>\n";
}

std::string xml_of_suite(const JunitSuite& suite) {
  std::string xml = fmt::format("  <testsuite name=\"{}\" {}>\n", xml_attribute(suite.name), junit_counts({&suite, 1}));
  if (!suite.properties.empty()) {
    xml += "    <properties>\n";
    for (const auto& [name, value] : suite.properties)
      xml += fmt::format("      <property name=\"{}\" value=\"{}\"/>\n", xml_attribute(name), xml_attribute(value));
    xml += "    </properties>\n";
  }
  for (const JunitCase& row : suite.cases) xml += xml_of_case(row);
  return xml + "  </testsuite>\n";
}

}  // namespace

std::string junit_xml(const std::vector<JunitSuite>& suites) {
  std::string xml = fmt::format("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites name=\"fencepost\" {}>\n",
                                junit_counts(suites));
  for (const JunitSuite& suite : suites) xml += xml_of_suite(suite);
  return xml + "</testsuites>\n";
}

}  // namespace reports
