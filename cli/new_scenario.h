// Scenarios that the program writes for people. An editor completes and checks them without being set up: they name
// their schema, and it lies beside them.
#pragma once

#include <string>
#include <string_view>

namespace cli {

// The scenario as it goes to `path`. A "$schema" that it has and that leads somewhere from there stays.
std::string with_schema_from(const std::string& path, const std::string& scenario);

// Puts the schema beside `path`, unless the scenario there names another one, or a file of that name is there.
// A line for the user, or empty. What cannot be written is told on standard error: the scenario is as good without.
std::string put_schema_beside(std::string_view command, const std::string& path, const std::string& scenario);

// The same for the results of a search or an audit, of which a folder gets many. It says nothing about a file that is
// there.
void put_missing_schema(std::string_view command, const std::string& path, const std::string& scenario);

// Whether the file has the name and the contents of such a schema, of any release.
bool is_schema_file(const std::string& path);

}  // namespace cli
