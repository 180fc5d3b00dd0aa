// Tells binary files apart, such as jars. The definition is in text_file.cpp, because only that file reads files.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace scenarios {

// Depends only on the bytes. A file that cannot be read has the hash of an empty one.
std::uint64_t hash_of_file(const std::string& path);
// Returns the hash that a file with these bytes has.
std::uint64_t hash_of_bytes(std::string_view bytes);

}  // namespace scenarios
