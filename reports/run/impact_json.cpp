#include "reports/run/impact_json.h"

#include "reports/run/log_words.h"

namespace reports {

void write_episode(JsonWriter& json, const model::ClusterConfig& config, const sim::Episode& episode) {
  write_harm_of(json, config, episode);
  json.list("faults", episode.faults);
  json.member("faults_proven", episode.is_proven);
  std::vector<std::string> errors;
  for (const sim::EpisodeError& error : episode.errors) {
    if (errors.empty() || errors.back() != error.name) errors.push_back(error.name);
  }
  json.list("errors", errors);
  json.key("reasons");
  json.begin_array();
  for (const sim::EpisodeReason& reason : episode.reasons) {
    json.begin_object();
    json.member("kind", sim::name_of(reason.kind));
    json.member_or_null("node", reason.node != model::kNoNode, config.name_of(reason.node));
    json.member_or_null("partition", reason.partition.has_value(),
                        config.name_of(reason.partition.value_or(model::PartitionId{})));
    json.member_or_null("setting", !reason.setting.empty(), reason.setting);
    json.member_or_null("value", !reason.setting.empty(), reason.value);
    json.member_or_null("count", reason.count > 0, reason.count);
    json.member_or_null("error", reason.error != model::ErrorCode::none, model::name_of(reason.error));
    json.member_or_null("gap", reason.gap != model::GapId::none, model::name_of(reason.gap));
    json.end_object();
  }
  json.end_array();
  json.key("phases");
  json.begin_array();
  for (const sim::Phase& phase : stated_phases(episode.phases)) {
    json.begin_object();
    json.member("kind", sim::name_of(phase.kind));
    json.member("from_us", phase.from.us);
    json.member("until_us", phase.until.us);
    json.member_or_null("node", phase.node != model::kNoNode, config.name_of(phase.node));
    json.member_or_null("setting", !phase.setting.empty(), phase.setting);
    json.member_or_null("value", !phase.setting.empty(), phase.value);
    json.end_object();
  }
  json.end_array();
}

void write_harm_of(JsonWriter& json, const model::ClusterConfig& config, const sim::Episode& episode) {
  const auto name = [&](auto id) { return config.name_of(id); };
  json.member("kind", sim::name_of(episode.kind));
  json.member("from_us", episode.from.us);
  json.member("until_us", episode.until.us);
  json.member("ended", episode.ended);
  json.list("clients", episode.clients, name);
  json.list("partitions", episode.partitions, name);
  json.member("records", episode.records);
  json.member("longest_wait_us", episode.longest_wait.us);
}

void write_harms(JsonWriter& json, const sim::Harms& harms) {
  json.key("harms");
  json.begin_object();
  for (std::size_t i = 0; i < harms.size(); ++i) json.member(sim::kHarmMeasures[i].key, harms[i].value);
  json.end_object();
  json.key("harm_kinds");
  json.begin_object();
  for (std::size_t i = 0; i < harms.size(); ++i) json.member(sim::kHarmMeasures[i].key, name_of(harms[i].kind()));
  json.end_object();
}

void write_impact(JsonWriter& json, const model::ClusterConfig& config, const sim::Impact& impact) {
  json.key("impact");
  json.begin_object();
  json.key("episodes");
  json.begin_array();
  for (const sim::Episode& episode : impact.episodes) {
    json.begin_object();
    write_episode(json, config, episode);
    json.end_object();
  }
  json.end_array();
  write_harms(json, impact.harms);
  write_server_waits(json, config, impact);
  json.member_or_null("healthy_from_us", impact.healthy_from.has_value(), impact.healthy_from.value_or(sim::Time{}).us);
  json.list("imbalances", impact.imbalances);
  json.key("series");
  json.begin_object();
  json.member("step_us", impact.series.step.us);
  for (const sim::SampleColumn& column : sim::kSampleColumns) {
    json.key(column.name);
    json.begin_array();
    for (const sim::Sample& sample : impact.series.samples) json.value(sample.*column.member);
    json.end_array();
  }
  json.end_object();
  json.end_object();
}

}  // namespace reports
