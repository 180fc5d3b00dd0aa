// The library's scenarios in teaching order, each with a variation to try.
#pragma once

#include <span>
#include <string_view>

namespace reports {

struct LibraryEntry {
  std::string_view name;
  std::string_view options;  // of `run`; they must make the scenario fail
  std::string_view effect;   // what happens with these options
};

struct LibraryChapter {
  std::string_view title;
  std::span<const LibraryEntry> entries;
  std::string_view about = {};
};

std::span<const LibraryChapter> library_chapters();

}  // namespace reports
