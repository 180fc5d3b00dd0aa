#include <algorithm>
#include <initializer_list>
#include <vector>

#include "model/base/ensure.h"
#include "model/invariants/predicates/rows.h"

namespace model {
namespace {

std::vector<Invariant> all_rows() {
  std::vector<Invariant> rows;
  const auto add = [&](std::initializer_list<std::span<const Invariant>> groups) {
    for (const auto& some : groups) rows.insert(rows.end(), some.begin(), some.end());
  };
  add({control_rows(), replication_rows(), committed_rows(), client_rows(), liveness_rows()});
  const std::size_t first = rows.size();
  add({quorum_rows(), kraft_rows()});
  for (std::size_t i = first; i < rows.size(); ++i) rows[i].modes = Modes::kraft;
  add({consumer_rows(), write_rows(), vote_rows(), durability_rows(), group_rows(), group_progress_rows(),
       derived_state_rows(), timeout_rows()});
  ENSURE(rows.size() < kBits);  // Judge keeps sets of them
  return rows;
}

}  // namespace

std::span<const Invariant> invariants() {
  static const std::vector<Invariant> kRows = all_rows();
  return kRows;
}

const Invariant& row_of(InvariantId id) { return invariants()[static_cast<std::size_t>(id)]; }

const Invariant* find_invariant(std::string_view name) {
  const auto rows = invariants();
  const auto at = std::find_if(rows.begin(), rows.end(), [&](const Invariant& row) { return row.name == name; });
  return at == rows.end() ? nullptr : &*at;
}

InvariantId id_of(const Invariant& row) { return InvariantId(static_cast<std::uint16_t>(&row - invariants().data())); }

bool applies_to(const Invariant& row, const ClusterConfig& config) {
  return applies_in(row.modes, config.is_kraft()) && (!row.needs_timeout_check || config.checks_timeouts);
}

Duration quiet_needed(const Invariant& row, const ClusterConfig& config, bool had_faults) {
  return !had_faults && row.settles_without_fault != nullptr ? row.settles_without_fault(config) : row.settles(config);
}

std::vector<std::string_view> invariants_relying_on(Properties damaged) {
  std::vector<std::string_view> names;
  for (const Invariant& row : invariants()) {
    if (row.relies_on.overlaps(damaged)) names.push_back(row.name);
  }
  return names;
}

}  // namespace model
