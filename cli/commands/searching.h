// What audit, find, shrink and merge share: the scenario that they start from, their goal, the folder of their results.
#pragma once

#include <optional>
#include <string>

#include "cli/arguments.h"
#include "scenarios/json/json_value.h"
#include "sim/search/goal.h"
#include "sim/search/record.h"

namespace cli {

// With all that the command line changes.
struct Searched {
  sim::Plan plan;
  scenarios::Value scenario;
  std::string name;           // for files: "leader-crash"
  bool names_version = true;  // the scenario or an option does
};
// What an open end becomes. A search adds faults and waits for their effects itself, whereas a given run that is to be
// shrunk must be seen whole.
enum class SearchedEnd : std::uint8_t { earliest, of_story };
// nullopt: the problem is on standard error, and `exit` is set.
std::optional<Searched> load_searched(const SearchArguments& arguments, int& exit,
                                      SearchedEnd end = SearchedEnd::earliest);
// The same for the text of a scenario. `path` is for messages and for the name.
std::optional<Searched> searched_of_text(const std::string& path, const std::string& text, const RunArguments& run,
                                         int& exit);
// The same without any message, for a variant of a scenario whose problems have been told.
enum class Warnings : std::uint8_t { ignored, refused };
std::optional<Searched> searched_quietly(const std::string& text, const RunArguments& run,
                                         Warnings warnings = Warnings::ignored);
// Shrinking judges a run at its end. If a liveness invariant breaks only later, this moves the end to that time.
void extend_to_breach(Searched& searched);
// Returns the goal of --breaks NAME. nullopt: neither the model nor the plan has that invariant, which is printed.
std::optional<sim::Goal> goal_of_breaking(const std::string& name, const sim::Plan& plan);
// nullopt: no run of the plan can reach it, which is said.
std::optional<sim::Goal> goal_for(const GoalArguments& arguments, const sim::Plan& plan);

// Makes the folder, and returns it with a slash. nullopt: that failed, which is said.
std::optional<std::string> made_folder(const std::string& path);
// Saves to a path that the user has given. A file with another text stays as it is, and false is returned.
bool put_named_scenario(const char* command, const std::string& path, const std::string& text);
// Saves with put_lasting_file(), and sets `name` to the name that the file got. False: an error has been printed.
bool put_finding(const char* command, const std::string& folder, std::string& name, const std::string& text);
// Writes the scenarios and prints the record. False: an error has been printed.
bool report_search(const SearchArguments& arguments, sim::SearchRecord record, const std::string& folder);

inline constexpr std::string_view kRecordExtension = ".campaign";  // no command takes it for a scenario
// nullopt: it is wrong, which is said.
std::optional<sim::SearchRecord> load_record(const std::string& path);

}  // namespace cli
