// The profiles of releases, computed from the newest one.
#include <algorithm>

#include "model/rules/changes.h"
#include "model/rules/gaps.h"
#include "model/rules/newest.h"

namespace model {
namespace {

// KRaft mode was called fit for production with 3.3 (KIP-833), and ZooKeeper mode went with 4.0.
constexpr std::string_view kFirstWithKraft = "3.3.0", kFirstWithoutZooKeeper = "4.0.0";

Profile newest() {
  Profile profile;
  profile.rules = newest_rules();
  profile.producer.metadata_recovery_strategy = profile.consumer.metadata_recovery_strategy =
      RecoveryStrategy::rebootstrap;
  profile.producer.linger = milliseconds(5);
  profile.quorum.eligible_leader_replicas_version = 1;
  return profile;
}

bool is_undone(const ReleaseChoice& choice, const Change& change) {
  if (!change.broken_since.empty() && choice.release < release_of(change.broken_since).value()) return false;
  if (!has(choice.release, change)) return true;
  if (change.gate == Gate::feature && choice.feature_level) {
    const Release level = *choice.feature_level;
    if (change.level.empty() ? !has(level, change) : level < release_of(change.level).value()) return true;
  }
  return std::find(choice.without.begin(), choice.without.end(), change.id) != choice.without.end();
}

void add_gaps(Rules& rules, const Change& change) {
  if (!change.guarantees.empty() && std::ranges::count(rules.known_gaps, change.guarantees, &KnownGap::invariant) == 0)
    rules.known_gaps.push_back({change.guarantees, change.id});
}

Profile named(const ReleaseChoice& choice, std::string name) {
  Profile profile = profile_of(choice);
  profile.version = profile.rules.name = std::move(name);
  return profile;
}

std::vector<Profile> of_minor_releases() {
  std::vector<Profile> all;
  for (const ReleaseLine& line : release_lines()) {
    all.push_back(named({release_of(line.name).value()}, std::string(line.name)));
  }
  return all;
}

std::vector<Profile> of_patch_releases() {
  std::vector<Profile> all;
  for (const Release& release : releases()) all.push_back(named({release}, text_of(release)));
  return all;
}

const Profile* find_in(std::span<const Profile> all, std::string_view version) {
  const auto found = std::find_if(all.begin(), all.end(), [&](const Profile& p) { return p.version == version; });
  return found == all.end() ? nullptr : &*found;
}

}  // namespace

Profile profile_of(const ReleaseChoice& choice) {
  Profile profile = newest();
  const std::span<const Change> all = changes();
  for (auto change = all.rbegin(); change != all.rend(); ++change) {
    if (!is_undone(choice, *change)) continue;
    const bool is_by_level = !is_undone({choice.release, std::nullopt, choice.without}, *change);
    (is_by_level && change->undo_by_level != nullptr ? change->undo_by_level : change->undo)(profile);
    add_gaps(profile.rules, *change);
  }
  const Release level = std::min(choice.feature_level.value_or(choice.release), choice.release);
  profile.rules.kraft.metadata_version = release_lines()[static_cast<std::size_t>(level.line)].metadata_version;
  profile.rules.absent_gaps = absent_gaps_of(profile.rules);
  profile.zookeeper = choice.release < release_of(kFirstWithoutZooKeeper).value();
  profile.kraft = choice.release >= release_of(kFirstWithKraft).value();
  profile.version = profile.rules.name = text_of(choice.release);
  return profile;
}

Undone undone_with(const Release& release, std::string_view id) {
  const auto without = [&](std::vector<std::string_view> ids) {
    Profile profile = profile_of({release, {}, std::move(ids)});
    profile.rules.known_gaps.clear();
    return profile;
  };
  Undone undone;
  const Profile whole = without({}), less = without({id});
  undone.has_effect = !(less == whole);
  bool is_later = false;
  for (const Change& change : changes()) {
    if (is_later && has(release, change) && !(without({change.id}) == whole) && without({id, change.id}) == less) {
      undone.too.push_back(change.id);
    }
    is_later = is_later || change.id == id;
  }
  return undone;
}

std::span<const Profile> profiles() {
  static const std::vector<Profile> kProfiles = of_minor_releases();
  return kProfiles;
}

const Profile* find_profile(std::string_view version) {
  if (const Profile* minor = find_in(profiles(), version)) return minor;
  static const std::vector<Profile> kPatches = of_patch_releases();
  return find_in(kPatches, version);
}

const Profile* nearest_profile(std::string_view version) {
  if (const Profile* known = find_profile(version)) return known;
  const std::optional<Release> release = nearest_release(version);
  return release ? find_profile(text_of(*release)) : nullptr;
}

const Change* find_change(std::string_view id) {
  const std::span<const Change> all = changes();
  const auto found = std::find_if(all.begin(), all.end(), [&](const Change& change) { return change.id == id; });
  return found == all.end() ? nullptr : &*found;
}

const Change* change_that_brought(std::string_view key) {
  for (const Change& change : changes()) {
    if (std::find(change.keys.begin(), change.keys.end(), key) != change.keys.end()) return &change;
  }
  return nullptr;
}

}  // namespace model
