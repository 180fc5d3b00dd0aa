// Marks a setting that the model has, but for which a client's file has no usable value.
#pragma once

#include <string_view>

namespace sim {

// The value of an IgnoredSetting whose key names its owner, as in "consumer.session.timeout.ms".
inline constexpr std::string_view kUnknownValue = "?";

}  // namespace sim
