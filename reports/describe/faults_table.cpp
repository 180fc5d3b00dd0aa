// Faults and operator acts, one row each: what happens, what survives it, what "for" undoes, when it is vacuous.
#include <fmt/format.h>

#include "reports/describe/tables.h"
#include "sim/kernel/fault_kind.h"

namespace reports {

Table faults_table() {
  Table table{"faults",
              "The faults that a scenario can inject. A fault happens \"at\" a time, or \"when\" a fact is emitted or "
              "a state becomes true. \"when\" also sees the boot, before 0 s, unless \"since\" names a later time. A "
              "fault without any effect makes the run vacuous.",
              {}};
  for (const sim::FaultTraits& row : sim::fault_table()) {
    const std::string undone = row.undoing.empty() ? "Takes no \"for\"." : fmt::format("\"for\" {}.", row.undoing);
    table.rows.push_back({std::string(row.name), std::string(row.description),
                          fmt::format("{} Vacuous if {}. Example: {}", undone, row.vacuous_if, row.example)});
  }
  return table;
}

}  // namespace reports
