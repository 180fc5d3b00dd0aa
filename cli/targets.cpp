#include "cli/targets.h"

#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <optional>

#include "cli/output.h"
#include "scenarios/json/source.h"
#include "scenarios/json/text_parts.h"

namespace cli {
namespace {

std::optional<scenarios::Value> tree_of(const std::string& path, const std::string& text) {
  const scenarios::Source source(path, text);
  scenarios::Problems problems(source);
  return scenarios::parse_json(problems);
}

// One that is being written has mistakes, and is as dear to its author. A page of `report` has the same word.
bool is_draft(const std::string& path, const std::string& text) {
  return path.ends_with(".json") && !text.starts_with("<!doctype html>") &&
         text.find("\"cluster\"") != std::string::npos;
}

std::string_view what_stands_at(const std::string& path) {
  const auto text = scenarios::read_file(path, scenarios::kTextBytesMax).value;
  if (!text) return "";
  const auto root = tree_of(path, *text);
  if (!root) return is_draft(path, *text) ? scenarios::name_of(scenarios::FileKind::scenario) : "";
  const scenarios::FileKind kind = scenarios::kind_of(*root);
  return kind == scenarios::FileKind::other ? "" : scenarios::name_of(kind);
}

// A text for people does not begin like that. Quotes may be of any kind: that is one of the mistakes.
bool begins_as_object(std::string_view text) {
  text = scenarios::trimmed(scenarios::without_mark(text), " \t\r\n");
  return text.starts_with('{') || text.starts_with("//");
}

}  // namespace

bool holds_own_kind(const std::string& path) {
  std::error_code error;
  // Reading a pipe would wait for what never comes.
  if (!std::filesystem::is_regular_file(path, error)) return false;
  // A file that cannot be read is reported later, by the function that loads it.
  const auto text = scenarios::read_file(path, scenarios::kTextBytesMax, scenarios::Unmarked::latin1).value;
  if (!text || !begins_as_object(*text)) return false;
  if (const auto root = tree_of(path, *text)) return scenarios::kind_of(*root) != scenarios::FileKind::other;
  return text->find("cluster") != std::string::npos || text->find("lesson") != std::string::npos;
}

bool holds_session(const std::string& path) {
  std::error_code error;
  if (!std::filesystem::is_regular_file(path, error)) return false;
  const auto text = scenarios::read_file(path, scenarios::kTextBytesMax).value;
  // Most files of a folder need not be parsed.
  if (!text || text->find(R"("session")") == std::string::npos) return false;
  const auto root = tree_of(path, *text);
  const scenarios::Value* session = root ? root->find("session") : nullptr;
  return session != nullptr && session->find("lead_in_us") != nullptr;
}

std::string obstacle_to(const std::string& path) {
  namespace fs = std::filesystem;
  std::error_code error;
  if (fs::is_directory(path, error)) return "is a folder; name a file in it";
  const std::string folder = fs::path(path).parent_path().generic_string();
  const std::string shown = folder.empty() ? "the working directory" : "\"" + folder + "\"";
  if (!folder.empty() && !fs::is_directory(folder, error)) {
    return "cannot be written: " + shown +
           (fs::exists(folder, error) ? " is no folder" : " does not exist; make that folder first");
  }
  if (fs::exists(path, error)) return access(path.c_str(), W_OK) == 0 ? "" : "may not be written to";
  return access(folder.empty() ? "." : folder.c_str(), W_OK) == 0
             ? ""
             : "cannot be written: " + shown + " may not be written to";
}

scenarios::FileKind kind_of_file(const std::string& path) {
  const auto text = scenarios::read_file(path, scenarios::kTextBytesMax).value;
  const auto root = text ? tree_of(path, *text) : std::nullopt;
  return root ? scenarios::kind_of(*root) : scenarios::FileKind::other;
}

bool may_write(std::string_view command, const std::string& path, const RunArguments& run,
               std::vector<std::string> inputs) {
  namespace fs = std::filesystem;
  std::error_code error;
  if (path.empty() || path == "-") return true;
  if (const std::string obstacle = obstacle_to(path); !obstacle.empty()) {
    print_error("fencepost " + std::string(command) + ": " + path + " " + obstacle + "\n");
    return false;
  }
  // Reading a pipe or a terminal would wait for what never comes.
  if (!fs::is_regular_file(path, error)) return true;
  inputs.push_back(run.invariants);
  inputs.insert(inputs.end(), run.files.begin(), run.files.end());
  inputs.insert(inputs.end(), run.from.begin(), run.from.end());
  if (run.cluster) inputs.insert(inputs.end(), run.cluster->paths.begin(), run.cluster->paths.end());
  const auto is_same = [&](const std::string& input) {
    std::error_code missing;
    return fs::equivalent(input, path, missing);
  };
  const bool is_input = std::any_of(inputs.begin(), inputs.end(), is_same);
  const std::string_view what = is_input ? "read by this command" : what_stands_at(path);
  if (what.empty()) return true;
  print_error("fencepost " + std::string(command) + ": " + path + " is " + std::string(what) +
              " and stays as it is; take another name\n");
  return false;
}

bool are_distinct_outputs(std::string_view command, const std::vector<std::string>& paths) {
  namespace fs = std::filesystem;
  std::error_code error;
  std::vector<fs::path> files;
  for (const std::string& path : paths) {
    if (path.empty() || path == "-" || fs::is_other(path, error)) continue;
    fs::path file = fs::absolute(path, error);
    if (fs::is_symlink(file, error)) file = file.parent_path() / fs::read_symlink(file, error);  // it may dangle
    file = fs::weakly_canonical(file, error);
    if (std::ranges::any_of(files,
                            [&](const fs::path& one) { return one == file || fs::equivalent(one, file, error); })) {
      print_error("fencepost " + std::string(command) + ": two outputs would go to " + path +
                  "; give each its own file\n");
      return false;
    }
    files.push_back(file);
  }
  return true;
}

}  // namespace cli
