#include "cli/arguments/help.h"

#include "reports/text/wrap.h"
#include "sim/run/exit_codes.h"

namespace cli::help {

std::string exit_codes() {
  std::string text = "\nExit codes:\n";
  for (const sim::ExitCode& row : sim::kExitCodes) {
    text += "  " + reports::padded(std::to_string(row.code), 5) + reports::padded(row.name, 16) +
            std::string(row.meaning) + "\n";
  }
  return text;
}

}  // namespace cli::help
