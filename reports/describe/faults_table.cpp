// Faults and operator acts, one row each: what happens, what survives it, what "for" undoes, when it is vacuous.
#include <fmt/format.h>

#include <array>
#include <utility>

#include "model/rules/releases.h"
#include "reports/describe/tables.h"
#include "scenarios/on_kafka/faults.h"
#include "sim/kernel/fault_kind.h"

namespace reports {
namespace {

// Turns {"at": "10s", "cut": [["b1"], ["b2"]]} into "cut b1 from b2". The example must begin with its time.
std::string example_in_words(std::string_view json) {
  constexpr auto kRewrites =
      std::to_array<std::pair<std::string_view, std::string_view>>({{"], [", " from "}, {": true", ""}});
  std::string words(json.substr(json.find(", ") + 2));
  for (const auto& [from, to] : kRewrites) {
    if (const std::size_t at = words.find(from); at != std::string::npos) words.replace(at, from.size(), to);
  }
  std::erase_if(words, [](char c) { return std::string_view("{}[]\":,").find(c) != std::string_view::npos; });
  return words;
}

// The tables know no release, so their examples write NEWEST.
std::string example_of(const sim::FaultTraits& row) {
  constexpr std::string_view kNewest = "NEWEST";
  std::string example(row.example);
  const std::size_t at = example.find(kNewest);
  return at == std::string::npos ? example : example.replace(at, kNewest.size(), model::release_lines().back().name);
}

}  // namespace

Table faults_table() {
  Table table{"faults",
              "The faults that a scenario can inject. A fault happens \"at\" a time, or \"when\" a fact is emitted or "
              "a state becomes true. \"when\" also sees the boot, before 0 s, unless \"since\" names a later time. A "
              "fault without any effect leaves the run undecided. In a window such as \"10s..25s\", the seed draws the "
              "time. --fault takes the same words without the punctuation, and needs no time: 'crash b1 at 10s for "
              "20s', 'cut b1 from b2,b3', 'delay b1 by 100ms'. For \"when\", give --fault the JSON.",
              {}};
  for (const sim::FaultTraits& row : scenarios::all_faults()) {
    const std::string undone = row.undoing.empty() ? "Takes no \"for\"." : fmt::format("\"for\" {}.", row.undoing);
    table.rows.push_back({std::string(row.name), std::string(row.description),
                          fmt::format("{} No effect if {}. Example: {}", undone, row.vacuous_if, example_of(row))});
  }
  table.rows.push_back({"isolate", R"(A "cut" between these nodes and all other nodes.)",
                        R"("for" heals the cut. Example: {"at": "10s", "isolate": "b1", "for": "20s"})"});
  table.rows.push_back({"restart", R"(A "stop", after which the server starts again.)",
                        R"("for" is 5 s by default. Example: {"at": "10s", "restart": "b1"})"});
  table.rows.push_back(
      {"rolling_restart", R"(A "restart" of one server after another, which does not wait for full ISRs.)",
       R"("every" is 30 s by default. Example: {"at": "1s", "rolling_restart": "brokers", "every": "8s"})"});
  for (TableRow& row : table.rows) {
    if (row.name.starts_with("alter_")) continue;  // example_in_words() cannot express their "config"
    const std::size_t example = row.why.find("Example: ");
    if (row.why.find("{\"when\"", example) != std::string::npos) continue;
    row.why.insert(example, fmt::format("In words: --fault '{}'. ", example_in_words(row.why.substr(example))));
  }
  return table;
}

}  // namespace reports
