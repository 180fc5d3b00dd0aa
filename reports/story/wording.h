// The plain form of a story line before the story knows which other lines join it. A wording is a template:
//
//   <who>, <nodes>   the nodes that tell the line, and the nodes that it is about: "b1", "b1 and b2", "12 brokers"
//   <partitions>     "t-0", "t-0 and t-1", "26 partitions", or "the partition" if the cluster has only one
//   <of>, <for>      " of t-0", " for t-0", or nothing if the cluster has only one partition
//   <topic>          the subject of a line that is about a topic
//   <count>          the number of records: "ten", "1,102"
//   [is|are]         agrees with <who>; [n:is|are], [p:is|are] and [c:is|are] with <nodes>, <partitions> and <count>
//   [l:log|logs]     is plural if there are several tellers or several partitions
//   *text*           the stress
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "model/config.h"
#include "reports/story/narrate.h"

namespace reports {

// A wording has no default constructor, so a line without a plain form does not compile.
struct Wording {
  Wording(std::string short_label, std::string first_sentence, std::string second_sentence = {})
      : label(std::move(short_label)), sentence(std::move(first_sentence)), detail(std::move(second_sentence)) {}

  std::string label;
  std::string sentence;
  std::string detail;  // It is left out if it does not fit, or if it is not true of everything that the line tells.
};

// What the marks of a wording stand for.
struct Cast {
  std::set<std::string> tellers = {}, nodes = {}, subjects = {};
  std::int64_t records = 0;
};

// Fills in the marks. Lists become counts and long names are shortened until the texts fit their limits.
PlainLine plain_line(const Wording& wording, const Cast& cast, const model::ClusterConfig& config);

// Pieces of a wording.
std::string verbatim(std::string_view text);                      // text whose characters must not be read as marks
std::string spelled(std::int64_t number);                         // "one" to "twelve", then "13" and "1,102"
std::string spelled(std::int64_t number, std::string_view noun);  // "one record", "ten records"
// "b1, b2 and b3", "ZooKeeper", "12 brokers"
std::string group_text(const std::vector<model::NodeId>& nodes, const model::ClusterConfig& config);

// Whether sentences can say "the partition".
bool has_one_partition(const model::ClusterConfig& config);

}  // namespace reports
