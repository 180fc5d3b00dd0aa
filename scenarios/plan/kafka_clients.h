// The copier, and the members of a producer that only Kafka's own code plays. A plan has only the names of the copiers,
// so a script takes the rest from the scenario's JSON.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "scenarios/json/json_value.h"
#include "scenarios/plan/names.h"
#include "scenarios/plan/plan_builder.h"

namespace scenarios {

inline constexpr std::string_view kCopier = "copier", kTransactionalId = "transactional.id";

inline bool is_copier(const Value& client) { return client.find(kCopier) != nullptr; }
bool has_copiers(const sim::Plan& plan);
std::span<const std::string_view> copier_keys();  // alphabetically; the schema has the same

// Returns the client's "config", or a null value.
const Value& settings_of_client(const Value& client);
// Returns a copier's group.id or transactional.id. Both default to its name.
std::string id_of_copier(const Value& copier, std::string_view key);
// `settings` has the "key=value" of each --set, and `config` may be null. Empty: the producer has no transactions.
std::string transactional_id_of(const Value* config, const std::vector<std::string>& settings);

// Checks the copiers and the producers' own members, and reports kNeedsKafka for each. Adds the copiers to
// Plan::external_clients, and the groups and transactional ids to `names`. The plan has its cluster and other clients.
void read_kafka_clients(const Value& clients, const ClusterParts& parts, sim::Plan& plan, KafkaNames& names,
                        Problems& problems);

}  // namespace scenarios
