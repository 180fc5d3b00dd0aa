#include "tools/audit/findings/text_patch.h"

#include <fmt/format.h>

#include <algorithm>

namespace scenarios {
namespace {

// Returns the number of lines.
std::int64_t append_marked(char mark, std::string_view lines, std::string& hunk) {
  std::int64_t count = 0;
  for (; !lines.empty(); ++count) {
    const std::size_t end = lines.find('\n');
    hunk.append(1, mark).append(lines.substr(0, end)).append("\n");
    if (end == std::string_view::npos) hunk += "\\ No newline at end of file\n";
    lines.remove_prefix(end == std::string_view::npos ? lines.size() : end + 1);
  }
  return count;
}

}  // namespace

PatchedText patch_text(std::string_view text, const NewValues& values) {
  PatchedText result;
  auto next = values.begin();
  std::int64_t number = 1, growth = 0;
  for (std::size_t begin = 0, end = 0; begin < text.size(); begin = end, ++number) {
    end = std::min(text.find('\n', begin), text.size() - 1) + 1;
    const std::string_view old = text.substr(begin, end - begin);
    std::string added, line;
    std::size_t done = begin;
    for (; next != values.end() && next->first.begin < end; ++next) {
      const auto& [edit, value] = *next;
      if (edit.after.ends_with('\n')) {
        added.append(added.empty() ? edit.heading : "").append(edit.before).append(value).append(edit.after);
      } else if (edit.begin >= done && edit.end <= end) {
        line.append(text.substr(done, edit.begin - done)).append(edit.before).append(value).append(edit.after);
        done = edit.end;
      }
    }
    line += text.substr(done, end - done);
    const bool is_replaced = line != old;
    if (is_replaced) added += line;
    result.text.append(added).append(is_replaced ? "" : old);
    if (added.empty()) continue;
    std::string hunk;
    const std::int64_t removed = append_marked('-', is_replaced ? old : "", hunk);
    const std::int64_t count = append_marked('+', added, hunk);
    result.hunks += fmt::format("@@ -{},{} +{},{} @@\n{}", number - 1 + removed, removed, number + growth, count, hunk);
    growth += count - removed;
  }
  return result;
}

}  // namespace scenarios
