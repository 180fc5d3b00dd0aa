#include "sim/why/explain.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <cstddef>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "reports/why/why.h"
#include "scenarios/loader.h"
#include "scenarios/plan/spoken.h"
#include "tests/support/golden.h"

namespace explain_test {

namespace {

using sim::Cause;

sim::Plan library(const std::string& name) {
  auto loaded = scenarios::load_scenario_file("scenarios/library/" + name + ".json");
  REQUIRE(loaded.ok());
  return std::move(*loaded.value);
}

// Something that happens once, or not at all.
struct Event {
  std::string scenario, fact;
};
const std::vector<Event> kEvents{
    {"acks-all-one-replica", "record_lost"},
    {"acks-compared", "record_lost producer=p1"},
    {"all-isr-die-unclean", "record_lost"},
    {"all-isr-die-unclean", "partition_state partition=t-0 leader=b3"},
    {"bounced-broker", "request_fenced node=b3 error=stale_broker_epoch"},
    {"controller-and-leader-die", "controller_elected broker=b3"},
    {"controller-cut-from-zookeeper", "partition_state partition=t-1 leader=b2"},
    {"controller-moved-by-hand", "controller_moved"},
    {"crash-keeps-the-log", "became_leader node=b3 partition=t-0 leader_epoch=3"},
    {"deposed-controller-writes", "controller_resigned node=b1"},
    {"elr-keeps-a-candidate", "partition_state partition=t-0 leader=none"},
    {"follower-pause", "zk_session_expired_seen node=b3"},
    {"isr-change-asked-again", "isr_shrink_proposed"},
    {"kraft-all-isr-die", "partition_state partition=t-0 leader=none"},
    {"kraft-cut-from-controllers", "became_follower node=b1 leader=b2"},
    {"kraft-leader-dies", "became_leader node=b2"},
    {"last-replica-standing", "truncates node=b2"},
    {"leader-cut-from-followers", "isr_shrink_proposed"},
    {"logs-part-and-meet", "truncates node=b3"},
    {"power-loss-all", "record_lost"},
    {"power-loss-later", "record_lost"},
    {"quick-bounce", "start_failed"},
    {"quorum-leader-paused", "controller_resigned"},
    {"quorum-minority-writes", "metadata_truncated"},
    {"rolling-restart", "controller_epoch epoch=2"},
    {"tokyo-follower-cut-off", "isr_shrink_proposed"},
    {"tokyo-follower-dies", "broker_changed broker=b3 fenced=true"},
    {"unclean-by-hand", "record_lost"},
    {"zombie-controller", "controller_elected broker=b3"},
    {"zombie-controller-refused", "request_fenced node=b3 error=stale_controller_epoch"},
    {"zombie-leader", "zk_session_expired_seen"},
};

std::vector<std::size_t> places_of(const sim::Plan& plan, const sim::CausalRun& run, const sim::FactPattern& pattern) {
  std::vector<std::size_t> places;
  for (std::size_t i = 0; i < run.outcome.facts.size(); ++i) {
    const sim::RecordedFact& told = run.outcome.facts[i];
    if (told.at >= sim::Time{0} && sim::matches(pattern, plan.config, told.node, told.fact)) places.push_back(i);
  }
  return places;
}

sim::Plan without(sim::Plan plan, const std::set<std::size_t>& rows) {
  for (auto row = rows.rbegin(); row != rows.rend(); ++row) {
    plan.faults.erase(plan.faults.begin() + static_cast<std::ptrdiff_t>(*row));
  }
  return plan;
}

struct Explained {
  sim::Plan plan;
  sim::CausalRun run;
  sim::FactPattern pattern;
  std::size_t fact = 0;
  sim::Explanation explanation;

  std::set<std::size_t> rows_before() const {
    std::set<std::size_t> rows;
    for (const sim::RecordedFault& fault : run.outcome.faults) {
      const bool is_before = fault.applied.at >= sim::Time{0} && fault.applied.at <= run.outcome.facts[fact].at;
      if (is_before) rows.insert(fault.applied.row);
    }
    return rows;
  }
  bool happens_without(const std::set<std::size_t>& rows) const {
    const sim::Plan other = without(plan, rows);
    return !places_of(other, sim::run_with_causes(other), pattern).empty();
  }
  std::string text() const {
    reports::WhyOptions options;
    options.question = std::string(model::name_of(run.outcome.facts[fact].fact));
    return reports::text_of_why(plan, run, explanation, options);
  }
};

Explained explained(const Event& event) {
  Explained all;
  all.plan = library(event.scenario);
  all.run = sim::run_with_causes(all.plan);
  const auto pattern = scenarios::spoken_fact(event.fact, all.plan);
  REQUIRE(pattern.ok());
  all.pattern = *pattern.value;
  const std::vector<std::size_t> places = places_of(all.plan, all.run, all.pattern);
  REQUIRE_FALSE(places.empty());
  all.fact = places.front();
  all.explanation =
      sim::explain(all.plan, all.run, {{all.run.told_by[all.fact]}, sim::finding_of_fact(all.plan, all.run, all.fact)});
  return all;
}

std::set<std::size_t> rows_of(const sim::CausalRun& run, const std::vector<Cause>& steps) {
  std::set<std::size_t> rows;
  for (const Cause step : steps) {
    if (step.is_fault()) rows.insert(run.fault(step.fault()).applied.row);
  }
  return rows;
}

}  // namespace

TEST_CASE("why records were lost reads as it should") {
  std::string text =
      "Why a leader lacks records that had been acknowledged: what kept it from copying them, and how it came to\n"
      "lead. First with acks=1, then after an unclean election.\n\n";
  for (const Event& event : {Event{"acks-compared", "record_lost"}, Event{"all-isr-die-unclean", "record_lost"}}) {
    text += explained(event).text() + "\n";
  }
  tests::check_golden("why_lost.txt", text);
}

TEST_CASE("a story names each fault without which the event does not happen, and is short") {
  for (const Event& event : kEvents) {
    CAPTURE(event.scenario);
    CAPTURE(event.fact);
    const Explained all = explained(event);
    const std::set<std::size_t> named = rows_of(all.run, all.explanation.story.steps);
    for (const std::size_t row : all.rows_before()) {
      if (all.happens_without({row})) continue;
      CAPTURE(all.plan.faults[row].text);
      CHECK(named.contains(row));
    }
    const std::string text = all.text();
    if (!all.happens_without(all.rows_before())) {
      CHECK_FALSE(named.empty());
      CHECK(text.find("no fault") == std::string::npos);
    }
    CHECK(all.explanation.story.steps.size() <= 14);
    CHECK(std::count(text.begin(), text.end(), '\n') <= 34);
  }
}

}  // namespace explain_test
