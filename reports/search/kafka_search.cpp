#include "reports/search/kafka_search.h"

#include <fmt/format.h>

#include "reports/search/coverage.h"
#include "reports/text/escape.h"
#include "reports/text/words.h"

namespace reports {
namespace {

std::string text_of_played_finding(const sim::Discovery& found, const std::string& release) {
  constexpr std::size_t kFaultsListed = 10;
  const sim::KafkaDiscovery& kafka = found.kafka;
  std::string text = "FOUND  " + headline_of_play(found) + "\n  in " + one_line(found.cluster) + "\n";
  const std::size_t hidden = found.faults.size() - std::min(found.faults.size(), kFaultsListed);
  if (hidden > 0) text += "  after " + counted(static_cast<std::int64_t>(hidden), "earlier fault") + "\n";
  for (std::size_t i = hidden; i < found.faults.size(); ++i) text += "  " + one_line(found.faults[i]) + "\n";
  text += fmt::format("  The scenario has {} and {}", counted(std::ssize(found.faults), "fault"),
                      short_seconds({kafka.until_us}));
  if (std::ssize(found.faults) < found.faults_before) text += ", shrunk from " + counted(found.faults_before, "fault");
  text += found.times > 1 ? ". " + counted(found.times, "play") + " failed in this way.\n" : ".\n";
  if (kafka.replay.empty()) text += "  The search has not yet shrunk or replayed this scenario.\n";
  if (!kafka.replay.empty() && kafka.replay != "fails")
    text += "  A replay did not fail in this way, so the code may depend on something outside the simulation.\n";
  const std::string unchanged = "unchanged Kafka " + one_line(release);
  if (kafka.unchanged == "fails") text += "  The " + unchanged + " also breaks an invariant with this file.\n";
  if (kafka.unchanged == "passes") text += "  The " + unchanged + " breaks no invariant with this file.\n";
  if (kafka.unchanged == "undecided") text += "  The " + unchanged + " could not play this file to its end.\n";
  return text;
}

std::string text_without_finding(const sim::SearchRecord& record, const std::string& tried) {
  if (sim::is_undecided(record)) return "UNDECIDED  No play reached its end. The search made " + tried + ".\n";
  if (sim::is_vacuous(record))
    return "UNDECIDED  Nothing exercised " + one_line(record.invariant) + " in " + tried + ".\n";
  return fmt::format(
      "NOT FOUND  Nothing {}{} in {}.\nThis is not a proof. --runs makes more plays, and --seed others.\n{}",
      record.known.empty() ? "" : "else ", one_line(record.goal), tried, text_of_coverage(record));
}

std::string searched_build(const sim::KafkaSearch& kafka) {
  return (kafka.client.empty() ? "Kafka " : "your application on Kafka ") + kafka.release +
         (kafka.upgrade_to.empty() ? "" : " upgraded to " + kafka.upgrade_to) +
         (kafka.kafka_home.empty() ? "" : " from " + kafka.kafka_home) +
         (kafka.classpath.empty() ? "" : " changed by " + kafka.classpath);
}

}  // namespace

std::string headline_of_play(const sim::Discovery& found) {
  const std::string episode = found.kafka.episode > 0 ? fmt::format(", episode {}", found.kafka.episode) : "";
  return fmt::format("play {}{}: {}", found.run, episode, one_line(found.sentence));
}

std::string text_of_kafka_search(const sim::SearchRecord& record, const sim::KafkaSearch& kafka,
                                 const std::function<std::string(const char*, const std::string&)>& call) {
  std::string text;
  const std::vector<sim::Discovery> findings = sim::findings_in(record);
  for (const sim::Discovery& found : findings)
    text += text_of_played_finding(found, kafka.upgrade_to.empty() ? kafka.release : kafka.upgrade_to) +
            "again: " + call("run", found.file) + "\n\n";
  for (const auto& [bug, plays] : record.known)
    text += fmt::format("KNOWN  Kafka's documented bug {} appeared in {}.\n", one_line(bug), counted(plays, "play"));
  const std::string tried =
      fmt::format("{} of {}, with {} and {} s of virtual time", counted(record.runs, "play"),
                  one_line(searched_build(kafka)), counted(kafka.episodes, "episode"),
                  grouped(static_cast<std::uint64_t>((record.simulated_us + 999'999) / 1'000'000)));
  text += findings.empty() ? text_without_finding(record, tried)
                           : counted(std::ssize(findings), "finding") + " in " + tried + ".\n";
  if (record.unrelated_runs > 0)
    text += counted(record.unrelated_runs, "play") + " broke another invariant. Leave out --breaks to see which.\n";
  if (record.coverage.undecided_runs > 0)
    text += "The search cut off " + counted(record.coverage.undecided_runs, "play") + ":\n";
  for (const sim::CutOffPlay& play : kafka.cut_off)
    text += fmt::format("  play {}: {} ({})\n", play.play, one_line(play.reason), one_line(play.file));
  return text;
}

void write_kafka_member(JsonWriter& json, const sim::KafkaSearch& kafka) {
  json.key("kafka");
  json.begin_object();
  json.member("release", kafka.release);
  json.member("kafka_home", kafka.kafka_home);
  json.member("classpath", kafka.classpath);
  json.member("upgrade_to", kafka.upgrade_to);
  json.member("client", kafka.client);
  json.member("check", kafka.check);
  json.member("service_options", kafka.service_options);
  json.member("episodes", kafka.episodes);
  json.key("cut_off");
  json.begin_array();
  for (const sim::CutOffPlay& play : kafka.cut_off) {
    json.begin_object();
    json.member("play", play.play);
    json.member("reason", play.reason);
    json.member("file", play.file);
    json.end_object();
  }
  json.end_array();
  json.end_object();
}

void write_kafka_member(JsonWriter& json, const sim::KafkaDiscovery& kafka) {
  json.key("kafka");
  json.begin_object();
  json.member("episode", kafka.episode);
  json.member("until_us", kafka.until_us);
  json.member("exception", kafka.exception);
  json.member("replay", kafka.replay);
  json.member("unchanged", kafka.unchanged);
  json.end_object();
}

}  // namespace reports
