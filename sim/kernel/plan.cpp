#include "sim/kernel/plan.h"

#include <algorithm>
#include <charconv>

#include "model/rules/defect.h"
#include "model/text.h"
#include "sim/kernel/boot.h"

namespace sim {

Plan::Plan() = default;
Plan::Plan(const Plan&) = default;
Plan::Plan(Plan&&) noexcept = default;
Plan& Plan::operator=(const Plan&) = default;
Plan& Plan::operator=(Plan&&) noexcept = default;
Plan::~Plan() = default;
namespace {

// Facts in which "broker" is somebody else than their teller have a field of that name.
bool means_teller(std::string_view field) { return field == "node" || field == "broker"; }

std::int64_t magnitude_of(std::string_view text) {
  std::int64_t number = 0;
  if (text.empty() || text == "none") return 0;
  const bool is_number = std::from_chars(text.data(), text.data() + text.size(), number).ec == std::errc{};
  return is_number ? number : 1 + std::ranges::count(text, ' ');
}

bool satisfies(std::string_view text, std::string_view wanted) {
  // Released scenarios expect "reason": "none" for the losses that have got this reason since.
  if (wanted == "none" && text == model::name_of(model::LossReason::fixed_replication_bug)) return true;
  if (!is_comparison(wanted)) return text == wanted;
  const std::string_view operand = wanted.substr(2);
  if (wanted.front() == '!') return text != operand;
  return wanted.front() == '>' ? magnitude_of(text) >= magnitude_of(operand)
                               : magnitude_of(text) <= magnitude_of(operand);
}

bool is_related(const std::string& text, std::string_view relation, const std::string& other) {
  if (relation == "above") return magnitude_of(text) > magnitude_of(other);
  if (relation == "below") return magnitude_of(text) < magnitude_of(other);
  if (relation.ends_with("in")) {
    const bool is_in = text != "none" && (" " + other + " ").find(" " + text + " ") != std::string::npos;
    return is_in == (relation == "in");
  }
  return (text == other) == (relation == "equals");
}

}  // namespace

bool is_comparison(std::string_view wanted) {
  return wanted.starts_with(">=") || wanted.starts_with("<=") || wanted.starts_with("!=") || wanted.starts_with(' ');
}

std::string field_text(std::string_view field, const model::ClusterConfig& config, model::NodeId teller,
                       const model::Fact& fact) {
  for (model::FieldText& held : model::fields_of(fact, config)) {
    if (held.name == field) return std::move(held.text);
  }
  return config.name_of(teller);
}

std::size_t agreeing_fields(const FactPattern& pattern, const model::ClusterConfig& config, model::NodeId teller,
                            const model::Fact& fact) {
  if (pattern.fields.empty()) return 0;
  const std::vector<model::FieldText> fields = model::fields_of(fact, config);
  const auto agrees = [&](const auto& wanted) {
    if (const std::string_view text = wanted.second; text.starts_with(' ')) {
      const std::size_t last = text.rfind(' ');
      return is_related(field_text(wanted.first, config, teller, fact), text.substr(1, last - 1),
                        field_text(text.substr(last + 1), config, teller, fact));
    }
    const auto field = std::find_if(fields.begin(), fields.end(),
                                    [&](const model::FieldText& held) { return held.name == wanted.first; });
    if (field != fields.end()) return satisfies(field->text, wanted.second);
    return means_teller(wanted.first) && satisfies(config.name_of(teller), wanted.second);
  };
  return static_cast<std::size_t>(std::count_if(pattern.fields.begin(), pattern.fields.end(), agrees));
}

bool matches(const FactPattern& pattern, const model::ClusterConfig& config, model::NodeId teller,
             const model::Fact& fact) {
  return fact.index() == pattern.fact && agreeing_fields(pattern, config, teller, fact) == pattern.fields.size();
}

const model::Rules& rules_of(const Plan& plan, model::NodeId node) {
  for (const ClientVersion& client : plan.clients) {
    if (client.node == node) return client.rules;
  }
  return plan.rules;
}

const std::string& version_of(const Plan& plan, model::NodeId node) {
  for (const ClientVersion& client : plan.clients) {
    if (client.node == node) return client.version;
  }
  return plan.version;
}

void plant(const model::Defect& defect, Plan& plan) {
  defect.plant(plan.rules);
  for (ClientVersion& client : plan.clients) defect.plant(client.rules);
  fit_boot(plan);
}

bool has_throttled_replicas(const Plan& plan) {
  const auto lists = [](const model::TopicConfig& topic) {
    return !topic.leader_replication_throttled_replicas.empty() ||
           !topic.follower_replication_throttled_replicas.empty();
  };
  const auto names = [](const Fault& fault) {
    return fault.throttled_leaders || fault.throttled_followers ||
           (fault.kind == FaultKind::reassign && fault.throttle);
  };
  return std::any_of(plan.config.topics.begin(), plan.config.topics.end(), lists) ||
         std::any_of(plan.faults.begin(), plan.faults.end(), names);
}

model::NodeId first_to_boot(const Plan& plan) {
  const auto first = std::find_if(plan.starts.begin(), plan.starts.end(),
                                  [&](const Start& start) { return plan.config.is_broker(start.node); });
  return first == plan.starts.end() ? model::kNoNode : first->node;
}

void boot_first(Plan& plan, model::NodeId broker) {
  const model::NodeId first = first_to_boot(plan);
  for (Start& start : plan.starts) {
    if (start.node == first || start.node == broker) start.node = start.node == first ? broker : first;
  }
  fit_boot(plan);
}

void note_data(Plan& plan) {
  const auto has_size = [](const auto& row) { return row.record_bytes > 0; };
  model::ClusterConfig& config = plan.config;
  config.data_takes_time = !plan.links.bandwidths.empty() || has_throttled_replicas(plan) ||
                           std::any_of(config.topics.begin(), config.topics.end(), has_size) ||
                           std::any_of(config.producers.begin(), config.producers.end(), has_size);
}

}  // namespace sim
