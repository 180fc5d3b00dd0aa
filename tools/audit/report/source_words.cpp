#include "tools/audit/report/source_words.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "reports/text/words.h"

namespace reports {

std::string sources_text(const sim::AuditFinding& finding) {
  std::vector<std::string> parts;
  std::set<std::string> keys;
  for (const sim::SourceLine& source : finding.sources) {
    if (!keys.insert(source.key).second) continue;
    const std::int64_t others = std::ranges::count(finding.sources, source.key, &sim::SourceLine::key) - 1;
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
  const bool raises_minimum = std::ranges::any_of(audit.patch, [](const auto& file) {
    return file.second.find("insync") != std::string::npos || file.second.find("INSYNC") != std::string::npos;
  });
  return fmt::format(
      "The patch changes {}. It does not move existing replicas{}:", counted(std::ssize(audit.patch), "file"),
      raises_minimum ? ". On a running cluster, first give every topic three replicas, or the new minimum stops writes"
                     : "");
}

std::string advice_title(const sim::AuditFinding& finding) {
  const sim::Risk& risk = finding.risk;
  const char* const some = risk.failures == 1 ? "after one failure" : "after two failures";
  return fmt::format("The next topic with the brokers' defaults can {} {}",
                     risk.effect == sim::Effect::loss ? "lose records" : "refuse writes",
                     risk.failures == 0 ? "without any failure" : some);
}

}  // namespace reports
