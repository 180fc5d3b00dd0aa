#include "scenarios/plan/client_spelling.h"

#include <algorithm>

#include "model/base/lower_case.h"
#include "scenarios/json/text_parts.h"

namespace scenarios {

std::string_view client_key_of(model::Library library, std::string_view key) {
  if (library == model::Library::java) return key;
  constexpr std::string_view kTopic = "topic.";
  constexpr auto kOfTopic =
      std::to_array<std::string_view>({"acks", "auto.offset.reset", "delivery.timeout.ms", "message.timeout.ms",
                                       "partitioner", "request.required.acks", "request.timeout.ms"});
  if (key.starts_with(kTopic) && std::ranges::contains(kOfTopic, key.substr(kTopic.size())))
    key.remove_prefix(kTopic.size());
  // librdkafka's metadata.max.age.ms is another setting, and it lacks fetch.max.wait.ms.
  if (key == "topic.metadata.refresh.interval.ms" || key == "fetch.wait.max.ms") return key;
  const auto alias = std::ranges::find(kLibrdkafkaAliases, key, &LibrdkafkaName::theirs);
  return alias == kLibrdkafkaAliases.end() ? key : alias->java;
}

std::string client_value_of(model::Library library, std::string_view key, SettingKind kind, std::int64_t max,
                            std::string_view text) {
  if (kind == SettingKind::text) return std::string(text);
  const bool is_java = library == model::Library::java;
  text = trimmed(text);
  std::string lower = model::lower_case(text);
  if (kind == SettingKind::boolean) {
    if (lower == "true" || (!is_java && (lower == "t" || lower == "1"))) return "true";
    if (lower == "false" || (!is_java && (lower == "f" || lower == "0"))) return "false";
    return std::string(text);
  }
  if (kind == SettingKind::word)
    return key == (is_java ? "auto.offset.reset" : "partitioner") ? std::string(text) : lower;
  // People write huge numbers to mean "no limit". The model's largest value means the same within a run.
  if (const auto number = whole_number<std::int64_t>(text); number && is_java && max < INT32_MAX)
    return std::to_string(std::min(*number, max));
  const std::size_t point = text.find('.');
  if (is_java || key != "linger.ms" || point == std::string_view::npos) return std::string(text);
  const auto whole = whole_number<std::uint32_t>("0" + std::string(text.substr(0, point)));
  const auto fraction = whole_number<std::uint64_t>(text.substr(point + 1));
  return whole && fraction ? std::to_string(std::int64_t{*whole} + (*fraction > 0 ? 1 : 0)) : std::string(text);
}

std::optional<model::BootstrapIds> bootstrap_ids_of(std::string_view text) {
  model::BootstrapIds ids;
  for (const std::string& item : comma_separated(text)) {
    const std::string_view name = trimmed(item);
    const auto id = name.starts_with('b') ? whole_number<std::int32_t>(name.substr(1)) : std::nullopt;
    if (!id || *id < 0) return std::nullopt;
    ids.push_back(*id);
  }
  return ids;
}

std::string bootstrap_text_of(const model::BootstrapIds& ids) {
  std::string text;
  for (const std::int32_t id : ids) text += (text.empty() ? "b" : ",b") + std::to_string(id);
  return text;
}

}  // namespace scenarios
