#include "reports/story/folding.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "reports/story/fault_words.h"
#include "reports/text/words.h"

namespace reports {
namespace {

constexpr std::size_t kShortTimeline = 36;
constexpr std::int64_t kFewestRepeats = 3;

bool is_scripted(const Line& line) { return line.who == kFault || line.who == kAct || line.who == kClear; }
std::string verb_of_fault(const Line& line) { return line.what.substr(0, line.what.find(' ')); }

// Returns the words without numbers and plurals, and on request without names such as b1 and t-0.
std::string pattern_of(std::string_view text, bool keeps_names) {
  std::string pattern;
  while (!text.empty()) {
    std::string_view word = text.substr(0, text.find(' '));
    text.remove_prefix(std::min(text.size(), word.size() + 1));
    const std::size_t digit = word.find_first_of("0123456789");
    if (word.ends_with('s')) word.remove_suffix(1);
    if (word != "and" && (digit == std::string_view::npos || (keeps_names && digit > 0))) pattern += word;
  }
  return pattern;
}

void append_counting_repeats(const std::vector<Line>& lines, std::vector<Line>& shown) {
  const auto key = [](const Line& line) { return line.who + pattern_of(line.what + " " + line.why, true); };
  std::map<std::string, std::vector<const Line*>> alike;
  for (const Line& line : lines) alike[key(line)].push_back(&line);
  for (const Line& line : lines) {
    const std::vector<const Line*>& all = alike[key(line)];
    // The last line stays, because it has the state that lasts.
    const std::int64_t between = std::ssize(all) - 2;
    if (between < kFewestRepeats || &line == all.front() || &line == all.back()) shown.push_back(line);
    if (between >= kFewestRepeats && &line == all.front())
      shown.back().what += fmt::format("  ({} more like this before {})", between, seconds_text(all.back()->at.us));
  }
}

}  // namespace

std::vector<Line> folded_timeline(std::vector<Line> lines) {
  if (lines.size() <= kShortTimeline) return lines;
  std::map<std::string, std::int64_t> faults;
  for (const Line& line : lines) faults[verb_of_fault(line)] += is_scripted(line) ? 1 : 0;
  std::map<std::string, std::set<std::string>> seen;  // by the verb of the fault
  std::vector<Line> shown;
  for (auto first = lines.begin(), next = first; first != lines.end(); first = next) {
    next = std::find_if(first + 1, lines.end(), is_scripted);
    const std::string verb = verb_of_fault(*first);
    // The end of a wait has no tellers, and a harm has a colour.
    const auto is_routine = [&](const Line& line) {
      return line.ink != Ink::red && line.ink != Ink::yellow && !line.claims.tellers.empty() &&
             seen[verb].contains(pattern_of(line.plain.label, false));
    };
    std::vector<Line> effects(first + 1, next);
    shown.push_back(*first);
    if (faults[verb] >= kFewestRepeats && std::ranges::count_if(effects, is_routine) >= kFewestRepeats)
      shown.back().what += fmt::format("  ({} lines as before, see -v)", std::erase_if(effects, is_routine));
    for (const Line& line : effects) seen[verb].insert(pattern_of(line.plain.label, false));
    append_counting_repeats(effects, shown);
  }
  return shown;
}

}  // namespace reports
