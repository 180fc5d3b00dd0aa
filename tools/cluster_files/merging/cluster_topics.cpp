#include "tools/cluster_files/merging/cluster_topics.h"

#include <algorithm>
#include <set>
#include <string_view>

#include "model/base/stable_sort.h"
#include "model/ids.h"
#include "scenarios/json/suggest.h"
#include "scenarios/plan/key_tables.h"
#include "scenarios/plan/plan_builder.h"
#include "tools/cluster_files/merging/cluster_state.h"
#include "tools/cluster_files/readers/node_file.h"

namespace scenarios {
namespace {

using Ids = std::vector<std::int32_t>;

constexpr std::size_t kTopicsToldMax = 12;  // of a kind, by name

class Chooser {
 public:
  Chooser(const std::vector<DescribedTopic>& described, const TopicDefaults& defaults, const Ids& down,
          ClusterInput& input)
      : described_(described), defaults_(defaults), down_(down), input_(input) {}

  ClusterTopics choose() {
    const std::optional<std::size_t> weakest = weakest_topic(described_, defaults_);
    std::vector<std::size_t> taken(described_.size());  // of each topic, how many partitions
    if (weakest) taken[*weakest] = take(described_[*weakest]);
    for (std::size_t i = 0; i < described_.size(); ++i) {
      if (i != weakest) taken[i] = take(described_[i]);
    }
    // Stories are about the first topic, so Kafka's own come last. Alone they make no scenario.
    for (const bool of_kafka : {false, true}) {
      for (std::size_t i = 0; i < described_.size(); ++i) {
        if (is_internal(described_[i].name) != of_kafka) continue;
        if (i == weakest) result_.weakest = result_.topics.size();
        if (taken[i] > 0) write(described_[i], taken[i]);
      }
      if (result_.topics.empty()) break;
    }
    tell_rest();
    return std::move(result_);
  }

 private:
  // Why a scenario has no room for it; empty: it has.
  std::string obstacle_to(const DescribedPartition& partition) const {
    if (topics_ == kTopicsMax) return std::to_string(kTopicsMax) + " topics";
    if (partition.replicas.size() > model::kReplicasMax) {
      return std::to_string(model::kReplicasMax) + " replicas of a partition";
    }
    if (replicas_ + partition.replicas.size() <= kReplicasInAllMax) return "";
    return std::to_string(kReplicasInAllMax) + " replicas of all partitions together";
  }

  // How many of its partitions the scenario has. They are numbered from 0, so that it is the first ones.
  std::size_t take(const DescribedTopic& topic) {
    const std::size_t count = topic.partitions.size();
    if (topic.is_deleted) {
      if (++deleted_count_ <= kTopicsToldMax) deleted_ += " " + topic.name + ",";
      return 0;
    }
    std::size_t taken = 0;
    std::string obstacle;
    for (; taken < count; ++taken) {
      obstacle = obstacle_to(topic.partitions[taken]);
      if (!obstacle.empty()) break;
      replicas_ += topic.partitions[taken].replicas.size();
    }
    topics_ += taken > 0 ? 1 : 0;
    if (taken == count) return taken;
    others_ += static_cast<std::int64_t>(count - taken);
    cut_.push_back(topic.name);
    if (!is_internal(topic.name) && first_obstacle_.empty()) first_obstacle_ = obstacle;
    topic.problems->warning("left-out", topic.at, topic.end,
                            "a scenario has at most " + obstacle + ": of the " + std::to_string(count) +
                                " partitions of \"" + topic.name + "\" it shows " +
                                (taken == 0 ? "none" : "the first " + std::to_string(taken)) +
                                "; the others are only counted");
    return taken;
  }

  void write(const DescribedTopic& described, std::size_t partitions) {
    SketchTopic topic;
    topic.name = described.name;
    for (std::size_t i = 0; i < partitions; ++i) {
      topic.partitions.push_back(described.partitions[i].replicas);
      tell_difference(topic.name, described.partitions[i]);
      Ids isr = first_isr_of(described.partitions[i], down_);
      if (described.partitions[i].has_isr && !described.partitions[i].leader &&
          (isr.empty() || !contains(down_, isr.front()))) {
        revived_.push_back(topic.name + "-" + std::to_string(i));
      }
      if (!isr.empty()) topic.isr.emplace_back(static_cast<std::int32_t>(i), std::move(isr));
    }
    limit_isr(topic);
    read_config(described, topic);
    result_.topics.push_back(std::move(topic));
  }

  // A JSON object and a JSON file have limits. The smallest ISRs are the ones that matter.
  void limit_isr(SketchTopic& topic) {
    constexpr std::size_t kIsrsInAllMax = 20'000;
    const std::size_t room = std::min(kMembersMax, kIsrsInAllMax - std::min(isrs_, kIsrsInAllMax - 1));
    if (topic.isr.size() > room) {
      model::stable_sort(topic.isr, [](const auto& a, const auto& b) { return a.second.size() < b.second.size(); });
      healed_ += topic.isr.size() - room;
      topic.isr.resize(room);
      std::sort(topic.isr.begin(), topic.isr.end());
    }
    isrs_ += topic.isr.size();
  }

  void tell_difference(const std::string& topic, const DescribedPartition& partition) {
    std::string text;
    const auto add = [&](const std::string& words) { text += (text.empty() ? " " : ", ") + words; };
    if (partition.has_isr && !partition.leader) add("without a leader");
    if (partition.leader && *partition.leader != partition.replicas.front()) {
      add("led by " + std::to_string(*partition.leader) + ", not by the preferred " +
          std::to_string(partition.replicas.front()));
    }
    Ids out;
    for (const std::int32_t id : partition.replicas) {
      if (partition.has_isr && !contains(partition.isr, id)) out.push_back(id);
    }
    if (!out.empty()) add("out of the ISR: " + scenarios::text_of(out));
    std::string moves;
    if (!partition.adding.empty()) moves += " adding " + scenarios::text_of(partition.adding);
    if (!partition.removing.empty()) moves += " removing " + scenarios::text_of(partition.removing);
    if (!moves.empty()) add("being reassigned:" + moves);
    if (text.empty()) return;
    if (++differences_ <= kTopicsToldMax)
      difference_ += " " + topic + "-" + std::to_string(partition.number) + text + ";";
  }

  // An inherited value is repeated only if the scenario's cluster would give the topic another one. Brokers report
  // their own unclean.leader.election.enable, so "false" says nothing about the controller, which decides.
  bool is_usual(const DescribedConfig& config) const {
    if (!config.is_inherited) return false;
    if (config.key == "min.insync.replicas") return config.value == std::to_string(defaults_.min_insync);
    return config.value == "false" || defaults_.is_unclean;
  }

  void read_config(const DescribedTopic& described, SketchTopic& topic) {
    std::vector<std::string_view> known(unmodelled_topic_keys().begin(), unmodelled_topic_keys().end());
    for (const auto& row : topic_settings()) known.push_back(row.key);
    model::TopicConfig settings;
    std::set<std::string_view> applied;
    for (const DescribedConfig& config : described.configs) {
      Problems& problems = *config.problems;
      const Position at = problems.source().position(config.key_begin);
      const bool is_modelled = find_setting<model::TopicConfig>(config.key) != nullptr;
      if (!is_modelled && is_plain_key(config.key) && may_decide_replication(config.key) && !config.value.empty())
        input_.knowledge.not_understood.push_back("The topic setting " + config.key +
                                                  " may affect replication, but is not simulated.");
      if (is_unmodelled<model::TopicConfig>(config.key)) {
        without_effect_.insert(config.key);
      } else if (!is_modelled) {
        problems.warning("unknown-key", at, config.key_end, "this is not a topic key of Kafka",
                         did_you_mean(config.key, known));
        ++unknown_;
      } else if (!is_usual(config) && applied.insert(config.key).second) {
        Value object;
        object.kind = Value::Kind::object;
        Member& member = object.members.emplace_back();
        member.key = config.key;
        member.key_at = at;
        member.key_end = config.key_end;
        member.value.kind = Value::Kind::string;
        member.value.text = config.value;
        member.value.at = problems.source().position(std::min(config.key_end + 1, config.value_end));
        member.value.end = config.value_end;
        apply_config(object, settings, problems);
      }
    }
    for (const auto& row : topic_settings()) {
      if (applied.contains(row.key))
        topic.config.push_back({std::string(row.key), value_text(row, settings), row.kind == SettingKind::text});
    }
  }

  void tell_rest() {
    if (!deleted_.empty()) {
      deleted_.pop_back();
      result_.notes.push_back("Marked for deletion, and left out:" + deleted_ +
                              (deleted_count_ > kTopicsToldMax
                                   ? ", and " + std::to_string(deleted_count_ - kTopicsToldMax) + " more."
                                   : "."));
    }
    if (!difference_.empty()) {
      std::string note =
          "A run starts with the described ISRs and without reassignments. Where an ISR is complete, the preferred "
          "replica leads. The files show:" +
          difference_;
      note.back() = '.';
      if (differences_ > kTopicsToldMax)
        note += " " + std::to_string(differences_ - kTopicsToldMax) + " more partitions.";
      result_.notes.push_back(note);
    }
    if (!without_effect_.empty() || unknown_ > 0) {
      std::string note = "Topic keys that are not modelled:";
      for (const std::string& key : without_effect_) note += " " + key + ",";
      if (unknown_ > 0) note += " and " + std::to_string(unknown_) + " that are not Kafka keys,";
      note.back() = '.';
      result_.notes.push_back(note);
    }
    result_.other_partitions = std::min(others_, kOtherPartitionsMax);
    if (others_ > 0)
      result_.others_note = "Partitions that only cost time. Left out because a scenario has no room for them: " +
                            std::to_string(others_) + ".";
    if (others_ > 0) {
      input_.doubt("A scenario has no room for " + std::to_string(others_) +
                   (others_ == 1 ? " partition of " : " partitions of ") + topics_named(cut_) +
                   "; they are not tested.");
    }
    if (healed_ > 0) {
      input_.doubt("A scenario has no room for the ISRs of " + std::to_string(healed_) +
                   " partitions; their running replicas start in sync.");
    }
    if (!revived_.empty()) {
      const std::string more = revived_.size() == 1 ? "" : " and " + std::to_string(revived_.size() - 1) + " more";
      ClusterKnowledge& knowledge = input_.knowledge;
      knowledge.offline = {revived_.begin(), revived_.end()};
      knowledge.offline_assumption =
          "A running replica leads " + revived_.front() + more + ", although the files show no leader.";
      input_.assumptions.push_back(knowledge.offline_assumption);
    }
    if (result_.topics.empty()) report_no_topic();
  }

  void report_no_topic() const {
    const DescribedTopic& first = described_.front();
    const std::string reason = first_obstacle_.empty()
                                   ? "the file describes only Kafka's internal topics, or topics that are being deleted"
                                   : "a scenario has at most " + first_obstacle_;
    first.problems->error("no-topic", first.at, first.end, "no topic is left for a scenario: " + reason,
                          first_obstacle_.empty() ? "describe one of your own topics, or leave out --topics"
                                                  : "describe a smaller topic");
  }

  const std::vector<DescribedTopic>& described_;
  const TopicDefaults& defaults_;
  const Ids& down_;
  ClusterInput& input_;
  std::vector<std::string> cut_, revived_;
  std::string first_obstacle_;
  ClusterTopics result_;
  std::size_t topics_ = 0, replicas_ = 0, differences_ = 0, unknown_ = 0, isrs_ = 0, healed_ = 0;
  std::int64_t others_ = 0;
  std::size_t deleted_count_ = 0;
  std::string difference_, deleted_;
  std::set<std::string> without_effect_;
};

}  // namespace

ClusterTopics choose_topics(const std::vector<DescribedTopic>& described, const TopicDefaults& defaults,
                            const Ids& down, ClusterInput& input) {
  return Chooser(described, defaults, down, input).choose();
}

std::string brokers_named(const Ids& ids) {
  constexpr std::size_t kTextMax = 40;
  const std::string text = text_of(ids);
  if (text.size() > kTextMax) return std::to_string(ids.size()) + " brokers";
  return (ids.size() == 1 ? "broker " : "brokers ") + text;
}

std::string topics_named(const std::vector<std::string>& names) {
  if (names.size() == 1) return names.front();
  return names.front() + " and " +
         (names.size() == 2 ? names.back() : std::to_string(names.size() - 1) + " more topics");
}

bool contains(const Ids& ids, std::int32_t id) { return std::find(ids.begin(), ids.end(), id) != ids.end(); }

std::string text_of(const Ids& ids) {
  constexpr std::size_t kShortest = 4;  // of a row that only its ends are told of
  std::string text;
  for (std::size_t i = 0; i < ids.size();) {
    std::size_t end = i + 1;
    while (end < ids.size() && ids[end - 1] < ids[end] && ids[end] - ids[end - 1] == 1) ++end;
    if (end - i < kShortest) end = i + 1;
    text += (i == 0 ? "" : ", ") + std::to_string(ids[i]);
    if (end > i + 1) text += " to " + std::to_string(ids[end - 1]);
    i = end;
  }
  return text;
}

}  // namespace scenarios
