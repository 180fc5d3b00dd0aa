#include "cli/arguments/unknown_argument.h"

#include <filesystem>

#include "cli/arguments/values.h"

namespace cli {
namespace {

// A user who gives only a scenario wants to run it.
std::string command_for_file(const std::string& word) {
  std::error_code error;
  const bool is_folder = std::filesystem::is_directory(word, error);
  if (!is_folder && !word.ends_with(".json") && !std::filesystem::exists(word, error)) return "";
  return "; did you mean \"fencepost " + std::string(is_folder ? "test " : "run ") + word + "\"?";
}

}  // namespace

std::optional<Mistake> unknown_argument(const std::vector<WordsLeft>& of_commands, const WordsLeft& of_program,
                                        const std::vector<std::string>& commands) {
  for (const WordsLeft& left : of_commands) {
    for (const std::string& word : left.words) {
      if (word == "--") continue;  // it only ends the options
      const std::string name = word.substr(0, word.find('='));
      if (!word.starts_with("-")) return Mistake{"\"" + word + "\" is one argument too many", left.command};
      return Mistake{"unknown option \"" + name + "\"" + suggestion(name, left.options), left.command};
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
