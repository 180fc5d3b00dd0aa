#include "tools/cluster_files/merging/topic_merge.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "model/base/lower_case.h"
#include "model/base/stable_sort.h"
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
    model::stable_sort(lists, [&](const auto* a, const auto* b) { return order(a) < order(b); });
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
    if (list.source <= TopicSource::kcat) described_.insert(topic.name);
    merged.is_deleted = merged.is_deleted || topic.is_deleted;
    if (topic.has_settings && !merged.has_settings) merged.configs = topic.configs;
    if (list.source == TopicSource::deployment) {
      compare_declared(topic, merged);
    } else if (topic.has_settings && modelled_configs(topic) != modelled_configs(merged)) {
      input_.disagree(line_of(merged), line_of(topic), "the settings of topics", kOlderExportCure);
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
      add_partition(partition, topic, list.source, merged);
    }
    return true;
  }

  void add_partition(const DescribedPartition& partition, const DescribedTopic& topic, TopicSource source,
                     DescribedTopic& merged) {
    DescribedPartition& known = merged.partitions[static_cast<std::size_t>(partition.number)];
    const InputLine line{line_of(topic).file, std::max(topic.at.line, partition.at.line)};
    const InputLine earlier{line_of(merged).file, std::max(merged.at.line, known.at.line)};
    if (source == TopicSource::reassignment) check_one_target(partition, topic.name, line);
    if (known.replicas.empty()) {
      known = partition;
    } else if (source == TopicSource::reassignment) {
      reassign(known, partition.replicas);
    } else if (!std::ranges::is_permutation(known.replicas, partition.replicas)) {
      // The reassignment tool prints the earlier assignment for a rollback, and log directories lack stopped brokers.
      if (source <= TopicSource::kcat) input_.disagree(earlier, line, "the replicas of topics", kOlderExportCure);
      if (source == TopicSource::current_assignment) warn_once(topic, earlier, "other replicas, which are used");
    } else if (partition.has_isr && partition.isr.size() != known.isr.size()) {
      if (known.has_isr) warn_once(topic, earlier, "another ISR; the smaller one is used");
      if (!known.has_isr || partition.isr.size() < known.isr.size()) known = partition;
    }
  }

  void warn_once(const DescribedTopic& at, const InputLine& other, const std::string& difference) {
    if (warned_.insert(difference).second)
      at.problems->warning("conflict", at.at, at.end, input_.name_of(other) + " shows " + difference);
  }

  void check_one_target(const DescribedPartition& partition, const std::string& topic, const InputLine& line) {
    const auto& [first, first_line] = targets_.try_emplace({topic, partition.number}, &partition, line).first->second;
    if (!std::ranges::is_permutation(first->replicas, partition.replicas))
      input_.disagree(first_line, line, "the target of a reassignment", "give only the reassignment that you will run");
  }

  // A topic may gain partitions later, and an export also shows the settings that the topic inherits.
  void compare_declared(const DescribedTopic& declared, DescribedTopic& merged) {
    const auto has_other_count = [&](const DescribedPartition& one) {
      const bool is_moving = !one.adding.empty() || !one.removing.empty();
      return !one.replicas.empty() && !is_moving && declared.replication_factor &&
             std::ssize(one.replicas) + std::ssize(one.observers) != *declared.replication_factor;
    };
    // Log directories lack the replicas of stopped brokers.
    if (described_.contains(declared.name) && std::ranges::any_of(merged.partitions, has_other_count))
      input_.disagree(line_of(declared), line_of(merged), "the replicas of " + declared.name, kDeclarationCure);
    for (const DescribedConfig& config : declared.configs) {
      if (find_setting<model::TopicConfig>(config.key) == nullptr) continue;
      const auto shown = std::ranges::find(merged.configs, config.key, &DescribedConfig::key);
      if (shown != merged.configs.end()) shown->is_override = true;
      if (shown == merged.configs.end() || model::lower_case(shown->value) != model::lower_case(config.value))
        input_.disagree(line_of(config), line_of(merged), config.key + " of " + declared.name, kDeclarationCure);
    }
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

  // kafka-configs.sh lists all of a topic's own settings, so the topic inherits the others.
  void mark_inherited(const DescribedTopic& reported, DescribedTopic& merged) {
    for (DescribedConfig& config : merged.configs) {
      if (config.is_inherited || std::ranges::count(reported.configs, config.key, &DescribedConfig::key) > 0) continue;
      if (config.is_override && find_setting<model::TopicConfig>(config.key) != nullptr)
        input_.disagree(line_of(config), line_of(reported), config.key + " of " + merged.name, kDeclarationCure);
      config.is_inherited = !config.is_override;
    }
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
      mark_inherited(reported, merged);
      for (const DescribedConfig& config : reported.configs) {
        const auto earlier = std::ranges::find(merged.configs, config.key, &DescribedConfig::key);
        const bool is_repeated = !seen.emplace(reported.name, config.key).second;
        if (earlier != merged.configs.end()) {
          if (find_setting<model::TopicConfig>(config.key) != nullptr &&
              model::lower_case(earlier->value) != model::lower_case(config.value))
            input_.disagree(line_of(*earlier), line_of(config), config.key + " of topics",
                            "make them equal, or leave out the older export");
          if (is_repeated && is_less_safe(config.key, earlier->value, config.value)) continue;
          std::erase_if(merged.configs, [&](const DescribedConfig& other) { return other.key == config.key; });
        }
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
  std::set<std::string_view> described_;  // by kafka-topics.sh or kcat
  std::map<std::pair<std::string, std::int32_t>, std::pair<const DescribedPartition*, InputLine>> targets_;
  std::set<std::string> warned_;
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
