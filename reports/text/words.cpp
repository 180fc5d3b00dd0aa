#include "reports/text/words.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "model/text.h"

namespace reports {

std::string seconds_text(std::int64_t us) {
  const std::int64_t ms = us / 1000;
  const std::int64_t size = ms < 0 ? -ms : ms;
  return fmt::format("{}{}.{:03}", ms < 0 ? "-" : "", size / 1000, size % 1000);
}

std::string short_seconds(model::Duration d) {
  const std::int64_t ms = d.us / 1000;
  if (d.us < 0 || (ms == 0 && d.us != 0)) return fmt::format("{} µs", d.us);
  if (ms != 0 && ms < 1000) return fmt::format("{} ms", ms);
  if (ms % 1000 == 0) return fmt::format("{} s", ms / 1000);
  std::string fraction = fmt::format("{:03}", ms % 1000);
  fraction.erase(fraction.find_last_not_of('0') + 1);
  return fmt::format("{}.{} s", ms / 1000, fraction);
}

std::string tenths(model::Duration d) { return fmt::format("{}.{} s", d.us / 1'000'000, d.us / 100'000 % 10); }

std::string rounded(model::Duration length) { return tenths(length + model::milliseconds(50)); }

std::string grouped(std::uint64_t number) {
  std::string digits = std::to_string(number);
  for (std::size_t i = digits.size(); i > 3; i -= 3) digits.insert(i - 3, 1, ',');
  return digits;
}

std::string hex16(std::uint64_t number) { return fmt::format("{:016x}", number); }

std::string counted(std::int64_t n, std::string_view noun) {
  return fmt::format("{} {}{}", grouped(static_cast<std::uint64_t>(n)), noun, n == 1 ? "" : "s");
}

std::string joined(const std::vector<std::string>& parts, std::string_view separator) {
  return fmt::format("{}", fmt::join(parts, separator));
}

std::string listed(const std::vector<std::string>& parts) {
  std::string text;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    if (i > 0) text += i + 1 == parts.size() ? " and " : ", ";
    text += parts[i];
  }
  return text;
}

std::string first_few(std::vector<std::string> names, std::string_view noun) {
  constexpr std::int64_t kShown = 3;
  if (const std::int64_t rest = std::ssize(names) - kShown; rest > 1) {
    names.resize(kShown);
    names.push_back(fmt::format("{} more {}", rest, noun));
  }
  return listed(names);
}

std::string names_of(const std::vector<model::NodeId>& nodes, const model::ClusterConfig& config) {
  std::vector<std::string> names;
  for (const model::NodeId node : nodes) names.push_back(config.name_of(node));
  return joined(names, " ");
}

std::string short_name(model::NodeId node, const model::ClusterConfig& config) {
  return node == model::kZooKeeper ? "zk" : config.name_of(node);
}

std::string fields_text(const model::Fact& fact, const model::ClusterConfig& config) {
  std::vector<std::string> fields;
  for (const model::FieldText& field : model::fields_of(fact, config)) {
    if (field.name != "zxid") fields.push_back(fmt::format("{} {}", field.name, field.text));
  }
  return joined(fields, ", ");
}

std::vector<model::NodeId> nodes_of(const model::ClusterConfig& config) {
  std::vector<model::NodeId> nodes;
  for (std::size_t i = config.is_kraft() ? 1 : 0; i < config.node_count(); ++i) {
    nodes.push_back(model::node_id(i));
  }
  return nodes;
}

std::string loss_text(model::LossReason reason) {
  switch (reason) {
    case model::LossReason::none:
      return "no reason";
    case model::LossReason::acks:
      return "acks=1, the leader did not wait for its followers";
    case model::LossReason::unclean_election:
      return "unclean election, a replica outside the ISR leads";
    case model::LossReason::power_loss:
      return "power loss, no replica that could lead still had them";
    case model::LossReason::lost_isr_write:
      return "before KIP-497, the leader never learned that its ISR change was stored";
    case model::LossReason::reassignment:
      return "reassignment, the ISR kept a replica that was being removed";
    case model::LossReason::forgotten_isr_change:
      return "the leader had abandoned an ISR change that was applied anyway";
    case model::LossReason::raised_min_isr:
      return "the leader had not heard yet that min.insync.replicas was raised";
    case model::LossReason::skipped_leader_epoch:
      return "the leader skipped an epoch and trusted stale follower offsets";
    case model::LossReason::reused_sequence:
      return "the producer reused a sequence number, so the leader took new records for a duplicate";
    case model::LossReason::fixed_replication_bug:
      return "a flaw in replication that a later release has fixed";
  }
  return "";
}

}  // namespace reports
