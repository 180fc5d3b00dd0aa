#include "sim/run/story_facts.h"

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <string>
#include <vector>

#include "reports/story/narrate.h"
#include "scenarios/loader.h"
#include "tests/support/sim/sizes.h"

namespace story_facts_test {

namespace {

std::vector<std::string> library() {
  std::vector<std::string> paths;
  for (const auto& entry : std::filesystem::directory_iterator("scenarios/library")) {
    if (entry.path().extension() == ".json") paths.push_back(entry.path().string());
  }
  std::sort(paths.begin(), paths.end());
  return paths;
}

std::string text_of(const std::vector<reports::Line>& lines) {
  std::string text;
  for (const reports::Line& line : lines) {
    text += fmt::format("{} {}: {} ({})\n", line.at.us, line.who, line.what, line.why);
  }
  return text;
}

}  // namespace

TEST_CASE("the facts that are kept for a story tell the same story as all of them" * doctest::test_suite("long")) {
  sim::RunOptions all;
  all.keep_facts = all.keep_record_facts = true;
  std::size_t kept = 0, told = 0;
  for (const std::string& path : library()) {
    auto loaded = scenarios::load_scenario_file(path);
    REQUIRE(loaded.ok());
    for (std::uint64_t seed = 1; seed <= 3; ++seed) {
      INFO(path << " seed " << seed);
      loaded.value->seed = seed;
      const sim::Outcome whole = sim::run(*loaded.value, all), story = sim::run_for_story(*loaded.value);
      CHECK(story.fingerprint == whole.fingerprint);
      CHECK(text_of(reports::narrate(*loaded.value, story)) == text_of(reports::narrate(*loaded.value, whole)));
      kept += story.facts.size();
      told += whole.facts.size();
    }
  }
  CHECK(kept < told / 10);
}

TEST_CASE("what is kept for a story does not grow while nothing happens") {
  for (const char* mode : {"zookeeper", "kraft"}) {
    INFO(mode);
    const auto kept = [&](int seconds) { return sim::run_for_story(tests::quiet_plan(2, seconds, mode)).facts.size(); };
    const std::size_t usual = kept(20);
    CHECK(usual > 10);
    CHECK(kept(200) <= usual + 2);
  }
}

}  // namespace story_facts_test
