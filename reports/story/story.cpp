#include "reports/story/story.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "reports/story/fault_words.h"
#include "reports/text/words.h"

namespace reports {
namespace {

constexpr std::size_t kNamesShown = 6;
// Changes of several partitions within this time come from one decision. Later ones may be its effects elsewhere.
constexpr model::Duration kDecision = model::milliseconds(50);
constexpr model::Duration kMoment = model::seconds(1);
// The plain form of a line leaves out what joins the line later than this, because the page hides the future.
constexpr model::Duration kPresent = model::milliseconds(100);
constexpr model::Duration kRepetition = model::seconds(10);
// Up to this number, lines that differ only in details stay apart, if they can name all their partitions. More of them
// become one line without the details.
constexpr std::size_t kLinesAlike = 3;

void replace(std::string& text, std::string_view mark, const std::string& by) {
  const std::size_t at = text.find(mark);
  if (at != std::string::npos) text.replace(at, mark.size(), by);
}

bool contains(const std::vector<std::string>& names, const std::string& name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

void add_new(std::vector<std::string>& names, const std::vector<std::string>& more) {
  std::set<std::string> known(names.begin(), names.end());
  for (const std::string& name : more) {
    if (known.insert(name).second) names.push_back(name);
  }
}

// How long a line accepts others. A line that lists nodes or counts records has to be complete in its plain form too.
model::Duration span_of(const Draft& draft, bool lists_nodes) {
  return lists_nodes || draft.records > 0 ? kPresent : kMoment;
}

Cast cast_of(const Draft& draft) {
  return {{draft.who},
          {draft.nodes.begin(), draft.nodes.end()},
          {draft.subjects.begin(), draft.subjects.end()},
          draft.records};
}

// Whether both wordings have the same label and sentence. If so, `kept` loses a detail that `other` does not share.
bool unify(Wording& kept, const Wording& other) {
  if (kept.label != other.label || kept.sentence != other.sentence) return false;
  if (kept.detail != other.detail) kept.detail.clear();
  return true;
}

}  // namespace

// What the sentence cannot tell truthfully stays out of the sentence.
void Story::add_to_plain(Told& to, const Draft& more, const Cast& cast) {
  const auto is_new = [&](const std::string& subject) { return !to.cast.subjects.contains(subject); };
  const bool is_same_decision = more.who == to.draft.who && std::ranges::any_of(cast.subjects, is_new);
  if (more.at - to.draft.at > kPresent && !is_same_decision) return;
  std::optional<Wording>& alike = to.draft.plain_alike;
  const bool is_alike = alike && more.plain_alike && unify(*alike, *more.plain_alike);
  if (!unify(to.draft.plain, more.plain)) {
    if (!is_alike) return;
    to.draft.plain = *alike;
  } else if (!is_alike) {
    alike.reset();
  }
  to.cast.tellers.insert(cast.tellers.begin(), cast.tellers.end());
  to.cast.nodes.insert(cast.nodes.begin(), cast.nodes.end());
  to.cast.subjects.insert(cast.subjects.begin(), cast.subjects.end());
  to.cast.records += cast.records;
}

std::string Story::key(const Draft& draft, Side without) {
  std::string text = draft.what + '\n' + draft.why + '\n' + std::to_string(draft.records) + '\n';
  if (without != Side::who) text += draft.who;
  text += '\n';
  if (without != Side::subject) text += joined(draft.subjects, " ");
  text += '\n';
  if (without != Side::node) text += joined(draft.nodes, " ");
  return text;
}

std::string Story::sentence(const Told& told) {
  const Draft& draft = told.draft;
  std::string text;
  if (draft.subjects.size() > kNamesShown && told.is_sum) {
    text = fmt::format("{} partitions: ", draft.subjects.size());
  } else if (draft.subjects.size() > kNamesShown) {
    text =
        fmt::format("{} … {} ({} partitions) ", draft.subjects.front(), draft.subjects.back(), draft.subjects.size());
  } else {
    for (const std::string& subject : draft.subjects) text += subject + " ";
  }
  text += draft.what;
  const auto& nodes = draft.nodes;
  replace(text, kNodes,
          nodes.size() <= kNodesNamed ? joined(nodes, " ")
                                      : fmt::format("{} {} and {} more", nodes[0], nodes[1], nodes.size() - 2));
  const std::int64_t records = draft.records * (told.is_sum ? 1 : told.subject_groups);
  replace(text, kRecords, counted(records, draft.noun) + (told.is_sum || told.subject_groups > 1 ? " in all" : ""));
  const bool is_spread = told.times == 1 && told.last - draft.at > kPresent;
  if (told.others.size() > kNamesShown) {
    text += fmt::format(" ({} others too)", told.others.size());
  } else if (!told.others.empty()) {
    text += fmt::format(" ({} too)", joined(told.others, " "));
  }
  if (is_spread) text += fmt::format("  (until {})", seconds_text(told.last.us));
  if (told.times > 1)
    text +=
        fmt::format("  (× {}, until {})", grouped(static_cast<std::uint64_t>(told.times)), seconds_text(told.last.us));
  return text;
}

bool Story::may_join(std::size_t line, const Draft& draft, Side side) const {
  const Told& told = told_[line];
  if (line < since_act_ || (told.differs != Side::none && told.differs != side)) return false;
  if (draft.at - told.draft.at > (side == Side::subject ? kDecision : span_of(draft, side == Side::node))) return false;
  if (side == Side::who && (told.draft.who == draft.who || contains(told.others, draft.who))) return false;
  if (side == Side::node && contains(told.draft.nodes, draft.nodes.front())) return false;
  // A later line about the same partition stands between: joining would swap their order.
  return std::all_of(draft.subjects.begin(), draft.subjects.end(), [&](const std::string& subject) {
    const auto latest = latest_.find(subject);
    return latest == latest_.end() || (side == Side::subject ? latest->second < line : latest->second <= line);
  });
}

std::size_t Story::place(Draft draft) {
  for (const Side side : kSides) {
    const bool has_side = side == Side::who || !(side == Side::subject ? draft.subjects : draft.nodes).empty();
    if (draft.is_alone || !has_side) continue;
    const auto open = open_[static_cast<std::size_t>(side)].find(key(draft, side));
    if (open == open_[static_cast<std::size_t>(side)].end() || !may_join(open->second, draft, side)) continue;
    Told& told = told_[open->second];
    told.differs = side;
    add_to_plain(told, draft, cast_of(draft));
    if (side == Side::who) told.others.push_back(draft.who);
    if (side == Side::subject) {
      told.draft.subjects.insert(told.draft.subjects.end(), draft.subjects.begin(), draft.subjects.end());
      ++told.subject_groups;
    }
    if (side == Side::node) add_new(told.draft.nodes, draft.nodes);
    told.last = draft.at;
    told.facts.insert(told.facts.end(), facts_.begin(), facts_.end());
    for (const std::string& subject : draft.subjects) latest_[subject] = open->second;
    return open->second;
  }
  const std::size_t line = told_.size();
  for (const std::string& subject : draft.subjects) latest_[subject] = line;
  for (const Side side : kSides) {
    if (!draft.is_alone) open_[static_cast<std::size_t>(side)][key(draft, side)] = line;
  }
  if (draft.who == kAct) since_act_ = line + 1;  // what it was repeated for may be what an operator did
  const sim::Time at = draft.at;
  Cast cast = cast_of(draft);
  told_.push_back({std::move(draft), {}, Side::none, 1, at, facts_, 1, false, std::move(cast)});
  return line;
}

void Story::tell(Draft draft) { place(std::move(draft)); }

void Story::tell_again(Draft draft) {
  const sim::Time at = draft.at;
  const std::string whole = key(draft, Side::none);
  const auto before = repeated_.find(whole);
  if (before != repeated_.end() && before->second.line >= since_act_ && at - before->second.last <= kRepetition) {
    Repeated& again = before->second;
    again.last = at;
    Told& told = told_[again.line];
    told.times = std::max(told.times, ++again.times);
    told.last = at;
    told.facts.insert(told.facts.end(), facts_.begin(), facts_.end());
    return;
  }
  const std::size_t line = place(std::move(draft));
  repeated_[whole] = {line, 1, at};
}

void Story::add(Told& to, const Told& more) {
  add_to_plain(to, more.draft, more.cast);
  add_new(to.draft.subjects, more.draft.subjects);
  add_new(to.draft.nodes, more.draft.nodes);
  std::vector<std::string> tellers{more.draft.who};
  tellers.insert(tellers.end(), more.others.begin(), more.others.end());
  std::erase(tellers, to.draft.who);
  add_new(to.others, tellers);
  if (to.draft.why != more.draft.why) to.draft.why.clear();
  to.draft.records += more.draft.records * more.subject_groups * (1 + std::ssize(more.others));
  to.times = std::max(to.times, more.times);
  to.last = std::max(to.last, more.last);
  to.facts.insert(to.facts.end(), more.facts.begin(), more.facts.end());
}

// Many lines that differ only in details become the first of them, without the details.
std::vector<Story::Told> Story::gathered() const {
  std::vector<std::vector<std::size_t>> groups;
  std::map<std::string, std::size_t> open;  // by what they have in common
  for (std::size_t i = 0; i < told_.size(); ++i) {
    const Draft& draft = told_[i].draft;
    if (draft.alike.empty()) continue;
    const auto [group, is_new] = open.emplace(draft.alike, groups.size());
    const auto is_too_late = [&](const Draft& first) {
      const bool is_one_decision = draft.who == first.who && !draft.subjects.empty();
      return draft.at - first.at > (is_one_decision ? kMoment : span_of(draft, draft.subjects.empty()));
    };
    if (is_new || is_too_late(told_[groups[group->second].front()].draft)) {
      group->second = groups.size();
      groups.emplace_back();
    }
    groups[group->second].push_back(i);
  }
  std::vector<Told> lines = told_;
  std::vector<bool> is_elsewhere(lines.size(), false);
  for (const std::vector<std::size_t>& group : groups) {
    std::size_t partitions = 0;
    for (const std::size_t line : group) partitions += told_[line].draft.subjects.size();
    if (group.size() == 1 || (group.size() <= kLinesAlike && partitions <= kNamesShown)) continue;
    Told& all = lines[group.front()];
    all.draft.what = all.draft.alike;
    all.draft.records *= all.subject_groups * (1 + std::ssize(all.others));
    all.is_sum = true;
    for (std::size_t i = 1; i < group.size(); ++i) {
      add(all, told_[group[i]]);
      is_elsewhere[group[i]] = true;
    }
  }
  std::vector<Told> kept;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    if (!is_elsewhere[i]) kept.push_back(std::move(lines[i]));
  }
  return kept;
}

std::vector<Line> Story::lines(Telling telling, const model::ClusterConfig& config) const {
  std::vector<Line> lines;
  for (const Told& told : telling == Telling::in_full ? told_ : gathered()) {
    lines.push_back({told.draft.at, told.draft.who, sentence(told), told.draft.why, told.draft.ink, told.facts,
                     plain_line(told.draft.plain, told.cast, config)});
    Cast all = cast_of(told.draft);
    all.tellers.insert(told.others.begin(), told.others.end());
    const std::int64_t repeats = told.is_sum ? 1 : told.subject_groups * std::ssize(all.tellers);
    lines.back().claims = {std::move(all.tellers), std::move(all.subjects), std::move(all.nodes), all.records * repeats,
                           told.last};
  }
  return lines;
}

}  // namespace reports
