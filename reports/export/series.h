// The time series of a run, for a spreadsheet and for Prometheus. The run must have kept Kafka's metrics.
#pragma once

#include <map>
#include <string>

#include "sim/run/impact/impact.h"

namespace reports {

// One row for each sample. The columns are t_us, the series of the cluster, and NODE.METRIC for each server. The cell
// of a server that reports nothing is empty.
std::string csv_of_series(const model::ClusterConfig& config, const sim::Series& series);

using PrometheusLabels = std::map<std::string, std::string>;
// A file for `promtool test rules` with one test, to which the user appends `alert_rule_test`. Every series gets the
// `added` labels, whose names must be valid. "{id}" in a value is the server's id; the exporter gets no such label.
std::string promtool_of_series(const model::ClusterConfig& config, const sim::Series& series,
                               const PrometheusLabels& added = {});

}  // namespace reports
