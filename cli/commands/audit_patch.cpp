#include "cli/commands/audit_patch.h"

#include <fmt/format.h>

#include <filesystem>

#include "cli/load.h"

namespace cli {

scenarios::FileTexts editable_files(const scenarios::ClusterFiles& files) {
  scenarios::FileTexts texts;
  const auto take = [&](const scenarios::ClusterFile& file) {
    std::error_code error;
    const std::filesystem::path path = std::filesystem::canonical(file.name, error);
    if (!std::filesystem::is_regular_file(path, error) || path.string().find_first_of("\t\r\n") != std::string::npos)
      return;
    // Only UTF-16 takes more bytes than the text.
    if (std::filesystem::file_size(path, error) <= file.text.size()) texts[file.name] = file.text;
  };
  for (const scenarios::ClusterFile& file : files.properties) take(file);
  if (files.topics) take(*files.topics);
  return texts;
}

AuditPatch patch_of(const scenarios::FileTexts& hunks, const std::string& path) {
  if (hunks.empty()) return {};
  // The program refuses a link, and a path that leaves its folder.
  std::error_code error;
  const std::filesystem::path here = std::filesystem::current_path(error);
  std::filesystem::path root = here;
  const auto relative = [&](const std::string& name) { return std::filesystem::relative(name, root, error).string(); };
  for (const auto& [name, text] : hunks) {
    if (root == here && relative(name).starts_with("../"))
      root = std::filesystem::canonical(hunks.begin()->first, error).parent_path();
  }
  for (const auto& [name, text] : hunks) {
    while (relative(name).starts_with("../")) root = root.parent_path();
  }
  AuditPatch patch;
  for (const auto& [name, text] : hunks)
    patch.text += fmt::format("--- a/{0}\t\n+++ b/{0}\t\n{1}", relative(name), text);
  patch.command = fmt::format("patch -p1{}{} < {}", patch.text.find('\r') == std::string::npos ? "" : " --binary",
                              root == here ? "" : " -d " + shell_word(root.string()), shell_word(path));
  return patch;
}

}  // namespace cli
