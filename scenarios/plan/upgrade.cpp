#include "scenarios/plan/upgrade.h"

#include <fmt/format.h>

#include <algorithm>

#include "scenarios/json/json_edits.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/plan/release.h"

namespace scenarios {
namespace {

void read_upgraded_servers(const Value& value, sim::Fault& fault, const FaultContext& context) {
  if (value.is_string() && value.text == kWholeCluster) return;
  const model::ClusterConfig& config = context.plan.config;
  fault.who = read_targets(value, context.names, context.problems);
  for (const sim::Target& target : fault.who) {
    const bool is_node = target.form == sim::Target::Form::node;
    if (is_node ? config.is_broker(target.node) || config.is_controller(target.node)
                : !std::ranges::contains(context.plan.external_clients, target.text))
      continue;
    context.problems.error("bad-target", value,
                           "an upgrade restarts brokers and controllers, and " + target.text + " is neither",
                           R"(write "cluster"; ZooKeeper and the clients keep their release)");
  }
}

std::string read_target_release(const Value& to, const FaultContext& context) {
  if (!to.is_string() || !can_be_release(to.text)) {
    context.problems.error(to.is_string() ? "unknown-version" : "wrong-type", to,
                           describe(to) + " is not a release of Kafka",
                           R"(write a release such as "3.9" or "4.4.0", in quotes)");
    return "";
  }
  std::string name = played_version_of(to.text);
  const bool is_kraft = context.plan.config.is_kraft();
  const std::optional<model::Release> release = model::nearest_release(name);
  if (!is_kraft && release >= model::release_of("4.0.0")) {
    context.problems.error("wrong-mode", to, fmt::format("Kafka {} has no ZooKeeper mode", name),
                           "upgrade to 3.9, or begin in KRaft mode; Fencepost does not play the migration to KRaft");
  } else if (release < model::release_of(is_kraft ? "3.3.0" : "2.6.0")) {
    context.problems.error(
        "out-of-range", to,
        is_kraft ? "Fencepost plays KRaft mode from Kafka 3.3 on" : "a play needs Kafka 2.6 or later");
  }
  return name;
}

}  // namespace

bool can_be_release(const std::string& text) { return is_known_version(text) || is_later_release(text); }

void read_upgrade(const KafkaAct& act) {
  const auto& [verb, object, context, fault, step] = act;
  const Value* to = need(object, "to", verb, "\"4.4\"", context.problems);
  read_upgraded_servers(verb.value, fault, context);
  const std::string release = to == nullptr ? "" : read_target_release(*to, context);
  std::string servers;
  for (const sim::Target& target : fault.who) servers += (servers.empty() ? "" : ", ") + target.text;
  fault.text = fmt::format("upgrade {} to {}", servers.empty() ? kWholeCluster : servers, release);
  const std::string subject = servers.empty() ? fmt::format(R"("{}": "{}", )", kUpgrade, kWholeCluster) : "";
  fault.external = sim::ExternalAction{.traits = &traits_of(fault),
                                       .written = fmt::format(R"({{{}"to": {}}})", subject, json_string(release)),
                                       .played = fmt::format(R"({{"release": {}}})", json_string(release))};
}

std::string target_release(const sim::Fault& fault) {
  if (!fault.external || !is_upgrade(fault)) return "";
  return part_or_null(tree_of_json(fault.external->written), "to").text;
}

}  // namespace scenarios
