// Tells binary files apart, such as jars. The definition is in text_file.cpp, because only that file reads files.
#pragma once

#include <cstdint>
#include <string>

namespace scenarios {

// Depends only on the bytes. A file that cannot be read has the hash of an empty one.
std::uint64_t hash_of_file(const std::string& path);

}  // namespace scenarios
