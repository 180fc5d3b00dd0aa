#include "reports/describe/fidelity.h"

#include <fmt/format.h>

#include "reports/describe/gap_row.h"
#include "reports/fidelity/deviations.h"

namespace reports {
namespace {

std::string relevance_text(const fidelity::Deviation& row) {
  const auto* condition = std::get_if<fidelity::LimitCondition>(&row.relevance);
  if (condition != nullptr) return fmt::format("A result names this limit if {}.", condition->when);
  return fmt::format("No result names this limit. {}", std::get<fidelity::NoCondition>(row.relevance).reason);
}

}  // namespace

Table fidelity_table() {
  Table table{
      "fidelity",
      "The differences between the model and a real cluster. The model runs none of Kafka's code, so it finds only "
      "bugs in the logic that it models. The entries named gap-* are situations in which Kafka itself, and so the "
      "model, does not keep some invariants. The rules cover Kafka up to 4.4. Its source was read up to 4.3.1, and "
      "4.4.0 was checked against its classes and real clusters.",
      {}};
  for (const fidelity::Deviation& row : fidelity::deviations())
    table.rows.push_back({row.name, row.what, row.why, relevance_text(row)});
  for (const model::Gap& gap : model::gaps()) table.rows.push_back(gap_row(gap));
  return table;
}

}  // namespace reports
