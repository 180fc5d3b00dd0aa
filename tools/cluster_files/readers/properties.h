// A properties file, by the line format that java.util.Properties.load documents: Kafka reads its configuration with it
// (Utils.loadProps).
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "scenarios/json/source.h"

namespace scenarios {

inline constexpr std::size_t kPropertiesMax = 10'000;

// Key and value without their escapes, in UTF-8; where they stand in the file, as byte offsets.
struct Property {
  std::string key, value;
  std::size_t key_begin = 0, key_end = 0;
  std::size_t value_begin = 0, value_end = 0;
};
struct BadEscape {
  std::size_t begin = 0, end = 0;
};
struct PropertiesText {
  std::vector<Property> entries;  // in the order of the file, a key as often as it stands there
  std::vector<BadEscape> bad_escapes;
};
// `text`: UTF-8; read_file() converts ISO-8859-1. The result is empty for a text above kTextBytesMax.
PropertiesText split_properties(std::string_view text);

// May a message repeat this key? It has the form of Kafka's; what stands in its place may as well be a piece of a
// password whose line was broken.
bool is_plain_key(std::string_view key);
// The same for a whole entry. In a line without a separator, the value may have become a part of the key.
bool has_plain_key(const Property& property);

// Reports bad escapes, a key that stands twice, and a file above the limits. Each key once, with its last value.
std::vector<Property> read_properties(const PropertiesText& properties, Problems& problems);

}  // namespace scenarios
