#include "cli/commands/line_reader.h"

#include <algorithm>
#include <utility>

#include "cli/output.h"
#include "cli/progress.h"

#if FENCEPOST_LIBEDIT
#include <histedit.h>
#endif

namespace cli {

#if FENCEPOST_LIBEDIT

struct LineReader::Editor {
  Editor(std::FILE* file, scenarios::LineStream&, Completions words) : completions(std::move(words)) {
    line = el_init("fencepost", file, stdout, stderr);
    history_of_lines = history_init();
    HistEvent ignored;
    history(history_of_lines, &ignored, H_SETSIZE, 1'000);
    history(history_of_lines, &ignored, H_SETUNIQUE, 1);
    el_set(line, EL_CLIENTDATA, this);
    el_set(line, EL_PROMPT, &prompt_of);
    el_set(line, EL_EDITOR, "emacs");
    el_set(line, EL_HIST, history, history_of_lines);
    el_set(line, EL_ADDFN, "complete", "completes a word", &complete);
    el_set(line, EL_BIND, "^I", "complete", nullptr);
    el_source(line, nullptr);  // ~/.editrc
  }
  ~Editor() {
    history_end(history_of_lines);
    el_end(line);
  }
  Editor(const Editor&) = delete;
  Editor& operator=(const Editor&) = delete;

  std::optional<std::string> next(const std::string& asked) {
    prompt = asked;
    int count = 0;
    const char* text = el_gets(line, &count);
    if (text == nullptr || count <= 0) return std::nullopt;
    std::string found(text, static_cast<std::size_t>(count));
    if (found.ends_with('\n')) found.pop_back();
    HistEvent ignored;
    if (!found.empty()) history(history_of_lines, &ignored, H_ENTER, found.c_str());
    return found;
  }

  EditLine* line;
  History* history_of_lines;
  Completions completions;
  std::string prompt;

 private:
  static Editor& of(EditLine* line) {
    void* editor = nullptr;
    el_get(line, EL_CLIENTDATA, &editor);
    return *static_cast<Editor*>(editor);
  }
  static char* prompt_of(EditLine* line) { return of(line).prompt.data(); }

  static unsigned char complete(EditLine* line, int) {
    const LineInfo* info = el_line(line);
    const std::string_view text(info->buffer, static_cast<std::size_t>(info->cursor - info->buffer));
    const std::string_view word = text.substr(text.find_last_of(" ,") + 1);
    std::vector<std::string> words;
    for (std::string& candidate : of(line).completions(text)) {
      if (candidate.starts_with(word)) words.push_back(std::move(candidate));
    }
    if (words.empty()) return CC_ERROR;
    std::string common = words.front();
    for (const std::string& other : words) {
      const auto parted = std::mismatch(common.begin(), common.end(), other.begin(), other.end()).first;
      common.erase(parted, common.end());
    }
    if (words.size() == 1 && !common.ends_with('(')) common += ' ';
    if (common.size() > word.size()) {
      el_insertstr(line, common.c_str() + word.size());
      return CC_REFRESH;
    }
    std::string list = "\n";
    for (const std::string& candidate : words) list += candidate + "  ";
    print(list + "\n");
    return CC_REDISPLAY;
  }
};

#else

struct LineReader::Editor {
  Editor(std::FILE*, scenarios::LineStream& input, const Completions&) : lines(input) {}
  std::optional<std::string> next(const std::string& prompt) { return print(prompt) ? lines.next() : std::nullopt; }
  scenarios::LineStream& lines;
};

#endif

LineReader::LineReader(std::FILE* file, const std::string& name, bool is_terminal, Completions completions)
    : lines_(file, name), is_terminal_(is_terminal) {
  if (is_terminal_) editor_ = std::make_unique<Editor>(file, lines_, std::move(completions));
}
LineReader::~LineReader() = default;

std::optional<std::string> LineReader::next(const std::string& prompt) {
  const ProgressPause pause;
  std::optional<std::string> line = is_terminal_ ? editor_->next(prompt) : lines_.next();
  restart_progress();
  return line;
}

}  // namespace cli
