// The lines of a story while it is being told. What several tell alike, of several partitions or of several nodes,
// within a moment is one line; and a line that repeats is counted instead of told again.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "reports/story/narrate.h"
#include "reports/story/wording.h"

namespace reports {

inline constexpr std::size_t kNodesNamed = 12;  // more of them are counted

// Stand in a sentence for what may become more.
inline constexpr std::string_view kNodes = "<nodes>";      // Draft::nodes
inline constexpr std::string_view kRecords = "<records>";  // Draft::records, "300 records"

struct Draft {
  sim::Time at = {};
  std::string who = {};
  std::vector<std::string> subjects = {};  // partitions; empty: `what` is the whole sentence
  std::vector<std::string> nodes = {};     // whom it is about
  std::string what = {};
  std::string why = {};
  // What is left to say of many for which `what` differs in details; empty: each has a line of its own.
  std::string alike = {};
  std::int64_t records = 0;
  std::string_view noun = "record";
  Ink ink = Ink::plain;
  bool is_alone = false;  // no other line joins it: it is still changed, or it is a fault
  Wording plain;
  // What is true of this line and of others that join it, if their `plain` differs in details.
  std::optional<Wording> plain_alike = {};
};

class Story {
 public:
  // What is told from now on tells these facts, by their place.
  void about(std::vector<std::size_t> facts) { facts_ = std::move(facts); }
  void also_about(std::size_t fact) { facts_.push_back(fact); }
  // Joins a line that differs from the draft only in who tells it, or in the partition, or in the nodes.
  void tell(Draft draft);
  // For a draft that is alone, and whose plain form names more than its terse form leaves to the story.
  void tell(Draft draft, Cast cast) { told_[place(std::move(draft))].cast = std::move(cast); }
  // Counts as another time of a draft that says the same and was told within the last 10 s, unless an operator
  // has acted since.
  void tell_again(Draft draft);
  std::size_t size() const { return told_.size(); }
  Draft& at(std::size_t i) { return told_[i].draft; }
  std::vector<Line> lines(Telling telling, const model::ClusterConfig& config) const;

 private:
  // In what those that share a line may differ.
  enum class Side : std::uint8_t { who, subject, node, none };
  static constexpr std::array kSides{Side::subject, Side::who, Side::node};

  struct Told {
    Draft draft;
    std::vector<std::string> others;  // that tell the same as `who`
    Side differs = Side::none;
    std::int64_t times = 1;
    sim::Time last;
    std::vector<std::size_t> facts;
    std::int64_t subject_groups = 1;  // how many drafts with other partitions, each with `draft.records`, it tells
    bool is_sum = false;              // of lines that differ in details
    Cast cast;                        // of the plain form
  };
  struct Repeated {
    std::size_t line = 0;
    std::int64_t times = 1;
    sim::Time last;
  };

  static std::string key(const Draft& draft, Side without);
  static std::string sentence(const Told& told);
  static void add(Told& to, const Told& more);
  static void add_to_plain(Told& to, const Draft& more, const Cast& cast);
  bool may_join(std::size_t line, const Draft& draft, Side side) const;
  std::size_t place(Draft draft);  // the line that tells it now
  std::vector<Told> gathered() const;

  std::vector<Told> told_;
  std::array<std::map<std::string, std::size_t>, kSides.size()> open_;  // by side: the last line that it may join
  std::map<std::string, std::size_t> latest_;                           // by partition: the last line about it
  std::map<std::string, Repeated> repeated_;
  std::size_t since_act_ = 0;  // the first line after the last act
  std::vector<std::size_t> facts_;
};

}  // namespace reports
