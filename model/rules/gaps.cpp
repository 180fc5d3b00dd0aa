#include "model/rules/gaps.h"

#include <algorithm>

#include "model/base/ensure.h"
#include "model/rules/gap_rows.h"
#include "model/rules/rules.h"
#include "model/step.h"

namespace model {
namespace {

std::vector<Gap> all_gaps() {
  std::vector<Gap> rows;
  for (const auto& some : {record_gaps(), partition_gaps(), cluster_gaps(), old_replication_gaps()}) {
    rows.insert(rows.end(), some.begin(), some.end());
  }
  std::ranges::sort(rows, {}, &Gap::id);
  ENSURE(rows.size() + 1 == static_cast<std::size_t>(GapId::count));
  for (std::size_t i = 0; i < rows.size(); ++i) ENSURE(static_cast<std::size_t>(rows[i].id) == i + 1);
  return rows;
}

}  // namespace

std::span<const Gap> gaps() {
  static const std::vector<Gap> kRows = all_gaps();
  return kRows;
}

const Gap& row_of(GapId gap) {
  ENSURE(gap != GapId::none);
  return gaps()[static_cast<std::size_t>(gap) - 1];
}

const Gap* find_gap(std::string_view name) {
  const std::span<const Gap> rows = gaps();
  const auto found = std::ranges::find(rows, name, &Gap::name);
  return found == rows.end() ? nullptr : &*found;
}

std::string_view name_of(GapId gap) { return gap == GapId::none ? "none" : row_of(gap).name; }

std::string_view name_of(GapScope scope) {
  switch (scope) {
    case GapScope::replica:
      return "replica";
    case GapScope::records:
      return "records";
    case GapScope::partition:
      return "partition";
    case GapScope::node:
      return "node";
    case GapScope::cluster:
      return "cluster";
  }
  return "";
}

std::string_view name_of(EvidenceGrade grade) {
  switch (grade) {
    case EvidenceGrade::read:
      return "read in Kafka's source";
    case EvidenceGrade::run:
      return "run in Kafka's classes";
    case EvidenceGrade::real_cluster:
      return "seen on a real cluster";
  }
  return "";
}

GapSet absent_gaps_of(const Rules& rules) {
  GapSet absent = 0;
  for (const Gap& gap : gaps()) {
    if (gap.is_present != nullptr && !gap.is_present(rules)) absent |= set_of(gap.id);
  }
  return absent;
}

bool has_gap(const Rules& rules, GapId gap) { return (rules.absent_gaps & set_of(gap)) == 0; }

bool is_repaired(const Rules& rules, GapId gap) { return (rules.repaired_gaps & set_of(gap)) != 0; }

bool enters_gap(const Context& context, const GapOpened& gap) {
  if (is_repaired(context.rules, gap.gap)) return false;
  if (has_gap(context.rules, gap.gap)) context.out.gaps.push_back(gap);
  return true;
}

bool is_kafka_bug(const RecordLost& lost) {
  return lost.gap != GapId::none && row_of(lost.gap).kind == GapKind::kafka_bug;
}

}  // namespace model
