#include "cli/arguments/shared_options.h"
#include "cli/commands/commands.h"
#include "cli/output.h"
#include "scenarios/schema.h"

namespace cli {
namespace {

struct SchemaArguments {};

int schema_command(const SchemaArguments& /*arguments*/) { return print(scenarios::schema_text()) ? kGood : kUsage; }

constexpr const char* kSchemaHelp = R"(
Prints the JSON Schema of scenarios. An editor uses it to complete and check the keys of a scenario
that contains "$schema": "fencepost.schema.json". "fencepost new" writes both that line and the
file.

Example:
  fencepost schema > fencepost.schema.json)";

void add_schema_options(Options& /*options*/, SchemaArguments& /*arguments*/) {}

}  // namespace

constexpr Command kSchemaCommand =
    make_command<SchemaArguments, add_schema_options, read_nothing<SchemaArguments>, schema_command>(
        {"schema", Task::set_up, "print the JSON Schema of scenarios, for editors", kSchemaHelp});

}  // namespace cli
