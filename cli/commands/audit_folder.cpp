#include "cli/commands/audit_folder.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <map>

#include "cli/commands/audit_patch.h"
#include "cli/commands/searching.h"
#include "cli/load.h"
#include "cli/new_scenario.h"
#include "cli/output.h"
#include "cli/standard_input.h"
#include "reports/text/escape.h"
#include "reports/text/words.h"
#include "scenarios/json/value_tree.h"
#include "tools/audit/report/finding_words.h"
#include "tools/audit/report/fix_commands.h"

namespace cli {
namespace {

namespace fs = std::filesystem;

// --- which input is this? ------------------------------------------------------------------------

std::vector<std::string> given_paths(const RunArguments& run) {
  std::vector<std::string> paths = run.from;
  paths.insert(paths.end(), run.files.begin(), run.files.end());
  paths.push_back(run.topics);
  std::erase(paths, "");
  return paths;
}

bool reads_pipe(const RunArguments& run) {
  return std::ranges::any_of(given_paths(run), [](const std::string& path) {
    std::error_code error;
    return path == kStandardInput || path == "/dev/stdin" || path.starts_with("/dev/fd/") || fs::is_fifo(path, error);
  });
}

// Returns a spelling that stays the same when the working directory moves.
std::string movable_path(const fs::path& path) {
  std::error_code error;
  const fs::path here = fs::current_path(error), whole = (here / path / "").lexically_normal();
  const std::string relative = whole.lexically_relative(here).generic_string();
  return path.is_absolute() && relative.starts_with("..") ? whole.generic_string() : relative;
}

std::uint64_t key_of(const std::set<std::string>& parts) {
  return model::hash_of(reports::joined({parts.begin(), parts.end()}, "\n"));
}

// Two audits have the same input if their commands name the same files, or if they read the same files. So a folder may
// gain a file, and `--from .` may stand for `--from compose.yaml`. `input` is null before a cluster is asked.
std::set<std::uint64_t> keys_of_input(const AuditArguments& arguments, const scenarios::AuditInput* input) {
  const RunArguments& run = arguments.search.run;
  std::set<std::string> named{"server " + arguments.collect.bootstrap_server}, read;
  for (const std::string& path : given_paths(run)) named.insert("path " + movable_path(call_of(path)));
  for (const std::string& pattern : run.ignore) named.insert("ignore " + pattern);
  if (run.files == std::vector{std::string()}) named.insert("options" + changes_of(run));
  if (input == nullptr) return {key_of(named)};
  if (reads_pipe(run)) {
    // A pipe has no name, so the topics tell its clusters apart. Unlike the settings, they outlast a fix.
    for (const model::TopicConfig& topic : input->releases[input->usual].plan.config.topics)
      named.insert("topic " + topic.name);
    return {key_of(named)};
  }
  std::error_code error;
  for (const std::string& path : input->files) read.insert(movable_path(fs::weakly_canonical(path, error)));
  return read.empty() ? std::set{key_of(named)} : std::set{key_of(named), key_of(read)};
}

bool have_common_key(const std::set<std::uint64_t>& some, const std::set<std::uint64_t>& others) {
  return std::ranges::any_of(some, [&](std::uint64_t key) { return others.contains(key); });
}

// --- names and texts -----------------------------------------------------------------------------

// The substitute for a busy --out lies inside it, because nothing else may be writable.
std::string audit_folder_name(const SearchArguments& search, int number) {
  const std::string suffix = number == 1 ? "" : fmt::format("-{}", number);
  if (!search.out.empty()) return number == 1 ? search.out : (fs::path(search.out) / ("audit" + suffix)).string();
  return (search.run.files.empty() ? "cluster" : stem_for_results(search.run.files.front())) + "-audit" + suffix;
}

// A command would take a path that begins with a dash for an option.
std::string path_for_commands(const std::string& path) { return path.starts_with('-') ? "./" + path : path; }

bool is_collected(const std::string& name) { return name.find('/') != std::string::npos; }

// The page of `report` opens on this member.
std::string with_finding(std::string scenario, const sim::Plan::Finding& finding) {
  const auto quoted = [](const std::string& text) {
    // A cut at a space leaves every UTF-8 character whole.
    const bool fits = text.size() <= scenarios::kStringBytesMax;
    return scenarios::json_string(fits ? text : text.substr(0, text.rfind(' ', scenarios::kStringBytesMax)));
  };
  const std::size_t place = scenario.find("\n  \"cluster\":");
  if (place == std::string::npos) return scenario;
  return scenario.insert(place, "\n  \"finding\": {\n    \"title\": " + quoted(finding.title) + ",\n    \"cause\": " +
                                    quoted(finding.cause) + ",\n    \"fix\": " + quoted(finding.fix) + "\n  },");
}

}  // namespace

bool AuditFolder::choose(const std::set<std::uint64_t>& keys) {
  const SearchArguments& search = arguments_.search;
  const auto is_for_this_input = [&](const std::string& folder) {
    const std::set<std::uint64_t> known = input_keys_of(folder);
    std::error_code error;
    const bool is_file = fs::exists(folder, error) && !fs::is_directory(folder, error);
    return !search.out.empty() || (!is_file && (known.empty() || have_common_key(known, keys)));
  };
  int number = 0;
  while (path_.empty()) {
    const std::string name = audit_folder_name(search, ++number);
    if (!is_for_this_input(name)) continue;
    const std::optional<std::string> folder = made_folder(name);
    if (!folder) return false;
    // Another audit may have finished between the first look and the claim.
    if (!claim_.emplace(*folder).is_refused() && is_for_this_input(name)) path_ = *folder;
  }
  const std::set<std::uint64_t> known = input_keys_of(path_);
  if (have_common_key(known, keys)) input_keys_ = known;
  may_hold_other_input_ = !search.out.empty() || reads_pipe(search.run);
  // A program that reads the JSON finds the paths there.
  if (number > 1 && (!search.out.empty() || search.run.format != Format::json)) {
    print_error(reports::one_line(fmt::format("fencepost audit: {} belongs to another audit, so this one writes to {}",
                                              audit_folder_name(search, 1), path_)) +
                "\n");
  }
  OwnFiles& files = files_.emplace("audit", path_);
  for (const std::string& path : given_paths(search.run)) files.spare(path);
  return true;
}

// A collection is read as a whole, so its files never lie among those of another collection.
std::optional<std::vector<std::string>> AuditFolder::save_collected(const std::vector<CollectedFile>& collected) {
  OwnFiles& files = files_.value();
  const auto has_room = [&](const std::string& subfolder) {
    std::error_code error;
    if (fs::exists(path_ + subfolder, error) && !fs::is_directory(path_ + subfolder, error)) {
      files.mention(subfolder);
      return false;
    }
    bool is_free = true;
    for (const CollectedFile& file : collected) {
      if (files.has_room(subfolder + "/" + file.name, file.text)) continue;
      files.mention(subfolder + "/" + file.name);
      is_free = false;
    }
    return is_free;
  };
  std::string subfolder = "collected";
  for (int number = 2; !has_room(subfolder); ++number) subfolder = fmt::format("collected-{}", number);
  // A full disk must not leave a mixture of two collections either.
  files.remove_earlier([&](const std::string& name) { return name.starts_with(subfolder + "/"); });
  std::vector<std::string> paths;
  for (const CollectedFile& file : collected) {
    if (file.text.empty()) continue;
    const std::optional<std::string> name = files.put(subfolder + "/" + file.name, file.text);
    if (!name) return std::nullopt;
    paths.push_back(path_ + *name);
  }
  files.print_kept();
  files.take_lost_count();  // only lost findings are worth a line
  print_error("To repeat this audit offline: fencepost audit --from " +
              shell_word(path_for_commands(path_ + subfolder + "/")) + "\n");
  return paths;
}

std::optional<std::vector<std::string>> AuditFolder::gather_files(int& exit) {
  std::vector<std::string> paths = arguments_.search.run.from;
  if (arguments_.collect.bootstrap_server.empty()) return paths;
  const std::optional<std::vector<CollectedFile>> collected = collect_cluster(arguments_.collect, exit);
  if (!collected) return std::nullopt;
  const std::set<std::uint64_t> keys = keys_of_input(arguments_, nullptr);
  const std::optional<std::vector<std::string>> saved = choose(keys) ? save_collected(*collected) : std::nullopt;
  if (!saved) {
    exit = kUsage;
    return std::nullopt;
  }
  input_keys_.insert(keys.begin(), keys.end());
  set_input_keys(path_, input_keys_);
  paths.insert(paths.end(), saved->begin(), saved->end());
  return paths;
}

bool AuditFolder::claim(const scenarios::AuditInput& input) {
  const std::set<std::uint64_t> keys = keys_of_input(arguments_, &input);
  if (path_.empty() && !choose(keys)) return false;
  input_keys_.insert(keys.begin(), keys.end());
  return true;
}

bool AuditFolder::save_scenarios(sim::Audit& audit) {
  std::map<std::string, std::string> names{{"", ""}};
  const auto put = [&](auto& evidence, const sim::Plan::Finding& words) {
    if (!names.contains(evidence.file)) {
      const auto name = files_.value().put(evidence.file, with_finding(evidence.scenario, words));
      if (!name) return false;
      put_missing_schema("audit", path_ + *name, evidence.scenario);
      names[evidence.file] = *name;
    }
    evidence.file = names.at(evidence.file);
    return true;
  };
  for (std::vector<sim::AuditFinding>* findings : {&audit.findings, &audit.accepted, &audit.advice}) {
    for (sim::AuditFinding& finding : *findings) {
      const sim::Plan::Finding words{reports::heading_of(finding) + ": " + reports::subject_of(finding, audit),
                                     reports::cause_of(finding),
                                     finding.fix ? reports::summary_of(*finding.fix) : "None found."};
      if (!put(finding, words)) return false;
    }
  }
  for (sim::TopicKind& kind : audit.kinds) {
    for (sim::AuditColumn& column : kind.columns) {
      for (sim::AuditCell& cell : column.cells.each) {
        if (!put(cell, {"A case from the table of an audit", "", ""})) return false;
      }
    }
  }
  return true;
}

bool AuditFolder::save_fixes(const sim::Audit& audit, reports::AuditContext& context) {
  const auto put = [&](const std::string& name, const std::string& text) {
    const std::optional<std::string> given = files_.value().put(name, text);
    if (given) context.given_names[name] = *given;
    return given.has_value();
  };
  // A script names its reassignment's file, and the whole text names all others.
  for (const bool is_script : {false, true}) {
    for (const reports::FixFile& file : reports::fix_files_of(audit, context)) {
      if (file.name.ends_with(".txt") == is_script && !put(file.name, file.text)) return false;
    }
  }
  const std::string patch = patch_of(audit.patch, "").text;
  if (!patch.empty() && !put(reports::kPatchFile, patch)) return false;
  context.patch_command = patch_of(audit.patch, context.path_of(reports::kPatchFile)).command;
  return put(reports::kWholeAuditFile, reports::whole_text_of_audit(audit, context, columns()));
}

bool AuditFolder::save(sim::Audit& audit, reports::AuditContext& context) {
  context.folder = path_for_commands(path_);
  set_input_keys(path_, input_keys_);
  if (!save_scenarios(audit) || !save_fixes(audit, context)) return false;
  OwnFiles& files = files_.value();
  files.remove_earlier([](const std::string& name) { return !is_collected(name); });
  // Nobody must apply a fix that was written for another state of the cluster.
  std::error_code error;
  for (const fs::directory_entry& entry : fs::directory_iterator(path_, error)) {
    if (reports::is_fix_file(entry.path().filename().string())) files.mention(entry.path().filename().string());
  }
  files.print_kept();
  if (const std::int64_t lost = files.take_lost_count(); lost > 0 && may_hold_other_input_) {
    print_error(fmt::format("fencepost audit: replaced or removed {} of the previous audit in {}\n",
                            reports::counted(lost, "file"), reports::one_line(path_)));
  }
  return true;
}

}  // namespace cli
