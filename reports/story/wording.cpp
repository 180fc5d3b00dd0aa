#include "reports/story/wording.h"

#include <algorithm>
#include <array>

#include "model/base/ensure.h"
#include "model/base/stable_sort.h"
#include "reports/text/words.h"

namespace reports {
namespace {

// How much space the names in a text may take.
struct NameRoom {
  std::size_t listed = 0;  // more names than this are counted
  std::size_t length = 0;  // a longer name is shortened
};
constexpr std::array kSentenceRooms{NameRoom{3, 32}, NameRoom{1, 32}, NameRoom{1, 12}};
constexpr std::array kLabelRooms{NameRoom{2, 32}, NameRoom{1, 32}, NameRoom{1, 9}};

// The end of a name stays, because it has the number of a partition. The loader accepts only ASCII in names.
std::string name_within(const std::string& name, std::size_t length) {
  constexpr std::size_t kEnd = 3;
  if (name == "zk") return "ZooKeeper";
  return name.size() <= length ? name : name.substr(0, length - kEnd - 1) + "…" + name.substr(name.size() - kEnd);
}

std::string names_within(const std::set<std::string>& names, std::size_t length) {
  std::vector<std::string> sorted(names.begin(), names.end());
  model::stable_sort(sorted, {}, &std::string::size);  // b2 comes before b10
  for (std::string& name : sorted) name = name_within(name, length);
  return listed(sorted);
}

std::string_view kind_of_nodes(const std::set<std::string>& names, const model::ClusterConfig& config) {
  const auto is_named = [&](const auto& client) { return names.contains(client.name); };
  const auto clients =
      std::ranges::count_if(config.producers, is_named) + std::ranges::count_if(config.consumers, is_named);
  if (clients > 0) return clients == std::ssize(names) ? "client" : "node";
  const auto all_begin_with = [&](char letter) {
    return std::ranges::all_of(names, [letter](const std::string& name) { return name.starts_with(letter); });
  };
  return all_begin_with('b') ? "broker" : all_begin_with('c') ? "controller" : "node";
}

class WordingReader {
 public:
  WordingReader(const Cast& cast, const model::ClusterConfig& config, NameRoom room, bool is_sentence)
      : cast_(cast), config_(config), room_(room), is_sentence_(is_sentence) {}

  PlainLine read(std::string_view text) && {
    std::size_t stress_from = std::string::npos;
    for (std::size_t i = 0; i < text.size(); ++i) {
      if (text[i] == '<' || text[i] == '[') {
        const bool is_mark = text[i] == '<';
        const std::size_t end = text.find(is_mark ? '>' : ']', i);
        ENSURE(end != std::string_view::npos);
        const std::string_view inside = text.substr(i + 1, end - i - 1);
        is_mark ? put_mark(inside) : put_choice(inside);
        i = end;
      } else if (text[i] != '*') {
        if (text[i] == '\\') ++i;
        line_.sentence += text[i];
      } else if (stress_from == std::string::npos) {
        stress_from = line_.sentence.size();
      } else {
        line_.stress = line_.sentence.substr(std::exchange(stress_from, std::string::npos));
      }
    }
    return std::move(line_);
  }

 private:
  // Unlike a name, an ordinary word gets a capital letter at the start of a sentence.
  void put_words(std::string words) {
    const bool begins = is_sentence_ && (line_.sentence.empty() || line_.sentence.ends_with(". "));
    if (begins && words.front() >= 'a' && words.front() <= 'z') words.front() -= 'a' - 'A';
    line_.sentence += words;
  }
  void put_names(const std::set<std::string>& names, bool are_nodes) {
    if (names.size() <= room_.listed) {
      line_.sentence += names_within(names, room_.length);
      return;
    }
    const std::string_view noun = are_nodes ? kind_of_nodes(names, config_) : "partition";
    put_words(is_sentence_ ? spelled(std::ssize(names), noun) : counted(std::ssize(names), noun));
  }
  void put_mark(std::string_view mark) {
    if (mark == "who") return put_names(cast_.tellers, true);
    if (mark == "nodes") return put_names(cast_.nodes, true);
    if (mark == "topic") return put_names(cast_.subjects, false);
    if (mark == "count") return put_words(is_sentence_ ? spelled(cast_.records) : grouped_count());
    if (mark == "partitions") {
      return has_one_partition(config_) ? put_words("the partition") : put_names(cast_.subjects, false);
    }
    ENSURE(mark == "of" || mark == "for");
    if (has_one_partition(config_) || cast_.subjects.empty()) return;
    line_.sentence.append(" ").append(mark).append(" ");
    put_names(cast_.subjects, false);
  }
  void put_choice(std::string_view choice) {
    const char with = choice.size() > 1 && choice[1] == ':' ? choice[0] : 'w';
    if (with != 'w') choice.remove_prefix(2);
    const bool is_plural = with == 'n'   ? cast_.nodes.size() > 1
                           : with == 'p' ? cast_.subjects.size() > 1
                           : with == 'l' ? cast_.tellers.size() > 1 || cast_.subjects.size() > 1
                           : with == 'c' ? cast_.records != 1
                                         : cast_.tellers.size() > 1;
    const std::size_t bar = choice.find('|');
    ENSURE(bar != std::string_view::npos);
    line_.sentence += is_plural ? choice.substr(bar + 1) : choice.substr(0, bar);
  }
  std::string grouped_count() const { return grouped(static_cast<std::uint64_t>(cast_.records)); }

  const Cast& cast_;
  const model::ClusterConfig& config_;
  NameRoom room_;
  bool is_sentence_;
  PlainLine line_;
};

// The last resort, for a text that is too long even with short names.
void end_within(std::string& text, std::size_t limit) {
  constexpr std::string_view kMore = "…";
  if (text.size() > limit) text = text.substr(0, text.rfind(' ', limit - kMore.size())).append(kMore);
}

PlainLine fitted_sentence(const Wording& wording, const Cast& cast, const model::ClusterConfig& config) {
  PlainLine line;
  const std::string both = wording.detail.empty() ? wording.sentence : wording.sentence + " " + wording.detail;
  for (const std::string* text : {&both, &wording.sentence}) {
    for (const NameRoom room : kSentenceRooms) {
      line = WordingReader(cast, config, room, true).read(*text);
      if (line.sentence.size() <= kLongestSentence) return line;
    }
  }
  end_within(line.sentence, kLongestSentence);
  line.stress.clear();
  return line;
}

}  // namespace

PlainLine plain_line(const Wording& wording, const Cast& cast, const model::ClusterConfig& config) {
  PlainLine line = fitted_sentence(wording, cast, config);
  for (const NameRoom room : kLabelRooms) {
    line.label = WordingReader(cast, config, room, false).read(wording.label).sentence;
    if (line.label.size() <= kLongestLabel) break;
  }
  end_within(line.label, kLongestLabel);
  return line;
}

std::string verbatim(std::string_view text) {
  std::string escaped;
  for (const char c : text) {
    if (c == '<' || c == '[' || c == '*' || c == '\\') escaped += '\\';
    escaped += c;
  }
  return escaped;
}

std::string spelled(std::int64_t number) {
  constexpr std::array<std::string_view, 13> kWords{"no",    "one",   "two",  "three", "four",   "five",  "six",
                                                    "seven", "eight", "nine", "ten",   "eleven", "twelve"};
  const auto size = static_cast<std::uint64_t>(number);
  return size < kWords.size() ? std::string(kWords[static_cast<std::size_t>(size)]) : grouped(size);
}

std::string spelled(std::int64_t number, std::string_view noun) {
  return spelled(number).append(" ").append(noun).append(number == 1 ? "" : "s");
}

std::string group_text(const std::vector<model::NodeId>& nodes, const model::ClusterConfig& config) {
  constexpr NameRoom kRoom{5, 20};
  constexpr std::size_t kLongestList = 44;
  std::set<std::string> names;
  for (const model::NodeId node : nodes) names.insert(short_name(node, config));
  const std::string list = names.size() <= kRoom.listed ? names_within(names, kRoom.length) : "";
  const bool fits = names.size() <= kRoom.listed && list.size() <= kLongestList;
  return fits ? verbatim(list) : counted(std::ssize(names), kind_of_nodes(names, config));
}

bool has_one_partition(const model::ClusterConfig& config) {
  return config.partitions.size() == 1 && config.other_partitions.count == 0;
}

}  // namespace reports
