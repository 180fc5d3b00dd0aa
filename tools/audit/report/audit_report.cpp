#include "tools/audit/report/audit_report.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "reports/text/escape.h"
#include "reports/text/words.h"
#include "reports/text/wrap.h"
#include "tools/audit/report/audit_table.h"
#include "tools/audit/report/audit_verdict.h"
#include "tools/audit/report/finding_words.h"
#include "tools/audit/report/fix_commands.h"
#include "tools/audit/report/source_words.h"
#include "tools/remedies/catalogue.h"

namespace reports {
namespace {

constexpr std::size_t kLabelColumns = 8, kCommandsShown = 5, kPlacesShown = 3;
constexpr const char* kByHand = "Change by hand, in this order:";
constexpr const char* kWithoutUnread = "If those files do not affect the cluster, name only the others:";

// A finding as people read it. An outage with the cause, the partitions and the fix of a loss is a part of its block.
struct FindingBlock {
  const sim::AuditFinding* finding = nullptr;
  std::string title, why, where, how, fix, cost, see;
  std::vector<std::string> commands;
  bool is_advice = false;
};

bool is_part_of(const sim::AuditFinding& later, const sim::AuditFinding& first) {
  return first.risk.cause == later.risk.cause && first.risk.failures == later.risk.failures &&
         first.risk.effect == sim::Effect::loss && later.risk.effect != sim::Effect::loss &&
         first.topics == later.topics && first.partitions == later.partitions && first.assumption == later.assumption &&
         (first.fix ? summary_of(*first.fix) : "") == (later.fix ? summary_of(*later.fix) : "");
}

std::string further_harm(const sim::AuditFinding& finding) {
  return fmt::format(" {} while the {} is down.",
                     finding.risk.effect == sim::Effect::no_leader ? "There is no leader" : "Writes stop",
                     finding.needs_rack ? "rack" : "broker");
}

FindingBlock block_of(const sim::AuditFinding& finding, const sim::Audit& audit, const AuditContext& context) {
  FindingBlock block;
  block.finding = &finding;
  block.title = heading_of(finding) + ": " + subject_of(finding, audit);
  if (!finding.assumption.empty()) block.title += " (assumed: " + finding.assumption + ")";
  block.why = cause_of(finding);
  block.where = sources_text(finding);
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
    if (!finding.fix->needs_real_racks) block.cost = cost_of(*finding.fix);
  }
  block.see = context.shell_word(context.program) + " run " + context.shell_word(context.folder + finding.file);
  return block;
}

std::vector<FindingBlock> blocks_of(const sim::Audit& audit, const AuditContext& context, bool are_limits = false) {
  std::vector<FindingBlock> blocks;
  for (const sim::AuditFinding& finding : audit.findings) {
    // A limit that fails the gate needs its explanation.
    if ((finding.is_inherent && !sim::is_intolerable(finding, context.tolerate)) != are_limits) continue;
    const auto first = std::find_if(blocks.begin(), blocks.end(),
                                    [&](const FindingBlock& block) { return is_part_of(finding, *block.finding); });
    if (first == blocks.end()) {
      blocks.push_back(block_of(finding, audit, context));
    } else {
      first->why += further_harm(finding);
    }
  }
  for (const sim::AuditFinding& finding : audit.advice) {
    if (are_limits || is_part_of(finding, audit.advice.front())) continue;
    FindingBlock& block = blocks.emplace_back(block_of(finding, audit, context));
    block.title = "ADVICE: " + advice_title(finding);
    block.cost.clear();
    block.is_advice = true;
  }
  return blocks;
}

std::string runs_line(const sim::Audit& audit) {
  return fmt::format("The audit made {}. A repair takes {}.", counted(audit.runs, "run"), short_seconds(audit.repair));
}

class AuditText {
 public:
  AuditText(const sim::Audit& audit, const AuditContext& context, std::size_t columns, bool is_whole)
      : audit_(audit), context_(context), columns_(columns), is_whole_(is_whole), blocks_(blocks_of(audit, context)) {}

  std::size_t block_count() const { return blocks_.size(); }

  std::string head() const {
    constexpr std::size_t kFilesShown = 12;
    std::string text = one_line(verdict_of(audit_)) + "\n" + paragraph(gate_line(audit_, context_.tolerate));
    if (audit_.runs > 0) text += paragraph(release_line(audit_)) + paragraph(cluster_line(audit_));
    text += labelled("Read: ", one_line(files_text(audit_, is_whole_ ? audit_.files.size() : kFilesShown)));
    for (const std::string& sentence : audit_.not_understood) text += labelled("Not understood: ", sentence);
    if (!audit_.understood_command.empty()) text += paragraph(kWithoutUnread) + "  " + audit_.understood_command + "\n";
    return text;
  }

  // The `whole` most urgent blocks are in full, and the others of the `shown` most urgent have only title and fix.
  std::string with_blocks(std::size_t whole, std::size_t shown, bool has_remarks = true) const {
    std::string text = head();
    bool follows_short = false;
    for (std::size_t i = 0; i < blocks_.size(); ++i) {
      const std::size_t rank = urgency_rank(i);
      if (rank >= shown) continue;
      if (rank < whole || !follows_short) text += "\n";
      follows_short = rank >= whole;
      append_wrapped(text, blocks_[i].title, kLabelColumns, columns_, 0);
      text += rank < whole ? whole_block(blocks_[i]) : short_block(blocks_[i]);
    }
    if (shown < blocks_.size()) text += paragraph(omitted_line(shown));
    text += "\n";
    if (!audit_.patch.empty())
      text += paragraph(patch_sentences(audit_)) + "  " + one_line(context_.patch_command) + "\n";
    const std::vector<std::string> steps = manual_steps(audit_, is_whole_ ? SIZE_MAX : kPlacesShown);
    if (!steps.empty()) text += paragraph(kByHand);
    for (std::size_t i = 0; i < steps.size(); ++i) text += labelled(fmt::format("  {}. ", i + 1), one_line(steps[i]));
    if (!has_remarks) return text;
    for (const std::string& limit : limits_of(audit_)) text += paragraph(limit);
    for (const std::string& remark : remarks_on(audit_)) text += paragraph(remark);
    for (const std::string& assumption : audit_.assumptions) text += labelled("Assumed: ", assumption);
    return text;
  }

  std::string limits_in_full() const {
    std::string text;
    for (const FindingBlock& block : blocks_of(audit_, context_, true))
      text += "\n" + labelled("Limit:  ", block.title) + whole_block(block);
    return text;
  }

  std::string paragraph(const std::string& text) const { return labelled("", text); }

 private:
  // Counts the blocks that are more urgent: those with fewer failures, and among equals the earlier ones. An outage
  // that rests on an assumption counts as one with two failures.
  std::size_t urgency_rank(std::size_t block) const {
    const auto key = [&](std::size_t i) {
      const sim::AuditFinding& finding = *blocks_[i].finding;
      const bool is_doubtful =
          finding.risk.failures > 0 && finding.risk.effect != sim::Effect::loss && !finding.assumption.empty();
      return std::tuple(is_doubtful || blocks_[i].is_advice ? 2 : finding.risk.failures, i);
    };
    std::size_t rank = 0;
    for (std::size_t other = 0; other < blocks_.size(); ++other) rank += key(other) < key(block) ? 1U : 0U;
    return rank;
  }

  // An omitted finding needs more failures than a shown one, but it can do more harm, so the line names each harm.
  std::string omitted_line(std::size_t shown) const {
    std::vector<std::string> headings;
    for (std::size_t i = 0; i < blocks_.size(); ++i) {
      if (urgency_rank(i) < shown) continue;
      std::string heading = blocks_[i].is_advice ? "ADVICE" : heading_of(*blocks_[i].finding);
      if (std::ranges::find(headings, heading) == headings.end()) headings.push_back(std::move(heading));
    }
    return fmt::format("... and {}: {}", counted(static_cast<std::int64_t>(blocks_.size() - shown), "more finding"),
                       joined(headings, "; "));
  }

  std::string labelled(const std::string& label, const std::string& text) const {
    std::string line = label;
    append_wrapped(line, text, label.size(), columns_);
    return text.empty() ? "" : line;
  }

  // Only the source and the fix, whose commands are in a file.
  std::string short_block(const FindingBlock& block) const {
    const std::string where = labelled("  where ", block.where);
    if (block.commands.empty()) return where + labelled("  fix   ", block.fix);
    return where + labelled("  fix   ", advice_of(*block.finding->fix, false) + " See " +
                                            context_.path_of(command_file_of(*block.finding->fix, audit_)));
  }

  // A command stays on one line, so that it can be copied.
  std::string whole_block(const FindingBlock& block) const {
    std::string text = labelled("  why   ", block.why) + labelled("  where ", block.where) +
                       labelled("  how   ", block.how) + labelled("  fix   ", block.fix);
    const std::string indent(kLabelColumns, ' ');
    if (block.commands.size() > kCommandsShown) {
      // A part of a procedure must not invite anybody to run it.
      text += indent + "The commands and their waits are in " +
              one_line(context_.path_of(command_file_of(*block.finding->fix, audit_))) + "\n";
    } else {
      for (const std::string& command : block.commands) text += indent + one_line(command) + "\n";
    }
    return text + labelled("  cost  ", block.cost) + "  see   " + one_line(block.see) + "\n";
  }

  const sim::Audit& audit_;
  const AuditContext& context_;
  std::size_t columns_;
  bool is_whole_;
  std::vector<FindingBlock> blocks_;
};

// Parentheses and names such as __consumer_offsets stay readable in the source too. Parentheses cannot make a link,
// because brackets are escaped.
std::string markdown_words(const std::string& text) {
  constexpr std::string_view kOfNames = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-";
  std::string out;
  for (std::size_t begin = 0; begin < text.size();) {
    const std::size_t name_end = std::min(text.find_first_not_of(kOfNames, begin), text.size());
    const std::size_t end = name_end > begin ? name_end : std::min(text.find_first_of(kOfNames, begin), text.size());
    const std::string part = text.substr(begin, end - begin);
    if (name_end > begin && part.find('_') != std::string::npos) {
      const std::size_t length = part.find_last_not_of('.') + 1;
      out += "`" + part.substr(0, length) + "`" + part.substr(length);
    } else {
      out += part.find_first_not_of("() ,.:;") == std::string::npos ? part : markdown(part);
    }
    begin = end;
  }
  return out;
}

// No text of the input can close the fence, because no line of a command begins with a backtick.
std::string fenced_commands(const std::vector<std::string>& commands) {
  std::string text = "  ```sh\n";
  for (const std::string& command : commands) text += "  " + one_line(command) + "\n";
  return text + "  ```\n";
}

}  // namespace

std::string text_of_audit(const sim::Audit& audit, const AuditContext& context, std::size_t columns) {
  const AuditText layout(audit, context, columns, false);
  if (lacks_verdict(audit, context.tolerate))
    return layout.head() + (audit.runs > 0 ? layout.paragraph("-v shows the findings in the part that was read.") : "");
  const std::string last =
      layout.paragraph("All details, and what was not tried: -v, or " + context.path_of(kWholeAuditFile));
  std::size_t whole = layout.block_count();
  std::size_t shown = whole;
  while (true) {
    std::string text = layout.with_blocks(whole, shown) + last;
    if (std::cmp_less_equal(std::count(text.begin(), text.end(), '\n'), kAuditLinesMax)) return text;
    if (shown <= 1)
      return layout.with_blocks(whole, shown, false) +
             layout.paragraph("The assumptions and all details: -v, or " + context.path_of(kWholeAuditFile));
    --(whole > 1 ? whole : shown);
  }
}

std::string whole_text_of_audit(const sim::Audit& audit, const AuditContext& context, std::size_t columns) {
  const AuditText layout(audit, context, columns, true);
  const std::string not_tried = layout.paragraph("Not tried: " + joined(audit.not_tried, "; ") + ".");
  if (audit.runs == 0) return layout.head() + not_tried;
  std::string text = layout.with_blocks(layout.block_count(), layout.block_count());
  for (const sim::ShorterTimeout& timeout : audit.timeouts) {
    text += layout.paragraph(
        fmt::format("{}: {}. The price: {}.", timeout.setting, joined(gains_of(timeout), "; "),
                    remedies::find_timeout(timeout.setting.substr(0, timeout.setting.find('=')))->price_of_less));
  }
  text += layout.limits_in_full() + "\n" + layout.paragraph(answer_of(audit));
  text += "\n" + table_of_audit(audit, columns);
  text += layout.paragraph(runs_line(audit) + " The table is for Kafka " + audit.version + ". The scenarios are in " +
                           context.folder);
  return text + not_tried;
}

std::string markdown_of_audit(const sim::Audit& audit, const AuditContext& context) {
  constexpr std::size_t kCommandsMax = 10;
  const auto item = [](const char* label, const std::string& words) {
    return words.empty() ? "" : fmt::format("- **{}** {}\n", label, markdown_words(words));
  };
  std::string text = "## Kafka audit\n\n**" + markdown_words(verdict_of(audit)) + "**\n\n";
  text += item("Gate:", gate_line(audit, context.tolerate));
  for (const std::string& sentence : audit.not_understood) text += item("Not understood:", sentence);
  if (!audit.understood_command.empty())
    text += fmt::format("- {}\n{}", kWithoutUnread, fenced_commands({audit.understood_command}));
  text += item("Read:", one_line(files_text(audit, audit.files.size())));
  if (lacks_verdict(audit, context.tolerate)) return text;
  text += "- " + markdown_words(release_line(audit)) + "\n- " + markdown_words(cluster_line(audit)) + "\n";
  for (const std::string& assumption : audit.assumptions) text += item("Assumed:", assumption);
  for (FindingBlock& block : blocks_of(audit, context)) {
    text += "\n### " + markdown_words(block.title) + "\n\n" + item("Why:", block.why) + item("Where:", block.where) +
            item("How:", block.how);
    text += item("Fix:", block.fix);
    if (const std::size_t count = block.commands.size(); count > kCommandsMax) {
      block.commands.resize(kCommandsMax);
      block.commands.back() = fmt::format("# ... and {} more lines in {}", grouped(count - kCommandsMax + 1),
                                          context.path_of(command_file_of(*block.finding->fix, audit)));
    }
    if (!block.commands.empty()) text += fenced_commands(block.commands);
    text += item("Cost:", block.cost) + "- **See:**\n" + fenced_commands({block.see});
  }
  if (!audit.patch.empty())
    text += "\n" + markdown_words(patch_sentences(audit)) + "\n" + fenced_commands({context.patch_command});
  if (!audit.manual_changes.empty()) text += fmt::format("\n{}\n\n", kByHand);
  for (const std::string& step : manual_steps(audit, SIZE_MAX)) text += "1. " + markdown_words(one_line(step)) + "\n";
  for (const std::string& limit : limits_of(audit)) text += "\n" + markdown_words(limit) + "\n";
  for (const std::string& remark : remarks_on(audit)) text += "\n" + markdown_words(remark) + "\n";
  return text + "\n" + markdown_words(runs_line(audit) + " Not tried: " + joined(audit.not_tried, "; ") + ".") + "\n";
}

}  // namespace reports
