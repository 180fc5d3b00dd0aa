#include "tools/cluster_files/saved_origins.h"

#include <array>
#include <limits>
#include <set>
#include <type_traits>

#include "scenarios/json/decode.h"
#include "scenarios/json/value_tree.h"

namespace scenarios {
namespace {

constexpr auto kOriginWords = std::to_array<std::string_view>({"assumed", "kafka_default", "read"});
constexpr std::size_t kSavedReleasesMax = 64;

// The rows of the file join what is equal, because a cluster can have thousands of topics.
struct TopicRow {
  std::vector<std::string> names;
  TopicOrigins origins;
};
struct ReleaseRow {
  std::vector<std::string> versions;
  KafkaRelease release;
  Value change;
};
struct OriginsFile {
  DescribedCluster cluster;
  std::vector<TopicRow> topics{};
  std::vector<ReleaseRow> releases{};
  bool samples_clients = false;  // only a run needs it
};

// These lists serve the writer and the reader.
void saved_members(TopicRow& row, const auto& visit) {
  visit("names", row.names);
  visit("settings", row.origins.settings);
  visit("state", row.origins.state);
  visit("may_inherit_unseen", row.origins.may_inherit_unseen);
}
void saved_members(KafkaRelease& release, const auto& visit) {
  visit("mode", release.mode);
  visit("version", release.version);
  visit("eligible_leader_replicas", release.has_eligible_leader_replicas);
}
void saved_members(ReleaseRow& row, const auto& visit) {
  saved_members(row.release, visit);
  visit("versions", row.versions);
  visit("change", row.change);
}
void saved_members(sim::Reassignment& move, const auto& visit) {
  visit("topic", move.topic);
  visit("partition", move.partition);
  visit("replicas", move.replicas);
}
void saved_members(StandingThrottle& throttle, const auto& visit) {
  visit("topic", throttle.topic);
  visit("broker", throttle.broker);
  visit("key", throttle.key);
  visit("value", throttle.value);
}
void saved_members(std::pair<std::string, std::int64_t>& size, const auto& visit) {
  visit("topic", size.first);
  visit("bytes", size.second);
}
void saved_members(OriginsFile& file, const auto& visit) {
  ClusterKnowledge& known = file.cluster.knowledge;
  visit("release", file.cluster.release);
  visit("release_doubt", file.cluster.release_doubt);
  visit("plausible_releases", file.releases);
  visit("assumptions", file.cluster.assumptions);
  visit("not_understood", known.not_understood);
  visit("stand_ins", known.has_stand_ins);
  visit("placement", known.origins.placement);
  visit("default_min_insync_replicas", known.origins.default_min_insync_replicas);
  visit("default_replication_factor", known.default_replicas);
  visit("quorum", known.origins.quorum);
  visit("unknown_racks", known.unknown_racks);
  visit("made_up_topic", known.has_made_up_topic);
  visit("made_up_brokers", known.has_made_up_brokers);
  visit("invented", known.is_invented);
  visit("topics", file.topics);
  visit("placed_topics", file.cluster.placed_topics);
  visit("sizes", file.cluster.topic_bytes);
  visit("moving", known.moving);
  visit("offline", known.offline);
  visit("offline_assumption", known.offline_assumption);
  visit("throttles", known.throttles);
  visit("ignored_settings", known.ignored_settings);
  visit("samples_clients", file.samples_clients);
  visit("own_producer", file.cluster.has_producer);
}

Value saved_text(const std::string& text) {
  Value value;
  value.kind = Value::Kind::string;
  value.text = text;
  return value;
}

bool is_blank_value(const Value& value) {
  return !value.is_integer() && !value.boolean && value.items.empty() && value.members.empty() &&
         (!value.is_string() || value.text.empty());
}

template <typename T>
Value saved_value(T& source) {
  if constexpr (std::is_same_v<T, Value>) {
    return source;
  } else if constexpr (std::is_same_v<T, std::string>) {
    return saved_text(source.size() > kStringBytesMax ? source.substr(0, source.rfind(' ', kStringBytesMax)) : source);
  } else if constexpr (std::is_same_v<T, sim::Origin>) {
    return saved_text(std::string(kOriginWords.at(static_cast<std::size_t>(source))));
  } else if constexpr (std::is_same_v<T, bool>) {
    return tree_of_json(source ? "true" : "false");
  } else if constexpr (std::is_integral_v<T>) {
    return tree_of_json(std::to_string(source));
  } else if constexpr (requires { source.begin(); }) {
    Value list = tree_of_json("[]");
    for (auto item : source) list.items.push_back(saved_value(item));
    return list;
  } else {
    Value object = tree_of_json("{}");
    saved_members(source, [&](const char* key, auto& member) {
      if (Value value = saved_value(member); !is_blank_value(value)) member_in(object, key) = std::move(value);
    });
    return object;
  }
}

template <typename T>
void read_saved(const Value& value, const std::string& what, T& target, Problems& problems) {
  if constexpr (std::is_same_v<T, Value>) {
    target = value;
  } else if constexpr (std::is_same_v<T, std::string>) {
    target = read_text(value, what, problems).value_or("");
  } else if constexpr (std::is_same_v<T, sim::Origin>) {
    const auto word = std::ranges::find(kOriginWords, value.text);
    if (word == kOriginWords.end())
      return problems.error("bad-value", value, what + " is assumed, kafka_default or read");
    target = static_cast<sim::Origin>(word - kOriginWords.begin());
  } else if constexpr (std::is_same_v<T, bool>) {
    target = read_boolean(value, what, problems).value_or(false);
  } else if constexpr (std::is_integral_v<T>) {
    target = static_cast<T>(read_integer(value, what, 0, std::numeric_limits<T>::max(), problems).value_or(0));
  } else if constexpr (requires { target.begin(); }) {
    if (!value.is_array()) problems.error("wrong-type", value, what + " is a list, not " + describe(value));
    for (const Value& item : value.items) {
      typename T::value_type entry{};
      read_saved(item, "an entry of " + what, entry, problems);
      target.insert(target.end(), std::move(entry));
    }
  } else {
    if (!value.is_object()) return problems.error("wrong-type", value, what + " is an object, not " + describe(value));
    std::vector<std::string_view> keys{kNoteKey};
    saved_members(target, [&](const char* key, auto& member) {
      keys.emplace_back(key);
      if (const Value* found = value.find(key)) read_saved(*found, json_string(key), member, problems);
    });
    check_keys(value, keys, what, problems);
  }
}

// The merge patch that turns `from` into `to`, without notes.
Value patch_between(const Value& from, const Value& to) {
  Value patch = tree_of_json("{}");
  std::map<std::string_view, const Value*> left;
  for (const Member& member : from.members) left[member.key] = &member.value;
  for (const Member& member : to.members) {
    const Value* old = std::exchange(left[member.key], nullptr);
    const bool is_note = member.key == kNoteKey && !member.value.is_object();
    if (is_note || (old != nullptr && json_of(*old) == json_of(member.value))) continue;
    const bool is_nested = old != nullptr && old->is_object() && member.value.is_object();
    Value change = is_nested ? patch_between(*old, member.value) : member.value;
    if (!is_nested || !change.members.empty()) member_in(patch, member.key) = std::move(change);
  }
  // The user may add settings later, which must stay.
  for (const auto& [key, old] : left) {
    if (old != nullptr && key != kNoteKey) member_in(patch, key) = key == "config" ? patch_between(*old, {}) : Value{};
  }
  return patch;
}

class ReleaseChanges {
 public:
  ReleaseChanges(const DescribedCluster& cluster, const ClusterFiles& files)
      : cluster_(cluster), files_(files), usual_(tree_of_json(cluster.scenario)) {}

  // Returns null if the files do not fit that plausible release. Reading a large cluster takes long, so there a release
  // between two releases of its kind with the same change gets that change too.
  const Value& of(std::size_t wanted) {
    constexpr std::size_t kLargeBytes = 100'000;
    if (cluster_.scenario.size() < kLargeBytes) return read(wanted);
    std::vector<std::size_t> alike;
    for (std::size_t i = 0; i < cluster_.plausible.size(); ++i) {
      const KafkaRelease &one = cluster_.plausible[i], &own = cluster_.plausible[wanted];
      if (one.mode == own.mode && one.has_eligible_leader_replicas == own.has_eligible_leader_replicas)
        alike.push_back(i);
    }
    for (std::size_t low = 0, high = alike.size() - 1; high - low > 1;) {
      const Value& first = read(alike[low]);
      if (first.is_object() && json_of(first) == json_of(read(alike[high]))) return first;
      const std::size_t middle = (low + high) / 2;
      (wanted <= alike[middle] ? high : low) = middle;
    }
    return read(wanted);
  }

 private:
  const Value& read(std::size_t release) {
    const auto [known, is_new] = changes_.try_emplace(release);
    if (const auto text = is_new ? scenario_with_release(files_, cluster_.plausible[release]) : std::nullopt) {
      known->second = patch_between(*usual_.find("cluster"), *tree_of_json(*text).find("cluster"));
      for (const char* key : {"mode", "version"}) erase_member(known->second, key);
    }
    return known->second;
  }

  const DescribedCluster& cluster_;
  const ClusterFiles& files_;
  Value usual_;
  std::map<std::size_t, Value> changes_;
};

std::vector<ReleaseRow> release_rows(const DescribedCluster& cluster, const ClusterFiles& files) {
  std::vector<ReleaseRow> rows;
  if (cluster.plausible.size() < 2) return rows;
  ReleaseChanges changes(cluster, files);
  for (std::size_t i = 0; i < cluster.plausible.size(); ++i) {
    const Value& change = changes.of(i);
    if (!change.is_object()) continue;
    KafkaRelease release = cluster.plausible[i];
    const std::string version = std::exchange(release.version, "");
    if (rows.empty() || rows.back().release != release || json_of(rows.back().change) != json_of(change))
      rows.push_back({{}, release, change});
    rows.back().versions.push_back(version);
  }
  return rows;
}

}  // namespace

std::optional<std::string> scenario_with_release(ClusterFiles files, const KafkaRelease& release) {
  files.mode = release.mode;
  files.version = release.version;
  files.has_eligible_leader_replicas = release.has_eligible_leader_replicas;
  return scenario_from_cluster(files).value;
}

Value origins_of(const DescribedCluster& cluster, const ClusterFiles& files) {
  OriginsFile file{cluster, {}, release_rows(cluster, files)};
  for (const auto& [name, origins] : cluster.knowledge.origins.topics) {
    auto row = std::ranges::find(file.topics, origins, &TopicRow::origins);
    if (row == file.topics.end()) row = file.topics.insert(row, {{}, origins});
    row->names.push_back(name);
  }
  Value origins = tree_of_json(R"({"note": "What the cluster's files left open."})");
  for (Member& member : saved_value(file).members) origins.members.push_back(std::move(member));
  return origins;
}

std::string with_origins(std::string scenario, const Value& origins) {
  Value root = tree_of_json(scenario);
  if (root.find("origins") != nullptr) {
    Value both = origins;
    merge_patch(both, *root.find("origins"));
    member_in(root, "origins") = std::move(both);
    return json_text_of(root) + "\n";
  }
  scenario.resize(scenario.find_last_not_of(" \n", scenario.rfind('}') - 1) + 1);
  return scenario + ",\n  \"origins\": " + json_text_of(origins, 2) + "\n}\n";
}

Result<SavedCluster> read_origins(const std::string& file_name, const std::string& text) {
  const Source source(file_name, text);
  Problems problems(source);
  const Value root = parse_json(problems).value_or(Value{});
  const Value* origins = root.find("origins");
  if (origins == nullptr) return {};
  OriginsFile file;
  read_saved(*origins, "\"origins\"", file, problems);
  SavedCluster saved{std::move(file.cluster), {}};
  DescribedCluster& cluster = saved.described;
  for (const TopicRow& row : file.topics) {
    for (const std::string& name : row.names) cluster.knowledge.origins.topics[name] = row.origins;
  }
  if (!std::ranges::all_of(cluster.knowledge.throttles, is_throttle))
    problems.error("bad-value", *origins->find("throttles"), "one of these settings is no throttle");
  for (const ReleaseRow& row : file.releases) {
    if (cluster.plausible.size() + row.versions.size() > kSavedReleasesMax) {
      problems.error("too-many", *origins->find("plausible_releases"), "an audit tries at most 64 releases");
      break;
    }
    for (const std::string& version : row.versions) {
      cluster.plausible.push_back({row.release.mode, version, row.release.has_eligible_leader_replicas});
      Value& change = member_in(saved.changes.emplace_back(tree_of_json("{}")), "cluster");
      change.members = row.change.members;
      member_in(change, "mode") = saved_text(row.release.mode);
      member_in(change, "version") = saved_text(version);
    }
  }
  return problems.finish(std::move(saved));
}

}  // namespace scenarios
