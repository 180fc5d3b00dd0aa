#include "tools/wire/drill.h"

#include <doctest/doctest.h>

#include "reports/run/drill_report.h"
#include "tests/support/golden.h"
#include "tests/support/tools/wire/served_cluster.h"

namespace drill_rows_test {

using model::ErrorCode, sim::CheckState, sim::Verdict, wire::Failure;
using tests::batch_with, tests::ServedCluster;
using Progress = wire::Drill::Progress;

constexpr const char* kInput = R"("clients": [{"producer": "p1", "topic": "t", "count": 40}])";

wire::Drill& begin_row(ServedCluster& served, Failure failure, const wire::Habits& habits = {}) {
  const wire::DrillRow& row = *std::ranges::find(wire::kDrillRows, failure, &wire::DrillRow::failure);
  return served.drill.emplace(served.cluster, served.gateway, wire::DrillSettings{row, habits, model::seconds(12)});
}

Progress await_stop(ServedCluster& served) {
  Progress progress = Progress::working;
  for (; progress == Progress::working && served.cluster.elapsed() < model::seconds(200); served.pass(1'000))
    progress = served.drill.value().progress();
  served.cluster.session().command_stop = sim::CommandStop::stopped;
  return progress;
}

// Writes with acks=1 and without idempotence, and repeats a record at the next broker.
reports::DrilledRow drill_writer(const wire::DrillRow& row, wire::Habits& habits, int records) {
  ServedCluster served;
  wire::Drill& drill = begin_row(served, row.failure, habits);
  served.patience_ms = 1'100;
  for (int number = 0, broker = 1; number < records; served.pass(100)) {
    const bool is_written = served.write(broker, batch_with({std::to_string(number)}), 1).error_code == ErrorCode::none;
    number += is_written ? 1 : 0;
    broker = is_written ? broker : broker % 3 + 1;
    REQUIRE(drill.strike() == "");
  }
  served.finish();
  if (row.failure == wire::Failure::none) habits = wire::habits_of(served.plan, served.outcome);
  reports::DrilledRow drilled{std::string(row.name), std::string(row.title), "row.json", "row.log", "the command"};
  drilled.judged = judge_row(served.plan, served.outcome);
  describe_row(served.plan, served.outcome, drilled);
  return drilled;
}

TEST_CASE("a drill finds the loss of acks=1 and the duplicates of plain retries, and needs each failure to be felt") {
  wire::Habits habits;
  reports::DrillReport report{.fault_duration = model::seconds(12)};
  for (const wire::DrillRow& row : wire::kDrillRows) {
    const std::string_view obstacle = obstacle_to(row.failure, habits);
    if (obstacle.empty()) report.rows.push_back(drill_writer(row, habits, 40));
    if (!obstacle.empty()) report.left_out.emplace_back(row.name, obstacle);
  }
  report.rows.push_back(drill_writer(wire::kDrillRows[3], habits, 11));
  CHECK(report.rows.back().verdict() == Verdict::undecided);
  report.verdict = std::ranges::max(report.rows, {}, &reports::DrilledRow::verdict).verdict();
  std::string text;
  for (const reports::DrilledRow& row : report.rows) text += text_of_row(row, false, 100);
  tests::check_golden("drill.txt", text + text_after_rows(report, false, 100));
}

TEST_CASE("a drill stops a service that has caught up, and gives up on one that reads no more") {
  for (const bool catches_up : {false, true}) {
    ServedCluster served(kInput);
    begin_row(served, Failure::none);
    served.read(1, 0);
    served.pass(3'000);
    if (catches_up) served.read(1, 0);
    CHECK(await_stop(served) == (catches_up ? Progress::done : Progress::stuck));
  }
}

TEST_CASE("the last commit decides although everything is fetched, and only --check accepts a lag") {
  for (const int last : {40, 39, 10}) {
    for (const bool is_checked : {false, true}) {
      ServedCluster served(kInput);
      begin_row(served, Failure::none);
      served.read(1, 0);
      served.pass(3'000);
      served.read(1, 0);
      served.commit("g", 40);
      served.commit("g", last);
      CHECK(await_stop(served) == Progress::done);
      CHECK((served.cluster.elapsed() > model::seconds(75)) == (last < 40));
      served.finish();
      if (is_checked) served.plan.session.own().check_exit = 0;
      CHECK(check_of(served, "commits").amount == 40 - last);
      CHECK(prevents_pass(check_of(served, "commits")) == (last < 40 && !is_checked));
    }
  }
}

TEST_CASE("a program that exits early must read as much as in the first row") {
  for (const bool must_read_all : {false, true}) {
    ServedCluster served(kInput);
    begin_row(served, Failure::crash, {.count = {.must_read_all = must_read_all}});
    served.read(1, 0);
    served.finish();
    CHECK(check_of(served, "progress").state == (must_read_all ? CheckState::broken : CheckState::undecided));
  }
}

TEST_CASE("a service must not exit early, even with 0") {
  for (const bool exits_in_first_row : {false, true}) {
    ServedCluster served;
    wire::Habits habits;
    habits.exits = exits_in_first_row;
    habits.end = model::seconds(30);
    begin_row(served, Failure::crash, habits);
    served.write(1, batch_with({"a"}));
    served.cluster.session().command_exit = 0;
    served.finish();
    CHECK((served.outcome.verdict == Verdict::not_met) == !exits_in_first_row);
  }
}

TEST_CASE("a row with fewer distinct records is undecided, and an endless writer never shows that none is missing") {
  const auto write = [](ServedCluster& served, int distinct) {
    for (int i = 0; i < 20; ++i) served.write(1, batch_with({std::to_string(i % distinct)}, i));
  };
  for (const bool exits : {true, false}) {
    ServedCluster first;
    begin_row(first, Failure::none);
    write(first, 20);
    if (!exits) first.cluster.session().command_stop = sim::CommandStop::stopped;
    first.finish();
    for (const int distinct : {20, 19}) {
      ServedCluster served;
      wire::Drill& drill = begin_row(served, Failure::outage, wire::habits_of(first.plan, first.outcome));
      write(served, distinct);
      REQUIRE(drill.strike() == "");
      served.pass(1'000);
      served.finish();
      CHECK(served.outcome.verdict == (exits && distinct < 20 ? Verdict::undecided : Verdict::passed));
      CHECK(check_of(served, "abandoned").state ==
            (exits && distinct == 20 ? CheckState::held : CheckState::undecided));
    }
  }
}

TEST_CASE("work after SIGTERM counts at the end, but no failure waits for it") {
  ServedCluster served(kInput);
  begin_row(served, Failure::none);
  served.commits("g");
  served.read(1, 0);
  served.pass(3'000);
  served.read(1, 0);
  await_stop(served);
  served.write(1, batch_with({"total"}));
  served.commit("g", 40);
  served.finish();
  const wire::Habits habits = wire::habits_of(served.plan, served.outcome);
  CHECK(habits.count.lag == 0);
  CHECK(obstacle_to(Failure::kill_before_commit, habits).empty());
  CHECK(!obstacle_to(Failure::kill_after_commit, habits).empty());
  CHECK(!obstacle_to(Failure::kill_while_writing, habits).empty());
}

TEST_CASE("a withheld write never reaches the log, and the next process can write") {
  ServedCluster served;
  served.gateway.withhold_writes(true);
  CHECK(served.write(1, batch_with({"a"})).error_code == ErrorCode::network_exception);
  CHECK(served.gateway.first_withheld_write());
  served.gateway.on_process_end(false);
  CHECK(served.write(1, batch_with({"b"})).base_offset == 0);
  served.finish();
}

// Joins as the leader, and gives t-0 to the last member.
wire::JoinGroupResponse lead_group(ServedCluster& served, const std::string& member,
                                   const std::string& user_data = "") {
  using namespace std::string_literals;
  wire::Bytes subscription = "\0\0\0\0\0\1\0\1t"s;
  const wire::Bytes assignment = subscription + "\0\0\0\1\0\0\0\0"s;
  wire::append_integer(subscription, std::ssize(user_data), 4);
  auto joined = served.ask<wire::JoinGroupResponse>(
      3, wire::JoinGroupRequest{"g", 45'000, 60'000, member, {}, "consumer", {{"range", subscription + user_data}}}, 2);
  served.try_to_ask(
      3,
      wire::SyncGroupRequest{
          "g", joined.generation_id, joined.member_id, {}, {}, {}, {{joined.members.back().member_id, assignment}}},
      1);
  return joined;
}

TEST_CASE("another member joins and leaves, and only a repeated commit of its partition is stale") {
  for (const int second : {3, 2}) {
    ServedCluster served(kInput);
    wire::Drill& drill = begin_row(served, Failure::rebalance);
    const std::string member = lead_group(served, "").member_id;
    served.read(1, 0);
    served.pass(3'000);
    served.read(1, 0);
    REQUIRE(drill.strike() == "");
    served.pass(100);
    const wire::JoinGroupResponse shared = lead_group(served, member);
    REQUIRE(shared.members.size() == 2);
    for (const int offset : {2, second})
      served.try_to_ask(
          3, wire::OffsetCommitRequest{"g", shared.generation_id, member, {}, -1, {{"t", {}, {{0, offset}}}}}, 7);
    for (int i = 0; i < 130; ++i) served.pass(100);
    CHECK(lead_group(served, member).members.size() == 1);
    served.finish();
    CHECK(served.plan.session->application_faults.at(0).at);
    CHECK(served.plan.session->count.value().stale_commits == 3 - second);
  }
}

TEST_CASE("no member joins a group whose subscription has data of its process") {
  for (const std::string user_data : {"", "process 7"}) {
    ServedCluster served;
    lead_group(served, "", user_data);
    CHECK(wire::takes_visitor(served.gateway.activity().groups.begin()->second) == user_data.empty());
  }
}

}  // namespace drill_rows_test
