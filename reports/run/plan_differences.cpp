#include "reports/run/plan_differences.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "model/data/sizes.h"
#include "model/text.h"
#include "reports/run/settings.h"
#include "reports/story/start_words.h"
#include "reports/text/words.h"

namespace reports {
namespace {

using Settings = std::vector<Setting>;

class Differences {
 public:
  Differences(const sim::Plan& a, const sim::Plan& b) : a_(a), b_(b) {}

  std::vector<std::string> all() {
    if (a_.mode != b_.mode) say(fmt::format("A is in {} mode and B in {} mode", a_.mode, b_.mode));
    if (a_.version != b_.version)
      say(fmt::format("A uses the rules of {} and B the rules of {}", a_.version, b_.version));
    if (a_.defects != b_.defects) {
      say(fmt::format("A has {} and B has {}", planted(a_.defects), planted(b_.defects)));
    }
    brokers();
    topics();
    clients();
    rest();
    return std::move(found_);
  }

 private:
  void say(std::string clause) { found_.push_back(std::move(clause)); }
  void compare(const std::string& who, const Settings& in_a, const Settings& in_b) {
    for (const auto& [key, value_a, value_b] : differing(in_a, in_b)) {
      say(fmt::format("{} has {}={} in A and {}={} in B", who, key, value_a, key, value_b));
    }
  }

  static std::string planted(const std::vector<std::string>& defects) {
    return defects.empty() ? "no planted defect" : "the planted defect " + joined(defects, " and ");
  }

  struct Row {
    std::string key, a, b;
    auto operator<=>(const Row&) const = default;
  };
  static std::vector<Row> differing(const Settings& in_a, const Settings& in_b) {
    std::vector<Row> rows;
    for (const Setting& one : in_a) {
      const auto other = std::find_if(in_b.begin(), in_b.end(), [&](const Setting& s) { return s.key == one.key; });
      if (other != in_b.end() && other->value != one.value) rows.push_back({one.key, one.value, other->value});
    }
    return rows;
  }

  // What all brokers have is said once. Another version brings other defaults with it: only what is set counts then.
  void brokers() {
    const auto &in_a = a_.config.brokers, &in_b = b_.config.brokers;
    if (in_a.size() != in_b.size())
      say(fmt::format("A has {} and B has {}", counted(std::ssize(in_a), "broker"), in_b.size()));
    if (a_.version != b_.version || a_.mode != b_.mode) {
      const auto set_a = changed_settings(a_), set_b = changed_settings(b_);
      if (set_a != set_b) say(fmt::format("A sets {} and B sets {}", listed(set_a), listed(set_b)));
      return;
    }
    const std::size_t count = std::min(in_a.size(), in_b.size());
    std::vector<std::pair<Row, std::vector<std::string>>> rows;
    for (std::size_t i = 0; i < count; ++i) {
      for (const Row& row : differing(settings_of(in_a[i]), settings_of(in_b[i]))) {
        auto known = std::find_if(rows.begin(), rows.end(), [&](const auto& one) { return one.first == row; });
        if (known == rows.end()) known = rows.insert(rows.end(), {row, {}});
        known->second.push_back(fmt::format("b{}", i + 1));
      }
    }
    for (const auto& [row, who] : rows) {
      const std::string names = who.size() == count ? "every broker" : joined(who, ", ");
      const char* verb = who.size() == 1 || who.size() == count ? "has" : "have";
      say(fmt::format("{} {} {}={} in A and {}={} in B", names, verb, row.key, row.a, row.key, row.b));
    }
    differ("log recovery takes", short_seconds(a_.config.startup.log_recovery),
           short_seconds(b_.config.startup.log_recovery));
    compare("the quorum", settings_of(a_.config.quorum), settings_of(b_.config.quorum));
  }

  static std::string library_text(model::Library library) {
    return library == model::Library::java ? "the Java client" : "librdkafka";
  }

  static std::string listed(const std::vector<std::string>& settings) {
    return settings.empty() ? "no setting" : joined(settings, ", ");
  }

  // Those of the same name are compared, the others are told.
  template <typename T, typename Compare>
  void by_name(const char* noun, const std::vector<T>& in_a, const std::vector<T>& in_b, Compare compare_both) {
    const auto find = [](const std::vector<T>& all, const std::string& name) {
      return std::find_if(all.begin(), all.end(), [&](const T& one) { return one.name == name; });
    };
    for (const T& one : in_a) {
      const auto other = find(in_b, one.name);
      if (other == in_b.end()) {
        say(fmt::format("only A has the {} {}", noun, one.name));
      } else {
        compare_both(one, *other);
      }
    }
    for (const T& one : in_b) {
      if (find(in_a, one.name) == in_a.end()) say(fmt::format("only B has the {} {}", noun, one.name));
    }
  }

  static std::tuple<bool, bool, std::string, std::string, std::int64_t, std::int64_t> own(
      const sim::Plan& plan, const model::TopicConfig& topic) {
    const model::BrokerSettings& broker = plan.config.brokers.front();
    return {topic.min_insync_replicas != broker.min_insync_replicas,
            topic.unclean_leader_election_enable != broker.unclean_leader_election_enable,
            topic.leader_replication_throttled_replicas,
            topic.follower_replication_throttled_replicas,
            topic.flush_messages,
            topic.flush_ms};
  }

  void topics() {
    by_name("topic", a_.config.topics, b_.config.topics, [&](const model::TopicConfig& a, const model::TopicConfig& b) {
      // Settings that a topic inherits from its brokers are compared there.
      if (own(a_, a) != own(b_, b)) compare(a.name, settings_of(a), settings_of(b));
      if (a.assignment.size() != b.assignment.size()) {
        say(fmt::format("{} has {} partitions in A and {} in B", a.name, a.assignment.size(), b.assignment.size()));
      }
      for (std::size_t i = 0; i < std::min(a.assignment.size(), b.assignment.size()); ++i) {
        if (a.assignment[i] == b.assignment[i]) continue;
        say(fmt::format("{}-{} is assigned to {} in A and to {} in B", a.name, i,
                        model::text_of(a.assignment[i], a_.config), model::text_of(b.assignment[i], b_.config)));
      }
    });
  }

  void clients() {
    by_name("producer", a_.config.producers, b_.config.producers,
            [&](const model::ProducerConfig& a, const model::ProducerConfig& b) {
              compare(a.name, settings_of(a), settings_of(b));
              differ(a.name + " uses", library_text(a.library), library_text(b.library));
              differ(a.name + " writes to", destination_text(a_.config, a), destination_text(b_.config, b));
              differ("a record of " + a.name + " has", model::bytes_text(model::record_bytes(a_.config, a)),
                     model::bytes_text(model::record_bytes(b_.config, b)));
              differ(a.name + " has a record every", short_seconds(a.interval), short_seconds(b.interval));
              differ(a.name + " sends", counted(a.count, "record"), counted(b.count, "record"));
              differ("a batch of " + a.name + " holds at most", counted(a.batch_records, "record"),
                     counted(b.batch_records, "record"));
            });
    by_name("consumer", a_.config.consumers, b_.config.consumers,
            [&](const model::ConsumerConfig& a, const model::ConsumerConfig& b) {
              const auto rack = [](const model::ConsumerConfig& consumer) {
                return Settings{{"client.rack", consumer.client_rack.empty() ? "none" : consumer.client_rack}};
              };
              compare(a.name, rack(a), rack(b));
              compare(a.name, settings_of(a), settings_of(b));
              differ(a.name + " uses", library_text(a.library), library_text(b.library));
              differ(a.name + " reads", topic_of(a_, a.topic), topic_of(b_, b.topic));
            });
  }

  void rest() {
    for (const sim::Start& start : a_.starts) {
      const std::string name = a_.config.name_of(start.node);
      const auto other = std::find_if(b_.starts.begin(), b_.starts.end(),
                                      [&](const sim::Start& one) { return b_.config.name_of(one.node) == name; });
      if (other == b_.starts.end()) continue;
      differ(name + " starts at", seconds_text(start.at.us) + " s", seconds_text(other->at.us) + " s");
    }
    for (std::size_t node = 0; node < std::min(a_.places.size(), b_.places.size()); ++node) {
      const std::string name = a_.config.name_of(model::node_id(node));
      const auto place = [&](const sim::Plan& plan) {
        return plan.places[node].empty() ? std::string("any rack") : plan.places[node];
      };
      differ(name + " is in", place(a_), place(b_));
    }
    const auto data = [](const sim::Plan& plan) {
      return data_texts(plan).empty() ? "without limits" : joined(data_texts(plan), ", ");
    };
    const auto start = [](const sim::Plan& plan) {
      return degraded_text(plan).empty() ? "all replicas are in sync" : degraded_text(plan);
    };
    differ("at the start,", start(a_), start(b_));
    const auto storage = [](const sim::Plan& plan) {
      return plan.ephemeral.empty() ? "every server keeps its disk" : ephemeral_text(plan);
    };
    differ("storage:", storage(a_), storage(b_));
    differ("data:", data(a_), data(b_));
    differ("the run ends at", seconds_text(a_.until.us) + " s", seconds_text(b_.until.us) + " s");
  }

  static std::string topic_of(const sim::Plan& plan, model::TopicId topic) {
    return plan.config.topics[model::index(topic)].name;
  }
  void differ(const std::string& what, const std::string& in_a, const std::string& in_b) {
    if (in_a != in_b) say(fmt::format("{} {} in A and {} in B", what, in_a, in_b));
  }

  const sim::Plan &a_, &b_;
  std::vector<std::string> found_;
};

}  // namespace

std::vector<std::string> plan_differences(const sim::Plan& a, const sim::Plan& b) { return Differences(a, b).all(); }

std::vector<std::string> fault_differences(const sim::Plan& a, const sim::Plan& b) {
  std::map<std::string, int> surplus;  // of A
  for (const auto& [plan, sign] : {std::pair(&a, 1), std::pair(&b, -1)}) {
    for (const sim::Fault& fault : plan->faults) {
      if (fault.at.us < 0 && fault.line == 0) continue;
      std::string when = fault.when_text.empty() ? "at " + short_seconds({fault.at.us}) : "when " + fault.when_text;
      if (fault.after.us > 0) when += ", after " + short_seconds(fault.after);
      if (fault.times != 1) when += ", " + counted(fault.times, "time");
      surplus[fmt::format("\"{}\" {}", fault.text, when)] += sign;
    }
  }
  std::vector<std::string> clauses;
  for (const auto& [text, count] : surplus) {
    if (count != 0) clauses.push_back(fmt::format("only {} has the fault {}", count > 0 ? 'A' : 'B', text));
  }
  return clauses;
}

}  // namespace reports
