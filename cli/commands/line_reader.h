// Lines of commands: from a file or a pipe as they are, from a terminal with a prompt, with editing, a history and
// completion where the program is built with libedit.
#pragma once

#include <cstdio>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "scenarios/json/result.h"
#include "scenarios/json/text_file.h"

namespace cli {

class LineReader {
 public:
  // Words that may stand in the place of the last word of a line.
  using Completions = std::function<std::vector<std::string>(std::string_view line)>;

  // `file` stays open; `name` is for messages. From a terminal if `is_terminal`.
  LineReader(std::FILE* file, const std::string& name, bool is_terminal, Completions completions);
  ~LineReader();
  LineReader(const LineReader&) = delete;
  LineReader& operator=(const LineReader&) = delete;

  // Without its line break. None: there is no more, or problem() says why the rest cannot be read.
  std::optional<std::string> next(const std::string& prompt);
  const std::optional<scenarios::Problem>& problem() const { return lines_.problem(); }

 private:
  struct Editor;
  scenarios::LineStream lines_;
  bool is_terminal_;
  std::unique_ptr<Editor> editor_;
};

}  // namespace cli
