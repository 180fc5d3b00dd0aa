#include "reports/run/plan_differences.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "model/data/sizes.h"
#include "model/text.h"
#include "reports/run/settings.h"
#include "reports/story/start_words.h"
#include "reports/text/words.h"
#include "sim/kernel/fault_moment.h"

namespace reports {
namespace {

using Settings = std::vector<Setting>;

std::string places_text(const sim::Plan& plan) {
  std::map<std::string, std::vector<model::NodeId>> racks;
  for (std::size_t node = 0; node < plan.places.size(); ++node) {
    if (!plan.places[node].empty()) racks[plan.places[node]].push_back(model::node_id(node));
  }
  std::string text;
  for (const auto& [rack, nodes] : racks)
    text += fmt::format("{}{} ({})", text.empty() ? "" : ", ", rack, names_of(nodes, plan.config));
  return text.empty() ? "none" : text;
}

std::string latencies_text(const sim::Plan& plan) {
  std::map<std::pair<std::string_view, std::string_view>, sim::Latency> ways;
  const std::size_t nodes = plan.places.size();
  for (std::size_t i = 0; nodes > 0 && i < plan.links.by_way.size(); ++i) {
    const std::string_view from = plan.places[i / nodes], to = plan.places[i % nodes];
    if (from <= to && plan.links.by_way[i].max != plan.links.latency_max) ways[{from, to}] = plan.links.by_way[i];
  }
  std::string text;
  for (const auto& [ends, latency] : ways) {
    text +=
        fmt::format("{}{}{} from {} to {}", text.empty() ? "" : ", ", short_seconds((latency.min + latency.max) / 2),
                    latency.min == latency.max ? "" : " ± " + short_seconds((latency.max - latency.min) / 2),
                    ends.first, ends.second);
  }
  return text.empty() ? "none" : text;
}

class Differences {
 public:
  Differences(const sim::Plan& a, const sim::Plan& b, const SideNames& names) : a_(a), b_(b), names_(names) {}

  std::vector<std::string> all() {
    if (a_.mode != b_.mode) {
      if (names_.a != a_.mode)
        say(fmt::format("{} is in {} mode and {} in {} mode", names_.a, a_.mode, names_.b, b_.mode));
      say(fmt::format("{} has {}, and {} has {}", names_.a, timeouts_text(a_), names_.b, timeouts_text(b_)));
    }
    if (a_.version != b_.version)
      say(fmt::format("{} uses the rules of {} and {} the rules of {}", names_.a, a_.version, names_.b, b_.version));
    if (a_.defects != b_.defects) each("has", planted(a_.defects), planted(b_.defects));
    if (a_.without != b_.without) each("undoes", undone(a_.without), undone(b_.without));
    brokers();
    topics();
    clients();
    rest();
    return std::move(found_);
  }

 private:
  void say(std::string clause) { found_.push_back(std::move(clause)); }
  void each(std::string_view verb, const std::string& of_a, const std::string& of_b) {
    say(fmt::format("{0} {1} {2} and {3} {1} {4}", names_.a, verb, of_a, names_.b, of_b));
  }
  void compare(const std::string& who, const Settings& in_a, const Settings& in_b) {
    for (const auto& [key, value_a, value_b] : differing(in_a, in_b)) {
      differ(who + " has", key + "=" + value_a, key + "=" + value_b);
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

  // One difference of many owners is one clause.
  using SharedRows = std::map<Row, std::vector<std::string>>;
  void say_shared(const SharedRows& rows, std::size_t all, const std::string& noun) {
    for (const auto& [row, who] : rows) {
      const bool is_every = who.size() == all && (all > 1 || noun == "broker");
      differ(is_every ? "every " + noun + " has" : first_few(who, noun) + (who.size() == 1 ? " has" : " have"),
             row.key + "=" + row.a, row.key + "=" + row.b);
    }
  }

  void brokers() {
    const auto &in_a = a_.config.brokers, &in_b = b_.config.brokers;
    const bool has_kraft = a_.config.is_kraft() || b_.config.is_kraft();
    if (in_a.size() != in_b.size()) each("has", counted(std::ssize(in_a), "broker"), std::to_string(in_b.size()));
    const std::size_t count = std::min(in_a.size(), in_b.size());
    SharedRows rows;
    for (std::size_t i = 0; i < count; ++i) {
      for (const Row& row : differing(settings_of(in_a[i]), settings_of(in_b[i]))) {
        if (!has_kraft || !row.key.starts_with("zookeeper."))
          rows[row].push_back(a_.config.name_of(model::node_id(i + 1)));
      }
    }
    say_shared(rows, count, "broker");
    differ("log recovery takes", short_seconds(a_.config.startup.log_recovery),
           short_seconds(b_.config.startup.log_recovery));
    differ("other_partitions is", std::to_string(a_.config.other_partitions.count),
           std::to_string(b_.config.other_partitions.count));
    if (!has_kraft)
      differ("ZooKeeper's tickTime is", short_seconds(a_.config.zookeeper_tick),
             short_seconds(b_.config.zookeeper_tick));
    if (!has_kraft || a_.mode != b_.mode) return;
    differ("the voters are", model::text_of(a_.config.voters, a_.config), model::text_of(b_.config.voters, b_.config));
    compare("the quorum", settings_of(a_.config.quorum), settings_of(b_.config.quorum));
  }

  static std::string library_text(model::Library library) {
    return library == model::Library::java ? "the Java client" : "librdkafka";
  }

  static std::string undone(const std::vector<std::string>& changes) {
    return changes.empty() ? "no change of Kafka" : listed(changes);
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
        say(fmt::format("only {} has the {} {}", names_.a, noun, one.name));
      } else {
        compare_both(one, *other);
      }
    }
    for (const T& one : in_b) {
      if (find(in_a, one.name) == in_a.end()) say(fmt::format("only {} has the {} {}", names_.b, noun, one.name));
    }
  }

  void assignments(const model::TopicConfig& a, const model::TopicConfig& b) {
    const auto &in_a = a.assignment, &in_b = b.assignment;
    if (in_a.size() != in_b.size())
      differ(a.name + " has", counted(std::ssize(in_a), "partition"), std::to_string(in_b.size()));
    std::vector<std::size_t> moved;
    bool is_resized = true;
    for (std::size_t i = 0; i < std::min(in_a.size(), in_b.size()); ++i) {
      if (in_a[i] != in_b[i]) moved.push_back(i);
      is_resized = is_resized && in_a[i].size() == in_a[0].size() && in_b[i].size() == in_b[0].size() &&
                   in_a[i].size() != in_b[i].size();
    }
    if (moved.empty()) return;
    if (is_resized)
      return differ(a.name + " has", counted(std::ssize(in_a[0]), "replica"), std::to_string(in_b[0].size()));
    differ(fmt::format("{}-{} is assigned", a.name, moved[0]), "to " + model::text_of(in_a[moved[0]], a_.config),
           "to " + model::text_of(in_b[moved[0]], b_.config));
    if (moved.size() > 1)
      say(fmt::format("the replicas differ for {} of {}", counted(std::ssize(moved) - 1, "more partition"), a.name));
  }

  void topics() {
    SharedRows rows;
    by_name("topic", a_.config.topics, b_.config.topics, [&](const model::TopicConfig& a, const model::TopicConfig& b) {
      // Settings that a topic inherits from its brokers are compared there.
      const std::vector<Row> inherited =
          differing(settings_of(a_.config.brokers.front()), settings_of(b_.config.brokers.front()));
      for (const Row& row : differing(settings_of(a), settings_of(b))) {
        if (!std::ranges::contains(inherited, row)) rows[row].push_back(a.name);
      }
      assignments(a, b);
    });
    say_shared(rows, a_.config.topics.size(), "topic");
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
              differ(a.name + " calls", a.subscribes ? "subscribe()" : "assign()",
                     b.subscribes ? "subscribe()" : "assign()");
              differ(a.name + " reads", topic_of(a_, a.topic), topic_of(b_, b.topic));
            });
  }

  void rest() {
    for (const sim::Start& start : a_.starts) {
      const std::string name = a_.config.name_of(start.node);
      const auto other = std::find_if(b_.starts.begin(), b_.starts.end(),
                                      [&](const sim::Start& one) { return b_.config.name_of(one.node) == name; });
      // The schedule of the boot follows from the mode and the number of servers.
      const bool boots_alike = a_.mode == b_.mode && a_.starts.size() == b_.starts.size();
      if (other == b_.starts.end() || (start.at.us < 0 && !boots_alike)) continue;
      const std::string &version_a = sim::version_of(a_, start.node), &version_b = sim::version_of(b_, other->node);
      if (version_a != a_.version || version_b != b_.version) differ(name + " has the version", version_a, version_b);
      differ(name + " starts at", seconds_text(start.at.us) + " s", seconds_text(other->at.us) + " s");
    }
    differ("the racks are", places_text(a_), places_text(b_));
    differ("the latencies between racks are", latencies_text(a_), latencies_text(b_));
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
    if (in_a != in_b) say(fmt::format("{} {} in {} and {} in {}", what, in_a, names_.a, in_b, names_.b));
  }

  const sim::Plan &a_, &b_;
  const SideNames& names_;
  std::vector<std::string> found_;
};

}  // namespace

std::vector<std::string> plan_differences(const sim::Plan& a, const sim::Plan& b, const SideNames& names) {
  return Differences(a, b, names).all();
}

std::vector<std::string> input_differences(const sim::Plan& a, const sim::Plan& b, const SideNames& names) {
  std::map<std::string, int> surplus;  // of A
  for (const auto& [plan, sign] : {std::pair(&a, 1), std::pair(&b, -1)}) {
    for (const sim::Fault& fault : plan->faults) {
      if (fault.at.us < 0 && fault.line == 0) continue;
      surplus[fmt::format("\"{}\" {}", fault.text, sim::moment_words(fault, short_seconds))] += sign;
    }
  }
  std::vector<std::string> clauses = plan_differences(a, b, names);
  for (const auto& [text, count] : surplus) {
    if (count != 0) clauses.push_back(fmt::format("only {} has the fault {}", count > 0 ? names.a : names.b, text));
  }
  return clauses;
}

}  // namespace reports
