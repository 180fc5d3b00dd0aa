#include "tools/rehearse/report/recorded_words.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <utility>

#include "reports/run/impact_words.h"
#include "reports/text/words.h"

namespace reports {
namespace {

std::string records_line(const sim::RecordTotals& totals) {
  const auto number = [](std::int64_t n) { return grouped(static_cast<std::uint64_t>(n)); };
  const auto verb = [](std::int64_t n) { return n > 1 ? "are" : "is"; };
  std::string text = fmt::format("{} of {} {} lost", totals.lost == 0 ? "none" : number(totals.lost),
                                 counted(totals.acknowledged, "acknowledged record"), verb(totals.lost));
  if (totals.acknowledged == 0) text = "no record is acknowledged";
  if (totals.duplicated > 0)
    text += fmt::format(", {} {} duplicated", number(totals.duplicated), verb(totals.duplicated));
  if (totals.reordered > 0) text += fmt::format(", {} {} reordered", number(totals.reordered), verb(totals.reordered));
  if (totals.unreplicated > 0)
    text +=
        fmt::format(", {} {} missing on a member of the ISR", number(totals.unreplicated), verb(totals.unreplicated));
  return text;
}

// The first member of a group has the ages and the harms of all members.
std::string reads_line(sim::ClientOutcome consumer, const sim::ObservedOutcome& outcome,
                       const model::ClusterConfig& config) {
  const std::vector<model::NodeId> members = config.members_with(consumer.client);
  for (const sim::ClientOutcome& other : outcome.clients) {
    if (other.client != consumer.client && std::ranges::contains(members, other.client)) consumer.read += other.read;
  }
  const std::string reader =
      members.size() > 1 ? "group " + config.consumer(consumer.client).group_id : config.name_of(consumer.client);
  std::string text = reader + " reads " + counted(consumer.read, "record");
  if (consumer.slowest) text += ", at most " + tenths(model::milliseconds(*consumer.slowest)) + " old";
  if (!consumer.checked || consumer.read == 0) return text;
  const sim::CheckedReads& checked = *consumer.checked;
  std::vector<std::string> harms;
  for (const auto& [count, fate] :
       {std::pair(checked.repeated, " read twice"), std::pair(checked.skipped, " skipped"),
        std::pair(checked.vanished, " truncated later"), std::pair(checked.unread, " left unread")}) {
    if (count > 0) harms.push_back(grouped(static_cast<std::uint64_t>(count)) + fate);
  }
  if (harms.empty()) harms.emplace_back("none skipped or read twice");
  return text + ", with " + listed(harms);
}

}  // namespace

std::vector<std::string> client_lines(const sim::ObservedOutcome& outcome, const model::ClusterConfig& config,
                                      bool is_verbose) {
  constexpr std::int64_t kConsumersShown = 6;
  std::vector<std::string> lines;
  std::int64_t consumers = 0;
  if (!config.producers.empty()) lines.push_back(records_line(sim::totals_of(outcome)));
  for (const sim::ClientOutcome& client : outcome.clients) {
    if (!config.is_consumer(client.client) || config.members_with(client.client).front() != client.client) continue;
    if (is_verbose || ++consumers <= kConsumersShown) lines.push_back(reads_line(client, outcome, config));
  }
  if (consumers > kConsumersShown) lines.push_back("and " + counted(consumers - kConsumersShown, "more consumer"));
  return lines;
}

std::vector<std::string> recorded_harm_lines(const model::ClusterConfig& config, std::vector<sim::Episode> episodes) {
  // A recording counts these for a whole topic, so a sentence would name partitions that had no harm.
  std::erase_if(episodes, [](const sim::Episode& one) {
    return (one.kind == sim::EpisodeKind::records_skipped || one.kind == sim::EpisodeKind::records_read_again) &&
           one.partitions.size() > 1;
  });
  return harm_lines(config, episodes);
}

}  // namespace reports
