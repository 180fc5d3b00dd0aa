// Reads what a KRaft cluster reports about itself: its feature levels and its quorum.
#include <algorithm>
#include <utility>

#include "tools/cluster_files/readers/release_clues.h"
#include "tools/cluster_files/readers/text_lines.h"
#include "tools/cluster_files/readers/tool_output.h"

namespace scenarios {
namespace {

// A tool that is older than the cluster prints "UNKNOWN 25" instead of a level's name.
std::string_view level_after(std::string_view line, std::string_view label) {
  const std::string_view word = word_after(line, label);
  return word == "UNKNOWN" ? word_after(text_after(line, label), word) : word;
}

void read_feature(std::string_view line, Reading& file, ClusterInput& input) {
  const InputPlace place = place_in(file, line);
  const std::string_view name = word_after(line, "Feature:");
  const std::string_view level =
      level_after(line, has_text(line, "FinalizedMax") ? "MaxVersionLevel:" : "VersionLevel:");
  const std::optional<std::int32_t> number = whole_number<std::int32_t>(level);
  const bool is_switch = name == "eligible.leader.replicas.version" || name == "kraft.version";
  if ((is_switch && !number) || (name == "metadata.version" && level.empty())) {
    place.error("bad-line", "this line has no FinalizedVersionLevel", "join a wrapped line into one line");
  } else if (name == "metadata.version") {
    add_supported_level_clue(place, level_after(line, "SupportedMaxVersion:"), input.clues);
    add_finalized_level(place, level, input);
  } else if (name == "kraft.version") {
    input.kraft_version = number > 0 ? 1 : 0;
  } else if (is_switch) {
    add_feature_clue(place, number > 0, input.clues);
  }
}

// [1,2] or [{"id": 1, "directoryId": "...", "endpoints": ["..."]}], perhaps on several lines.
std::optional<std::set<std::int32_t>> quorum_ids_in(std::string_view text) {
  if (!text.starts_with('[')) return std::nullopt;
  std::size_t end = 1;
  for (std::size_t depth = 1; depth > 0; ++end) {
    if (end == text.size()) return std::nullopt;
    if (text[end] == '[') ++depth;
    if (text[end] == ']') --depth;
  }
  std::string_view list = trimmed(text.substr(1, end - 2), " \t\r\n");
  const std::string_view separator = has_text(list, "\"id\":") ? "\"id\":" : has_text(list, "(id=") ? "(id=" : ",";
  if (separator != ",") list = text_after(list, separator);
  std::set<std::int32_t> ids;
  for (; !list.empty(); list = text_after(list, separator)) {
    const auto id = whole_number<std::int32_t>(trimmed(list.substr(0, list.find_first_of(",})")), " \t\r\n"));
    if (!id || *id < 0) return std::nullopt;
    ids.insert(*id);
  }
  return ids;
}

}  // namespace

void read_features_output(Reading& file, ClusterInput& input) {
  for_each_text_line(file.text, [&](std::string_view line) {
    if (line.starts_with("Feature:")) read_feature(line, file, input);
  });
}

void read_quorum_output(Reading& file, ClusterInput& input) {
  const std::string_view voters_text = text_after(file.text, "CurrentVoters:");
  const std::string_view observers_text = text_after(file.text, "CurrentObservers:");
  const auto voters = quorum_ids_in(voters_text), observers = quorum_ids_in(observers_text);
  const InputPlace place = place_in(file, voters_text.substr(0, 1));
  const bool has_voters = voters && !voters->empty();
  if (!has_voters || (!observers && !observers_text.empty())) {
    const InputPlace wrong = has_voters ? place_in(file, observers_text.substr(0, 1)) : place;
    return wrong.error("bad-value", "this is not a list of node ids",
                       "give the whole output of kafka-metadata-quorum.sh describe --status");
  }
  const std::vector<std::int32_t> ids(voters->begin(), voters->end());
  if (!input.voters.empty() && input.voters != ids) {
    input.disagree(input.voters_line, place.line(), "the voters of the quorum", kOlderExportCure);
  }
  if (input.voters.empty() || std::pair(ids.size(), ids) < std::pair(input.voters.size(), input.voters)) {
    input.voters = ids;
    input.voters_line = place.line();
    if (observers) input.observers = LiveBrokers{&file, *observers};
  }
  // An idle quorum appends two records a second. The time is -1 if the voter has never caught up with this leader.
  constexpr std::int64_t kLagMs = 60'000, kLagRecords = 120;
  std::int64_t lag = 0, time = 0, leader = -1;
  for_each_text_line(file.text, [&](std::string_view line) {
    for (const auto& [label, value] :
         {std::pair{"MaxFollowerLag:", &lag}, {"MaxFollowerLagTimeMs:", &time}, {"LeaderId:", &leader}}) {
      if (line.starts_with(label)) *value = whole_number<std::int64_t>(word_after(line, label)).value_or(0);
    }
  });
  if (time < 0 ? lag > kLagRecords : lag > 0 && time > kLagMs)
    input.leader_with_lagging_voter = static_cast<std::int32_t>(leader);
  input.clues.push_back({place, "describes a KRaft quorum", ReleaseClue::Weight::inferred, true});
}

}  // namespace scenarios
