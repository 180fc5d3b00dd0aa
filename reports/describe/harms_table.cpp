#include <fmt/format.h>

#include "reports/describe/tables.h"
#include "sim/kernel/harm_measures.h"

namespace reports {

Table harms_table() {
  Table table{"harms",
              "The measures that an expectation can limit, as in --expect 'writes_stopped <= 15s'. A time is the total "
              "of the whole run. A client counts as stopped or slow only if a record waits for at least 1 s. Waits and "
              "latencies are those of the client that fared worst, and include the records that failed or still wait. "
              "A stop counts as slow too. The first join of a group counts in its latencies, but not as a wait.",
              {}};
  for (const sim::HarmMeasure& measure : sim::kHarmMeasures) {
    table.rows.push_back({std::string(measure.name()),
                          fmt::format("The {}{}.", measure.is_time() ? "" : "number of ", measure.label), ""});
  }
  return table;
}

}  // namespace reports
