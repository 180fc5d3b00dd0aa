#include "scenarios/json/file_kind.h"
#include <algorithm>
#include "scenarios/json/suggest.h"

namespace scenarios {
namespace {

std::string command_for(FileKind kind) {
  switch (kind) {
    case FileKind::scenario:
      return "fencepost run FILE";
    case FileKind::recording:
      return "fencepost conform FILE";
    case FileKind::sheet:
      return "fencepost lab check FILE";
    case FileKind::other:
      break;
  }
  return "";
}

// The text need not be valid JSON: a key may have other quotes, or none.
bool has_own_key(std::string_view text, std::initializer_list<std::string_view> own_keys) {
  constexpr std::size_t kKeyWithQuotesMax = 40;
  constexpr std::string_view kLetters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_.-";
  std::int64_t depth = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    depth += text[i] == '{' ? 1 : text[i] == '}' ? -1 : 0;
    if (text[i] != ':' || depth != 1) continue;
    std::string_view key = text.substr(0, i).substr(i - std::min(i, kKeyWithQuotesMax));
    key = key.substr(0, key.find_last_of(kLetters) + 1);
    key.remove_prefix(key.find_last_not_of(kLetters) + 1);
    const bool has_object =
        text.substr(std::min(text.find_first_not_of(" \t\r\n", i + 1), text.size())).starts_with('{');
    for (const std::string_view own : own_keys) {
      if (own.ends_with('{') ? has_object && edit_distance(key, own.substr(0, own.size() - 1)) < 2 : key == own)
        return true;
    }
  }
  return false;
}

}  // namespace

std::optional<Value> parse_json_file(Problems& problems, std::initializer_list<std::string_view> own_keys) {
  if (!has_own_key(problems.source().text(), own_keys)) problems.mark_as_foreign();
  return parse_json(problems);
}

FileKind kind_of(const Value& root) {
  if (root.find("cluster") != nullptr) return FileKind::scenario;
  const bool has_set_up = root.find("topics") != nullptr || root.find("scenario") != nullptr;
  if (root.find("environment") != nullptr && has_set_up) return FileKind::recording;
  if (root.find("sheets") != nullptr) return FileKind::sheet;
  const Value* lesson = root.find("lesson");
  return lesson != nullptr && lesson->is_string() ? FileKind::sheet : FileKind::other;
}

std::string_view name_of(FileKind kind) {
  switch (kind) {
    case FileKind::scenario:
      return "a scenario";
    case FileKind::recording:
      return "a recording of a real cluster";
    case FileKind::sheet:
      return "the answer sheet of a lesson";
    case FileKind::other:
      break;
  }
  return "another file";
}

bool refuse_other_kind(const Value& root, FileKind wanted, Problems& problems) {
  const FileKind kind = kind_of(root);
  if (kind == wanted || kind == FileKind::other) return false;
  problems.error("wrong-file", root.at, root.at.offset + 1,
                 "this is " + std::string(name_of(kind)) + ", not " + std::string(name_of(wanted)),
                 command_for(kind) + " reads it");
  return true;
}

}  // namespace scenarios
