#include "sim/run/impact/node_logs.h"

#include <algorithm>
#include <map>

#include "model/base/stable_sort.h"
#include "sim/run/impact/impairment_index.h"

namespace sim {
namespace {

// No stage of an ordinary start or shutdown takes this long. A KRaft shutdown needs up to three heartbeats.
model::Duration long_stage(model::ServerNeed need) {
  return model::seconds(need == model::ServerNeed::shutdown_consent ? 8 : 4);
}

void add_server_waits(const Plan& plan, const NodeEvents& own, model::NodeId broker,
                      const std::vector<ImpairmentSpan>& spans, std::vector<ServerWait>& waits) {
  Ranges absent, hung;
  for (const ImpairmentSpan& span : spans) {
    using enum Impairment::Kind;
    if (span.what.node != broker) continue;
    if (span.what.kind == down || span.what.kind == paused) absent.add(span.from.us, span.until.us);
    if (span.what.kind == hung_disk) hung.add(span.from.us, span.until.us);
  }
  for (auto entry = own.needs.begin(); entry != own.needs.end(); ++entry) {
    const auto& [need, limit] = entry->second;
    const Time since = std::max(entry->first, Time{0});
    if (need == model::ServerNeed::old_session_end) waits.push_back({broker, need, since, since, true, true});
    if (need == model::ServerNeed::nothing || need == model::ServerNeed::old_session_end) continue;
    const Time end = std::next(entry) == own.needs.end() ? plan.until : std::next(entry)->first;
    if (end <= since) continue;
    Ranges periods;
    periods.add(since.us, end.us);
    for (const auto& [from, until] : absent.all()) periods.remove(from, until);
    for (const auto& [from, until] : periods.all()) {
      ServerWait wait{broker,
                      need,
                      {from},
                      {until},
                      until < plan.until.us,
                      std::ranges::binary_search(own.failed_starts, Time{until}),
                      false,
                      limit.setting,
                      limit.value};
      for (const auto& [first, last] : hung.all())
        wait.has_hung_disk |= 2 * (std::min(last, until) - std::max(first, from)) > until - from;
      if (need == model::ServerNeed::registration &&
          first_after(own.refused_registrations, wait.from) < wait.from + (wait.until - wait.from) / 2)
        wait.need = model::ServerNeed::old_session_end;
      if (wait.has_failed || wait.until - wait.from >= long_stage(need)) waits.push_back(wait);
    }
  }
}

// The libraries have names of their own for the limits that they enforce themselves.
std::string name_of_failure(const model::GaveUp& failure, model::Library library) {
  if (failure.error != model::ErrorCode::request_timed_out || failure.limit.setting == "retries")
    return logged_name(failure.error);
  if (library == model::Library::java) return "TimeoutException";
  return failure.limit.setting.starts_with("queue.") ? "_QUEUE_FULL" : "_MSG_TIMED_OUT";
}

}  // namespace

std::string logged_name(model::ErrorCode error) {
  std::string name(model::name_of(error));
  for (char& letter : name) {
    if (letter >= 'a' && letter <= 'z') letter = static_cast<char>(letter - 'a' + 'A');
  }
  return name;
}

std::vector<ServerWait> server_waits_of(const Plan& plan, const Evidence& evidence,
                                        const std::vector<ImpairmentSpan>& spans) {
  std::vector<ServerWait> waits;
  for (std::size_t i = 1; i <= plan.config.brokers.size(); ++i)
    add_server_waits(plan, evidence.of(model::node_id(i)), model::node_id(i), spans, waits);
  model::stable_sort(waits, {}, &ServerWait::from);
  return waits;
}

std::vector<EpisodeError> errors_of(const model::ClusterConfig& config, const Evidence& evidence,
                                    const Episode& episode) {
  using enum EpisodeError::Origin;
  std::set<EpisodeError> seen;
  std::map<std::string, std::int64_t> counts;
  const auto add = [&](const EpisodeError& error, std::int64_t count) {
    counts[error.name] += count;
    if (count > 0) seen.insert(error);
  };
  const auto count_within = [&](const std::vector<Time>& times) {
    return std::ranges::upper_bound(times, episode.until) - std::ranges::lower_bound(times, episode.from);
  };
  for (const model::NodeId client : episode.clients) {
    if (config.is_real(client)) continue;
    const NodeEvents& own = evidence.of(client);
    const model::Library library =
        config.is_producer(client) ? config.producer(client).library : config.consumer(client).library;
    const bool is_java = library == model::Library::java;
    for (const auto& [key, times] : own.errors) {
      const auto [error, is_own] = key;
      const bool is_of_link = error == model::ErrorCode::network_exception;
      const EpisodeError::Origin origin = is_of_link ? disconnect : answer;
      add({is_of_link && !is_java ? "_TRANSPORT" : logged_name(error), is_own ? timeout : origin}, count_within(times));
    }
    const std::int64_t expiries = count_within(own.poll_expiries);
    add(is_java ? EpisodeError{"consumer poll timeout has expired", warning}
                : EpisodeError{"_MAX_POLL_EXCEEDED", raised},
        expiries);
    // The commit of the records in hand comes after the member has left (ConsumerCoordinator.sendOffsetCommitRequest).
    if (is_java && config.is_consumer(client) && config.consumer(client).commits_each_poll())
      add({"CommitFailedException", raised}, expiries);
    auto next = std::ranges::lower_bound(own.failures, episode.from, {}, [](const auto& one) { return one.first; });
    for (; next != own.failures.end() && next->first <= episode.until; ++next)
      add({name_of_failure(next->second, library), raised}, 1);
  }
  std::vector<EpisodeError> errors(seen.begin(), seen.end());
  model::stable_sort(errors, {}, [&](const EpisodeError& error) { return -counts.at(error.name); });
  return errors;
}

}  // namespace sim
