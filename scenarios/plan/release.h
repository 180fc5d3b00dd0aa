// Which Kafka a scenario is about: "version", the feature level, and changes that are left out.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/rules/releases.h"
#include "model/rules/rules.h"
#include "scenarios/json/json_value.h"
#include "scenarios/plan/apply_key.h"
#include "scenarios/plan/plan_builder.h"

namespace scenarios {

struct ChosenRelease {
  model::Profile profile;
  std::string platform;  // "Confluent Platform 7.6.1", if the number was one of that
};
// nullopt: problems were added.
std::optional<ChosenRelease> read_release(const ClusterParts& parts, std::string_view by_default, bool is_kraft,
                                          Problems& problems);

// The version of a client. It may be any, whatever the brokers have.
std::optional<model::Profile> read_client_release(const Value& version, const std::vector<std::string>& without,
                                                  Problems& problems);

// "3.9", "3.7.1", "7.6" of Confluent Platform
bool is_known_version(const std::string& text);
std::string kafka_version_of(const std::string& text);  // "3.6.2" for "7.6"; what is no such number stays as it is
// Whether the text can be a release of Kafka after those that the model knows, such as "4.4.1" or "5.0". Only
// --on-kafka plays it, and reads the scenario by model::nearest_release().
bool is_later_release(const std::string& text);
// As kafka_version_of(), but "5.0" is Kafka's, because no play runs the servers of Confluent Platform 5.
std::string played_version_of(const std::string& text);
// Returns the sentence that refuses this release in a mode that it lacks.
std::string refusal_of_mode(const std::string& version, bool is_kraft);
// Returns the release that a text such as "v3.9" or "3,9" spells wrongly, or "". Other numbers mean another release.
std::string meant_version(std::string_view text);
std::vector<std::string> known_versions();  // without patch numbers, oldest first

// "2.6", "2.6-IV0", "0.10.2-IV0": as in inter.broker.protocol.version. nullopt: no release is called that.
std::optional<model::Release> feature_level_of(std::string_view text);
// Returns the key that sets the feature level in this mode.
std::string_view feature_level_key(bool is_kraft);
// Complains if the text is no feature level, or if it is newer than the release.
Complaint check_feature_level(std::string_view text, const model::Release& release, bool is_kraft);

// Whether a cluster's "version", which may be null, names a release without ZooKeeper. The "mode" is then KRaft by
// default.
bool implies_kraft(const Value* version, bool is_for_kafka);

}  // namespace scenarios
