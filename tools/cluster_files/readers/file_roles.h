// Decides what a file means for an audit: it describes the cluster, it configures Kafka in a way that Fencepost cannot
// read, or it is unrelated. The folder of a file plays no part. docs/reference/cluster-inputs.md lists the kinds.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "tools/cluster_files/readers/file_kinds.h"

namespace scenarios {

struct UnreadPart {
  std::string problem;  // follows the file's name, and never quotes the file: "is empty"
  std::string name{};   // of a service or a resource, if the rest of the file is read
};

struct FileRole {
  RecognisedFile recognised{};  // prose, source code and monitoring have no kind, and are not foreign
  std::vector<UnreadPart> unread{};
};

// Whether the name alone shows prose, source code or binary data, so that the file need not be opened.
bool is_unrelated_by_name(std::string_view path);
FileRole role_of_file(std::string_view path, std::string_view text);
// Whether the text has a command that creates or alters topics or settings.
bool has_admin_command(std::string_view text);

}  // namespace scenarios
