// Some servers of a sketched cluster are gone for a while, and come back.
#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string_view>
#include <tuple>
#include <utility>

#include "tools/cluster_files/merging/cluster_topics.h"
#include "tools/cluster_files/stories/cluster_story.h"
#include "tools/cluster_files/stories/sketch_state.h"

namespace scenarios {
namespace {

using Brokers = std::vector<std::int32_t>;

// --- which failure hurts most ------------------------------------------------------------------------

// What the absence of some brokers does to one partition, the mildest first.
enum class Injury : std::uint8_t {
  none,
  new_leader,
  only_replica,  // its only replica is gone
  no_writes,     // too few members of the ISR are left, or no controller can replace those that are gone
  whole_isr,     // it has several replicas, and all that are in sync are gone
};

Injury injury_of(const PartitionAtStart& partition, const Brokers& gone, bool has_controller) {
  const auto left = static_cast<std::size_t>(
      std::ranges::count_if(partition.isr, [&](std::int32_t broker) { return !contains(gone, broker); }));
  if (left == partition.isr.size()) return Injury::none;
  if (left == 0) return partition.replicas.size() == 1 ? Injury::only_replica : Injury::whole_isr;
  const bool takes_writes = partition.isr.size() >= partition.min_isr;
  if (takes_writes && (left < partition.min_isr || !has_controller)) return Injury::no_writes;
  return contains(gone, partition.isr.front()) ? Injury::new_leader : Injury::none;
}

bool is_last_copy(Injury injury) { return injury == Injury::only_replica || injury == Injury::whole_isr; }

// Servers that may fail together, and what that would do.
struct Suspect {
  SketchServers servers;
  std::string rack{};
  bool has_controller = true;  // without them
  // By Injury: how many partitions suffer it, and the first of them.
  std::array<std::size_t, 5> counts{};
  std::array<const PartitionAtStart*, 5> firsts{};

  std::size_t count(Injury injury) const { return counts.at(static_cast<std::size_t>(injury)); }
  const PartitionAtStart* first(Injury injury) const { return firsts.at(static_cast<std::size_t>(injury)); }
};

// No broker may belong to two suspects.
void assess(std::vector<Suspect>& suspects, const ClusterSketch& sketch, const std::vector<PartitionAtStart>& all) {
  std::map<std::int32_t, Suspect*> by_broker;
  for (Suspect& suspect : suspects) {
    suspect.has_controller = has_controller_without(sketch, suspect.servers);
    for (const std::int32_t broker : suspect.servers.brokers) by_broker[broker] = &suspect;
  }
  for (const PartitionAtStart& partition : all) {
    std::vector<Suspect*> hit;
    for (const std::int32_t member : partition.isr) {
      const auto found = by_broker.find(member);
      if (found == by_broker.end() || std::ranges::find(hit, found->second) != hit.end()) continue;
      Suspect& suspect = *hit.emplace_back(found->second);
      const auto injury =
          static_cast<std::size_t>(injury_of(partition, suspect.servers.brokers, suspect.has_controller));
      if (suspect.counts.at(injury)++ == 0) suspect.firsts.at(injury) = &partition;
    }
  }
}

using Injuries = std::array<Injury, 3>;  // the worst first

// The suspect that hurts most, and the partition that suffers most from it. Where no suspect does more than change
// leaders, the one with the first leader is taken. Null: no suspect has a running member of any ISR.
std::pair<const Suspect*, const PartitionAtStart*> worst_of(const std::vector<Suspect>& suspects,
                                                            const Injuries& order) {
  const auto rank = [&](const Suspect& suspect) {
    const PartitionAtStart* led = suspect.first(Injury::new_leader);
    return std::tuple(suspect.count(order[0]), suspect.count(order[1]), suspect.count(order[2]),
                      !suspect.has_controller, led != nullptr, led == nullptr ? 0 : SIZE_MAX - led->topic,
                      led == nullptr ? 0 : SIZE_MAX - led->number, suspect.count(Injury::none));
  };
  const auto worst = std::ranges::max_element(suspects, {}, rank);
  if (worst == suspects.end()) return {};
  for (const Injury injury : {order[0], order[1], order[2], Injury::new_leader, Injury::none}) {
    if (worst->count(injury) > 0) return {&*worst, worst->first(injury)};
  }
  return {&*worst, nullptr};
}

const PartitionAtStart& first_led(const std::vector<PartitionAtStart>& all) {
  return *std::ranges::find_if(all, [](const PartitionAtStart& partition) { return !partition.isr.empty(); });
}

// --- what holds then ---------------------------------------------------------------------------------

// What becomes of the records on their disks.
enum class Disks : std::uint8_t { kept, cut, emptied };

struct Outage {
  SketchServers gone;
  PartitionAtStart partition;  // the story is about it; it has a leader at the start
  std::string fault;           // "\"crash\": \"b1\""
  std::string subject;         // of the story: who it is, and what happens to them
  Disks disks = Disks::kept;
};

// What holds with every seed, for these settings.
struct Claims {
  std::optional<std::int32_t> leader;   // of the partition, at the end of the outage
  bool is_elected = false;              // and was not before
  bool is_leaderless = false;           // no replica leads
  bool rejoins = false;                 // every running replica is in the ISR at the end
  bool keeps = false;                   // no record is lost
  bool takes = false, refuses = false;  // writes with acks=all
};

// `written`: the partitions that the producer writes to. `facts`: of their topic.
Claims claims_of(const ClusterSketch& sketch, const SketchFacts& facts, const StoryTimes& times, const Outage& outage,
                 const std::vector<PartitionAtStart>& written) {
  constexpr std::int64_t kLongest = 600, kBoot = 15;
  const PartitionAtStart& partition = outage.partition;
  const auto is_left = [&](std::int32_t broker) { return !contains(outage.gone.brokers, broker); };
  const auto can_lead = [&](std::int32_t broker) { return is_left(broker) && contains(partition.isr, broker); };
  const auto next = std::ranges::find_if(partition.replicas, can_lead);
  const bool is_decided = has_controller_without(sketch, outage.gone);
  // Raft promises nothing if the voters that are left cannot tell the others what those have forgotten.
  if (!is_decided && has_ephemeral_voter(sketch, outage.gone)) return {};
  const bool may_be_rebalanced = partition.is_degraded() && facts.broker.auto_leader_rebalance_enable &&
                                 rounded_up(facts.broker.leader_imbalance_check_interval) < times.until + kBoot;
  const bool is_certain = is_calm(facts) && times.until <= kLongest && !may_be_rebalanced;
  const bool has_heir = next != partition.replicas.end();
  const bool may_be_unclean = facts.is_unclean && partition.behind > 0 && !has_heir;
  const bool loses_leader = !is_left(partition.isr.front());
  Claims claims;
  if (is_certain && is_decided && has_heir) claims.leader = loses_leader ? *next : partition.isr.front();
  claims.is_elected = claims.leader && loses_leader;
  claims.is_leaderless = is_certain && is_decided && !has_heir && !may_be_unclean && facts.clears_dead_leader;
  const bool is_copied =
      std::ranges::all_of(written, [&](const PartitionAtStart& one) { return std::ranges::any_of(one.isr, is_left); });
  // In KRaft mode nobody elects a replica that has lost all it had.
  const bool is_restored = outage.disks != Disks::emptied || is_copied;
  // Replicas that are behind wait for a new leader epoch. More than two may need too long to copy the log.
  const bool catches_up = partition.behind == 0 || (is_decided && loses_leader && partition.behind <= 2);
  claims.rejoins = is_certain && is_restored && catches_up;
  // Without an election, a replica that has lost records leads again.
  claims.keeps = outage.disks != Disks::kept ? is_certain && is_decided && is_copied
                                             : !facts.is_unclean || (is_calm(facts) && partition.behind == 0);
  const auto is_enough = [](const PartitionAtStart& one) { return one.isr.size() >= one.min_isr; };
  const auto may_be_enough = [](const PartitionAtStart& one) { return one.isr.size() + one.behind >= one.min_isr; };
  claims.takes = is_certain && is_restored && std::ranges::all_of(written, is_enough);
  claims.refuses = std::ranges::none_of(written, may_be_enough);
  return claims;
}

std::vector<std::string> expectations_of(const ClusterSketch& sketch, const Claims& claims, const StoryTimes& times,
                                         const Outage& outage) {
  const std::string partition = name_of(sketch, outage.partition);
  Brokers replicas = outage.partition.replicas;
  std::erase_if(replicas, [&](std::int32_t broker) { return contains(sketch.down, broker); });
  std::ranges::sort(replicas);
  const std::string leader = quoted("leader(" + partition + ")"), isr = quoted("isr(" + partition + ")");
  std::vector<std::string> rows;
  if (claims.leader) {
    const std::string next = quoted("b" + std::to_string(*claims.leader));
    if (claims.is_elected) {
      rows.push_back("{\"fact\": \"became_leader\", \"node\": " + next + ", \"partition\": " + quoted(partition) +
                     ", \"between\": [" + seconds(times.crash) + ", " + seconds(times.back()) + "]}");
    }
    rows.push_back("{\"at\": " + seconds(times.back() - 1) + ", " + leader + ": " + next + "}");
  }
  if (claims.is_leaderless) rows.push_back("{\"at\": " + seconds(times.back() - 1) + ", " + leader + ": \"none\"}");
  if (claims.rejoins && replicas.size() == 1) {
    rows.push_back("{\"at\": " + seconds(times.until - 1) + ", " + leader + ": " +
                   quoted("b" + std::to_string(replicas[0])) + "}");
  }
  if (claims.rejoins) {
    rows.push_back("{\"at\": " + seconds(times.until - 1) + ", " + isr + ": " + brokers_of(replicas) + "}");
  }
  if (claims.takes) {
    rows.push_back("{\"fact\": \"records_acknowledged\", \"node\": \"p1\", \"after\": " + seconds(times.back()) + "}");
  }
  if (claims.refuses) rows.push_back("{\"never\": \"records_acknowledged\"}");
  if (claims.keeps) rows.push_back("{\"never\": \"record_lost\"}");
  return rows;
}

std::string story_of(const ClusterSketch& sketch, const Claims& claims, const Outage& outage, Injury injury) {
  const std::string leader = "b" + std::to_string(outage.partition.isr.front());
  const std::string partition = name_of(sketch, outage.partition);
  const bool is_decided = has_controller_without(sketch, outage.gone);
  const bool is_last = is_last_copy(injury);
  std::string story = outage.subject + ".";
  if (claims.is_elected) {
    story += " When the cluster has noticed, b" + std::to_string(*claims.leader) + " is elected; " + leader +
             " returns as a follower" + (outage.disks == Disks::emptied ? ", and copies all its replicas again." : ".");
  } else if (is_last && outage.disks == Disks::emptied) {
    story += " No other broker has a current copy of " + partition + ": its records are gone.";
  } else if (is_last && outage.disks == Disks::cut) {
    story += " No other broker has a current copy of " + partition + ": the records that were not flushed are gone.";
  } else if (!claims.leader) {
    story += " Until it is back, no other replica is certain to lead.";
  }
  if (sketch.is_kraft && !is_decided) story += " The metadata quorum has no majority meanwhile, so nobody is elected.";
  if (!is_decided && has_ephemeral_voter(sketch, outage.gone)) {
    story += " A voter with ephemeral storage forgets its metadata log, so the quorum may lose committed metadata.";
  } else if (injury == Injury::no_writes && is_decided) {
    story += " Fewer than min.insync.replicas members of the ISR are left, so " + partition +
             " refuses writes with acks=all.";
  }
  if (!claims.refuses) return story;
  return story + " min.insync.replicas is above the number of " + (sketch.down.empty() ? "" : "running ") +
         "replicas: no write with acks=all is accepted.";
}

// SketchFacts describe the first topic of a sketch.
SketchFacts facts_of_topic(ClusterSketch sketch, std::size_t topic) {
  sketch.topics = {sketch.topics[topic]};
  return facts_of(sketch);
}

ClusterStory story_about(const ClusterSketch& sketch, const SketchFacts& facts, std::string title, Outage outage) {
  const PartitionAtStart& partition = outage.partition;
  const auto is_ephemeral = [&](std::int32_t broker) { return contains(sketch.ephemeral, broker); };
  if (outage.disks != Disks::emptied && std::ranges::any_of(outage.gone.brokers, is_ephemeral)) {
    outage.disks = Disks::emptied;
    outage.subject += ". A broker with ephemeral storage comes back with an empty disk";
  }
  const Injury injury = injury_of(partition, outage.gone.brokers, has_controller_without(sketch, outage.gone));
  std::vector<PartitionAtStart> written = partitions_at_start(sketch, facts);
  std::erase_if(written, [&](const PartitionAtStart& one) { return one.topic != partition.topic; });
  // A producer that chooses among many partitions might never write to the one that suffers.
  const bool is_aimed = written.size() > 1 && ((outage.disks != Disks::kept && injury > Injury::new_leader) ||
                                               std::ranges::any_of(written, &PartitionAtStart::is_degraded));
  if (is_aimed) written = {partition};
  const StoryTimes times = times_of(sketch, facts);
  Claims claims =
      claims_of(sketch, partition.topic == 0 ? facts : facts_of_topic(sketch, partition.topic), times, outage, written);
  // A run counts only the records that it saw acknowledged. Without any, it would pass although the log is destroyed.
  const bool needs_acks_one =
      outage.disks != Disks::kept && is_last_copy(injury) && partition.isr.size() < partition.min_isr;
  if (needs_acks_one) claims.refuses = false;
  ClusterStory story;
  story.title = std::move(title);
  story.story = story_of(sketch, claims, outage, injury);
  std::string producer = producer_of("p1", sketch.topics[partition.topic].name, times.until);
  if (needs_acks_one) {
    constexpr std::string_view kAll = R"("acks": "all")";
    producer.replace(producer.find(kAll), kAll.size(), R"("acks": 1)");
    story.story += " The producer uses acks=1, because the partition refuses writes with acks=all from the start.";
  }
  if (is_aimed) producer.insert(producer.size() - 1, ", \"partition\": " + std::to_string(partition.number));
  story.clients = {producer};
  story.faults = {"{\"at\": " + seconds(times.crash) + ", " + outage.fault + ", \"for\": " + seconds(times.length) +
                  "}"};
  story.expectations = expectations_of(sketch, claims, times, outage);
  return story;
}

std::string subject_of(const ClusterSketch& sketch, const Suspect& rack, const PartitionAtStart& partition) {
  const auto some = [](std::size_t count, const std::string& noun) {
    return count == 1 ? "its " + noun : "its " + std::to_string(count) + " " + noun + "s";
  };
  const SketchServers& servers = rack.servers;
  std::string text = "The rack " + rack.rack + " loses power, and ";
  if (!servers.brokers.empty()) text += some(servers.brokers.size(), "broker");
  if (!servers.brokers.empty() && !servers.controllers.empty()) text += " and ";
  if (!servers.controllers.empty()) text += some(servers.controllers.size(), "controller");
  text += " with it";
  if (!contains(servers.brokers, partition.isr.front())) return text;
  return text + ": also b" + std::to_string(partition.isr.front()) + ", which leads " + name_of(sketch, partition);
}

}  // namespace

ClusterStory crash_of_leader(const ClusterSketch& sketch, const SketchFacts& facts) {
  if (auto dead = story_of_dead_cluster(sketch, facts)) return *std::move(dead);
  const std::vector<PartitionAtStart> all = partitions_at_start(sketch, facts);
  const PartitionAtStart& partition = first_led(all);
  const std::string name = name_of(sketch, partition);
  const std::int32_t leader = partition.isr.front();
  return story_about(sketch, facts, "A leader of this cluster crashes",
                     {{{leader}},
                      partition,
                      "\"crash\": " + quoted("leader(" + name + ")"),
                      "b" + std::to_string(leader) + " leads " + name + " and dies"});
}

std::optional<ClusterStory> disk_lost(ClusterSketch& sketch, const SketchFacts& facts) {
  if (auto dead = story_of_dead_cluster(sketch, facts)) return dead;
  const std::vector<PartitionAtStart> all = partitions_at_start(sketch, facts);
  std::vector<Suspect> suspects;
  for (const std::int32_t broker : sketch.brokers) {
    if (sketch.combined != Brokers{broker} && !contains(sketch.down, broker)) suspects.push_back({{{broker}}});
  }
  assess(suspects, sketch, all);
  const auto [worst, partition] = worst_of(suspects, {Injury::whole_isr, Injury::only_replica, Injury::no_writes});
  if (partition == nullptr) return std::nullopt;
  const std::int32_t broker = worst->servers.brokers.front();
  const std::string name = "b" + std::to_string(broker);
  // A gigabyte in all: the network copies it in eight seconds, well before the story ends.
  SketchTopic& topic = sketch.topics[partition->topic];
  sketch.network = kGuessedNetwork;
  topic.holds = std::to_string(1'000 / topic.partitions.size()) + "MB";
  return story_about(sketch, facts, "A broker of this cluster loses its disk",
                     {worst->servers, *partition, "\"wipe\": " + quoted(name),
                      name + (broker == partition->isr.front() ? " leads " : " has a replica of ") +
                          name_of(sketch, *partition) + " and loses its disk. It comes back with an empty one",
                      Disks::emptied});
}

std::optional<ClusterStory> rack_outage(const ClusterSketch& sketch, const SketchFacts& facts) {
  if (sketch.racks.empty()) return std::nullopt;
  if (auto dead = story_of_dead_cluster(sketch, facts)) return dead;
  const std::vector<PartitionAtStart> all = partitions_at_start(sketch, facts);
  std::vector<Suspect> suspects;
  for (const SketchRack& rack : sketch.racks) {
    SketchServers running{rack.brokers, rack.controllers};
    std::erase_if(running.brokers, [&](std::int32_t id) { return contains(sketch.down, id); });
    std::erase_if(running.controllers,
                  [&](std::int32_t id) { return contains(sketch.down, id) && !contains(sketch.brokers, id); });
    if (!running.brokers.empty() || !running.controllers.empty()) suspects.push_back({running, rack.name});
  }
  assess(suspects, sketch, all);
  // A partition with one replica suffers from any failure of its broker, which says nothing about racks.
  const auto [worst, hurt] = worst_of(suspects, {Injury::whole_isr, Injury::no_writes, Injury::only_replica});
  if (worst == nullptr) return std::nullopt;
  const PartitionAtStart& partition = hurt != nullptr ? *hurt : first_led(all);
  ClusterStory story = story_about(sketch, facts, "A rack of this cluster loses power",
                                   {worst->servers, partition, "\"power_loss\": " + quoted("rack(" + worst->rack + ")"),
                                    subject_of(sketch, *worst, partition), Disks::cut});
  const auto lonely =
      std::ranges::find_if(suspects, [](const Suspect& one) { return one.count(Injury::only_replica) > 0; });
  if (lonely != suspects.end() && partition.replicas.size() > 1) {
    story.story += " Besides, " + name_of(sketch, *lonely->first(Injury::only_replica)) +
                   " has a single replica, and loses records if " + lonely->rack + " loses power.";
  }
  return story;
}

}  // namespace scenarios
