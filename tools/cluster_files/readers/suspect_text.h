// Phrases that show that a text which no reader takes may still configure Kafka. Their absence proves nothing, so
// callers use them only for a text that is harmless for another reason.
#pragma once

#include <string>
#include <string_view>

#include "scenarios/json/json_value.h"

namespace scenarios {

// Whether the text has a command that creates or alters topics or settings.
bool has_admin_command(std::string_view text);

// Each level includes the earlier ones.
enum class Suspected : std::uint8_t { commands, acks, settings };
// Returns what the text seems to do, as the rest of a sentence about it, or an empty text. It never quotes the text.
std::string suspicion_of(std::string_view text, Suspected level);
// The same for a YAML document, without its labels and selectors.
std::string suspicion_of(const Value& document, Suspected level);

}  // namespace scenarios
