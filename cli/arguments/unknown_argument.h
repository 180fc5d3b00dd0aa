// Words on the command line that no command takes.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace cli {

// What is wrong with the command line, in one sentence; the command to ask for help.
struct Mistake {
  std::string sentence;
  std::string command;
};

// What the parser did not take of a command's words, and which options the command has.
struct WordsLeft {
  std::string command;  // empty: the program itself
  std::vector<std::string> words, options;
};

// The first word that was not expected, with what may have been meant. `commands`: the names of all.
std::optional<Mistake> unknown_argument(const std::vector<WordsLeft>& of_commands, const WordsLeft& of_program,
                                        const std::vector<std::string>& commands);

}  // namespace cli
