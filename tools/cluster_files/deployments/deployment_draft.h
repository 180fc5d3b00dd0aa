// The deployment that is being read, with what the readers of Compose files and of Strimzi resources share.
#pragma once

#include <cstddef>
#include <deque>
#include <initializer_list>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "scenarios/json/json_value.h"
#include "scenarios/plan/ignored_settings.h"
#include "tools/cluster_files/deployments/deployment.h"

namespace scenarios {

// A range of bytes in one of the files.
struct YamlPlace {
  std::size_t file = 0, begin = 0, end = 0;
};
YamlPlace place_of_value(std::size_t file, const Value& value);

struct YamlDocument {
  std::size_t file = 0;
  const Value* root = nullptr;
};

// Keeps only the first error, because later errors usually follow from it. No problem has a source line. The files
// must outlive the draft.
class DeploymentDraft {
 public:
  explicit DeploymentDraft(std::span<const ClusterFile> files);

  const Source& source(std::size_t file) const { return sources_[file]; }
  bool has_failed() const { return !result_.errors.empty(); }
  void fail(Problem problem);
  void fail(const YamlPlace& at, std::string_view code, std::string message, std::string hint);
  void warn(const YamlPlace& at, std::string_view code, std::string message, std::string hint);
  void assume(std::string sentence);  // a repeated sentence is kept once
  // These also note what the assumption is about. An unknown setting may be the broker's rack.
  void assume_placement(std::string sentence);
  void assume_settings(std::string sentence);
  void doubt(Doubt about, std::string sentence);  // an assumption that may hide a weakness
  void hide_settings() { deployment_.hides_settings = true; }
  void guess_rack(std::int32_t broker, bool is_spread);
  // Returns a file that the given one refers to, or nullopt if it cannot be read.
  std::optional<std::string> read_beside(std::size_t file, const std::string& path) const;
  bool is_ignored(std::string_view name) const {
    return files_[0].is_ignored && files_[0].is_ignored(std::string(name));
  }

  // Counts one copied value of that size. `extends` and replicas multiply a small file, so their total is limited.
  // Returns false if the draft has failed.
  bool count_copy(const YamlPlace& at, std::size_t bytes);
  // Fails if the deployment would have more processes than a scenario can hold.
  bool has_room_for(const YamlPlace& at, std::size_t processes);
  void add_process(const YamlPlace& at, DeployedProcess process);
  void add_source(SettingSource source, const std::string& topic = {}) {
    deployment_.sources.emplace_back(std::move(source)).topic = topic;
  }
  // Fails on an invalid name. Of two topics with one name, the first is kept, and a difference is a doubt.
  void add_topic(DeployedTopic topic);
  void add_host(const std::string& host, const std::string& service) { deployment_.host_names.emplace(host, service); }
  void add_other_setting(const std::string& key, std::string_view value = kUnsavedValue) {
    deployment_.other_settings[key] = value;
  }
  // `number` is Kafka's version. An unknown patch release counts as its minor release. If several versions are given,
  // the oldest is used.
  void add_version(std::string_view number);

  Result<Deployment> finish();

 private:
  Problem problem_at(const YamlPlace& at, std::string_view code, std::string message, std::string hint) const;

  std::span<const ClusterFile> files_;
  std::deque<Source> sources_;
  Deployment deployment_;
  Result<Deployment> result_;
  std::map<std::string, std::size_t> topic_places_;  // in the deployment's topics
  std::set<std::string> assumed_, versions_;
  std::size_t copied_bytes_ = 0;
};

// Images and plugins have many settings of their own, which must not cause warnings. An unknown key is therefore kept
// only if it looks like a misspelt replication setting. The reader of the properties then warns about it.
bool is_worth_keeping(std::string_view key);

const Property* find_property(const std::vector<Property>& properties, std::string_view key);
// Sets a property that the file only implies, and replaces an earlier value.
void imply_property(std::vector<Property>& properties, std::string_view key, std::string value, const YamlPlace& at);

// Returns the parts between any of the separators, trimmed and without empty parts.
std::vector<std::string_view> split_at_any(std::string_view text, std::string_view separators);
bool contains_any(std::string_view text, std::initializer_list<std::string_view> parts);
// Returns a name from a file in a form that is safe to print: short, and without control characters.
std::string shown_name(std::string_view name);
// "a, b, c and 4 more"
std::string shown_names(const std::set<std::string>& names);

}  // namespace scenarios
