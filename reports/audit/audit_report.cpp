#include "reports/audit/audit_report.h"

#include <fmt/format.h>

#include <algorithm>

#include "reports/text/json_writer.h"
#include "reports/text/words.h"
#include "reports/text/wrap.h"

namespace reports {
namespace {

using sim::Harm;

constexpr sim::ByHarm<const char*> kHarmLabels{{"acks=all lost", "acks=1 lost", "writes refused", "no leader"}};
constexpr sim::ByHarm<const char*> kHarmMembers{
    {"records_lost", "acks1_records_lost", "writes_refused_us", "leaderless_us"}};
constexpr std::size_t kHarmColumns = 18;

std::string first_names(std::vector<std::string> names, std::size_t most) {
  if (names.size() > most + 1) {
    names[most] = grouped(names.size() - most) + " more";
    names.resize(most + 1);
  }
  return listed(names);
}

std::string audit_answer(const sim::Audit& audit) {
  std::array<std::vector<std::string>, 2> losing;
  std::array<std::int64_t, 2> tried{};
  for (const sim::TopicKind& kind : audit.kinds) {
    const auto loses = [&](std::size_t column) {
      return kind.columns[column].cells[Harm::records_lost].damage.amount > 0;
    };
    for (const std::size_t column : {0U, 1U}) tried[column] += kind.columns[column].tried;
    std::vector<std::string>& names = losing[loses(0) ? 0 : 1];
    if (loses(1)) names.insert(names.end(), kind.topics.begin(), kind.topics.end());
  }
  const std::string records = "records that were acknowledged with acks=all";
  const std::string one = losing[0].empty()
                              ? "None of " + counted(tried[0], "schedule") + " with one failure loses " + records
                              : "One failure can lose " + records + ", in " + first_names(losing[0], 5);
  if (!losing[1].empty())
    return one + ". Two failures can" + (losing[0].empty() ? "" : " also") + " lose them in " +
           first_names(losing[1], 5) + ".";
  return one + ". None of " + counted(tried[1], "schedule") + " with two failures loses any" +
         (losing[0].empty() ? "." : " in another topic.");
}

std::vector<std::string> not_tried(const sim::Plan& cluster) {
  std::vector<std::string> all{"three failures or more",
                               "most pairs of failures (--pairs)",
                               "other moments and other repair times (--repair)",
                               "the settings of your clients",
                               "the load that partitions put on each other",
                               "disks that stall, fill up or corrupt records"};
  if (!cluster.config.is_kraft()) all.emplace_back("failures within ZooKeeper");
  if (cluster.config.voters.size() == 1) all.emplace_back("the lost disk of the only controller");
  if (cluster.config.racks.empty()) all.emplace_back("racks, because no broker has one");
  return all;
}

std::string damage_words(Harm harm, const sim::Damage& damage) {
  if (sim::is_loss(harm)) return "YES, " + counted(damage.amount, "record");
  if (damage.is_endless) return "to the end of the run";
  return damage.until_repair ? "until it is back" : tenths({damage.amount});
}

std::vector<std::string> cell_lines(const sim::AuditColumn& column, Harm harm, std::size_t width) {
  const sim::AuditCell& cell = column.cells[harm];
  if (cell.damage.amount == 0) return {"in none of " + counted(column.tried, "schedule")};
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

std::vector<std::string> advice_effects(const sim::Exposures& now, const sim::Exposures& after) {
  std::vector<std::string> effects;
  const auto count = [&](std::int64_t sim::Exposures::*figure, const char* what) {
    if (now.*figure != after.*figure)
      effects.push_back(fmt::format("partitions that {}: {} instead of {}", what, after.*figure, now.*figure));
  };
  // Chance alone moves a time by some per cent.
  const auto time = [&](std::int64_t sim::Exposures::*figure, const char* what) {
    if (std::abs(now.*figure - after.*figure) < now.*figure / 10 || now.*figure == 0 || after.*figure == 0) return;
    effects.push_back(fmt::format("longest time {} that ends by itself: {} instead of {}", what,
                                  tenths({after.*figure}), tenths({now.*figure})));
  };
  count(&sim::Exposures::lose_by_one, "lose records after one failure");
  count(&sim::Exposures::lose_by_two, "lose records after two failures");
  count(&sim::Exposures::refuse_by_one, "refuse writes until one failure is repaired");
  time(&sim::Exposures::refused_us, "of refused writes");
  time(&sim::Exposures::leaderless_us, "without a leader");
  if (effects.empty()) effects.emplace_back("changes neither losses nor the longest outages");
  return effects;
}

void write_audit_column(JsonWriter& json, const char* name, const sim::AuditColumn& column, const std::string& folder) {
  json.key(name);
  json.begin_object();
  std::vector<const char*> until_repair, endless;
  for (const Harm harm : sim::kHarms) {
    const sim::Damage& damage = column.cells[harm].damage;
    json.member(kHarmMembers[harm], damage.amount);
    if (damage.until_repair) until_repair.push_back(kHarmMembers[harm]);
    if (damage.is_endless) endless.push_back(kHarmMembers[harm]);
  }
  json.list("until_repair", until_repair);
  json.list("endless", endless);
  for (const bool is_files : {false, true}) {
    json.key(is_files ? "scenarios" : "failures");
    json.begin_object();
    for (const Harm harm : sim::kHarms) {
      const sim::AuditCell& cell = column.cells[harm];
      json.key(kHarmMembers[harm]);
      cell.damage.amount == 0 ? json.null() : json.value(is_files ? folder + cell.file : cell.failures);
    }
    json.end_object();
  }
  json.member("tried", column.tried);
  json.end_object();
}

void write_topic_kind(JsonWriter& json, const sim::TopicKind& kind, const std::string& folder) {
  json.begin_object();
  json.list("topics", kind.topics);
  json.member("partitions", kind.partitions);
  json.member("replicas", kind.replicas);
  json.member("min_insync_replicas", kind.min_insync_replicas);
  json.member("unclean", kind.is_unclean);
  write_audit_column(json, "one_failure", kind.columns[0], folder);
  write_audit_column(json, "two_failures", kind.columns[1], folder);
  json.key("racks");
  json.begin_array();
  for (const sim::RackOutage& outage : kind.racks) {
    json.begin_object();
    json.member("rack", outage.rack);
    json.list("refusing", outage.partitions);
    json.end_object();
  }
  json.end_array();
  json.end_object();
}

}  // namespace

std::string text_of_audit(const sim::Plan& cluster, const sim::Audit& audit, const std::string& folder,
                          std::size_t columns) {
  const std::size_t width = (std::max<std::size_t>(columns, 80) - kHarmColumns) / 2;
  std::string text;
  append_wrapped(text, audit_answer(audit), 0, columns);
  text += "\n" + padded("", kHarmColumns) + padded("ONE FAILURE", width) + "TWO FAILURES\n";
  for (const sim::TopicKind& kind : audit.kinds) text += kind_rows(kind, width, columns) + "\n";
  if (!audit.advice.empty()) text += "Changes with the largest effect (each tried separately):\n";
  for (const sim::Advice& advice : audit.advice) {
    text += "  " + advice.setting + "\n";
    for (const std::string& effect : advice_effects(audit.now, advice.after)) text += "    " + effect + "\n";
  }
  text += "\n";
  append_wrapped(
      text,
      fmt::format("{} in {} mode with the rules of Kafka {}. A repair takes {}. Producers write one record per second. "
                  "The scenarios are in {}",
                  counted(audit.runs, "run"), cluster.mode, cluster.version, short_seconds(audit.repair), folder),
      0, columns);
  append_wrapped(text, "Not tried: " + joined(not_tried(cluster), "; ") + ".", 0, columns);
  return text;
}

std::string json_of_audit(const sim::Plan& cluster, const sim::Audit& audit, const std::string& folder) {
  std::string out;
  JsonWriter json(out, 4);
  json.begin_object();
  json.member("version", 1);
  json.member("answer", audit_answer(audit));
  json.member("runs", audit.runs);
  json.member("repair_us", audit.repair.us);
  json.key("kinds");
  json.begin_array();
  for (const sim::TopicKind& kind : audit.kinds) write_topic_kind(json, kind, folder);
  json.end_array();
  json.key("settings");
  json.begin_array();
  for (const sim::Advice& advice : audit.advice) {
    json.begin_object();
    json.member("setting", advice.setting);
    json.list("effects", advice_effects(audit.now, advice.after));
    json.end_object();
  }
  json.end_array();
  json.list("not_tried", not_tried(cluster));
  json.end_object();
  return out + "\n";
}

}  // namespace reports
