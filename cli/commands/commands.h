// One function per command. Each prints to standard output what depends on its arguments alone, to
// standard error what does not, and returns an exit code.
#pragma once

#include "cli/arguments.h"

namespace cli {

int run_command(const RunArguments& arguments);
int twice_command(const RunArguments& arguments);
int audit_command(const SearchArguments& arguments);
int find_command(const SearchArguments& arguments);
int shrink_command(const SearchArguments& arguments);
int merge_command(const SearchArguments& arguments);
int why_command(const WhyArguments& arguments);
int diff_command(const DiffArguments& arguments);
int export_command(const ExportArguments& arguments);
// Prints the verdict of the run, and returns 0 once the page is written, even if the scenario fails.
int report_command(const ReportArguments& arguments);
int step_command(const StepArguments& arguments);
int conform_command(const ConformArguments& arguments);
int compare_command(const CompareArguments& arguments);
int test_command(const TestArguments& arguments);
int list_command(const ListArguments& arguments);
int validate_command(const ValidateArguments& arguments);
int new_command(const NewArguments& arguments);
int schema_command();  // the JSON Schema of scenarios
int lab_command(const LabArguments& arguments);
int describe_command(const DescribeArguments& arguments);
int completion_command(const CompletionArguments& arguments);
int welcome_command();  // no arguments at all: twelve lines

}  // namespace cli
