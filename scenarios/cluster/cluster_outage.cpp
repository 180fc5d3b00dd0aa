// Some brokers of a sketched cluster are gone for a while, and come back.
#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

#include "scenarios/cluster/cluster_story.h"
#include "scenarios/cluster/cluster_topics.h"
#include "scenarios/cluster/cluster_weakness.h"

namespace scenarios {
namespace {

using Brokers = std::vector<std::int32_t>;

// What becomes of the records on their disks.
enum class Disks : std::uint8_t { kept, cut, emptied };

struct Outage {
  Brokers gone;
  std::string fault;    // "\"crash\": \"b1\""
  std::string subject;  // of the story: who it is, and what happens to them
  Disks disks = Disks::kept;
};

// What holds with every seed, for these settings.
struct Claims {
  std::optional<std::int32_t> leader;   // of the first partition, at the end of the outage
  bool is_elected = false;              // and was not before
  bool is_leaderless = false;           // no replica leads
  bool rejoins = false;                 // every replica is in the ISR at the end
  bool keeps = false;                   // no record is lost
  bool takes = false, refuses = false;  // writes with acks=all
};

Claims claims_of(const ClusterSketch& sketch, const SketchFacts& facts, const StoryTimes& times, const Outage& outage) {
  const std::vector<Brokers>& partitions = sketch.topics.front().partitions;
  const auto is_left = [&](std::int32_t broker) { return !contains(outage.gone, broker); };
  const auto next = std::find_if(partitions.front().begin(), partitions.front().end(), is_left);
  // If the majority of the quorum or the last broker is gone, no new leader can be elected.
  const bool is_decided =
      sketch.is_kraft ? is_decided_without(outage.gone, sketch.combined) : sketch.brokers.size() > outage.gone.size();
  constexpr std::int64_t kLongest = 600;
  const bool is_certain = is_calm(facts) && times.until <= kLongest;
  Claims claims;
  if (is_certain && is_decided && next != partitions.front().end()) claims.leader = *next;
  claims.is_elected = claims.leader && next != partitions.front().begin();
  claims.is_leaderless = is_certain && is_decided && next == partitions.front().end();
  const bool is_copied = std::all_of(partitions.begin(), partitions.end(), [&](const Brokers& replicas) {
    return std::any_of(replicas.begin(), replicas.end(), is_left);
  });
  // In KRaft mode nobody elects a replica that has lost all it had.
  const bool is_restored = outage.disks != Disks::emptied || is_copied;
  claims.rejoins = is_certain && is_restored;
  // Without an election, a replica that has lost records leads again.
  claims.keeps =
      outage.disks != Disks::kept ? is_certain && is_decided && is_copied : is_calm(facts) || !facts.is_unclean;
  const auto is_enough = [&](const Brokers& partition) {
    return facts.is_capped || static_cast<std::size_t>(facts.min_insync) <= partition.size();
  };
  claims.takes = is_certain && is_restored && std::all_of(partitions.begin(), partitions.end(), is_enough);
  claims.refuses = std::none_of(partitions.begin(), partitions.end(), is_enough);
  return claims;
}

std::vector<std::string> expectations_of(const ClusterSketch& sketch, const Claims& claims, const StoryTimes& times) {
  const std::string partition = sketch.topics.front().name + "-0";
  const Brokers& replicas = sketch.topics.front().partitions.front();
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
    Brokers sorted = replicas;
    std::sort(sorted.begin(), sorted.end());
    rows.push_back("{\"at\": " + seconds(times.until - 1) + ", " + isr + ": " + brokers_of(sorted) + "}");
  }
  if (claims.takes) {
    rows.push_back("{\"fact\": \"records_acknowledged\", \"node\": \"p1\", \"after\": " + seconds(times.back()) + "}");
  }
  if (claims.refuses) rows.push_back("{\"never\": \"records_acknowledged\"}");
  if (claims.keeps) rows.push_back("{\"never\": \"record_lost\"}");
  return rows;
}

std::string story_of(const ClusterSketch& sketch, const Claims& claims, const Outage& outage) {
  const std::string leader = "b" + std::to_string(sketch.topics.front().partitions.front().front());
  std::string story = outage.subject + ". ";
  if (claims.is_elected) {
    story += "When the cluster has noticed, b" + std::to_string(*claims.leader) + " is elected; " + leader +
             " returns as a follower" + (outage.disks == Disks::emptied ? ", and copies all its replicas again." : ".");
  } else if (outage.disks == Disks::emptied && sketch.topics.front().partitions.front().size() == 1) {
    story += "No other broker has a copy of " + sketch.topics.front().name + "-0: its records are gone.";
  } else if (!claims.leader) {
    story += "Until it is back, no other replica is certain to lead.";
  }
  if (claims.refuses)
    story += " min.insync.replicas is above the number of replicas: no write with acks=all is accepted.";
  return story;
}

ClusterStory story_about(const ClusterSketch& sketch, const SketchFacts& facts, std::string title,
                         const Outage& outage) {
  const StoryTimes times = times_of(sketch, facts);
  const Claims claims = claims_of(sketch, facts, times, outage);
  ClusterStory story;
  story.title = std::move(title);
  story.story = story_of(sketch, claims, outage);
  story.clients = {producer_of("p1", sketch.topics.front().name, times.until)};
  story.faults = {"{\"at\": " + seconds(times.crash) + ", " + outage.fault + ", \"for\": " + seconds(times.length) +
                  "}"};
  story.until = times.until;
  story.expectations = expectations_of(sketch, claims, times);
  return story;
}

}  // namespace

ClusterStory crash_of_leader(const ClusterSketch& sketch, const SketchFacts& facts) {
  const std::string partition = sketch.topics.front().name + "-0";
  const std::int32_t leader = sketch.topics.front().partitions.front().front();
  return story_about(sketch, facts, "A leader of this cluster crashes",
                     {{leader},
                      "\"crash\": " + quoted("leader(" + partition + ")"),
                      "b" + std::to_string(leader) + " leads " + partition + " and dies"});
}

std::optional<ClusterStory> disk_lost(ClusterSketch& sketch, const SketchFacts& facts) {
  const std::string partition = sketch.topics.front().name + "-0";
  const std::int32_t leader = sketch.topics.front().partitions.front().front();
  if (sketch.combined == Brokers{leader}) return std::nullopt;
  const std::string name = "b" + std::to_string(leader);
  // A gigabyte in all: the network copies it in eight seconds, well before the story ends.
  SketchTopic& topic = sketch.topics.front();
  sketch.network = kGuessedNetwork;
  topic.holds = std::to_string(1'000 / topic.partitions.size()) + "MB";
  return story_about(sketch, facts, "A broker of this cluster loses its disk",
                     {{leader},
                      "\"wipe\": " + quoted(name),
                      name + " leads " + partition + " and loses its disk. It comes back with an empty one",
                      Disks::emptied});
}

std::optional<ClusterStory> rack_outage(const ClusterSketch& sketch, const SketchFacts& facts) {
  if (sketch.racks.empty()) return std::nullopt;
  const std::string partition = sketch.topics.front().name + "-0";
  const std::int32_t leader = sketch.topics.front().partitions.front().front();
  const auto has_leader = [&](const SketchRack& rack) { return contains(rack.brokers, leader); };
  const auto found = std::find_if(sketch.racks.begin(), sketch.racks.end(), has_leader);
  const SketchRack& rack = found == sketch.racks.end() ? sketch.racks.front() : *found;
  const std::size_t count = rack.brokers.size();
  return story_about(
      sketch, facts, "A rack of this cluster loses power",
      {rack.brokers, "\"power_loss\": " + quoted("rack(" + rack.name + ")"),
       "The rack " + rack.name + " loses power, and " +
           (count == 1 ? "its broker" : "its " + std::to_string(count) + " brokers") + " with it" +
           (found == sketch.racks.end() ? "" : ": also b" + std::to_string(leader) + ", which leads " + partition),
       Disks::cut});
}

}  // namespace scenarios
