#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <vector>

#include "reports/conform/outcome_words.h"
#include "reports/text/escape.h"
#include "reports/text/words.h"
#include "tools/rehearse/report/play.h"

namespace reports {
namespace {

constexpr std::size_t kJunitColumns = 100;

struct PlayCase {
  std::string name;
  std::int32_t line = 1;
  std::string_view element;  // "failure", "error" or "skipped"; empty: the case passed
  std::string type, message, output;
};

PlayCase case_of_verdict(const Play& play) {
  PlayCase row{"verdict",
               1,
               "error",
               std::string(name_of(play.verdict)),
               joined(play.reasons, "; "),
               text_of_play(play, false, kJunitColumns)};
  if (play.verdict == PlayVerdict::agrees) row.element = "";
  if (play.is_skipped) row.element = "skipped";
  if (play.verdict == PlayVerdict::ready) {
    row.element = "skipped";
    row.message = conclusion_of(play);
  }
  if (play.verdict == PlayVerdict::differs && play.review && play.preparation) {
    row.element = "failure";
    row.message =
        first_outcome_difference(play.review->conformance.outcome, play.preparation->written.config).value_or("");
  }
  return row;
}

std::vector<PlayCase> cases_of_play(const Play& play) {
  std::vector<PlayCase> cases{case_of_verdict(play)};
  if (!play.review || !play.preparation) return cases;
  for (std::size_t i = 0; i < play.review->expectations.size(); ++i) {
    const sim::CheckedExpectation& checked = play.review->expectations[i];
    const sim::Expectation& written = play.preparation->written.expectations[i];
    const bool is_met = checked.result == sim::Shown::met || checked.result == sim::Shown::met_at_another_time;
    const std::string_view element = is_met ? "" : checked.result == sim::Shown::not_met ? "failure" : "skipped";
    const std::string message =
        std::string(words_of(checked.result)) + (checked.detail.empty() ? "" : ": " + checked.detail);
    cases.push_back({written.text, std::max(written.line, 1), element, "expectation", message, message});
  }
  return cases;
}

std::string counts_of_cases(const std::vector<PlayCase>& cases) {
  const auto count = [&](std::string_view element) { return std::ranges::count(cases, element, &PlayCase::element); };
  return fmt::format(R"(tests="{}" failures="{}" errors="{}" skipped="{}")", cases.size(), count("failure"),
                     count("error"), count("skipped"));
}

// Readers tell cases apart by classname and name, so each repetition of a scenario is named after its folder.
std::string xml_of_case(const Play& play, const PlayCase& row) {
  std::string xml = fmt::format("    <testcase classname=\"{}\" name=\"{}\" file=\"{}\" line=\"{}\">\n",
                                xml_attribute(play.folder.empty() ? play.file : play.folder), xml_attribute(row.name),
                                xml_attribute(play.file), row.line);
  if (row.element == "skipped") {
    xml += fmt::format("      <skipped message=\"{}\"/>\n", xml_attribute(row.message));
  } else if (!row.element.empty()) {
    xml += fmt::format("      <{0} type=\"{1}\" message=\"{2}\">{3}</{0}>\n", row.element, row.type,
                       xml_attribute(row.message), xml_text(row.message));
  }
  return xml + fmt::format("      <system-out>{}</system-out>\n    </testcase>\n", xml_text(row.output));
}

}  // namespace

std::string junit_of_plays(const std::vector<Play>& plays) {
  std::vector<PlayCase> all;
  std::string suites;
  for (const Play& play : plays) {
    const std::vector<PlayCase> cases = cases_of_play(play);
    suites += fmt::format("  <testsuite name=\"{}\" {}>\n", xml_attribute(play.file), counts_of_cases(cases));
    for (const PlayCase& row : cases) suites += xml_of_case(play, row);
    suites += "  </testsuite>\n";
    all.insert(all.end(), cases.begin(), cases.end());
  }
  return fmt::format(
      "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites name=\"fencepost\" {}>\n{}</testsuites>\n",
      counts_of_cases(all), suites);
}

}  // namespace reports
