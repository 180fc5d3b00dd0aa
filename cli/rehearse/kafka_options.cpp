#include "cli/rehearse/kafka_options.h"

#include <filesystem>

#include "cli/rehearse/folders.h"
#include "scenarios/plan/release.h"

namespace cli {
namespace {

// The prediction needs the version of the Kafka in --kafka-home. The player reports a folder without a Kafka.
Wrong read_kafka_home(RehearseArguments& rehearse) {
  const std::string release = rehearse.kafka_home.empty() ? "" : release_in(rehearse.kafka_home);
  if (release.empty()) return std::nullopt;
  std::string& version = rehearse.run.version;
  if (scenarios::is_known_version(release)) {
    const bool fits = version.empty() || (release + ".").starts_with(version + ".");
    if (!fits)
      return "--kafka-home has Kafka " + release + ", not " + version +
             (rehearse.is_test ? "" : "; --model-version names other rules to judge by");
    version = release;
    return std::nullopt;
  }
  // A test needs the model only to read the scenario.
  if (rehearse.is_test && version.empty()) version = scenarios::known_versions().back();
  if (rehearse.model_version.empty()) rehearse.model_version = version;
  if (version.empty()) version = rehearse.model_version;
  if (!version.empty()) return std::nullopt;
  return "--kafka-home has Kafka " + release +
         ", for which the model has no rules; name the nearest version with --model-version";
}

Wrong read_classpath(RehearseArguments& rehearse) {
  const std::string& text = rehearse.classpath_text;
  for (std::size_t from = 0; from < text.size();) {
    const std::string entry = text.substr(from, text.find(':', from) - from);
    from += entry.size() + 1;
    std::error_code error;
    if (!std::filesystem::exists(entry, error))
      return "--classpath: \"" + entry + "\" does not exist; name each jar or folder of classes, joined by ':'";
    rehearse.classpath.push_back(entry);
  }
  return std::nullopt;
}

}  // namespace

void add_kafka_options(Options& options, RehearseArguments& rehearse) {
  options.add({"--kafka-home", &rehearse.kafka_home, "DIR",
               "run the Kafka in this folder: a download or your own build", FileKind::any});
  options.add({"--classpath", &rehearse.classpath_text, "PATH",
               "put these folders or jars, joined by ':', before Kafka's jars", FileKind::any});
}

Wrong read_kafka_options(RehearseArguments& rehearse) {
  if (auto wrong = read_kafka_home(rehearse)) return wrong;
  if (!rehearse.run.without.empty()) return "Kafka's own code cannot undo a change; use an older --kafka-version";
  return read_classpath(rehearse);
}

}  // namespace cli
