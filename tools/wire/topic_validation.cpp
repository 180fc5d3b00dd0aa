#include "tools/wire/topic_validation.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdlib>

#include "model/base/lower_case.h"
#include "scenarios/json/text_parts.h"

namespace wire {
namespace {

// Java's String.trim removes control characters too.
std::string_view java_trimmed(std::string_view text) {
  while (!text.empty() && static_cast<unsigned char>(text.front()) <= ' ') text.remove_prefix(1);
  while (!text.empty() && static_cast<unsigned char>(text.back()) <= ' ') text.remove_suffix(1);
  return text;
}

bool has_only_digits(std::string_view text) {
  return !text.empty() && text.find_first_not_of("0123456789") == std::string_view::npos;
}

bool is_choice(const Validator& validator, const std::string& word) {
  return std::ranges::contains(scenarios::comma_separated(validator.choices), word);
}

std::pair<std::int64_t, std::int64_t> bounds_of(const TopicKey& row) {
  if (row.type != kIntType) return {row.validator.min, row.validator.max};
  return {std::max<std::int64_t>(row.validator.min, INT32_MIN), std::min<std::int64_t>(row.validator.max, INT32_MAX)};
}

std::optional<std::string> parse_integer(const TopicKey& row, std::string_view text) {
  if (text.starts_with('+') && has_only_digits(text.substr(1))) text.remove_prefix(1);
  const std::optional<std::int64_t> number = scenarios::whole_number<std::int64_t>(text);
  if (!number) return std::nullopt;
  const auto [min, max] = bounds_of(row);
  if ((*number < min || *number > max) && !is_choice(row.validator, std::to_string(*number))) return std::nullopt;
  return std::to_string(*number);
}

// Java reads a suffix for the type, and a hexadecimal number only with an exponent. Its NaN passes every range.
std::optional<std::string> parse_double(const Validator& range, std::string text) {
  if (text == "NaN") return text;
  if (!text.empty() && std::ranges::contains(std::string_view("dDfF"), text.back())) text.pop_back();
  if (text.find_first_of("xX") != std::string::npos && text.find_first_of("pP") == std::string::npos)
    return std::nullopt;
  char* end = nullptr;
  const double number = std::strtod(text.c_str(), &end);
  if (text.empty() || end != text.data() + text.size() || std::isnan(number)) return std::nullopt;
  if (number < static_cast<double>(range.min) || number > static_cast<double>(range.max)) return std::nullopt;
  return text;
}

// Kafka ignores the patch number. It checks a suffix such as "-IV1", which this function does not.
bool is_format_version(std::string_view text, const model::Release& release) {
  constexpr auto kOlderLines =
      std::to_array<std::string_view>({"0.8.0", "0.8.1", "0.8.2", "0.9.0", "0.10.0", "0.10.1"});
  const auto is_named = [text](std::string_view line) {
    return text == line || text.starts_with(std::string(line) + ".") || text.starts_with(std::string(line) + "-IV");
  };
  const auto lines = model::release_lines().first(static_cast<std::size_t>(release.line) + 1);
  return std::ranges::any_of(kOlderLines, is_named) || std::ranges::any_of(lines, is_named, &model::ReleaseLine::name);
}

bool accepts_word(const Validator& validator, const std::string& word, const model::Release& release) {
  if (validator.kind == Validator::Kind::choices) return is_choice(validator, word);
  if (validator.kind == Validator::Kind::version) return is_format_version(word, release);
  if (validator.kind != Validator::Kind::replicas || word.empty()) return true;
  const std::size_t colon = word.find(':');
  return colon != std::string::npos && has_only_digits(word.substr(0, colon)) &&
         has_only_digits(word.substr(colon + 1));
}

std::optional<std::string> parse_list(const Validator& validator, const std::string& text,
                                      const model::Release& release) {
  if (text.empty() || (text == "*" && validator.kind == Validator::Kind::replicas)) return text;
  std::string list;
  for (const std::string& part : scenarios::comma_separated(text)) {
    const std::string word(java_trimmed(part));
    if (!accepts_word(validator, word, release)) return std::nullopt;
    list += "," + word;
  }
  return list.substr(1);
}

std::string word_in(const ConfigRows& rows, const std::string& key) {
  return rows.contains(key) ? model::lower_case(rows.at(key).value.value_or("")) : "";
}

std::int64_t number_in(const ConfigRows& rows, const std::string& key, std::int64_t otherwise) {
  return scenarios::whole_number<std::int64_t>(word_in(rows, key)).value_or(otherwise);
}

// For a topic with tiered storage. `unit` is "bytes" or "ms".
std::string conflict_in_retention(const ConfigRows& rows, const std::string& unit) {
  constexpr std::int64_t kUnlimited = -1, kLikeTotal = -2;
  const std::int64_t total = number_in(rows, "retention." + unit, kUnlimited),
                     written = number_in(rows, "local.retention." + unit, kLikeTotal),
                     local = written == kLikeTotal ? total : written;
  if (total > kUnlimited && (local == kUnlimited || local > total))
    return fmt::format("local.retention.{0} must not exceed retention.{0}", unit);
  if (local > kUnlimited && number_in(rows, "remote.copy.lag." + unit, 0) > local)
    return fmt::format("remote.copy.lag.{0} must not exceed local.retention.{0}", unit);
  if (word_in(rows, "remote.log.copy.disable") == "true" && local != total)
    return fmt::format("with remote.log.copy.disable, local.retention.{0} must equal retention.{0}", unit);
  return "";
}

}  // namespace

std::optional<std::string> parse_setting(const TopicKey& row, std::string_view text, const model::Release& release) {
  const std::string value(java_trimmed(text));
  if (row.type == kIntType || row.type == kLongType) return parse_integer(row, value);
  if (row.type == kDoubleType) return parse_double(row.validator, value);
  if (row.type == kListType) return parse_list(row.validator, value, release);
  if (row.type != kBooleanType)
    return accepts_word(row.validator, value, release) ? std::optional(value) : std::nullopt;
  const std::string flag = model::lower_case(value);
  return flag == "true" || flag == "false" ? std::optional(flag) : std::nullopt;
}

std::string accepted_values(const TopicKey& row) {
  const Validator& validator = row.validator;
  if (row.type == kBooleanType) return "true or false";
  if (validator.kind == Validator::Kind::choices) return fmt::format("among {}", validator.choices);
  if (validator.kind == Validator::Kind::replicas) return "* or a list of partition:broker";
  if (validator.kind == Validator::Kind::version) return "a version of Kafka that the broker knows";
  const auto [min, max] = bounds_of(row);
  return fmt::format("a {}number from {} to {}{}{}", row.type == kDoubleType ? "" : "whole ", min, max,
                     validator.choices.empty() ? "" : ", or ", validator.choices);
}

std::string conflict_in_settings(const Configs& own, const ConfigRows& of_broker, const model::Release& release) {
  const ConfigRows rows = topic_configs(of_broker, own, release);
  if (number_in(rows, "min.compaction.lag.ms", 0) > number_in(rows, "max.compaction.lag.ms", INT64_MAX))
    return "min.compaction.lag.ms must not exceed max.compaction.lag.ms";
  // The keys of tiered storage were internal before Kafka 3.6.
  if (word_in(rows, "remote.storage.enable") != "true" || release < model::release_of("3.6.0").value()) return "";
  if (word_in(of_broker, "remote.log.storage.system.enable") != "true")
    return "remote.storage.enable needs brokers with remote.log.storage.system.enable";
  if (word_in(rows, "cleanup.policy").find("compact") != std::string::npos)
    return "a compacted topic cannot have remote.storage.enable";
  const std::string of_size = conflict_in_retention(rows, "bytes");
  return of_size.empty() ? conflict_in_retention(rows, "ms") : of_size;
}

}  // namespace wire
