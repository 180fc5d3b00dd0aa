#include "scenarios/json/file_kind.h"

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

}  // namespace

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
