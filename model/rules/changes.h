// Kafka's history, as far as the model knows it: each change with the releases that brought it, and how things were
// before. The rules and defaults of a release are those of the newest one, with every later change undone, newest
// first. No other file compares versions.
#pragma once

#include <array>
#include <span>
#include <string_view>
#include <vector>

#include "model/rules/releases.h"
#include "model/rules/rules.h"

namespace model {

// What has to be upgraded before a change counts.
enum class Gate : std::uint8_t {
  binary,   // the brokers and controllers
  feature,  // and then the feature level: metadata.version, in ZooKeeper mode inter.broker.protocol.version
  client,   // the clients
};

struct Change {
  // {"3.7.2", "3.8.1", "3.9.0"}: a fix often lands in several branches. A release has it if its own branch has it by
  // then, or if the branch is newer than all of these. Empty ones are behind the others.
  std::array<std::string_view, 3> since;
  std::string_view id;    // "KAFKA-15665", "KIP-101"
  std::string_view what;  // what it brought, for an operator
  Modes modes = Modes::both;
  Gate gate = Gate::binary;
  void (*undo)(Profile&) = nullptr;
  std::span<const std::string_view> mends = {};  // invariants that Kafka could break before
  std::string_view guarantees = {};  // one of them that Kafka did not promise at all before; the others have gaps
  std::span<const std::string_view> keys = {};  // settings that came with it: "producer.delivery.timeout.ms"
  std::string_view level = {};  // Gate::feature: the feature level that turns it on, if that is older than `since`
  // Gate::feature: undoes the part that an older feature level turns off. Null: the level turns off the whole change.
  void (*undo_by_level)(Profile&) = nullptr;
  std::string_view broken_since = {};  // the release that brought the bug; older ones behave as with the fix
  bool has_scenario = true;            // scenarios/history/ID.json, which fails without the change
  bool is_check = false;               // it decides which settings a process starts with, and nothing in a run
};
// Oldest first. The profile of an older release undoes them in the opposite order.
std::span<const Change> changes();
const Change* find_change(std::string_view id);
bool has(const Release& release, const Change& change);

// A release with differences: what an operator has not upgraded yet, or wants to see without.
struct ReleaseChoice {
  Release release;
  std::optional<Release> feature_level = {};   // nullopt: that of the release
  std::vector<std::string_view> without = {};  // ids of changes that are undone all the same
};
Profile profile_of(const ReleaseChoice& choice);

// What undoing a change in a release does beyond the change itself.
struct Undone {
  bool has_effect = false;            // false: the release does not have it, or undoes it otherwise
  std::vector<std::string_view> too;  // later changes, which have no effect any more
};
Undone undone_with(const Release& release, std::string_view id);

// The change that brought a setting, by its name in `keys`; nullptr: it is older than all releases here.
const Change* change_that_brought(std::string_view key);

}  // namespace model
