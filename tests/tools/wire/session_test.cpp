#include <doctest/doctest.h>
#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

#include "reports/page/page.h"
#include "reports/run/text_run.h"
#include "reports/why/episode_history.h"
#include "sim/kernel/dice.h"
#include "tests/support/golden.h"
#include "tests/support/tools/wire/served_cluster.h"

namespace session_test {

using model::ErrorCode, sim::harm_index, sim::Verdict;
using tests::batch_with, tests::contents_of, tests::ServedCluster;

constexpr const char* kZombie =
    R"("faults": [{"at": "1.05s", "cut": [["b1"], ["b2", "b3", "controllers"]], "for": "20s"}])";
constexpr const char* kCrash = R"("faults": [{"at": "2.05s", "crash": "b1"}])";
constexpr const char* kPause = R"("faults": [{"at": "1s", "pause": "b2", "for": "4s"}])";

void write_steadily(ServedCluster& served, int records, std::int16_t acks) {
  for (int i = 0; i < records; ++i) {
    const std::int64_t next = served.now_ms() + 100;
    CHECK(served.write(1, batch_with({"secret " + std::to_string(i)}, served.now_ms()), acks).error_code ==
          ErrorCode::none);
    served.pass(next - served.now_ms());
  }
}

TEST_CASE("a zombie's records count as lost, although the application has ended before the election") {
  ServedCluster served(kZombie);
  served.pass(7'777);  // fault times count from the first write
  write_steadily(served, 31, 1);
  served.finish();
  CHECK((served.outcome.failing_loss == 20 && served.outcome.verdict == Verdict::not_met));
  CHECK(served.saved.find("secret") == std::string::npos);
  tests::check_golden("session.txt", reports::text_of_run(served.plan, served.outcome, {}));
}

TEST_CASE("an expectation allows a loss up to its limit") {
  for (const int most : {19, 20}) {
    ServedCluster served(fmt::format(R"({}, "expect": [{{"harm": "records_lost", "at_most": {}}}])", kZombie, most));
    write_steadily(served, 31, 1);
    served.finish();
    CHECK(served.outcome.verdict == (most == 20 ? Verdict::passed : Verdict::not_met));
  }
}

TEST_CASE("a regrouped retry is recognised by its content and timestamp") {
  ServedCluster served(kPause);
  served.write(1, batch_with({"a"}));
  served.pass(1'100);
  CHECK(served.write(1, batch_with({"b", "c"})).error_code == ErrorCode::request_timed_out);
  CHECK(served.write(1, batch_with({"d", "c", "e"})).base_offset == 3);
  CHECK(contents_of(served.read(1, 0).records) == contents_of(batch_with({"a", "b", "c", "d", "c", "e"})));
  served.finish();
  const sim::ProducerFigures& figures = served.outcome.impact.producers.at(0);
  CHECK((figures.sent == 5 && figures.acknowledged == 4 && figures.failed == 1 && figures.duplicated == 1));
}

TEST_CASE("a retry on a new connection is a duplicate without idempotence, or with a new producer epoch") {
  for (const int sequence : {-1, 0}) {
    ServedCluster served(kPause);
    served.read(1, 0);
    served.pass(1'100);
    served.patience_ms = 100;
    CHECK(served.write(1, batch_with({"a"}, 0, sequence)).error_code == ErrorCode::network_exception);
    served.pass(5'000);
    CHECK(served.write(1, batch_with({"a"}, 0, sequence, 1)).base_offset == 1);
    served.finish();
    const sim::ProducerFigures& figures = served.outcome.impact.producers.at(0);
    CHECK((figures.sent == 1 && figures.duplicated == 1));
  }
}

TEST_CASE("equal records are not called duplicates, and an idempotent retry is written once") {
  for (const bool is_idempotent : {false, true}) {
    ServedCluster served(std::string(kPause) + R"(, "expect": [{"harm": "records_duplicated", "at_most": 0}])");
    for (const int sequence : {0, 1, 2, 2}) {
      served.write(1, batch_with({"same"}, 0, is_idempotent ? sequence : -1));
      served.pass(600);
    }
    CHECK(served.read(1, 0).high_watermark == (is_idempotent ? 3 : 4));
    served.finish();
    CHECK(
        (served.outcome.impact.producers.at(0).sent == 3 && served.harms[harm_index("records_duplicated")].value == 0));
    CHECK(served.outcome.verdict == (is_idempotent ? Verdict::passed : Verdict::undecided));
  }
}

TEST_CASE("a timestamp or a steady pace shows a wait that no request shows") {
  struct Case {
    int records;
    std::int64_t age_ms, stopped_seconds;
  };
  for (const Case& one : {Case{1, 0, 0}, Case{1, 5'000, 5}, Case{1, 900'000, 0}, Case{21, 0, 14}}) {
    ServedCluster served(kCrash);
    write_steadily(served, one.records, -1);
    served.pass(14'000);
    CHECK(served.write(2, batch_with({"late"}, served.now_ms() - one.age_ms)).error_code == ErrorCode::none);
    served.finish();
    CHECK(served.harms[harm_index("writes_stopped_us")].value / 1'000'000 == one.stopped_seconds);
  }
}

TEST_CASE("a commit passes the records that its own group has not fetched") {
  ServedCluster served;
  write_steadily(served, 10, -1);
  served.commits("careful");
  served.read(1, 0);
  served.commit("careful", 10);
  served.client_id = "hasty";
  served.commits("hasty");
  served.read(1, 2, -1, 1);
  served.commit("hasty", 9);
  served.commit("hasty", 7);
  served.finish();
  CHECK(served.harms[harm_index("records_skipped")].value == 4);
}

TEST_CASE("a group waits while it replaces its member, but a new group has not waited") {
  for (const std::string next : {"old", "new"}) {
    ServedCluster served;
    served.commits("old");
    served.read(1, 0);
    served.pass(6'000);
    served.gateway.close(served.links.extract(1).mapped());
    write_steadily(served, 31, -1);
    served.commits(next);
    served.read(1, 0);
    served.finish();
    CHECK(served.harms[harm_index("reads_stopped_us")].value / 1'000'000 == (next == "old" ? 3 : 0));
  }
}

TEST_CASE("the total of a reader includes the records before its first fetch") {
  ServedCluster served;
  write_steadily(served, 10, -1);
  served.read(1, 6);
  served.read(1, 8);
  served.finish();
  const std::string text = reports::text_of_run(served.plan, served.outcome, {});
  CHECK(text.find("4 of 10 records fetched, 6 with the repeats") != std::string::npos);
}

TEST_CASE("a refused reader waits only while it keeps its connection") {
  for (const bool stays : {false, true}) {
    ServedCluster served;
    served.fetch_version = 10;
    REQUIRE(served.read(2, 0).error_code == ErrorCode::not_leader_or_follower);
    served.pass(6'000);  // a wait in the first seconds would count as the client's start
    if (!stays) served.gateway.close(served.link(2));
    write_steadily(served, 31, -1);
    served.read(1, 0);
    served.finish();
    CHECK(served.harms[harm_index("reads_stopped_us")].value / 1'000'000 == (stays ? 3 : 0));
  }
}

TEST_CASE("a failing command fails the session, and a session that tests nothing is vacuous") {
  const auto verdict = [](const char* faults, int records, int exit, std::int64_t behind_ms) {
    ServedCluster served(faults);
    write_steadily(served, records, 1);
    served.cluster.session().command_exit = exit;
    served.cluster.session().behind = model::milliseconds(behind_ms);
    served.finish();
    return served.outcome.verdict;
  };
  CHECK(verdict(kPause, 15, 0, 999) == Verdict::passed);
  CHECK(verdict(kPause, 15, 3, 0) == Verdict::not_met);
  CHECK(verdict(kPause, 15, 0, 1'000) == Verdict::undecided);
  CHECK(verdict(kPause, 5, 0, 0) == Verdict::undecided);
  CHECK(verdict("", 0, 0, 0) == Verdict::undecided);
}

TEST_CASE("the invariants about brokers cover real records") {
  ServedCluster served(std::string(kPause) + R"(, "defects": ["consumers-see-uncommitted"])");
  write_steadily(served, 15, 1);
  served.read(1, 0);
  served.finish();
  CHECK(served.outcome.verdict == Verdict::safety_violated);
}

TEST_CASE("a damaged session is refused, or its replay is noticed to differ") {
  ServedCluster served;
  write_steadily(served, 3, -1);
  served.read(1, 0);
  served.commit("g", 3);
  served.finish();
  const std::string& inputs = served.cluster.inputs().text();
  int refused = 0, different = 0;
  for (std::size_t i = 0; i < inputs.size(); ++i) {
    std::string text = served.saved;
    text[text.find(inputs) + i] = std::string_view("ABCf/").at(i % 5);
    const std::optional<sim::Plan> plan = tests::load_session(text).value;
    refused += plan ? 0 : 1;
    const sim::Outcome outcome = plan ? sim::run(*plan, {}) : served.outcome;
    if (outcome.fingerprint == served.outcome.fingerprint) continue;
    ++different;
    CHECK(outcome.verdict == Verdict::undecided);
  }
  CHECK((refused > 0 && different > 0));
}

std::string drawn_members(sim::Dice& dice) {
  constexpr std::array kFaults{R"("crash": "b{}")",
                               R"("pause": "b{}")",
                               R"("stop": "b{}")",
                               R"("power_loss": "b{}")",
                               R"("isolate": "b{}")",
                               R"("cut": [["b{}"], ["brokers"]])",
                               R"("cut": [["b{}"], ["application"]])",
                               R"("delay": [["b{}"], ["application"]], "by": "700ms")"};
  std::string faults;
  for (std::int64_t left = dice.range(1, 4); left > 0; --left) {
    const std::string_view fault = kFaults.at(dice.below(kFaults.size()));
    faults += fmt::format(R"({{"at": "{}ms", )", dice.range(0, 25'000));
    faults += fmt::format(fmt::runtime(fault), dice.range(1, 3));
    faults += fmt::format(R"(, "for": "{}s"}}{})", dice.range(1, 30), left > 1 ? "," : "");
  }
  constexpr std::array kReleases{R"("version": "4.4")", R"("version": "3.6")",
                                 R"("mode": "zookeeper", "version": "3.9")",
                                 R"("mode": "zookeeper", "version": "2.6")"};
  const std::string_view release = kReleases.at(dice.below(kReleases.size()));
  const bool has_modelled = dice.below(2) == 0;
  return fmt::format(R"("cluster": {{{}, "config": {{"unclean.leader.election.enable": true}},
      "racks": {{"a": [1], "b": [2, 3]}}, "latency": [{{"between": ["a", "b"], "takes": "2ms"}}]}},
      "clients": [{}], "faults": [{}])",
                     release, has_modelled ? R"({"producer": "p1", "rate": "2/s"}, {"consumer": "r1"})" : "", faults);
}

// Writes and reads for 40 s. After an error, it repeats the record at the next broker. Returns what was acknowledged.
std::vector<std::uint64_t> run_client(ServedCluster& served, std::int16_t acks) {
  std::vector<std::uint64_t> acknowledged;
  std::int64_t position = 0;
  for (int broker = 1; served.cluster.world().now() < sim::Time{40'000'000}; served.pass(300)) {
    const wire::Bytes batch = batch_with({"real " + std::to_string(acknowledged.size())}, served.now_ms());
    if (served.write(broker, batch, acks).error_code == ErrorCode::none) {
      acknowledged.push_back(contents_of(batch).at(0));
      position = std::max<std::int64_t>(served.read(broker, position).high_watermark, 0);
    } else {
      broker = broker % 3 + 1;
    }
  }
  return acknowledged;
}

// FENCEPOST_SESSIONS raises the number of sessions.
TEST_CASE("under drawn faults, the count of lost records equals the client's own") {
  const char* wanted = std::getenv("FENCEPOST_SESSIONS");
  std::int64_t all_lost = 0;
  for (std::uint64_t seed = 1; seed <= (wanted == nullptr ? 12 : std::stoul(wanted)); ++seed) {
    sim::Dice dice(sim::mix(seed));
    ServedCluster served(drawn_members(dice));
    INFO("seed " << seed << ": " << served.scenario);
    served.produce_version = 8;
    served.fetch_version = 11;
    served.pass(dice.range(0, 9'000));
    const std::vector<std::uint64_t> acknowledged = run_client(served, seed % 3 == 0 ? -1 : 1);
    served.pass(100'000);
    served.links.clear();
    const auto stored = contents_of(served.read(number(served.cluster.world().partition_state({})->leader), 0).records);
    served.finish();
    const std::int64_t lost =
        std::ranges::count_if(acknowledged, [&](auto one) { return !std::ranges::contains(stored, one); });
    all_lost += lost;
    CHECK(served.outcome.impact.producers.back().lost == lost);
    CHECK(served.outcome.impact.producers.back().acknowledged == std::ssize(acknowledged));
    CHECK_MESSAGE(!sim::ends_with_breach(served.plan, served.outcome),
                  reports::text_of_run(served.plan, served.outcome, {}));
    if (seed % 4 != 0) continue;
    const reports::Page page = reports::page_of(served.plan, "");
    CHECK(page.outcome.fingerprint == served.outcome.fingerprint);
    for (const sim::Episode& episode : page.outcome.impact.episodes)
      CHECK(!reports::text_of_episode(served.plan, page.outcome, episode, 100, "").empty());
  }
  CHECK(all_lost > 0);
}

}  // namespace session_test
