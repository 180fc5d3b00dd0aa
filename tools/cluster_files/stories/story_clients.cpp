#include "tools/cluster_files/stories/story_clients.h"

#include <algorithm>
#include <utility>

#include "model/base/small_vec.h"
#include "scenarios/json/json_edits.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/plan/file_clients.h"
#include "scenarios/write/writer.h"
#include "tools/cluster_files/readers/text_lines.h"

namespace scenarios {
namespace {

void write_file_client(const FileClient& client, Value& entry) {
  member_in(entry, kClientFile) = string_value(client.file);
  if (client.library == model::Library::librdkafka) member_in(entry, "library") = string_value("librdkafka");
  for (const auto& [key, json] : client.config) member_in(member_in(entry, "config"), key) = tree_of_json(json);
}

Value producer_entry(const FileClient& client, Value entry, std::size_t number, std::ptrdiff_t producers) {
  member_in(entry, "producer") = string_value("p" + std::to_string(number));
  if (!client.acks) erase_member(entry, "acks");
  if (client.acks && client.has_weak_acks) member_in(entry, "acks") = integer_value(static_cast<int>(*client.acks));
  // The producers share a rate in bytes, because the story's times rely on the load of the network.
  std::string& rate = member_in(entry, "rate").text;
  if (producers > 1 && rate.ends_with("MB/s"))
    rate = std::to_string(std::max<std::int64_t>(std::stoll(rate) * 1'000 / producers, 1)) + "kB/s";
  write_file_client(client, entry);
  return entry;
}

// Most applications that do not name their group in the file name it in their code.
Value consumer_entry(const FileClient& client, const Value& topic, const std::string& name) {
  Value entry = tree_of_json("{}");
  member_in(entry, "consumer") = string_value(name);
  member_in(entry, "topic") = topic;
  member_in(entry, "subscribe") = tree_of_json("true");
  write_file_client(client, entry);
  Value& config = member_in(entry, "config");
  if (config.find("group.id") == nullptr) member_in(config, "group.id") = string_value(name);
  if (const Value* instance = config.find("group.instance.id"); instance != nullptr && instance->text.empty())
    member_in(config, "group.instance.id") = string_value(name);
  return entry;
}

}  // namespace

void use_clients(const std::vector<FileClient>& clients, ClusterStory& story) {
  constexpr std::size_t kIndent = 4;
  const Value first = tree_of_json(story.clients.front());
  const std::ptrdiff_t producers = std::ranges::count(clients, KeyOwner::producer, &FileClient::role);
  const bool keeps_own = producers == 0 || part_or_null(first, "acks").text != "all";
  std::vector<std::string> entries;
  std::size_t number = keeps_own ? story.clients.size() : 0;
  for (const std::string& own : story.clients) {
    for (const FileClient& client : clients) {
      if (client.role == KeyOwner::producer)
        entries.push_back(json_text_of(producer_entry(client, tree_of_json(own), ++number, producers), kIndent));
    }
  }
  if (keeps_own) entries.insert(entries.end(), story.clients.begin(), story.clients.end());
  std::size_t consumers = 0;
  for (const FileClient& client : clients) {
    if (client.role != KeyOwner::consumer) continue;
    const Value entry = consumer_entry(client, part_or_null(first, "topic"), consumer_name(consumers++));
    entries.push_back(json_text_of(entry, kIndent));
  }
  story.clients = std::move(entries);
  if (std::ranges::none_of(clients, &FileClient::has_weak_acks)) return;
  std::erase_if(story.expectations, [](const std::string& row) {
    return has_text(row, "\"record_lost\"") || has_text(row, "\"records_acknowledged\"");
  });
}

std::string consumer_name(std::size_t index) {
  constexpr std::size_t kLetters = 26;
  std::string letters;
  for (; index > 0; index /= kLetters) letters.insert(letters.begin(), static_cast<char>('a' + index % kLetters));
  return letters.empty() ? "app" : "app-" + letters;
}

}  // namespace scenarios
