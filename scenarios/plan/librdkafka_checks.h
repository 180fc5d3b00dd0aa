// What librdkafka 2.16 checks in the settings that have no effect in the model. Stored scenarios may have any value
// there, so a refusal is only a warning. consistency.h has the conflicts between modelled settings.
//
// Checks that depend on the machine or on the library's build are left out: files, credentials, plugins and features.
#pragma once

#include <string>
#include <string_view>

#include "scenarios/plan/settings.h"

namespace scenarios {

// Returns what to write instead of a value that rd_kafka_conf_set or rd_kafka_assignors_init refuses. The result is
// empty for a valid value, and for a key that takes any text or does not exist.
std::string advice_on_librdkafka_value(std::string_view key, std::string_view text);

// Returns why rd_kafka_conf_finalize refuses the "config" of a producer or a consumer, or an empty text.
std::string librdkafka_refusal(KeyOwner owner, const Value& config);

}  // namespace scenarios
