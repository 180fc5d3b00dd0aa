#include "reports/why/step_changes.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <map>
#include <set>
#include <string_view>
#include <utility>
#include <variant>

#include "model/facts/facts.h"
#include "model/text.h"
#include "reports/state/state_fields.h"
#include "reports/state/state_flattener.h"
#include "reports/text/words.h"

namespace reports {
namespace {

using Fields = std::vector<StateField>;

constexpr std::size_t kValuesInLine = 10;
constexpr std::string_view kNoValue = "-";

bool is_unset(std::string_view text) { return text == "none" || text == "false" || text == "-1"; }

std::string shortened(std::vector<std::string> values) {
  if (values.size() > kValuesInLine) {
    values.resize(kValuesInLine);
    values.emplace_back("…");
  }
  return joined(values, ", ");
}

// Splits "memory.partitions[0].isr" into "memory.partitions[0]" and "isr".
std::pair<std::string, std::string> owner_and_member(const std::string& name) {
  const std::size_t dot = name.rfind('.');
  if (dot == std::string::npos) return {"", name};
  return {name.substr(0, dot), name.substr(dot + 1)};
}

// A number that only pairs a message with its answer, or that ZooKeeper keeps for itself; or a piece of a znode's path.
bool is_bookkeeping(const std::string& name) {
  constexpr auto kMembers = std::to_array<std::string_view>({"kind", "xid", "zxid", "relative_zxid"});
  constexpr auto kOwners = std::to_array<std::string_view>({"path.", "created.", "stat."});
  return std::ranges::count(kMembers, owner_and_member(name).second) > 0 ||
         std::ranges::any_of(kOwners, [&](std::string_view owner) {
           return name.starts_with(owner) || name.find(fmt::format(".{}", owner)) != std::string::npos;
         });
}

// Gives a list of plain values one field ("isr" = "b1 b2"), a list of structs its length, and a duration its unit.
Fields readable(const Fields& fields) {
  Fields result;
  for (std::size_t i = 0; i < fields.size(); ++i) {
    if (is_bookkeeping(fields[i].name)) continue;
    const auto [owner, member] = owner_and_member(fields[i].name);
    const std::string& text = fields[i].text;
    if (member == "us") {
      result.push_back({owner, short_seconds({std::stoll(text)})});
    } else if (member != "size") {
      result.push_back(fields[i]);
    } else {
      std::vector<std::string> values;
      while (i + 1 < fields.size() && fields[i + 1].name == fmt::format("{}[{}]", owner, values.size())) {
        values.push_back(fields[++i].text);
      }
      result.push_back({owner, text == "0" ? "none" : values.empty() ? "×" + text : joined(values, " ")});
    }
  }
  return result;
}

// Drops each entry of a list whose member `partition` names another partition.
Fields about(Fields fields, std::optional<model::PartitionId> partition, const model::ClusterConfig& config) {
  if (!partition) return fields;
  const std::string wanted = config.name_of(*partition);
  std::string skipped;
  Fields kept;
  for (StateField& field : fields) {
    if (field.name.ends_with("].partition") && field.text != wanted) skipped = owner_and_member(field.name).first + ".";
    if (skipped.empty() || !field.name.starts_with(skipped)) kept.push_back(std::move(field));
  }
  return kept;
}

Fields fields_of_body(const model::Body& body, std::optional<model::PartitionId> partition,
                      const model::ClusterConfig& config) {
  Flattener flattener(config);
  std::visit([&](const auto& held) { flattener.add("", held); }, body);
  Fields fields = readable(flattener.fields);
  if (const auto* request = std::get_if<model::ZkRequest>(&body)) {
    for (std::size_t i = 0; i < request->ops.size(); ++i) {
      const auto type = std::ranges::find(fields, fmt::format("ops[{}].type", i), &StateField::name);
      type->text += " " + model::text_of(request->ops[i].path, config);
    }
  } else if (const auto* event = std::get_if<model::ZkEvent>(&body)) {
    fields.push_back({"path", model::text_of(event->path, config)});
  }
  return about(std::move(fields), partition, config);
}

// Leaves out the members of a struct that is gone, because the length of its list shows that.
std::vector<FieldDifference> changed_fields(const Fields& from, const Fields& to) {
  std::map<std::string, std::string> left;
  for (const StateField& field : from) left.emplace(field.name, field.text);
  std::set<std::string> owners;
  std::vector<FieldDifference> found;
  for (const StateField& field : to) {
    owners.insert(owner_and_member(field.name).first);
    const auto old = left.extract(field.name);
    const std::string before = old ? old.mapped() : std::string(kNoValue);
    if (before != field.text && (old || !is_unset(field.text))) found.push_back({field.name, before, field.text});
  }
  for (const StateField& field : from) {
    if (left.contains(field.name) && owners.contains(owner_and_member(field.name).first)) {
      found.push_back({field.name, field.text, std::string(kNoValue)});
    }
  }
  return found;
}

// `pattern` takes the member's name, its first value and its second value.
std::string change_text(const FieldDifference& change, const char* pattern) {
  const std::string member = owner_and_member(change.field).second;
  if (change.a == kNoValue) return fmt::format("{} {}", member, change.b);
  if (change.b == kNoValue) return "no " + member;
  return fmt::format(fmt::runtime(pattern), member, change.a, change.b);
}

constexpr const char* kFromTo = "{0} {1} → {2}";
constexpr const char* kInsteadOf = "{0} {2} instead of {1}";

// One line for each struct in which the two nodes differ. The partition's own state comes first.
std::vector<std::string> state_lines(const model::Node& from, const model::Node& to, const char* pattern,
                                     std::optional<model::PartitionId> partition, const model::ClusterConfig& config) {
  const auto fields = [&](const model::Node& node) { return readable(state_fields(node, config)); };
  std::vector<std::string> owners;
  std::map<std::string, std::vector<std::string>> values;
  for (const FieldDifference& change : changed_fields(fields(from), fields(to))) {
    const std::string owner = owner_and_member(change.field).first;
    if (!values.contains(owner)) owners.push_back(owner);
    values[owner].push_back(change_text(change, pattern));
  }
  if (partition) {
    const std::string own = fmt::format(".partitions[{}]", model::index(*partition));
    std::stable_partition(owners.begin(), owners.end(),
                          [&](const std::string& owner) { return owner.find(own) != std::string::npos; });
  }
  std::vector<std::string> lines;
  lines.reserve(owners.size());
  for (const std::string& owner : owners) lines.push_back(fmt::format("sets {}: {}", owner, shortened(values[owner])));
  return lines;
}

std::vector<sim::SentMessage> only_in(std::vector<sim::SentMessage> messages,
                                      const std::vector<sim::SentMessage>& others, const model::ClusterConfig& config) {
  const auto content = [&](const sim::SentMessage& message) { return fields_of_body(message.body, {}, config); };
  for (const sim::SentMessage& other : others) {
    const auto same = std::ranges::find_if(messages, [&](const sim::SentMessage& message) {
      return message.to == other.to && message.body.index() == other.body.index() &&
             changed_fields(content(message), content(other)).empty();
    });
    if (same != messages.end()) messages.erase(same);
  }
  return messages;
}

}  // namespace

std::string StepChanges::content_of(const model::Body& body) const {
  std::vector<std::string> values;
  for (const StateField& field : fields_of_body(body, partition_, config_)) {
    if (is_unset(field.text) || field.text.starts_with("×")) continue;
    values.push_back(fmt::format("{} {}", owner_and_member(field.name).second, field.text));
  }
  return shortened(std::move(values));
}

std::vector<std::string> StepChanges::facts_of(const sim::StepRecord& step) const {
  std::vector<std::string> texts;
  for (const model::Fact& fact : step.facts) {
    const model::PartitionId* partition = model::partition_of(fact);
    if (partition != nullptr && partition_ && *partition != *partition_) continue;
    const std::string fields = fields_text(fact, config_);
    texts.push_back(std::string(model::name_of(fact)) + (fields.empty() ? "" : " (" + fields + ")"));
  }
  return texts;
}

std::string StepChanges::message_text(const sim::SentMessage& message) const {
  const std::string content = content_of(message.body);
  return fmt::format("{} to {}{}", model::name_of(message.body), short_name(message.to, config_),
                     content.empty() ? "" : " (" + content + ")");
}

std::vector<std::string> StepChanges::effects_of(const sim::StepRecord& step) const {
  std::vector<std::string> lines;
  for (const std::string& fact : facts_of(step)) lines.push_back("reports " + fact);
  for (const sim::SentMessage& message : step.sent) lines.push_back("sends " + message_text(message));
  for (std::string& line : state_lines(step.before, step.after, kFromTo, partition_, config_)) {
    lines.push_back(std::move(line));
  }
  return lines;
}

std::vector<std::string> StepChanges::alternatives_of(const sim::StepRecord& step, const sim::StepRecord& other) const {
  std::vector<std::string> lines;
  const std::vector<std::string> facts = facts_of(step), other_facts = facts_of(other);
  for (const std::string& fact : facts) {
    if (std::ranges::count(other_facts, fact) == 0) lines.push_back("does not report " + fact);
  }
  for (const std::string& fact : other_facts) {
    if (std::ranges::count(facts, fact) == 0) lines.push_back("reports " + fact);
  }
  std::vector<sim::SentMessage> unpaired = only_in(other.sent, step.sent, config_);
  for (const sim::SentMessage& message : only_in(step.sent, other.sent, config_)) {
    const std::string name = fmt::format("{} to {}", model::name_of(message.body), short_name(message.to, config_));
    const auto pair = std::ranges::find_if(unpaired, [&](const sim::SentMessage& candidate) {
      return candidate.to == message.to && candidate.body.index() == message.body.index();
    });
    if (pair == unpaired.end()) {
      lines.push_back("does not send " + name);
      continue;
    }
    std::vector<std::string> values;
    for (const FieldDifference& change : changed_fields(fields_of_body(message.body, partition_, config_),
                                                        fields_of_body(pair->body, partition_, config_))) {
      values.push_back(change_text(change, kInsteadOf));
    }
    if (!values.empty()) lines.push_back(fmt::format("sends {} with {}", name, shortened(std::move(values))));
    unpaired.erase(pair);
  }
  for (const sim::SentMessage& message : unpaired) lines.push_back("sends " + message_text(message));
  for (std::string& line : state_lines(step.after, other.after, kInsteadOf, partition_, config_)) {
    lines.push_back(std::move(line));
  }
  return lines;
}

}  // namespace reports
