#include "scenarios/plan/file_clients.h"

#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include "model/base/small_vec.h"
#include "scenarios/json/json_edits.h"
#include "scenarios/plan/client_spelling.h"
#include "scenarios/plan/ignored_settings.h"
#include "sim/kernel/number_words.h"

namespace scenarios {
namespace {

// Nobody expects a simulation of failures to use a key with one of these parts.
constexpr auto kRoutineKeyParts = std::to_array<std::string_view>(
    {kBootstrapServers, "client.id", "confluent.", "metric", "sasl.", "security.", "serializer", "ssl."});

std::string note_on_unused_keys(const Value& root) {
  std::set<std::string> keys;
  for (const FileSetting& setting : file_settings_of(root)) {
    const auto is_part = [&](std::string_view part) { return setting.key.find(part) != std::string::npos; };
    const bool is_real = is_key_of(KeyOwner::producer, setting.key) || is_key_of(KeyOwner::consumer, setting.key) ||
                         std::ranges::binary_search(librdkafka_keys(), setting.key);
    if (setting.is_of_clients() && is_real && !model::has_any(kRoutineKeyParts, is_part)) keys.insert(setting.key);
  }
  return keys.empty() ? "" : "the run does not use the clients' " + sim::listed({keys.begin(), keys.end()});
}

}  // namespace

bool is_of_files(const Value& client, const std::vector<std::string>& files) {
  return files.empty() || std::ranges::contains(files, part_or_null(client, kClientFile).text);
}

std::vector<std::string> notes_on_client_files(const Value& root, bool is_for_kafka) {
  using FileUsers = std::pair<std::string, std::vector<std::string>>;
  std::vector<FileUsers> files;
  bool has_consumer = false;
  for (const Value& client : part_or_null(root, "clients").items) {
    const Value *file = client.find(kClientFile), *consumer = client.find("consumer");
    if (file == nullptr) continue;
    has_consumer = has_consumer || consumer != nullptr;
    auto known = std::ranges::find(files, file->text, &FileUsers::first);
    if (known == files.end()) known = files.insert(known, {file->text, {}});
    known->second.push_back(consumer != nullptr ? consumer->text : part_or_null(client, "producer").text);
  }
  if (files.empty()) return {};
  std::vector<std::string> notes, parts;
  parts.reserve(files.size());
  for (const auto& [file, names] : files)
    parts.push_back(sim::first_few(names, "clients") + (names.size() == 1 ? " is " : " are ") + file);
  // A single producer's file leaves no doubt.
  if (files.size() > 1 || has_consumer) notes.push_back(sim::joined(parts, "; "));
  // A play names the settings that it leaves out.
  if (std::string unused = note_on_unused_keys(root); !unused.empty() && !is_for_kafka)
    notes.push_back(std::move(unused));
  return notes;
}

}  // namespace scenarios
