#include "cli/known_words.h"

#include "cli/lessons.h"
#include "cli/paths.h"
#include "model/facts/facts.h"
#include "model/invariants/invariant.h"
#include "model/rules/changes.h"
#include "model/rules/rules.h"
#include "scenarios/plan/settings.h"

namespace cli {

std::vector<std::string> defect_names() {
  std::vector<std::string> names;
  for (const model::Defect& defect : model::defects()) names.emplace_back(defect.name);
  return names;
}

std::vector<std::string> change_ids() {
  std::vector<std::string> ids;
  for (const model::Change& change : model::changes()) ids.emplace_back(change.id);
  return ids;
}

std::vector<std::string> setting_names() {
  std::vector<std::string> names = scenarios::setting_keys();
  for (std::string& name : names) name += "=";
  return names;
}

std::vector<std::string> fact_names() {
  std::vector<std::string> names;
  for (const model::FactRow& row : model::fact_rows()) names.emplace_back(row.name);
  return names;
}

std::vector<std::string> event_names() {
  std::vector<std::string> names = fact_names();
  names.insert(names.begin(), "violation");
  for (const model::Invariant& row : model::invariants()) names.emplace_back(row.name);
  return names;
}

std::vector<std::string> lesson_names() {
  std::vector<std::string> names;
  for (const std::string& path : lesson_files()) names.push_back(name_of(path));
  return names;
}

std::vector<std::string> library_names() {
  const std::string library = library_folder();
  std::vector<std::string> names;
  if (library.empty()) return names;
  for (const std::string& path : find_scenarios({library}).files) names.push_back(name_of(path));
  return names;
}

std::vector<std::string> goal_invariants() {
  std::vector<std::string> names{"any"};
  for (const model::Invariant& row : model::invariants()) names.emplace_back(row.name);
  return names;
}

}  // namespace cli
