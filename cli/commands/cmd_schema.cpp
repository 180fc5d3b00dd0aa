#include "cli/commands/commands.h"
#include "cli/output.h"
#include "scenarios/schema.h"

namespace cli {

int schema_command() { return print(scenarios::schema_text()) ? kGood : kInternal; }

}  // namespace cli
