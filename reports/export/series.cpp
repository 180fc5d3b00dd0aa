#include "reports/export/series.h"

#include <fmt/format.h>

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

std::string promtool_of_series(const model::ClusterConfig& config, const sim::Series& series) {
  std::string text = fmt::format(
      "# Run this file with: promtool test rules FILE\nrule_files:\n  - alerts.yml\nevaluation_interval: "
      "{0}s\ntests:\n  - interval: {0}s\n    input_series:\n",
      series.step.us / 1'000'000);
  for (const sim::NodeMetric& metric : series.metrics) {
    text += fmt::format("      - series: '{}{{job=\"kafka\",instance=\"{}\"}}'\n        values: '{}'\n", metric.name,
                        config.name_of(metric.node), promtool_values(metric.values));
  }
  return text + R"(    # Add the alerts that you expect, for example:
    # alert_rule_test:
    #   - eval_time: 30s
    #     alertname: UnderReplicatedPartitions
    #     exp_alerts:
    #       - exp_labels: {job: kafka, instance: b2}
)";
}

}  // namespace reports
