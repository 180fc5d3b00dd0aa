#include "sim/run/application_checks.h"

#include <doctest/doctest.h>
#include <fmt/format.h>

#include "tests/support/tools/wire/served_cluster.h"

namespace application_checks_test {

using model::ErrorCode, sim::CheckState, sim::harm_index, sim::Verdict;
using tests::batch_with, tests::ServedCluster;

constexpr const char* kPause = R"("faults": [{"at": "1s", "pause": "b2", "for": "4s"}])";

void write_numbers(ServedCluster& served, int records, std::int64_t gap_ms = 100) {
  for (int i = 0; i < records; ++i) {
    REQUIRE(served.write(1, batch_with({std::to_string(served.requests)}, served.now_ms())).error_code ==
            ErrorCode::none);
    served.pass(gap_ms);
  }
}

// The leader appends a, b and c with the timestamp 5, but answers with an error.
void time_out(ServedCluster& served, int sequence) {
  served.cluster.session().is_strict = true;
  served.read(1, 0);
  served.pass(1'100);
  REQUIRE(served.write(1, batch_with({"a", "b", "c"}, 5, sequence)).error_code == ErrorCode::request_timed_out);
}

TEST_CASE("single records are recognised in the regrouped batches of a new producer epoch") {
  ServedCluster served(kPause);
  time_out(served, 0);
  served.write(1, batch_with({"b"}, 5, 0, 1));
  served.write(1, batch_with({"c", "d"}, 5, 1, 1));
  served.finish();
  CHECK(served.harms[harm_index("records_duplicated")] == sim::exactly(2));
  CHECK(served.outcome.impact.producers.at(0).sent == 4);
  CHECK(check_of(served, "abandoned").amount == 1);
}

TEST_CASE("a client may repeat a record whose acknowledgement came after its timeout") {
  ServedCluster served(kPause);
  served.read(1, 0);
  served.pass(3'000);
  REQUIRE(served.write(1, batch_with({"a"}, 5, 0)).error_code == ErrorCode::none);
  served.write(1, batch_with({"a"}, 5, 0, 1));
  served.finish();
  CHECK(served.harms[harm_index("records_duplicated")] == sim::exactly(1));
}

TEST_CASE("a retry under a new producer id is a duplicate, but the output of a restarted process is not") {
  for (const bool is_killed : {false, true}) {
    ServedCluster served(kPause);
    time_out(served, 0);
    if (is_killed) served.gateway.on_process_end(false);
    wire::Bytes batch = batch_with({"a", "b", "c"}, 5, 0);
    wire::overwrite_integer(batch, 43, 8, 8);
    wire::seal_batch(batch);
    served.write(1, batch);
    served.finish();
    CHECK(check_of(served, "duplicated").amount == (is_killed ? 0 : 3));
    CHECK(check_of(served, "abandoned").amount == 0);
  }
}

TEST_CASE("a record with a new timestamp is only named, and without idempotence the wire cannot tell who sent it") {
  for (const int sequence : {0, -1}) {
    ServedCluster served(kPause);
    time_out(served, sequence);
    served.write(1, batch_with({"a", "b", "c"}, 6, sequence, 1));
    served.finish();
    CHECK(served.outcome.verdict == Verdict::passed);
    CHECK(served.outcome.impact.application.stored_twice == 3);
    CHECK(check_of(served, "duplicated").state == (sequence == 0 ? CheckState::held : CheckState::undecided));
  }
}

TEST_CASE("a later sequence acknowledges the records that the leader had appended") {
  ServedCluster served(kPause);
  time_out(served, 0);
  served.write(1, batch_with({"d"}, 5, 3));
  served.finish();
  CHECK(served.outcome.impact.producers.at(0).acknowledged == 4);
  CHECK(served.outcome.verdict == Verdict::passed);
}

TEST_CASE("a broken check fails only a strict session, and only beyond what an expectation allows") {
  const auto verdict = [](bool is_strict, int most) {
    ServedCluster served(
        kPause +
        (most == 0 ? "" : fmt::format(R"(, "expect": [{{"harm": "records_duplicated", "at_most": {}}}])", most)));
    time_out(served, -1);
    served.write(1, batch_with({"a", "b", "c"}, 5));
    served.cluster.session().is_strict = is_strict;
    served.finish();
    return served.outcome.verdict;
  };
  CHECK(verdict(false, 0) == Verdict::passed);
  CHECK(verdict(true, 0) == Verdict::not_met);
  CHECK(verdict(true, 2) == Verdict::not_met);
  CHECK(verdict(true, 3) == Verdict::passed);
}

TEST_CASE("only a command that reports success abandons its last records") {
  for (const bool succeeds : {false, true}) {
    ServedCluster served(kPause);
    time_out(served, 0);
    served.cluster.session().name = "job";
    served.cluster.session().command_stop = sim::CommandStop::stopped;
    if (succeeds) served.cluster.session().command_exit = 0;
    served.finish();
    CHECK(check_of(served, "abandoned").state == (succeeds ? CheckState::broken : CheckState::undecided));
  }
}

TEST_CASE("a short delivery timeout does not shorten a stall, and a slow writer's stall has two bounds") {
  for (const bool is_steady : {true, false}) {
    ServedCluster served(R"("faults": [{"at": "2.05s", "crash": "b1"}])");
    write_numbers(served, is_steady ? 21 : 1, is_steady ? 98 : 2'100);
    served.pass(12'000);
    served.write(2, batch_with({"late"}, served.now_ms() - 3'000));
    served.finish();
    const sim::Measure stall = served.harms[harm_index("writes_stopped_us")];
    CHECK(stall.is_exact() == is_steady);
    CHECK(check_limit(stall, 0, 6'000'000) == (is_steady ? CheckState::broken : CheckState::undecided));
    CHECK(check_limit(stall, 0, 15'000'000) == CheckState::held);
    CHECK(check_of(served, "abandoned").state == CheckState::undecided);
  }
}

TEST_CASE("a reader that has stopped asking waits only as a member of a group") {
  for (const bool is_member : {false, true}) {
    ServedCluster served;
    if (is_member) served.try_to_ask(3, wire::HeartbeatRequest{"g"}, 3);
    served.read(1, 0);
    write_numbers(served, 80);
    served.finish();
    CHECK((served.harms[harm_index("reads_stopped_us")].value > 0) == is_member);
  }
}

TEST_CASE("a group that begins again at the end skips records although its commit stands still") {
  ServedCluster served;
  write_numbers(served, 2);
  served.commits("g");
  served.read(1, 0);
  write_numbers(served, 8);
  served.commit("g", 0);
  served.read(1, 10);
  served.try_to_ask(3, wire::LeaveGroupRequest{"g", {{"m"}}}, 3);
  served.read(1, 0);  // a tool with the same client.id
  served.finish();
  CHECK(served.harms[harm_index("records_skipped")] == sim::Measure{8, sim::Doubt::inside_application, 10});
  CHECK(served.outcome.impact.application.jumped_to_end);
}

TEST_CASE("a last commit that goes back is no advance, unless the group was reset") {
  enum class Sequel : std::uint8_t { none, seek, reset_by_operator, new_commit };
  for (const Sequel sequel : {Sequel::none, Sequel::seek, Sequel::reset_by_operator, Sequel::new_commit}) {
    ServedCluster served;
    served.cluster.session().is_strict = true;
    write_numbers(served, 6);
    served.commits("g");
    served.read(1, 0);
    served.commit("g", 6);
    served.read(1, 6);
    if (sequel == Sequel::seek) served.read(1, 1);
    if (sequel == Sequel::reset_by_operator) served.try_to_ask(3, wire::LeaveGroupRequest{"g", {{"m"}}}, 3);
    served.commit("g", 2);
    if (sequel == Sequel::new_commit) served.commit("g", 6);
    served.finish();
    CAPTURE(static_cast<int>(sequel));
    CHECK(check_of(served, "commits").state == (sequel == Sequel::none ? CheckState::broken : CheckState::held));
    CHECK(check_of(served, "commits").amount == (sequel == Sequel::none ? 4 : 0));
    CHECK(prevents_pass(check_of(served, "commits")) == (sequel == Sequel::none));
    CHECK(check_of(served, "commits").reason.starts_with("the last commit went back") == (sequel == Sequel::none));
  }
}

TEST_CASE("commits stand still if generations fetch the same records, or if they end with a fault") {
  for (const bool rejoins : {false, true}) {
    for (const bool recovers : {false, true}) {
      ServedCluster served(kPause);
      write_numbers(served, 1);
      served.commits("g");
      served.read(1, 0);
      served.commit("g", 1);
      served.pass(6'000);
      write_numbers(served, 5);
      for (int generation = 0; generation < 2; ++generation) {
        served.commits("g");
        served.read(1, 1);
        served.pass(rejoins ? 3'000 : 6'000);
        if (rejoins) served.try_to_ask(3, wire::LeaveGroupRequest{"g", {{"m"}}}, 3);
      }
      if (recovers) served.commit("g", 6);
      served.finish();
      CHECK(check_of(served, "commits").state == (recovers ? CheckState::held : CheckState::broken));
    }
  }
}

TEST_CASE("a fault of a broker without the application's partitions tests nothing") {
  for (const int broker : {2, 3}) {
    ServedCluster served(fmt::format(R"("cluster": {{"topics": {{"t": {{"partitions": [[1, 2]]}}}}}},
        "faults": [{{"at": "1s", "pause": "b{}", "for": "2s"}}])",
                                     broker));
    write_numbers(served, 30);
    served.finish();
    CHECK(served.outcome.verdict == (broker == 2 ? Verdict::passed : Verdict::undecided));
  }
}

TEST_CASE("a failed exit does not hide the records that the program has passed over") {
  ServedCluster served(kPause);
  time_out(served, -1);
  write_numbers(served, 40);
  served.cluster.session().name = "job";
  served.cluster.session().command_exit = 1;
  served.finish();
  CHECK(check_of(served, "abandoned").amount == 3);
}

TEST_CASE("a retry breaks the order only behind a later record of its own key, and a limit allows that") {
  const auto verdict = [](const std::optional<std::string>& key, const std::optional<std::string>& other,
                          std::int64_t retried_at, const std::string& members = "") {
    ServedCluster served(members);
    served.cluster.session().is_strict = true;
    const auto write = [&](int broker, const wire::KeyAndValue& record, std::int64_t timestamp) {
      return served.write(broker, wire::build_batch(std::vector{record}, timestamp)).error_code;
    };
    REQUIRE(write(2, {key, "a"}, 5) == ErrorCode::not_leader_or_follower);
    write(1, {other, "b"}, 6);
    write(1, {key, "a"}, retried_at);
    served.finish();
    return served.outcome.verdict;
  };
  constexpr const char* kLimit = R"("expect": [{"harm": "records_reordered", "at_most": 9}])";
  for (const std::int64_t retried_at : {5, 7}) {
    CHECK(verdict("k", "k", retried_at) == Verdict::not_met);
    CHECK(verdict("k", "other", retried_at) == Verdict::passed);
    CHECK(verdict("k", "other", retried_at, kLimit) == Verdict::passed);
    CHECK(verdict("k", "k", retried_at, R"("expect": [{"harm": "records_reordered", "at_most": 1}])") ==
          Verdict::undecided);
    CHECK(verdict(std::nullopt, std::nullopt, retried_at) == Verdict::passed);
    CHECK(verdict("k", "k", retried_at, kLimit) == Verdict::passed);
  }
}

}  // namespace application_checks_test
