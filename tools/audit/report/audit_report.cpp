#include "tools/audit/report/audit_report.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "reports/text/escape.h"
#include "reports/text/words.h"
#include "reports/text/wrap.h"
#include "tools/audit/report/audit_table.h"
#include "tools/audit/report/audit_verdict.h"
#include "tools/audit/report/finding_blocks.h"
#include "tools/audit/report/finding_words.h"
#include "tools/audit/report/fix_commands.h"
#include "tools/audit/report/source_words.h"
#include "tools/remedies/catalogue.h"

namespace reports {
namespace {

constexpr std::size_t kLabelColumns = 8, kCommandsShown = 5, kPlacesShown = 3;
constexpr const char* kByHand = "Change by hand, in this order:";
constexpr const char* kWithoutUnread = "If those files do not affect the cluster, name only the others:";

std::string runs_line(const sim::Audit& audit) {
  return fmt::format("The audit made {}. A repair takes {}.", counted(audit.runs, "run"), short_seconds(audit.repair));
}

// A verdict that fails does not rest on the scope, so the scope then follows the findings.
std::vector<std::string> closing_sentences(const sim::Audit& audit, sim::AuditRule rule, bool is_whole) {
  std::vector<std::string> sentences = limits_of(audit, is_whole);
  for (std::string& remark : remarks_on(audit)) sentences.push_back(std::move(remark));
  if (audit_verdict(audit, rule) == sim::Verdict::safety_violated)
    sentences.insert(sentences.end(), audit.scope.begin(), audit.scope.end());
  return sentences;
}

// The first `whole` blocks are in full, and the others of the first `shown` have only their source and their fix.
struct Extent {
  std::size_t whole = 0, shown = 0, assumptions = 0;
  bool has_remarks = true;

  // Returns false if nothing more can go.
  bool shorten() {
    if (whole > 1) {
      --whole;
    } else if (has_remarks) {
      has_remarks = false;
    } else if (assumptions > 0) {
      --assumptions;
    } else if (shown > 1) {
      --shown;
    } else {
      return false;
    }
    return true;
  }
};

class AuditText {
 public:
  AuditText(const sim::Audit& audit, const AuditContext& context, std::size_t columns, bool is_whole)
      : audit_(audit),
        context_(context),
        columns_(columns),
        is_whole_(is_whole),
        blocks_(blocks_of(audit, context)),
        assumptions_(assumptions_of(audit, is_whole)) {}

  Extent everything() const { return {blocks_.size(), blocks_.size(), assumptions_.size()}; }

  std::string head() const {
    constexpr std::size_t kFilesShown = 12;
    std::string text =
        one_line(headline_of(audit_, context_.rule)) + "\n" + paragraph(gate_line(audit_, context_.rule));
    if (audit_.runs > 0) text += paragraph(release_line(audit_)) + paragraph(cluster_line(audit_));
    text += labelled("Read: ", one_line(files_text(audit_, is_whole_ ? audit_.files.size() : kFilesShown)));
    for (const std::string& sentence : audit_.not_understood) text += labelled("Not understood: ", sentence);
    if (!audit_.understood_command.empty()) text += paragraph(kWithoutUnread) + "  " + audit_.understood_command + "\n";
    return text;
  }

  std::string with_blocks(const Extent& extent) const {
    std::string text = head();
    for (std::size_t i = 0; i < extent.shown; ++i) {
      if (i <= extent.whole) text += "\n";
      append_wrapped(text, blocks_[i].title, kLabelColumns, columns_, 0);
      text += i < extent.whole ? whole_block(blocks_[i]) : short_block(blocks_[i]);
    }
    if (extent.shown < blocks_.size()) text += paragraph(omitted_line(extent.shown));
    text += "\n";
    if (!audit_.patch.empty())
      text += paragraph(patch_sentences(audit_)) + "  " + one_line(context_.patch_command) + "\n";
    const std::vector<std::string> steps = manual_steps(audit_, is_whole_ ? SIZE_MAX : kPlacesShown);
    if (!steps.empty()) text += paragraph(kByHand);
    for (std::size_t i = 0; i < steps.size(); ++i) text += labelled(fmt::format("  {}. ", i + 1), one_line(steps[i]));
    if (extent.has_remarks) {
      for (const std::string& sentence : closing_sentences(audit_, context_.rule, is_whole_))
        text += paragraph(sentence);
    }
    for (std::size_t i = 0; i < extent.assumptions; ++i) text += labelled("Assumed: ", assumptions_[i]);
    return text;
  }

  std::string limits_in_full() const {
    std::string text;
    for (const FindingBlock& block : limit_blocks_of(audit_, context_))
      text += "\n" + labelled("Limit:  ", block.title) + whole_block(block);
    return text;
  }

  std::string paragraph(const std::string& text) const { return labelled("", text); }

 private:
  std::string omitted_line(std::size_t shown) const {
    std::vector<std::string> titles;
    for (const FindingBlock& block : std::span(blocks_).subspan(shown))
      titles.insert(titles.end(), block.titles.begin(), block.titles.end());
    return fmt::format("... and {}: {}", counted(std::ssize(titles), "more finding"), joined(titles, "; "));
  }

  std::string labelled(const std::string& label, const std::string& text) const {
    std::string line = label;
    append_wrapped(line, text, label.size(), columns_);
    return text.empty() ? "" : line;
  }

  std::string also_lines(const FindingBlock& block) const {
    std::string text;
    for (const std::string& other : block.also) text += labelled("  also  ", other);
    return text;
  }

  // Only the source and the fix, whose commands are in a file.
  std::string short_block(const FindingBlock& block) const {
    const std::string fix = block.commands.empty() ? block.fix : short_fix_of(*block.finding->fix, audit_, context_);
    return labelled("  where ", block.where) + labelled("  fix   ", fix) + also_lines(block);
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
    return text + labelled("  cost  ", block.cost) + "  see   " + one_line(block.see) + "\n" + also_lines(block);
  }

  const sim::Audit& audit_;
  const AuditContext& context_;
  std::size_t columns_;
  bool is_whole_;
  std::vector<FindingBlock> blocks_;
  std::vector<std::string> assumptions_;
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
  if (lacks_verdict(audit, context.rule))
    return layout.head() + (audit.runs > 0 ? layout.paragraph("-v shows the findings in the part that was read.") : "");
  Extent extent = layout.everything();
  while (true) {
    const char* const rest = extent.assumptions == layout.everything().assumptions
                                 ? "All details, and what was not tried"
                                 : "All assumptions and details";
    std::string text = layout.with_blocks(extent) +
                       layout.paragraph(fmt::format("{}: -v, or {}", rest, context.path_of(kWholeAuditFile)));
    if (std::cmp_less_equal(std::ranges::count(text, '\n'), kAuditLinesMax) || !extent.shorten()) return text;
  }
}

std::string whole_text_of_audit(const sim::Audit& audit, const AuditContext& context, std::size_t columns) {
  const AuditText layout(audit, context, columns, true);
  const std::string not_tried = layout.paragraph("Not tried: " + joined(audit.not_tried, "; ") + ".");
  if (audit.runs == 0) return layout.head() + not_tried;
  std::string text = layout.with_blocks(layout.everything());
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
  std::string text = "## Kafka audit\n\n**" + markdown_words(headline_of(audit, context.rule)) + "**\n\n";
  text += item("Gate:", gate_line(audit, context.rule));
  for (const std::string& sentence : audit.not_understood) text += item("Not understood:", sentence);
  if (!audit.understood_command.empty())
    text += fmt::format("- {}\n{}", kWithoutUnread, fenced_commands({audit.understood_command}));
  text += item("Read:", one_line(files_text(audit, audit.files.size())));
  if (lacks_verdict(audit, context.rule)) return text;
  text += "- " + markdown_words(release_line(audit)) + "\n- " + markdown_words(cluster_line(audit)) + "\n";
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
    for (const std::string& other : block.also) text += item("Also:", other);
  }
  if (!audit.patch.empty())
    text += "\n" + markdown_words(patch_sentences(audit)) + "\n" + fenced_commands({context.patch_command});
  if (!audit.manual_changes.empty()) text += fmt::format("\n{}\n\n", kByHand);
  for (const std::string& step : manual_steps(audit, SIZE_MAX)) text += "1. " + markdown_words(one_line(step)) + "\n";
  for (const std::string& sentence : closing_sentences(audit, context.rule, false))
    text += "\n" + markdown_words(sentence) + "\n";
  const std::vector<std::string> assumptions = assumptions_of(audit, false);
  if (!assumptions.empty()) text += "\n";
  for (const std::string& assumption : assumptions) text += item("Assumed:", assumption);
  return text + "\n" + markdown_words(runs_line(audit) + " Not tried: " + joined(audit.not_tried, "; ") + ".") + "\n";
}

}  // namespace reports
