#include "tools/audit/report/source_words.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>

#include "reports/text/words.h"
#include "tools/audit/report/finding_words.h"

namespace reports {

std::string sources_text(const std::vector<sim::SourceLine>& sources) {
  std::vector<std::string> parts;
  std::set<std::string> keys;
  for (const sim::SourceLine& source : sources) {
    if (!keys.insert(source.key).second) continue;
    const std::int64_t others = std::ranges::count(sources, source.key, &sim::SourceLine::key) - 1;
    parts.push_back(fmt::format("{}:{} {}{}{}", source.file, source.line, source.is_set ? "" : "lacks ", source.key,
                                others > 0 ? " (and " + counted(others, "more place") + ")" : ""));
  }
  return joined(parts, "; ");
}

std::string files_text(const sim::Audit& audit, std::size_t most) {
  std::string folder = audit.files.size() < 2 ? "" : audit.files.front();
  for (const std::string& file : audit.files) folder.erase(std::ranges::mismatch(folder, file).in1, folder.end());
  folder.resize(folder.rfind('/') + 1);
  std::vector<std::string> names;
  for (const std::string& file : audit.files) {
    if (names.size() < most) names.push_back(file.substr(folder.size()));
  }
  if (audit.files.size() > most) names.push_back(fmt::format("{} more (-v)", audit.files.size() - most));
  return listed(names) + (folder.empty() ? "" : " in " + folder);
}

std::string patch_sentences(const sim::Audit& audit) {
  if (audit.patch.empty()) return "";
  return fmt::format("The patch changes {}:", counted(std::ssize(audit.patch), "file"));
}

std::vector<std::string> manual_steps(const sim::Audit& audit, std::size_t most) {
  constexpr auto kConditions = std::to_array<std::string_view>(
      {"", "If the topics exist already, reassign them, because the next edit moves no replica.",
       "If the cluster runs already, check with kafka-topics.sh --describe that every topic, also __consumer_offsets, "
       "has more replicas in sync than the new minimum. Otherwise its writes can stop.",
       "Check that the producer's topics have more replicas in sync than their minimum."});
  std::vector<std::string> steps;
  sim::ManualChange::Stage stage{};
  for (const sim::ManualChange& change : audit.manual_changes) {
    if (change.stage != stage) steps.emplace_back(kConditions.at(static_cast<std::size_t>(change.stage)));
    stage = change.stage;
    std::vector<std::string> places;
    for (const sim::SourceLine& line : change.lines) {
      if (places.size() < most)
        places.push_back(fmt::format("{}:{}{}", line.file, line.line, line.is_set ? "" : " (new line)"));
    }
    if (change.lines.size() > most) places.push_back(fmt::format("{} more (-v)", change.lines.size() - most));
    const std::string& key = change.lines.front().key;
    steps.push_back(fmt::format("Set {}{} to {} at {}.{}", key == "KAFKA_CREATE_TOPICS" ? "the replicas in " : "", key,
                                change.value, listed(places),
                                change.may_be_dynamic ? " A dynamic default outranks the files; change it with "
                                                        "kafka-configs.sh --entity-type brokers --entity-default."
                                                      : ""));
  }
  return steps;
}

std::string advice_title(const sim::AuditFinding& finding) {
  const sim::Risk& risk = finding.risk;
  return fmt::format("A new topic with the brokers' defaults can {} {}",
                     risk.effect == sim::Effect::loss ? "lose records" : "refuse writes",
                     risk.failures == 0 ? "without any failure" : "after " + failures_text(risk));
}

}  // namespace reports
