// Completion scripts, made from what the parser takes.
#pragma once

#include <string>
#include <vector>

namespace cli {

struct OptionShape {
  std::vector<std::string> names;  // "--seed", "-j"; none: an argument by its place
  std::string about;
  bool takes_value = false;
  bool takes_many = false;          // an argument by its place that may be repeated
  bool takes_file = false;          // a file or a folder
  std::vector<std::string> values;  // all that it takes, if they are known
};
struct CommandShape {
  std::string name;  // empty: the program itself
  std::string about;
  std::vector<OptionShape> options;
};

std::string bash_completion(const std::vector<CommandShape>& commands);
std::string zsh_completion(const std::vector<CommandShape>& commands);
std::string fish_completion(const std::vector<CommandShape>& commands);

}  // namespace cli
