#include "cli/typed_secrets.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <map>
#include <string_view>

#include "reports/text/words.h"
#include "scenarios/json/text_parts.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/plan/client_spelling.h"
#include "scenarios/plan/ignored_settings.h"
#include "scenarios/plan/key_tables.h"
#include "scenarios/plan/scenario_edits.h"
#include "scenarios/plan/spoken_parts.h"
#include "scenarios/write/writer.h"
#include "tools/cluster_files/merging/unmodelled_settings.h"
#include "tools/cluster_files/readers/joined_values.h"

namespace cli {
namespace {

using scenarios::kUnsavedValue;

// Returns the key without "TOPIC:" or a prefix such as "producer.".
std::string_view bare_key(std::string_view written) {
  const std::size_t colon = written.find(':');
  return colon == std::string_view::npos ? scenarios::scoped_key_of(written).key : written.substr(colon + 1);
}

bool is_real_key(std::string_view key) {
  return !scenarios::kind_of_key(key).empty() ||
         std::ranges::binary_search(scenarios::librdkafka_keys(),
                                    scenarios::client_key_of(model::Library::librdkafka, key));
}

// No key of a play is about security, so none of these has a password as its value.
bool needs_value(std::string_view key) {
  const bool is_feature_level = key.ends_with(".version") && std::ranges::count(key, '.') <= 3;
  return is_feature_level || std::ranges::contains(scenarios::setting_keys(), key) ||
         (is_real_key(key) && scenarios::is_played_key(key));
}

// Returns the length of the longest start of the text that can be a key, with its topic.
std::size_t key_length(std::string_view text) {
  constexpr std::string_view kLetters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-";
  const std::size_t end = std::min(text.find_first_not_of(kLetters), text.size());
  if (!text.substr(end).starts_with(':') || is_real_key(bare_key(text.substr(0, end)))) return end;
  return std::min(text.find_first_not_of(kLetters, end + 1), text.size());
}

// An event of `why`, or the name of a new scenario, may have a "=" too.
bool is_stray_setting(std::string_view word, bool follows_secret) {
  const std::string_view key = word.substr(0, key_length(word));
  return word.substr(key.size()).starts_with('=') && (follows_secret || is_real_key(bare_key(key)));
}

class SecretHider {
 public:
  std::string of_setting(const std::string& setting) {
    const std::size_t equals = setting.find('='), length = key_length(setting);
    const std::string key = setting.substr(0, length);
    // A character that only looks like a letter is a typing mistake, which the message has to show.
    const bool has_value_in_key = setting.find_first_of(" \t\n:", length) < equals;
    if (equals != std::string::npos && !has_value_in_key)
      return setting.substr(0, equals + 1) + of_value(setting.substr(0, equals), setting.substr(equals + 1));
    if (!is_real_key(bare_key(key))) return std::string(kUnsavedValue);
    return length == setting.size() ? key : key + std::string(kUnsavedValue);
  }

  std::string of_sweep(const std::string& sweep) {
    const std::size_t equals = sweep.find('=');
    const std::string key = sweep.substr(0, equals), option = key.starts_with("--") ? key : "--" + key;
    const bool is_option = option == "--mode" || option == "--kafka-version" ||
                           std::ranges::count(scenarios::kEditOptions, option, &scenarios::EditOption::name) > 0;
    if (is_option || equals == std::string::npos) return sweep;
    std::vector<std::string> values = scenarios::comma_separated(sweep.substr(equals + 1));
    for (std::string& value : values) value = option == "--fault" ? of_fault(value) : of_value(key, value);
    return key + "=" + reports::joined(values, ",");
  }

  std::string of_fault(const std::string& fault) {
    return scenarios::trimmed(fault).starts_with('{') ? of_json_fault(fault) : of_spoken_fault(fault);
  }

  const std::optional<std::string>& mistake() const { return mistake_; }

 private:
  std::string of_value(const std::string& written, const std::string& value) {
    const std::string_view key = bare_key(written);
    if (value.empty() || value == "null" || value == "true" || value == "false") return value;
    const bool names_brokers =
        key == "bootstrap.servers" && value.find_first_not_of("b0123456789, ") == std::string::npos;
    if (names_brokers || needs_value(key)) {
      if (!scenarios::holds_other_setting(value)) return value;
      mistake_ = "the value of \"" + written + "\" contains another setting; give each setting separately";
      return std::string(kUnsavedValue);
    }
    std::string saved = scenarios::value_to_save(key, value);
    if (saved != kUnsavedValue) return saved;
    std::vector<std::string>& known = values_[std::string(key)];
    if (!std::ranges::contains(known, value)) known.push_back(value);
    const std::ptrdiff_t number = std::ranges::find(known, value) - known.begin() + 1;
    return number == 1 ? saved : saved + std::to_string(number);
  }

  // A word may be a list of settings, as in "a=1,b=2", or a setting with a list, as in "a=1,2".
  std::string of_settings_in(const std::string& word) {
    std::vector<std::string> settings;
    for (const std::string& part : scenarios::comma_separated(word)) {
      if (settings.empty() || part.find('=') != std::string::npos) {
        settings.push_back(part);
      } else {
        settings.back() += "," + part;
      }
    }
    for (std::string& setting : settings) setting = of_setting(setting);
    return reports::joined(settings, ",");
  }

  std::string of_spoken_fault(const std::string& fault) {
    constexpr auto kTimeWords = std::to_array<std::string_view>({"after", "at", "every", "for", "from", "until"});
    std::vector<std::string> words;
    bool has_secret = false, is_in_secret = false;
    for (const std::string_view part : scenarios::spoken::split(fault, " ")) {
      std::string& word = words.emplace_back(part);
      const std::size_t equals = word.find('=');
      const bool is_setting = equals != std::string::npos && (word.find('.') < equals || is_in_secret);
      if (is_setting) {
        word = of_settings_in(word);
        is_in_secret = word.find(kUnsavedValue) != std::string::npos;
      } else if (std::ranges::contains(kTimeWords, word)) {
        is_in_secret = false;
      } else if (is_in_secret) {
        word = kUnsavedValue;  // the value had a blank
      }
      has_secret = has_secret || is_in_secret;
    }
    return has_secret ? reports::joined(words, " ") : fault;
  }

  std::string of_json_fault(const std::string& fault) {
    constexpr std::string_view kConfig = "config";
    const scenarios::Source source("", fault);
    scenarios::Problems ignored(source);
    std::optional<scenarios::Value> root = scenarios::parse_json(ignored);
    if (!root) {
      const std::size_t place = fault.find('{', fault.find(kConfig));
      return place == std::string::npos ? fault : fault.substr(0, place + 1) + std::string(kUnsavedValue);
    }
    if (root->find(kConfig) == nullptr) return fault;
    bool has_secret = false;
    for (scenarios::Member& member : member_in(*root, kConfig).members) {
      const std::string shown = of_value(member.key, member.value.text);
      if (shown == member.value.text) continue;
      member.value = scenarios::string_value(shown);
      has_secret = true;
    }
    return has_secret ? scenarios::json_of(*root) : fault;
  }

  std::map<std::string, std::vector<std::string>> values_;  // that were hidden, by key
  std::optional<std::string> mistake_;
};

}  // namespace

std::optional<std::string> hide_secrets(std::vector<std::string>& words) {
  SecretHider hider;
  std::string option;        // whose value the next word is
  bool follows_set = false;  // an unquoted blank, or a forgotten --set, makes a part of a setting a word of its own
  bool lacks_value = false, follows_secret = false;
  for (std::string& word : words) {
    if (word == "--") break;
    std::size_t start = 0;
    if (word.starts_with('-')) {
      const std::size_t equals = word.find('=');
      option = word.substr(0, equals);
      follows_set = false;
      if (equals == std::string::npos) continue;
      start = equals + 1;
    }
    const std::string value = word.substr(start);
    std::error_code error;
    if (scenarios::trimmed(value, " \t\r\n").empty()) {
      follows_set = false;  // the parser refuses it
    } else if (option == "--set" || option == "--set-b") {
      word.replace(start, value.size(), hider.of_setting(value));
      follows_set = true;
      lacks_value = word.find('=', start) == std::string::npos;
      follows_secret = word.find(kUnsavedValue) != std::string::npos;
    } else if (option == "--vary" || option == "--fault") {
      word.replace(start, value.size(), option == "--vary" ? hider.of_sweep(value) : hider.of_fault(value));
    } else if (follows_set && !std::filesystem::exists(word, error) &&
               !std::filesystem::exists(word + ".json", error)) {
      if (lacks_value || is_stray_setting(word, follows_secret)) word = hider.of_setting(word);
    }
    option.clear();
  }
  return hider.mistake();
}

std::string fault_without_secrets(const std::string& fault) { return SecretHider().of_fault(fault); }

}  // namespace cli
