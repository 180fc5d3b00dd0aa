#include <string>

#include "cli/commands/commands.h"
#include "cli/output.h"
#include "cli/paths.h"

namespace cli {

int welcome_command() {
  std::string text =
      "Fencepost simulates a Kafka cluster, with KRaft or with ZooKeeper. It injects the faults of a JSON\n"
      "scenario and checks the protocol's invariants. The same scenario and seed always give the same run.\n"
      "\n"
      "Try first:\n";
  // Only what is there: a program that was copied without its files has no library.
  const bool has_library = !library_folder().empty();
  if (has_library) {
    text +=
        "  fencepost list                                 list the scenarios of the library\n"
        "  fencepost run zombie-controller                run one: a paused controller comes back\n";
  }
  text += "  fencepost new mine && fencepost run mine.json  write a scenario of your own\n";
  text += "  fencepost audit --help                         see how to check whether your cluster can lose data\n";
  if (has_library) text += "  fencepost test scenarios/library               run the whole library, as CI does\n";
  if (!lessons_folder().empty()) {
    text += "  fencepost lab list                             list the lessons: predict, then run\n";
  }
  if (!recordings_folder().empty()) {
    text += "  fencepost conform recordings                   compare the model with a real Apache Kafka\n";
  }
  text +=
      "  fencepost describe fidelity                    list where the model differs from a real cluster\n"
      "\n"
      "fencepost --help lists the commands; fencepost run --help explains one.\n";
  return print(text) ? kGood : kUsage;
}

}  // namespace cli
