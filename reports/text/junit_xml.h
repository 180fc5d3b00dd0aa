// The JUnit XML that GitLab and Jenkins read. The writer escapes all texts, and counts the cases.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace reports {

enum class JunitResult : std::uint8_t { passed, failure, error, skipped };

// Readers tell cases apart by `classname` and `name`.
struct JunitCase {
  std::string classname, name, file;
  std::int32_t line = 1;  // a lower number is written as 1
  JunitResult result = JunitResult::passed;
  std::string type = {};     // of a failure or an error
  std::string message = {};  // of every result except `passed`
  std::string details = {};  // of a failure or an error
  std::string output = {};
};

struct JunitSuite {
  std::string name;
  std::vector<JunitCase> cases = {};
  std::vector<std::pair<std::string, std::string>> properties = {};
};

std::string junit_xml(const std::vector<JunitSuite>& suites);

}  // namespace reports
