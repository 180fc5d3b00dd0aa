#include "tools/audit/report/audit_table.h"

#include <fmt/format.h>

#include <algorithm>

#include "reports/text/words.h"
#include "reports/text/wrap.h"
#include "tools/audit/report/finding_words.h"

namespace reports {
namespace {

using sim::Harm;

constexpr sim::ByHarm<const char*> kHarmLabels{{"acks=all lost", "acks=1 lost", "writes refused", "no leader"}};
constexpr std::size_t kHarmColumns = 18;

std::string damage_words(Harm harm, const sim::Damage& damage) {
  if (sim::is_loss(harm)) return "YES";
  if (damage.is_endless()) return "to the end of the run";
  return tenths({damage.amount.value}) + (damage.until_repair ? ", past the repair" : "");
}

std::vector<std::string> cell_lines(const sim::AuditColumn& column, Harm harm, std::size_t width) {
  const sim::AuditCell& cell = column.cells[harm];
  if (cell.damage.amount.value == 0) return {"in none of " + counted(column.tried, "schedule")};
  std::string text;
  append_wrapped(text, damage_words(harm, cell.damage) + ": " + cell.failures, 0, width);
  std::vector<std::string> lines;
  for (std::size_t at = 0; at < text.size(); at += lines.back().size() + 1)
    lines.push_back(text.substr(at, text.find('\n', at) - at));
  lines.push_back("  " + cell.file);
  return lines;
}

std::string kind_rows(const sim::TopicKind& kind, std::size_t width, std::size_t columns) {
  std::string text;
  append_wrapped(text, first_names(kind.topics, 50), 0, columns);
  append_wrapped(text,
                 fmt::format("({}, {}; {}, min.insync.replicas={}{})",
                             counted(static_cast<std::int64_t>(kind.topics.size()), "topic"),
                             counted(kind.partitions, "partition"), counted(kind.replicas, "replica"),
                             kind.min_insync_replicas, kind.is_unclean ? ", unclean elections" : ""),
                 0, columns);
  for (const Harm harm : sim::kHarms) {
    std::vector<std::string> left = cell_lines(kind.columns[0], harm, width - 2),
                             right = cell_lines(kind.columns[1], harm, width);
    const std::string& file = kind.columns[0].cells[harm].file;
    if (!file.empty() && file == kind.columns[1].cells[harm].file) right = {"the same"};
    left.resize(std::max(left.size(), right.size()));
    for (std::size_t i = 0; i < left.size(); ++i) {
      text += "  " + padded(i == 0 ? kHarmLabels[harm] : "", kHarmColumns - 2);
      text += (i < right.size() ? padded(left[i] + " ", width) + right[i] : left[i]) + "\n";
    }
  }
  for (const sim::RackOutage& outage : kind.racks) {
    text += padded("  rack outage", kHarmColumns);
    append_wrapped(text,
                   fmt::format("without {}, writes are refused by {}: {}", outage.rack,
                               counted(static_cast<std::int64_t>(outage.partitions.size()), "partition"),
                               first_names(outage.partitions, 8)),
                   kHarmColumns, columns);
  }
  return text;
}

}  // namespace

std::string table_of_audit(const sim::Audit& audit, std::size_t columns) {
  const std::size_t width = (std::max<std::size_t>(columns, 80) - kHarmColumns) / 2;
  std::string text = padded("", kHarmColumns) + padded("ONE FAILURE", width) + "TWO FAILURES\n";
  for (const sim::TopicKind& kind : audit.kinds) text += kind_rows(kind, width, columns) + "\n";
  return text;
}

}  // namespace reports
