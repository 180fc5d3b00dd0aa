#include <doctest/doctest.h>
#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <set>
#include <string>
#include <vector>

#include "reports/story/narrate.h"
#include "reports/text/words.h"
#include "scenarios/loader.h"
#include "sim/run/story_facts.h"
#include "sim/search/draw.h"
#include "tests/support/golden.h"

namespace plain_story_test {

using reports::Line;
using Lines = std::vector<Line>;

namespace {

std::vector<std::string> scenarios_in(const std::vector<std::string>& folders) {
  std::vector<std::string> paths;
  for (const std::string& folder : folders) {
    for (const auto& entry : std::filesystem::directory_iterator(folder)) {
      if (entry.path().extension() == ".json") paths.push_back(entry.path().string());
    }
  }
  std::ranges::sort(paths);
  return paths;
}

sim::Plan plan_at(const std::string& path) {
  auto loaded = scenarios::load_scenario_file(path);
  REQUIRE(loaded.ok());
  return loaded.value.value_or(sim::Plan());
}

sim::Plan plan_from(const std::string& text) {
  auto loaded = scenarios::load_scenario("test.json", text);
  REQUIRE(loaded.ok());
  return loaded.value.value_or(sim::Plan());
}

sim::Plan library_plan(const std::string& name) { return plan_at("scenarios/library/" + name + ".json"); }

Lines story_of(const sim::Plan& plan) { return reports::narrate(plan, sim::run_for_story(plan)); }

bool has(std::string_view text, std::string_view part) { return text.find(part) != std::string_view::npos; }

Lines lines_with(Lines lines, std::string_view words) {
  std::erase_if(lines, [&](const Line& line) { return !has(line.what + " -- " + line.why, words); });
  return lines;
}

// What is wrong with the plain form of the line; empty if nothing is.
std::string flaw_of(const Line& line, const sim::Plan& plan) {
  const auto& [sentence, stress, label] = line.plain;
  if (sentence.size() < 10 || sentence.size() > reports::kLongestSentence) return "the length of the sentence";
  if (label.empty() || label.size() > reports::kLongestLabel || label.ends_with("…")) return "the length of the label";
  if (!sentence.ends_with('.') || label.ends_with('.')) return "the full stop";
  if (!has(sentence, stress)) return "the stress";
  // The statement of an invariant may have any character.
  std::string own = sentence.substr(0, sentence.find(" It demands")) + " | " + label;
  while (has(own, "__consumer_offsets"))
    own.replace(own.find(model::kOffsetsTopic), model::kOffsetsTopic.size(), "offsets");
  for (const char* mark :
       {"<", ">", "[", "]", "*", "{", "·", "×", "_", "  ", " ,", " .", "..", "until 1", " isr ", " isr.", "none "}) {
    if (has(own, mark)) return fmt::format("\"{}\"", mark);
  }
  for (const char* word : {"the ", "a ", "one ", "two ", "three ", "ten ", "it ", "they "}) {
    if (own.starts_with(word) || has(own, std::string(". ") + word)) return "a capital letter";
  }
  const model::ClusterConfig& config = plan.config;
  const bool is_alone = config.partitions.size() == 1 && config.other_partitions.count == 0;
  return is_alone && has(own, config.name_of(model::partition_id(0))) ? "the name of the only partition" : "";
}

std::size_t check_form(const sim::Plan& plan) {
  const Lines lines = story_of(plan);
  for (const Line& line : lines) {
    INFO(line.what << " / " << line.plain.sentence << " / " << line.plain.label);
    CHECK(flaw_of(line, plan) == "");
  }
  return lines.size();
}

std::string plain_text(const Lines& lines) {
  std::string text;
  for (const Line& line : lines) {
    std::string sentence = line.plain.sentence;
    const std::string& stress = line.plain.stress;
    if (!stress.empty()) sentence.replace(sentence.find(stress), stress.size(), "*" + stress + "*");
    text += fmt::format("{:>8}  {}\n          {}\n", reports::seconds_text(line.at.us), line.plain.label, sentence);
  }
  return text;
}

// Three brokers, of which b2 leads t-0.
sim::Plan small_plan(std::string_view clients, std::string_view faults, std::string_view mode = "zookeeper") {
  return plan_from(fmt::format(
      R"({{"cluster": {{"mode": "{}", "version": "3.9", "brokers": 3, "topics": {{"t": {{"partitions": [[2, 3, 1]]}}}}}},
           "clients": [{}], "faults": [{}], "until": "70s"}})",
      mode, clients, faults));
}

constexpr std::string_view kReader = R"({"consumer": "r", "topic": "t", "props": {"auto.offset.reset": "earliest"}})";

}  // namespace

TEST_CASE("every line of the library, the history and the lessons has a well-formed sentence and label") {
  std::size_t lines = 0;
  for (const std::string& path : scenarios_in({"scenarios/library", "scenarios/history", "scenarios/lessons"})) {
    INFO(path);
    lines += check_form(plan_at(path));
  }
  CHECK(lines > 2'000);
}

TEST_CASE("every line of a run with random faults has a well-formed sentence and label") {
  std::size_t lines = 0;
  for (const std::string& path : scenarios_in({"tests/random"})) {
    const sim::Plan plan = plan_at(path);
    for (std::uint64_t seed = 1; seed <= 4; ++seed) {
      INFO(path << " seed " << seed);
      lines += check_form(sim::with_drawn_faults(plan, seed, {.faults_min = 4, .faults_max = 8}));
    }
  }
  CHECK(lines > 1'000);
}

TEST_CASE("sentences count many brokers and shorten long names") {
  const std::string topic(249, 't'), client(64, 'p');
  for (const char* mode : {"zookeeper", "kraft"}) {
    INFO(mode);
    const sim::Plan plan = plan_from(fmt::format(
        R"({{"cluster": {{"mode": "{0}", "brokers": 30, "topics": {{"{1}": {{"partitions": 40, "replicas": 3}}}}}},
             "clients": [{{"producer": "{2}", "topic": "{1}", "acks": 1, "rate": "5/s", "count": 200}},
                         {{"consumer": "r{3}", "topic": "{1}"}}],
             "faults": [{{"at": "2s", "pause": "b2", "for": "22s"}}, {{"at": "3s", "cut": [["{2}"], ["b4", "b5"]]}},
                        {{"at": "30s", "power_loss": "brokers", "for": "2s"}}], "until": "60s"}})",
        mode, topic, client, client.substr(1)));
    CHECK(check_form(plan) > 10);
    CHECK(lines_with(story_of(plan), "power loss of").at(0).plain.sentence.starts_with("30 brokers lose power."));
  }
}

TEST_CASE("plain stories read as they did before") {
  for (const std::string name : {"zombie-leader", "zombie-controller", "outside-the-isr", "all-isr-die-unclean",
                                 "quorum-shorter-log", "kraft-leader-dies", "tokyo-follower-dies"}) {
    tests::check_golden("plain_" + name + ".txt", plain_text(story_of(library_plan(name))));
  }
}

TEST_CASE("a sentence is the same whether the run ends soon after it or goes on") {
  std::size_t compared = 0;
  for (const char* name : {"zombie-leader", "zombie-controller", "failed-but-written", "quorum-majority-dies",
                           "quorum-shorter-log", "min-insync-blocks", "leader-cut-from-zookeeper", "boot-together"}) {
    sim::Plan plan = library_plan(name);
    const Lines whole = story_of(plan);
    for (std::size_t i = 0; i < whole.size(); ++i) {
      if (whole[i].at < sim::Time{0}) continue;
      INFO(name << ": " << whole[i].plain.sentence);
      plan.until = whole[i].at + model::milliseconds(101);
      const auto is_it = [&](const Line& line) {
        return line.at == whole[i].at && line.plain.sentence == whole[i].plain.sentence;
      };
      CHECK(std::ranges::any_of(story_of(plan), is_it));
      ++compared;
    }
  }
  CHECK(compared > 50);
}

TEST_CASE("a truncation is said to lose acknowledged records only if they were among the truncated ones") {
  sim::RunOptions all;
  all.keep_facts = all.keep_record_facts = true;
  std::size_t claims = 0;
  for (const char* name : {"zombie-leader", "all-isr-die-unclean", "leader-cut-from-zookeeper", "acks-compared",
                           "zombie-controller", "logs-part-and-meet", "unclean-by-hand"}) {
    const sim::Plan plan = library_plan(name);
    const sim::Outcome outcome = sim::run(plan, all);
    for (const Line& line : lines_with(reports::narrate(plan, outcome, reports::Telling::in_full), "truncates")) {
      const auto* cut = std::get_if<model::Truncated>(&outcome.facts[line.facts.front()].fact);
      if (cut == nullptr) continue;
      std::set<std::pair<model::NodeId, std::int32_t>> acknowledged_there;
      std::int64_t lost = 0;
      for (const sim::RecordedFact& told : outcome.facts) {
        if (told.at > line.at) break;
        if (const auto* f = std::get_if<model::RecordsAcknowledged>(&told.fact)) {
          for (std::int32_t i = 0; i < f->count; ++i) {
            const model::Offset offset = f->base_offset + i;
            const bool is_there = f->partition == cut->partition && offset >= cut->to && offset < cut->from;
            if (is_there) acknowledged_there.insert({told.node, f->first_value + i});
          }
        } else if (const auto* gone = std::get_if<model::RecordLost>(&told.fact)) {
          for (std::int32_t i = 0; i < gone->count; ++i) {
            if (acknowledged_there.contains({gone->producer, gone->first_value + i})) ++lost;
          }
        }
      }
      if (!has(line.why, "acknowledged")) continue;
      INFO(name << ": " << line.what << " -- " << line.why);
      const std::string number = reports::grouped(static_cast<std::uint64_t>(lost));
      CHECK((lost == cut->from - cut->to ? !has(line.why, "of them w") || line.why.starts_with("all")
                                         : line.why.starts_with(number + " of them")));
      ++claims;
    }
  }
  CHECK(claims >= 4);
}

TEST_CASE("a leader that wakes up is told to believe that it leads and to acknowledge writes, and then to step down") {
  const Lines lines = story_of(library_plan("zombie-leader"));
  CHECK(lines_with(lines, "still believes that it leads, acknowledges writes -- b3 leads").size() == 1);
  CHECK(lines_with(lines, "learns that b3 leads in leader epoch 1").size() == 1);
  CHECK(lines_with(lines, "b2 is paused and lost its session").size() == 1);
  CHECK(lines_with(lines, "dead").empty());
  CHECK(
      lines_with(lines, "truncates 1,102 uncommitted records to offset 450 -- all of them were acknowledged").size() ==
      1);
  CHECK(lines_with(lines, "b2 has just truncated them").size() == 1);
  CHECK(lines_with(story_of(library_plan("preferred-leader-by-hand")), "still believes").empty());
}

TEST_CASE("only a broker whose process has ended is called dead") {
  const auto reason = [](std::string_view fault) {
    return lines_with(story_of(small_plan("", fault)), "leader b3").at(0).why;
  };
  CHECK(reason(R"({"at": "5s", "crash": "b2"})") == "b2 is dead");
  CHECK(reason(R"({"at": "5s", "pause": "b2"})") == "b2 is paused and lost its session");
  CHECK(reason(R"({"at": "5s", "cut": [["b2"], ["zookeeper"]]})") == "b2 lost its session");
}

TEST_CASE("the end of a fault is not called a fault") {
  std::string column;
  const sim::Plan plan = small_plan("", R"({"at": "1s", "pause": "b2", "for": "100ms"}, {"at": "2s", "pause": "b2"},
      {"at": "2100ms", "resume": "b2"}, {"at": "3s", "cut": [["b2"], ["b3"]]}, {"at": "3100ms", "heal": "all"},
      {"at": "4s", "slow_disk": "b1", "by": "1ms", "for": "1s"})");
  for (const Line& line : story_of(plan)) {
    if (line.at >= sim::Time{0}) column += line.who + " ";
  }
  CHECK(column == "FAULT CLEAR FAULT CLEAR FAULT CLEAR FAULT CLEAR ");
}

TEST_CASE("a slow or late producer causes no line about a wait, and an outage causes one") {
  const std::string slow = fmt::format(R"({{"producer": "p", "topic": "t", "rate": "1/s", "count": 65}}, {})", kReader);
  const std::string late = fmt::format(R"({{"producer": "p", "topic": "t", "rate": "9/s", "count": 9}},
      {{"producer": "q", "topic": "t", "rate": "9/s", "count": 9, "start": "20s"}}, {})",
                                       kReader);
  const std::string lingering = fmt::format(
      R"({{"producer": "p", "topic": "t", "rate": "9/s", "count": 300, "props": {{"linger.ms": 3000}}}}, {})", kReader);
  for (const std::string& clients : {slow, late, lingering}) {
    INFO(clients);
    CHECK(lines_with(story_of(small_plan(clients, "")), "resume").empty());
    CHECK(lines_with(story_of(small_plan(clients, "")), "catch up").empty());
  }
  const Lines outage = story_of(small_plan(slow, R"({"at": "10s", "crash": "b2"})"));
  CHECK(lines_with(outage, "writes ").size() == 1);
  CHECK(lines_with(outage, "reads resume").size() == 1);
}

TEST_CASE("short stalls that follow each other are one line") {
  const Lines lines = story_of(small_plan(R"({"producer": "p", "topic": "t", "rate": "20/s", "count": 900})",
                                          R"({"at": "5s", "delay": [["b3"], ["b2"]], "by": "900ms", "for": "30s"})"));
  CHECK(lines_with(lines, "writes ").size() == 1);
  CHECK(lines_with(lines, "writes catch up after being slow for 3").size() == 1);
}

TEST_CASE("a consumer that starts behind says how long the backlog took") {
  const auto backlogs = [](int records) {
    const std::string clients = fmt::format(R"({{"producer": "p", "topic": "t", "rate": "9/s", "count": {}}},
        {{"consumer": "r", "topic": "t", "start": "9s", "props": {{"auto.offset.reset": "earliest"}}}})",
                                            records);
    return lines_with(story_of(small_plan(clients, "")), "backlog");
  };
  CHECK(backlogs(4).empty());
  const Lines lines = backlogs(15);
  REQUIRE(lines.size() == 1);
  CHECK(lines[0].what.starts_with("t-0 has read its backlog of 15 records from b2 in "));
}

TEST_CASE("a live broker outside the ISR is said to be passed over") {
  const Lines elected = lines_with(story_of(library_plan("outside-the-isr")), "passed over");
  REQUIRE(elected.size() == 1);
  CHECK(elected[0].why == "b3 is dead, b2 is passed over: not in the isr");
  CHECK(!lines_with(story_of(library_plan("all-isr-die-clean")), "passed over").empty());
  CHECK(lines_with(story_of(library_plan("leader-crash")), "passed over").empty());
}

TEST_CASE("a candidate says why it stands") {
  const auto says = [](const char* name, std::string_view words) {
    return !lines_with(story_of(library_plan(name)), words).empty();
  };
  CHECK(says("quorum-first-election", "the new quorum had no leader"));
  CHECK(says("quorum-first-election", "candidate, epoch 2 -- fetch timeout: no answer from c2 for 2 s"));
  CHECK(says("quorum-leader-hands-over", "candidate, epoch 2 -- c1 has resigned"));
  CHECK(says("quorum-shorter-log", "candidate, epoch 3 -- election timeout: it knows no leader"));
  CHECK(says("quorum-split-vote", "-- no majority in epoch 2"));
  CHECK(says("quorum-leader-cut-off", "-- election timeout: no successor since it resigned"));
  const Lines asking = lines_with(story_of(library_plan("pre-vote-protects-leader")), "asks for pre-votes");
  CHECK(asking.at(0).why == "fetch timeout: no answer from c1 for 2 s");
  const sim::Plan newer = plan_from(R"({"cluster": {"mode": "kraft", "version": "4.0", "brokers": 1, "controllers": 3},
                                  "faults": [{"at": "5s", "crash": "controller"}], "until": "15s"})");
  CHECK(!lines_with(story_of(newer), "-- a majority granted its pre-vote").empty());
}

}  // namespace plain_story_test
