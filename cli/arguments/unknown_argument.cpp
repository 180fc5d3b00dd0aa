#include "cli/arguments/unknown_argument.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <string_view>

#include "cli/arguments/values.h"
#include "cli/known_words.h"

namespace cli {
namespace {

// A user who gives only a scenario wants to run it.
std::string command_for_file(const std::string& word) {
  std::error_code error;
  const bool is_folder = std::filesystem::is_directory(word, error);
  if (!is_folder && !word.ends_with(".json") && !std::filesystem::exists(word, error)) return "";
  return "; did you mean \"fencepost " + std::string(is_folder ? "test " : "run ") + word + "\"?";
}

// Kafka's tools and other programs have their own names for some options, and people write settings as options.
std::string advice_on_option(const std::string& name, const std::string& value,
                             const std::vector<std::string>& options) {
  constexpr auto kOtherNames = std::to_array<std::pair<std::string_view, std::string_view>>({
      {"--replication-factor", "--replicas"},
      {"--replication", "--replicas"},
      {"--rf", "--replicas"},
      {"--num-partitions", "--partitions"},
      {"--num-brokers", "--brokers"},
      {"--nodes", "--brokers"},
      {"--zones", "--racks"},
      {"--throughput", "--rate"},
      {"--duration", "--until"},
      {"--version", "--kafka-version"},
      {"--config", "--set"},
      {"--override", "--set"},
      {"--property", "--set"},
      {"--min-isr", "--set min.insync.replicas="},
      {"--idempotence", "--set enable.idempotence="},
      {"--no-color", "--color never"},
      {"--kraft", "--mode kraft"},
      {"--zookeeper", "--mode zookeeper"},
  });
  std::string key = name.substr(std::min(name.find_first_not_of('-'), name.size())) + "=", dashed = name;
  std::ranges::replace_if(
      key, [](char c) { return c == '-' || c == '_'; }, '.');
  std::ranges::replace_if(
      dashed, [](char c) { return c == '.' || c == '_'; }, '-');
  const auto row = std::ranges::find(kOtherNames, dashed, &std::pair<std::string_view, std::string_view>::first);
  std::string meant(row == kOtherNames.end() ? "" : row->second);
  if (meant.empty() && std::ranges::contains(setting_names(), key)) meant = "--set " + key;
  if (!std::ranges::contains(options, meant.substr(0, meant.find(' ')))) return suggestion(name, options);
  return "; did you mean \"" + meant + (!meant.ends_with('=') ? "" : value.empty() ? "VALUE" : value) + "\"?";
}

}  // namespace

std::optional<Mistake> unknown_argument(const std::vector<WordsLeft>& of_commands, const WordsLeft& of_program,
                                        const std::vector<std::string>& commands) {
  for (const WordsLeft& left : of_commands) {
    for (const std::string& word : left.words) {
      if (word == "--") continue;  // it only ends the options
      const std::string name = word.substr(0, word.find('='));
      if (!word.starts_with("-")) return Mistake{"\"" + word + "\" is one argument too many", left.command};
      const std::string value = word.substr(std::min(name.size() + 1, word.size()));
      return Mistake{"unknown option \"" + name + "\"" + advice_on_option(name, value, left.options), left.command};
    }
  }
  for (const std::string& word : of_program.words) {
    if (word.starts_with("-")) {
      return Mistake{"unknown option \"" + word + "\"" + suggestion(word, of_program.options), ""};
    }
    const std::string file = command_for_file(word);
    return Mistake{"unknown command \"" + word + "\"" + (file.empty() ? suggestion(word, commands) : file), ""};
  }
  return std::nullopt;
}

}  // namespace cli
