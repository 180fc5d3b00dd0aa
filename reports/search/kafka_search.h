// What `find --on-kafka` and `merge` print about a search of Kafka's own code.
#pragma once

#include <functional>
#include <string>

#include "reports/text/json_writer.h"
#include "sim/search/record.h"

namespace reports {

// Returns "play 3, episode 17: " and what happened.
std::string headline_of_play(const sim::Discovery& found);

// Returns whole lines, which are not yet broken at any column. `call` is as for text_of_search().
std::string text_of_kafka_search(const sim::SearchRecord& record, const sim::KafkaSearch& kafka,
                                 const std::function<std::string(const char*, const std::string&)>& call);

// Each writes the member "kafka".
void write_kafka_member(JsonWriter& json, const sim::KafkaSearch& kafka);
void write_kafka_member(JsonWriter& json, const sim::KafkaDiscovery& kafka);

}  // namespace reports
