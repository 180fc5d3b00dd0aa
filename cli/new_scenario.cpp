#include "cli/new_scenario.h"

#include <filesystem>

#include "cli/load.h"
#include "cli/output.h"
#include "cli/own_files.h"
#include "scenarios/json/json_value.h"
#include "scenarios/json/text_file.h"
#include "scenarios/schema.h"

namespace cli {
namespace {

namespace fs = std::filesystem;

bool leads_somewhere(const std::string& schema, const fs::path& folder) {
  std::error_code error;
  return schema == scenarios::kSchemaFile || schema.find("://") != std::string::npos ||
         (!schema.empty() && fs::is_regular_file(folder / schema, error));
}

}  // namespace

std::string with_schema_from(const std::string& path, const std::string& scenario) {
  const bool is_found = leads_somewhere(scenarios::schema_of(scenario), fs::path(path).parent_path());
  return is_found ? scenario : scenarios::with_schema(scenario, scenarios::kSchemaFile);
}

std::string put_schema_beside(std::string_view command, const std::string& path, const std::string& scenario) {
  if (scenarios::schema_of(scenario) != scenarios::kSchemaFile) return "";
  const std::string file = (fs::path(path).parent_path() / scenarios::kSchemaFile).generic_string();
  const std::string what = file + ": with it editors complete and check scenarios\n";
  std::error_code error;
  if (!fs::exists(fs::symlink_status(file, error)))
    return put_lasting_file(command, file, scenarios::schema_text()) ? "wrote " + what : "";
  const auto there = scenarios::read_file(file, scenarios::kTextBytesMax).value;
  switch (there ? scenarios::age_of_schema(*there) : scenarios::SchemaAge::foreign) {
    case scenarios::SchemaAge::same:
    case scenarios::SchemaAge::newer:
      return "";
    case scenarios::SchemaAge::older:
      // People commit this file, so no record can say whether they have changed it.
      return file + " is older or was changed; to renew it: fencepost schema > " + shell_word(file) + "\n";
    case scenarios::SchemaAge::foreign:
      print_error("fencepost " + std::string(command) + ": " + file +
                  " is not the schema of scenarios and stays as it is; editors go by it\n");
  }
  return "";
}

void put_missing_schema(std::string_view command, const std::string& path, const std::string& scenario) {
  std::error_code error;
  if (!fs::exists(fs::symlink_status(fs::path(path).parent_path() / scenarios::kSchemaFile, error)))
    put_schema_beside(command, path, scenario);
}

bool is_schema_file(const std::string& path) {
  if (fs::path(path).filename() != scenarios::kSchemaFile) return false;
  const auto text = scenarios::read_file(path, scenarios::kTextBytesMax).value;
  return text && scenarios::age_of_schema(*text) != scenarios::SchemaAge::foreign;
}

}  // namespace cli
