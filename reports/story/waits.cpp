#include "reports/story/waits.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <map>

#include "model/invariants/invariant.h"
#include "reports/story/wording.h"
#include "reports/text/escape.h"
#include "reports/text/words.h"

namespace reports {
namespace {

bool coincide(const sim::Episode& writes, const sim::Episode& reads) {
  using enum sim::EpisodeKind;
  const std::int64_t slack = std::min(sim::kLate, writes.length() / 4).us;
  return ((writes.kind == writes_stopped && reads.kind == reads_stopped) ||
          (writes.kind == writes_slow && reads.kind == reads_slow &&
           std::abs((writes.longest_wait - reads.longest_wait).us) <= slack)) &&
         std::abs((writes.from - reads.from).us) <= slack && std::abs((writes.until - reads.until).us) <= slack &&
         writes.ended == reads.ended && writes.partitions == reads.partitions && writes.faults == reads.faults;
}

Line line_of_wait(const model::ClusterConfig& config, const sim::Episode& wait, bool has_length) {
  const std::string traffic = traffic_of(config, wait), length = rounded(wait.length());
  const bool is_stop = sim::is_stop(wait.kind);
  const char* verb = is_stop ? "resume" : "catch up";
  const std::string after = !has_length ? "as well" : (is_stop ? "after " : "after being slow for ") + length;
  Cast cast;
  std::vector<std::string> others;
  // A group waits as a whole. Some of its members may be dead when it reads again.
  const auto is_member = [&](model::NodeId client) {
    return !config.is_producer(client) && config.members_with(client).size() > 1;
  };
  for (const model::NodeId client : wait.clients) {
    cast.tellers.insert(config.name_of(client));
    const std::string name =
        is_member(client) ? "group " + one_line(config.consumer(client).group_id) : config.name_of(client);
    if (!is_member(client) || std::ranges::count(others, name) == 0) others.push_back(name);
  }
  const std::string first = others.front();
  others.erase(others.begin());
  const bool is_group = is_member(wait.clients.front());
  const char* whose = model::has_any(wait.clients, is_member) ? "" : " of <who>";
  const Wording wording(fmt::format("{} {}", traffic, verb),
                        fmt::format("*The {}{} {}* {}.", traffic, whose, verb, after));
  return {.at = wait.until,
          .who = is_group ? "" : first,
          .what = fmt::format("{}{} {} {}{}", traffic, is_group ? " of " + first : "", verb, after,
                              others.empty() ? "" : " (" + first_few(others, "clients") + " too)"),
          .why = "",
          .plain = plain_line(wording, cast, config),
          .waiting = wait.clients};
}

// A consumer's wait also ends when its records are lost. It then reads again only when a later record comes.
std::optional<sim::Time> first_read_from(const sim::Outcome& outcome, const sim::Episode& reads) {
  const auto read = std::ranges::find_if(outcome.facts, [&](const sim::RecordedFact& told) {
    const auto* consumed = std::get_if<model::RecordsConsumed>(&told.fact);
    return consumed != nullptr && told.at >= reads.until && std::ranges::contains(reads.clients, told.node) &&
           std::ranges::contains(reads.partitions, consumed->partition);
  });
  return read == outcome.facts.end() ? std::nullopt : std::optional(read->at);
}

}  // namespace

std::vector<sim::Episode> joint_episodes(std::vector<sim::Episode> episodes) {
  std::map<std::ptrdiff_t, std::ptrdiff_t> producers;  // by episode; they stay in front, even with higher ids
  for (sim::Episode& reads : episodes) {
    const auto writes = std::ranges::find_if(episodes, [&](const sim::Episode& one) { return coincide(one, reads); });
    if (writes == episodes.end()) continue;
    const auto count = producers.try_emplace(writes - episodes.begin(), std::ssize(writes->clients)).first->second;
    writes->clients.insert(writes->clients.end(), reads.clients.begin(), reads.clients.end());
    std::sort(writes->clients.begin() + count, writes->clients.end());
    reads.clients.clear();
  }
  std::erase_if(episodes, [](const sim::Episode& one) { return sim::is_client_wait(one.kind) && one.clients.empty(); });
  return episodes;
}

std::optional<sim::Time> later_end_of_reads(const sim::Impact& impact, const sim::Episode& joint) {
  sim::Time last = joint.until;
  const auto is_joint = [&](model::NodeId client) { return std::ranges::count(joint.clients, client) > 0; };
  for (const sim::Episode& reads : impact.episodes) {
    if (coincide(joint, reads) && std::ranges::all_of(reads.clients, is_joint)) last = std::max(last, reads.until);
  }
  return last - joint.until >= sim::kNoticed ? std::optional(last) : std::nullopt;
}

std::string traffic_of(const model::ClusterConfig& config, const sim::Episode& episode) {
  if (config.is_producer(episode.clients.back())) return "writes";
  return config.is_producer(episode.clients.front()) ? "writes and reads" : "reads";
}

std::string capitalized(std::string text) {
  if (!text.empty() && 'a' <= text.front() && text.front() <= 'z') text.front() -= 'a' - 'A';
  return text;
}

bool has_resumed(const sim::Outcome& outcome, const sim::Episode& wait) {
  const auto drops_records = [&](const sim::Episode& other) {
    return other.kind <= sim::EpisodeKind::records_failed && other.until == wait.until;
  };
  const auto ends_process = [&](const sim::RecordedImpairment& one) {
    return one.change.at == wait.until && one.change.begins && one.change.what.kind == sim::Impairment::Kind::down;
  };
  return wait.ended && wait.until != outcome.impact.application_end &&
         std::ranges::none_of(outcome.impact.episodes, drops_records) &&
         std::ranges::none_of(outcome.impairments, ends_process);
}

std::vector<Line> lines_of_waits(const model::ClusterConfig& config, const sim::Outcome& outcome) {
  std::vector<Line> lines;
  std::map<std::pair<sim::Time, model::NodeId>, std::size_t> ends;
  const auto add = [&](const sim::Episode& wait, bool has_length) {
    if (!sim::is_client_wait(wait.kind) || !has_resumed(outcome, wait)) return;
    for (const model::NodeId client : wait.clients) ends[{wait.until, client}] = lines.size();
    lines.push_back(line_of_wait(config, wait, has_length));
  };
  for (sim::Episode& wait : joint_episodes(outcome.impact.episodes)) {
    std::optional<sim::Time> end = later_end_of_reads(outcome.impact, wait);
    const auto dropped = std::ranges::find_if(outcome.impact.episodes, [&](const sim::Episode& reads) {
      return coincide(wait, reads) && std::ranges::contains(wait.clients, reads.clients.front()) &&
             !has_resumed(outcome, reads);
    });
    // Without a later read, the end stays one at which nothing has resumed.
    if (dropped != outcome.impact.episodes.end()) end = first_read_from(outcome, *dropped).value_or(dropped->until);
    if (end) {
      sim::Episode reads = wait;
      reads.until = *end;
      std::erase_if(reads.clients, [&](model::NodeId client) { return config.is_producer(client); });
      std::erase_if(wait.clients, [&](model::NodeId client) { return config.is_consumer(client); });
      add(reads, !has_resumed(outcome, wait));
    }
    add(wait, true);
  }
  constexpr model::FactSet kProgress = model::facts_of<model::RecordsAcknowledged, model::RecordsConsumed>();
  for (std::size_t i = 0; i < outcome.facts.size(); ++i) {
    const sim::RecordedFact& told = outcome.facts[i];
    const auto end = ends.find({told.at, told.node});
    if (end == ends.end() || !model::contains(kProgress, told.fact.index())) continue;
    lines[end->second].facts.push_back(i);
    ends.erase(end);
  }
  return lines;
}

}  // namespace reports
