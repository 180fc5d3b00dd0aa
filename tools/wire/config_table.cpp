#include "tools/wire/config_table.h"

#include <array>

namespace wire {
namespace {

#include "tools/wire/config_defaults.inc"

}  // namespace

std::span<const BrokerDefault> broker_defaults() { return kBrokerDefaults; }
std::span<const TopicKey> topic_keys() { return kTopicKeys; }

bool holds_in(const TopicKey& row, const model::Release& release) {
  return model::release_of(row.first).value().line <= release.line &&
         (row.last.empty() || release.line <= model::release_of(row.last).value().line);
}

const TopicKey* find_topic_key(std::string_view key, const model::Release& release) {
  for (const TopicKey& row : kTopicKeys) {
    if (row.key == key && holds_in(row, release)) return &row;
  }
  return nullptr;
}

}  // namespace wire
