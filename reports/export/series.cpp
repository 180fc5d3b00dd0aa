#include "reports/export/series.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>

#include "reports/text/json_writer.h"

namespace reports {
namespace {

// In promtool's notation "3+0x4" is five samples, and "_x4" is four missing samples. Without the mark "stale",
// Prometheus would repeat the last value of a dead server for five minutes.
std::string promtool_values(const std::vector<std::optional<std::int32_t>>& values) {
  std::string text;
  for (std::size_t first = 0, next = 0; first < values.size(); first = next) {
    const std::optional<std::int32_t> value = values[first];
    while (next < values.size() && values[next] == value) ++next;
    text += fmt::format("{}{}", first == 0 ? "" : " ", value ? std::to_string(*value) : "stale");
    if (next - first > 1) text += fmt::format("{}x{}", value ? "+0" : " _", next - first - 1);
  }
  return text;
}

// The JMX exporter's configurations name these metrics differently: Strimzi's, the exporter's example, and Confluent's.
constexpr auto kOtherMetricNames = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"kafka_server_brokermetadatametrics_last_applied_record_lag_ms",
     "kafka_server_broker_metadata_metrics_last_applied_record_lag_ms"},
    {"kafka_controller_controllerstats_uncleanleaderelections_total",
     "kafka_controller_controllerstats_uncleanleaderelectionspersec"},
    {"kafka_server_replicamanager_isrshrinks_total", "kafka_server_replicamanager_isrshrinkspersec"},
    {"kafka_server_replicamanager_isrexpands_total", "kafka_server_replicamanager_isrexpandspersec"},
});

// Returns the name and labels of a series as a YAML string. PromQL reads the escapes of JSON.
std::string promtool_selector(const model::ClusterConfig& config, const sim::LabelledMetric::Key& key,
                              const PrometheusLabels& added) {
  using Label = std::pair<std::string, std::string>;
  const bool is_exporter = key.node == model::kNoNode;
  std::vector<Label> labels{{"job", is_exporter ? "kafka-exporter" : "kafka"},
                            {"instance", is_exporter ? "kafka-exporter" : config.name_of(key.node)}};
  if (key.name.ends_with("_maxlag")) labels.emplace_back("clientId", "Replica");
  if (!key.group.empty()) labels.emplace_back("consumergroup", key.group);
  if (key.partition) {
    labels.emplace_back("topic", config.topic_of(*key.partition).name);
    labels.emplace_back("partition", std::to_string(config.partitions[model::index(*key.partition)].number));
  }
  for (Label label : added) {
    constexpr std::string_view kId = "{id}";
    const std::size_t at = label.second.find(kId);
    if (at != std::string::npos && is_exporter) continue;
    if (at != std::string::npos) label.second.replace(at, kId.size(), std::to_string(config.kafka_id(key.node)));
    std::erase_if(labels, [&](const Label& usual) { return usual.first == label.first; });
    labels.push_back(label);
  }
  std::string text;
  for (const auto& [name, value] : labels) {
    text.append(text.empty() ? "" : ",").append(name).append("=");
    JsonWriter(text).value(value);
  }
  for (std::size_t at = 0; (at = text.find('\'', at)) != std::string::npos; at += 2) text.insert(at, "'");
  return fmt::format("'{}{{{}}}'", key.name, text);
}

std::string promtool_preface(const model::ClusterConfig& config, const std::set<std::string_view>& names) {
  std::string text = "# Run this file with: promtool test rules FILE\n#\n# It has these series:\n";
  for (const std::string_view name : names) text += fmt::format("#   {}\n", name);
  text +=
      "# It cannot test rules about other series, such as containers, volumes, log directories, threads or the JVM.\n"
      "# Such a rule never fires, or always fires if it uses absent().\n";
  if (!names.contains("kafka_consumergroup_lag"))
    text += "# kafka_consumergroup_lag needs a consumer that has a group.id and has committed an offset.\n";
  if (config.partitions.size() > sim::kPartitionsWithMetrics)
    text += fmt::format("# Only the first {} partitions have series of their own.\n", sim::kPartitionsWithMetrics);
  return text;
}

}  // namespace

std::string csv_of_series(const model::ClusterConfig& config, const sim::Series& series) {
  std::string text = "t_us";
  for (const sim::SampleColumn& column : sim::kSampleColumns) text += fmt::format(",{}", column.name);
  for (const sim::NodeMetric& metric : series.metrics)
    text += fmt::format(",{}.{}", config.name_of(metric.node), metric.name);
  for (std::size_t i = 0; i < series.samples.size(); ++i) {
    text += fmt::format("\r\n{}", series.step.us * static_cast<std::int64_t>(i));
    for (const sim::SampleColumn& column : sim::kSampleColumns)
      text += fmt::format(",{}", series.samples[i].*column.member);
    for (const sim::NodeMetric& metric : series.metrics) {
      const std::optional<std::int32_t> value = metric.values[i];
      text += "," + (value ? std::to_string(*value) : "");
    }
  }
  return text + "\r\n";
}

std::string promtool_of_series(const model::ClusterConfig& config, const sim::Series& series,
                               const PrometheusLabels& added) {
  std::string text = fmt::format(
      "rule_files:\n  - alerts.yml\nevaluation_interval: {0}s\ntests:\n  - interval: {0}s\n    input_series:\n",
      series.step.us / 1'000'000);
  std::set<std::string_view> names;
  const auto add = [&](const sim::LabelledMetric::Key& key, const auto& values) {
    names.insert(key.name);
    text += fmt::format("      - series: {}\n        values: '{}'\n", promtool_selector(config, key, added),
                        promtool_values(values));
  };
  for (const sim::NodeMetric& metric : series.metrics) {
    add({metric.name, metric.node}, metric.values);
    for (const auto& [name, other] : kOtherMetricNames) {
      if (name == metric.name) add({other, metric.node}, metric.values);
    }
  }
  for (const sim::LabelledMetric& metric : series.labelled_metrics) add(metric.key, metric.values);
  return promtool_preface(config, names) + text + R"(    # Add the alerts that you expect, for example:
    # alert_rule_test:
    #   - eval_time: 30s
    #     alertname: UnderReplicatedPartitions
    #     exp_alerts:
    #       - exp_labels: {job: kafka, instance: b2}
)";
}

}  // namespace reports
