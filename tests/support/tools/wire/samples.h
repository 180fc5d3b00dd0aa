// Loads the bytes that Kafka's Java classes wrote, and damages them.
#pragma once

#include <fstream>
#include <map>
#include <string>

#include "model/base/ensure.h"
#include "sim/kernel/dice.h"

// Returns the samples of a file in tests/tools/wire by their names.
inline std::map<std::string, std::string> wire_samples(const std::string& file_name) {
  std::map<std::string, std::string> samples;
  std::ifstream file("tests/tools/wire/" + file_name);
  for (std::string line; std::getline(file, line);) {
    if (line.starts_with('#')) continue;
    const std::size_t space = line.find(' ');
    std::string& bytes = samples[line.substr(0, space)];
    for (std::size_t i = space + 1; i < line.size(); i += 2) {
      bytes += static_cast<char>(std::stoi(line.substr(i, 2), nullptr, 16));
    }
  }
  ENSURE(!samples.empty());
  return samples;
}

// Replaces up to two bytes with up to five equal ones.
inline std::string with_damaged_bytes(std::string bytes, sim::Dice& dice) {
  const std::size_t position = dice.next() % bytes.size();
  const std::size_t removed = dice.next() % 3;
  const std::size_t added = dice.next() % 2 == 0 ? removed : dice.next() % 6;
  return bytes.replace(position, removed, added, static_cast<char>(dice.next()));
}
