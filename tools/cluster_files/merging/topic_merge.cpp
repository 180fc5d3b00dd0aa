#include "tools/cluster_files/merging/topic_merge.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "scenarios/plan/key_tables.h"
#include "tools/cluster_files/merging/cluster_topics.h"
#include "tools/cluster_files/readers/tool_output.h"

namespace scenarios {
namespace {

class TopicMerger {
 public:
  explicit TopicMerger(ClusterInput& input) : input_(input) {}

  std::vector<DescribedTopic> merge() {
    std::vector<const TopicList*> lists;
    lists.reserve(input_.topic_lists.size());
    for (const TopicList& list : input_.topic_lists) lists.push_back(&list);
    // The result must not depend on the order of the files.
    const auto order = [&](const TopicList* list) {
      return std::tuple(list->source, list->file != input_.topics_option, std::string_view(list->file->name));
    };
    std::stable_sort(lists.begin(), lists.end(), [&](const auto* a, const auto* b) { return order(a) < order(b); });
    const Reading* reassignment = nullptr;
    for (const TopicList* list : lists) {
      const std::size_t before = moved_;
      for (const DescribedTopic& topic : list->topics) {
        if (!add(topic, *list)) return {};
      }
      if (moved_ > before) reassignment = list->file;
    }
    if (reassignment != nullptr) {
      input_.assumptions.push_back("The reassignment in " + file_name_of(reassignment->name) +
                                   " is taken as complete: " + std::to_string(moved_) +
                                   (moved_ == 1 ? " partition has" : " partitions have") + " its replicas.");
    }
    add_reported_settings();
    tell_missing_isrs();
    return std::move(topics_);
  }

 private:
  static void warn(const DescribedTopic& at, const std::string& message) {
    at.problems->warning("conflict", at.at, at.end, message);
  }

  DescribedTopic& merged_topic(const DescribedTopic& topic) {
    const auto [place, is_new] = places_.emplace(topic.name, topics_.size());
    if (!is_new) return topics_[place->second];
    DescribedTopic& merged = topics_.emplace_back(topic);
    merged.partitions.clear();
    return merged;
  }

  // Returns false if there are too many partitions.
  bool add(const DescribedTopic& topic, const TopicList& list) {
    DescribedTopic& merged = merged_topic(topic);
    merged.is_deleted = merged.is_deleted || topic.is_deleted;
    if (topic.has_settings && !merged.has_settings) merged.configs = topic.configs;
    if (topic.has_settings && modelled_configs(topic) != modelled_configs(merged)) {
      warn(topic, "another file gives topics of this file other settings; that file is used");
    }
    merged.has_settings = merged.has_settings || topic.has_settings;
    // A reassignment names only some partitions of a declared topic.
    const bool is_declared = merged.partitions.empty() && list.source == TopicSource::reassignment;
    const auto declared = static_cast<std::size_t>(is_declared ? merged.partition_count.value_or(0) : 0);
    for (const DescribedPartition& partition : topic.partitions) {
      const auto number = static_cast<std::size_t>(partition.number);
      const std::size_t size = std::max({merged.partitions.size(), number + 1, declared});
      partitions_ += size - merged.partitions.size();
      if (partitions_ > kDescribedPartitionsMax) {
        topic.problems->error("too-many", topic.at, topic.end,
                              "at most " + std::to_string(kDescribedPartitionsMax) + " partitions are read");
        return false;
      }
      merged.partitions.resize(size);
      DescribedPartition& known = merged.partitions[number];
      if (known.replicas.empty()) {
        known = partition;
      } else if (list.source == TopicSource::reassignment) {
        reassign(known, partition.replicas);
      } else if (list.source != TopicSource::log_dirs && known.replicas != partition.replicas) {
        warn(topic, "another file gives partitions of this file other replicas; that file is used");
      } else if (partition.has_isr && known.replicas == partition.replicas &&
                 partition.isr.size() != known.isr.size()) {
        if (known.has_isr) warn(topic, "another file gives partitions of this file another ISR; the smaller is used");
        if (!known.has_isr || partition.isr.size() < known.isr.size()) known = partition;
      }
    }
    return true;
  }

  static std::map<std::string, std::string> modelled_configs(const DescribedTopic& topic) {
    std::map<std::string, std::string> configs;
    for (const DescribedConfig& config : topic.configs) {
      if (find_setting<model::TopicConfig>(config.key) != nullptr) configs.emplace(config.key, config.value);
    }
    return configs;
  }

  // The new replicas are in sync. A replica that was behind and stays is still behind.
  void reassign(DescribedPartition& partition, const std::vector<std::int32_t>& replicas) {
    if (partition.replicas == replicas) return;
    ++moved_;
    partition.is_reassigned = true;
    std::vector<std::int32_t> isr = replicas;
    std::erase_if(isr, [&](std::int32_t id) {
      return partition.has_isr && contains(partition.replicas, id) && !contains(partition.isr, id) &&
             !contains(partition.adding, id);
    });
    if (partition.leader) partition.leader = isr.empty() ? replicas.front() : isr.front();
    partition.isr = isr.empty() ? replicas : isr;
    partition.replicas = replicas;
    partition.adding.clear();
    partition.removing.clear();
  }

  void tell_missing_isrs() {
    const auto lacks_isr = [](const DescribedPartition& partition) { return partition.leader && !partition.has_isr; };
    std::vector<std::string> names;
    for (const DescribedTopic& topic : topics_) {
      if (std::any_of(topic.partitions.begin(), topic.partitions.end(), lacks_isr)) names.push_back(topic.name);
    }
    if (names.empty()) return;
    input_.doubt("Partitions of " + topics_named(names) +
                 " have no Isr column, so their replicas start in sync; give the whole lines.");
  }

  void add_reported_settings() {
    const bool has_list = !topics_.empty();
    std::vector<std::string> left_out;
    std::set<std::pair<std::string_view, std::string_view>> seen;  // topics and keys
    for (const DescribedTopic& reported : input_.topic_settings) {
      if (has_list && !places_.contains(reported.name)) {
        left_out.push_back(reported.name);
        continue;
      }
      DescribedTopic& merged = merged_topic(reported);
      merged.has_settings = true;
      for (const DescribedConfig& config : reported.configs) {
        const auto is_same_key = [&](const DescribedConfig& other) { return other.key == config.key; };
        const auto earlier = std::find_if(merged.configs.begin(), merged.configs.end(), is_same_key);
        const bool is_repeated = !seen.emplace(reported.name, config.key).second;
        if (is_repeated && earlier != merged.configs.end() && is_less_safe(config.key, earlier->value, config.value)) {
          warn(reported, "another file gives topics of this file a less safe \"" + config.key + "\", which is used");
          continue;
        }
        if (earlier != merged.configs.end() && earlier->value != config.value && !config.value.empty()) {
          warn(reported, "another file gives topics of this file another \"" + config.key + "\"; this file is used");
        }
        std::erase_if(merged.configs, is_same_key);
        merged.configs.push_back(config);
      }
    }
    if (left_out.empty()) return;
    input_.doubt("No file gives the replicas of " + topics_named(left_out) + ", so only the other topics are tested.");
  }

  ClusterInput& input_;
  std::vector<DescribedTopic> topics_;
  std::map<std::string, std::size_t> places_;  // in topics_
  std::size_t partitions_ = 0, moved_ = 0;
};

}  // namespace

std::vector<DescribedTopic> merge_topics(ClusterInput& input) { return TopicMerger(input).merge(); }

void drop_stale_reassignments(ClusterInput& input) {
  std::map<std::string, std::int32_t> last_partitions;
  for (const TopicList& list : input.topic_lists) {
    if (list.source != TopicSource::description && list.source != TopicSource::kcat) continue;
    for (const DescribedTopic& topic : list.topics) {
      std::int32_t& last = last_partitions[topic.name];
      for (const DescribedPartition& partition : topic.partitions) last = std::max(last, partition.number);
    }
  }
  if (last_partitions.empty()) return;
  for (TopicList& list : input.topic_lists) {
    if (list.source != TopicSource::reassignment && list.source != TopicSource::current_assignment) continue;
    for (DescribedTopic& topic : list.topics) {
      const auto last = last_partitions.find(topic.name);
      const auto is_unknown = [&](const DescribedPartition& partition) {
        return last == last_partitions.end() || partition.number > last->second;
      };
      if (std::erase_if(topic.partitions, is_unknown) == 0) continue;
      topic.problems->warning("left-out", topic.at, topic.end,
                              "the described cluster lacks partitions of \"" + topic.name +
                                  "\" that this reassignment names; they are left out");
    }
    std::erase_if(list.topics, [](const DescribedTopic& topic) { return topic.partitions.empty(); });
  }
}

std::vector<std::int32_t> listed_brokers(const ClusterInput& input) {
  std::set<std::int32_t> all;
  for (const TopicList& list : input.topic_lists) {
    for (const DescribedTopic& topic : list.topics) {
      for (const DescribedPartition& partition : topic.partitions) {
        all.insert(partition.replicas.begin(), partition.replicas.end());
      }
    }
  }
  for (const LiveBrokers& live : input.live) all.insert(live.ids.begin(), live.ids.end());
  if (input.observers) all.insert(input.observers->ids.begin(), input.observers->ids.end());
  return {all.begin(), all.end()};
}

}  // namespace scenarios
