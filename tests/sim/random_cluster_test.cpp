// Every modelled setting and fault is drawn by the search of random clusters, or is excluded here with a reason.
#include <map>
#include <set>
#include <string>

#include <doctest/doctest.h>

#include "scenarios/json/value_tree.h"
#include "scenarios/plan/settings.h"
#include "scenarios/write/random_cluster.h"
#include "scenarios/write/writer.h"
#include "sim/search/fitting_fault.h"
#include "tests/support/scenarios/plan_of_text.h"

namespace random_cluster_test {

using namespace scenarios;

namespace {

using Names = std::set<std::string>;
using Reasons = std::map<std::string, std::string>;

void check_drawn(const Names& modelled, const Names& drawn, const Reasons& excluded) {
  for (const std::string& name : modelled) {
    CAPTURE(name);
    CHECK(drawn.contains(name) != excluded.contains(name));
  }
  for (const auto& each : excluded) CHECK_MESSAGE(modelled.contains(each.first), each.first);
}

Names drawn_settings() {
  Names drawn;
  const auto add = [&](const std::string& owner, const Value& holder) {
    for (const auto& setting : holder.find("config")->members) drawn.insert(owner + " " + setting.key);
  };
  for (std::uint64_t seed = 1; seed <= 4'000; ++seed) {
    const Value scenario = tree_of_json(random_cluster(seed, {}));
    add("broker", *scenario.find("cluster"));
    for (const auto& topic : scenario.find("cluster")->find("topics")->members) add("topic", topic.value);
    for (const Value& client : scenario.find("clients")->items)
      add((client.find("library") != nullptr ? "librdkafka " : "") + client.members.front().key, client);
  }
  return drawn;
}

Names drawn_faults() {
  Names drawn;
  const auto add = [&](const sim::Fault& fault) { drawn.emplace(name_of(fault.kind)); };
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    const sim::Space space = sim::space_of(sim::test::plan_of_text(random_cluster(seed, {})), {});
    for (const sim::Fault& fault : space.plan.faults) add(fault);
    sim::World world(space.plan);
    world.run_until(space.first);
    const sim::Schedule none;
    sim::Dice dice(seed);
    for (int i = 0; i < 100; ++i) {
      const sim::FaultFocus focus = draw_focus(space, dice);
      const sim::Situation situation{space, focus, world, none, std::nullopt, space.first};
      add(fitting_fault(situation, dice));
      if (focus.alter_percent > 0) add(fitting_alteration(situation, dice));
    }
  }
  return drawn;
}

}  // namespace

TEST_CASE("each rare feature has its share of the clusters") {
  const std::map<RareFeature, std::string> signs{
      {RareFeature::group, "subscribe"},   {RareFeature::commits, "group.id"},
      {RareFeature::flushes, "flush."},    {RareFeature::librdkafka, "librdkafka"},
      {RareFeature::slow_copies, "holds"}, {RareFeature::spare_voter, "bootstrap_servers"}};
  std::map<RareFeature, int> counts;
  for (std::uint64_t number = 0; number < 1'000; ++number) {
    const RareFeature feature = reserved_feature(number);
    if (!signs.contains(feature)) continue;
    const std::string text = random_cluster(number, {model::Modes::both, "", feature});
    if (text.find(signs.at(feature)) != std::string::npos) ++counts[feature];
  }
  for (const auto& sign : signs) CHECK_MESSAGE(counts[sign.first] >= 20, sign.second);
}

TEST_CASE("random clusters draw every modelled setting") {
  Names modelled;
  const auto add = [&](const std::string& owner, const auto& settings) {
    for (const auto& setting : settings) modelled.insert(owner + " " + std::string(setting.key));
  };
  add("broker", broker_settings());
  add("broker", quorum_settings());
  add("topic", topic_settings());
  add("producer", producer_settings());
  add("consumer", consumer_settings());
  add("librdkafka producer", producer_settings(model::Library::librdkafka));
  add("librdkafka consumer", consumer_settings(model::Library::librdkafka));
  const std::string refuses = "a size limit refuses all records of a topic or none, whatever fails";
  const std::string alias = "another name of a setting that is drawn";
  check_drawn(modelled, drawn_settings(),
              {{"broker message.max.bytes", refuses},
               {"topic max.message.bytes", refuses},
               {"producer max.request.size", refuses},
               {"librdkafka producer message.max.bytes", refuses},
               {"librdkafka producer max.in.flight", alias},
               {"librdkafka producer message.send.max.retries", alias},
               {"librdkafka producer message.timeout.ms", alias},
               {"librdkafka producer queue.buffering.max.ms", alias},
               {"librdkafka consumer fetch.message.max.bytes", alias}});
}

TEST_CASE("an uncommon setting draws more of the faults that it concerns") {
  const auto stops_with = [](const std::string& config) {
    const std::string text = R"({"until": "60s", "clients": [{"producer": "p1"}],
        "cluster": {"topics": {"t": {"partitions": [[1, 2, 3]]}}, "config": {)";
    const sim::Space space = sim::space_of(sim::test::plan_of_text(text + config + "}}}"), {});
    sim::World world(space.plan);
    world.run_until(space.first);
    const sim::Schedule none;
    sim::Dice dice(1);
    int stops = 0;
    for (int i = 0; i < 4'000; ++i) {
      const sim::FaultFocus focus = draw_focus(space, dice);
      const sim::Fault fault = fitting_fault({space, focus, world, none, std::nullopt, space.first}, dice);
      if (fault.kind == sim::FaultKind::stop) ++stops;
    }
    return stops;
  };
  CHECK(2 * stops_with(R"("controlled.shutdown.enable": false)") > 3 * stops_with(""));
}

TEST_CASE("random clusters draw every kind of fault") {
  Names modelled;
  for (std::size_t kind = 0; kind < sim::kFaultKinds; ++kind)
    modelled.emplace(name_of(static_cast<sim::FaultKind>(kind)));
  const std::string ends = "a drawn fault ends by its length instead";
  check_drawn(modelled, drawn_faults(), {{"resume", ends}, {"heal", ends}});
}

}  // namespace random_cluster_test
