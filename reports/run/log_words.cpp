#include "reports/run/log_words.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <tuple>

#include "model/client/reports.h"
#include "reports/run/impact_words.h"
#include "reports/text/words.h"

namespace reports {
namespace {

constexpr auto kNeedWords = std::to_array<NeedWords>({
    {"zookeeper_session", "start", "it had no session with ZooKeeper"},
    {"registration", "start", "no controller accepted its registration"},
    {"old_session_end", "start", "the session of its previous process had not expired"},
    {"metadata", "start", "it had not caught up with the metadata log, or no controller unfenced it"},
    {"log_recovery", "start", "it was recovering its logs"},
    {"controller_address", "stop", "its controlled shutdown got no answer from ZooKeeper"},
    {"shutdown_consent", "stop", "no controller confirmed its controlled shutdown"},
});
static_assert(kNeedWords.size() == static_cast<std::size_t>(model::ServerNeed::shutdown_consent));

const NeedWords& words_of_need(const sim::ServerWait& wait) {
  return kNeedWords.at(static_cast<std::size_t>(wait.need) - 1);
}

std::string server_wait_sentence(const model::ClusterConfig& config, const sim::ServerWait& wait) {
  const std::string from = rounded(wait.from - sim::Time{0});
  const std::string period = wait.from == wait.until ? "at " + from
                                                     : fmt::format("for {} from {} {}", rounded(wait.until - wait.from),
                                                                   from, wait.ended ? "on" : "to the end");
  std::string text = fmt::format("{} could not {} {}, because {}.", config.name_of(wait.node), words_of_need(wait).verb,
                                 period, wait.has_hung_disk ? "its disk hung" : words_of_need(wait).reason);
  if (!wait.has_failed) return text;
  return text + " It then exited" + (wait.setting.empty() ? "." : fmt::format(" ({}={}).", wait.setting, wait.value));
}

// `errors` is a list of names.
std::string error_clause(sim::EpisodeError::Origin origin, const std::string& errors, bool are_several) {
  using enum sim::EpisodeError::Origin;
  if (origin == timeout) return "gave up waiting for an answer (logged as " + errors + ")";
  if (origin == disconnect) return "lost a connection (logged as " + errors + ")";
  if (origin == answer) return (are_several ? "were answered with " : "was answered with ") + errors;
  return origin == warning ? "logged \"" + errors + '"' : "raised " + errors;
}

}  // namespace

std::span<const NeedWords> need_words() { return kNeedWords; }

std::string errors_sentence(const model::ClusterConfig& config, const std::vector<sim::Episode>& episodes) {
  std::vector<std::string> sentences;
  for (const bool of_producers : {true, false}) {
    std::set<std::string> clients;
    std::map<sim::EpisodeError::Origin, std::vector<std::string>> by_origin;
    for (const sim::Episode& episode : episodes) {
      if (episode.errors.empty() || config.is_producer(episode.clients.front()) != of_producers) continue;
      for (const model::NodeId client : episode.clients) {
        if (config.is_producer(client) == of_producers) clients.insert(account_name(config, client));
      }
      for (const auto& [name, origin] : episode.errors) {
        if (!std::ranges::contains(by_origin[origin], name)) by_origin[origin].push_back(name);
      }
    }
    std::vector<std::string> clauses;
    clauses.reserve(by_origin.size());
    for (const auto& [origin, names] : by_origin) {
      using enum sim::EpisodeError::Origin;
      // The leader's limit for a write is as long as the client's, so either limit can expire first.
      const bool is_both = origin == answer && by_origin.contains(timeout);
      clauses.push_back(error_clause(origin, listed(names), clients.size() > 1) +
                        (is_both ? " for other requests" : ""));
    }
    if (clauses.size() > 1) clauses.back().insert(0, "and ");
    if (!clauses.empty())
      sentences.push_back(first_few({clients.begin(), clients.end()}, "clients") + " " + joined(clauses, ", ") + ".");
  }
  return joined(sentences, " ");
}

std::vector<std::string> server_wait_lines(const model::ClusterConfig& config, const sim::Impact& impact) {
  std::map<std::pair<model::ServerNeed, bool>, std::vector<sim::ServerWait>> by_reason;
  for (const sim::ServerWait& wait : impact.server_waits) by_reason[{wait.need, wait.has_hung_disk}].push_back(wait);
  std::vector<std::string> lines;
  for (const auto& [reason, waits] : by_reason) {
    const sim::ServerWait worst = std::ranges::max(waits, {}, [](const sim::ServerWait& one) {
      return std::tuple(one.has_failed, !one.ended, one.until - one.from);
    });
    std::set<std::string> others;
    for (const sim::ServerWait& wait : waits) {
      if (wait.node != worst.node) others.insert(config.name_of(wait.node));
    }
    lines.push_back(server_wait_sentence(config, worst));
    if (!others.empty())
      lines.back() += " " + first_few({others.begin(), others.end()}, "brokers") + " had the same problem.";
  }
  return lines;
}

void write_server_waits(JsonWriter& json, const model::ClusterConfig& config, const sim::Impact& impact) {
  json.key("server_waits");
  json.begin_array();
  for (const sim::ServerWait& wait : impact.server_waits) {
    json.begin_object();
    json.member("node", config.name_of(wait.node));
    json.member("to", words_of_need(wait).verb);
    json.member("kind", wait.has_hung_disk ? "hung_disk" : words_of_need(wait).name);
    json.member("from_us", wait.from.us);
    json.member("until_us", wait.until.us);
    json.member("ended", wait.ended);
    json.member("failed", wait.has_failed);
    json.end_object();
  }
  json.end_array();
}

}  // namespace reports
