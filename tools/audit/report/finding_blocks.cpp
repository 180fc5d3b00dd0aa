#include "tools/audit/report/finding_blocks.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <span>
#include <tuple>
#include <utility>

#include "model/base/stable_sort.h"
#include "reports/text/words.h"
#include "tools/audit/report/finding_words.h"
#include "tools/audit/report/fix_commands.h"
#include "tools/audit/report/source_words.h"

namespace reports {
namespace {

struct Entry {
  const sim::AuditFinding* finding = nullptr;
  bool is_advice = false;
};

std::string title_of(const Entry& entry, const sim::Audit& audit) {
  const sim::AuditFinding& finding = *entry.finding;
  if (entry.is_advice) return "ADVICE: " + advice_title(finding);
  const std::string title = heading_of(finding) + ": " + subject_of(finding, audit);
  return finding.assumption.empty() ? title : title + " (assumed: " + finding.assumption + ")";
}

// Whether `later` is only the outage that comes with the loss `first`.
bool comes_with(const sim::AuditFinding& later, const sim::AuditFinding& first) {
  return first.risk.failures == later.risk.failures && first.risk.effect == sim::Effect::loss &&
         later.risk.effect != sim::Effect::loss && first.topics == later.topics &&
         first.partitions == later.partitions && first.assumption == later.assumption;
}

FindingBlock block_of(const Entry& entry, const sim::Audit& audit, const AuditContext& context) {
  const sim::AuditFinding& finding = *entry.finding;
  FindingBlock block{.finding = &finding, .title = title_of(entry, audit), .why = cause_of(finding)};
  if (finding.risk.failures > 0) {
    const bool is_plain = finding.risk.failures == 1 && finding.machines == 1;
    block.how = finding.failures + (is_plain ? "." : " (" + counted(finding.machines, "machine") + ").");
  }
  if (finding.lost_races > 0)
    block.how += fmt::format(" This race went wrong with {} of {} seeds.", finding.lost_races, sim::kRaceSeeds);
  if (!finding.losses.empty()) block.how += " " + losses_text(finding.losses);
  block.fix = finding.fix ? advice_of(*finding.fix) : "None found: the usual changes did not remove this finding.";
  if (finding.is_patched) block.fix = (finding.fix ? block.fix + " " : "") + "The patch below removes this finding.";
  if (finding.fix) {
    block.commands = steps_of(*finding.fix, audit, context);
    if (!finding.fix->needs_real_racks && !entry.is_advice) block.cost = cost_of(*finding.fix);
  }
  block.see = context.shell_word(context.program) + " run " + context.shell_word(context.folder + finding.file);
  return block;
}

FindingBlock shared_block(const std::vector<Entry>& entries, const sim::Audit& audit, const AuditContext& context) {
  const auto fix_of = [&](const Entry& entry) {
    return entry.finding->fix ? short_fix_of(*entry.finding->fix, audit, context) : "";
  };
  const Entry& first = entries.front();
  FindingBlock block = block_of(first, audit, context);
  block.titles = {block.title};
  std::vector<sim::SourceLine> sources = first.finding->sources;
  std::set<sim::SourceLine> named(sources.begin(), sources.end());
  std::set<std::string> fixes{"", fix_of(first)};
  bool has_advice = first.is_advice;
  for (const Entry& entry : std::span(entries).subspan(1)) {
    const sim::AuditFinding& finding = *entry.finding;
    if (entry.is_advice && std::exchange(has_advice, true)) continue;
    std::ranges::copy_if(finding.sources, std::back_inserter(sources),
                         [&](const sim::SourceLine& line) { return named.insert(line).second; });
    block.titles.push_back(title_of(entry, audit));
    const bool has_own_fix = !entry.is_advice && fixes.insert(fix_of(entry)).second;
    if (comes_with(finding, *first.finding) && !has_own_fix) {
      block.why += fmt::format(" {} while the {} is down.",
                               finding.risk.effect == sim::Effect::no_leader ? "There is no leader" : "Writes stop",
                               finding.needs_rack ? "rack" : "broker");
    } else {
      block.also.push_back(block.titles.back() + (has_own_fix ? ". Its fix: " + fix_of(entry) : ""));
    }
  }
  block.where = sources_text(sources);
  return block;
}

// The first entry of each cause decides the order of the blocks.
std::vector<FindingBlock> blocks_by_cause(const std::vector<Entry>& entries, const sim::Audit& audit,
                                          const AuditContext& context) {
  std::map<sim::RiskCause, std::size_t> places;
  std::vector<std::vector<Entry>> groups;
  for (const Entry& entry : entries) {
    const auto [place, is_new] = places.try_emplace(entry.finding->risk.cause, groups.size());
    if (is_new) groups.emplace_back();
    groups[place->second].push_back(entry);
  }
  std::vector<FindingBlock> blocks;
  blocks.reserve(groups.size());
  for (const std::vector<Entry>& group : groups) blocks.push_back(shared_block(group, audit, context));
  return blocks;
}

std::vector<Entry> entries_of(const sim::Audit& audit, sim::AuditRule rule, bool are_limits) {
  std::vector<Entry> entries;
  for (const sim::AuditFinding& finding : audit.findings) {
    if ((finding.is_inherent && !sim::breaks(finding, rule)) == are_limits) entries.push_back({&finding});
  }
  model::stable_sort(entries, {}, [&](const Entry& entry) {
    const sim::AuditFinding& finding = *entry.finding;
    // A guess about the user's topics is not more important than a fact about their offsets.
    const sim::TopicRole role = finding.role == sim::TopicRole::made_up ? sim::TopicRole::offsets : finding.role;
    return std::tuple(!sim::breaks(finding, rule), sim::is_open(finding, rule), finding.risk.failures > 0, role,
                      finding.risk.failures);
  });
  return entries;
}

}  // namespace

std::vector<FindingBlock> blocks_of(const sim::Audit& audit, const AuditContext& context) {
  std::vector<Entry> entries = entries_of(audit, context.rule, false);
  for (const sim::AuditFinding& finding : audit.advice) entries.push_back({&finding, true});
  return blocks_by_cause(entries, audit, context);
}

std::vector<FindingBlock> limit_blocks_of(const sim::Audit& audit, const AuditContext& context) {
  return blocks_by_cause(entries_of(audit, context.rule, true), audit, context);
}

std::string short_fix_of(const sim::Fix& fix, const sim::Audit& audit, const AuditContext& context) {
  const bool has_commands = !fix.procedure.confirmed().steps().empty();
  return advice_of(fix, false) + (has_commands ? " See " + context.path_of(command_file_of(fix, audit)) : "");
}

}  // namespace reports
