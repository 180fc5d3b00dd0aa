// Decides what a file in a folder means: a reader takes it, it is harmless, or it is not understood. The readers come
// first, and a file that nothing shows to be harmless is not understood. docs/reference/cluster-inputs.md has the
// rules.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "tools/cluster_files/readers/file_kinds.h"

namespace scenarios {

struct UnreadPart {
  std::string problem;  // follows the file's name, and never quotes the file: "is empty"
  std::string name{};   // of a service or a resource; empty: the problem is the file's
};

// A harmless file has no kinds and no unread parts.
struct FileRole {
  std::vector<InputKind> kinds{};
  std::vector<UnreadPart> unread{};
  bool is_source_code = false;  // of an application; it is not examined
};
FileRole role_of_file(std::string_view path, std::string_view text);
// Returns what the readers of these kinds leave out of the text.
std::vector<UnreadPart> unread_parts(std::string_view text, const std::vector<InputKind>& kinds);

// Whether the path names a type of file that cannot be configuration, such as Markdown, a picture or source code.
bool has_harmless_type(std::string_view path);
// Whether the text has settings, and nothing else but comments.
bool has_only_settings(std::string_view text);
// Whether the text holds the well-formed properties of a tool, Connect, ZooKeeper or log4j, and nothing suspect.
bool configures_other_program(std::string_view text);

}  // namespace scenarios
