// The errors that clients got, and the stages in which brokers were stuck.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "reports/text/json_writer.h"
#include "sim/run/impact/impact.h"

namespace reports {

// "p1 was answered with NOT_ENOUGH_REPLICAS, and raised TimeoutException." May be empty.
std::string errors_sentence(const model::ClusterConfig& config, const std::vector<sim::Episode>& episodes);

// "b1 could not start for 60.0 s from 65.0 s on, because no controller accepted its registration." Each reason gets one
// line, about its worst wait.
std::vector<std::string> server_wait_lines(const model::ClusterConfig& config, const sim::Impact& impact);
// Writes the member "server_waits".
void write_server_waits(JsonWriter& json, const model::ClusterConfig& config, const sim::Impact& impact);

struct NeedWords {
  std::string_view name, verb, reason;
};
std::span<const NeedWords> need_words();  // in the order of model::ServerNeed, without `nothing`

}  // namespace reports
