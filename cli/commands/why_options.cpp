#include "cli/commands/why_options.h"

#include <algorithm>
#include <filesystem>

#include "cli/kafka/kafka_options.h"
#include "cli/known_words.h"
#include "kafka/verdict/kafka_findings.h"

namespace cli {
namespace {

const std::vector<std::string>& why_formats() {
  static const std::vector<std::string> kWords{"text", "mermaid", "dot", "json"};
  return kWords;
}

}  // namespace

void add_why_options(Options& options, WhyArguments& why) {
  why.run.replays = true;
  add_one_run(options, why.run);
  options.add({"EVENT", &why.event, "", "what to explain: an event number, a fact, an invariant or a state"}).choices =
      event_names();
  add_format(options, why_formats(), "text for people, mermaid or dot for a diagram, json for programs");
  options.add({"--no-remedies", &why.has_no_remedies, "", "do not try what helps"});
  add_jobs(options, "try remedies on N threads (default: one per core)");
  options.add({"--verbose,-v", &why.run.verbose, "", "list all remedies, and the changes that did not help"});
  add_quiet(options, why.run);
  add_colour(options);
  add_expectations(options, why.run);
  add_invariants(options, why.run);
  add_budget(options, why.run);
  add_on_kafka(options, why.run, why.kafka, "explain a play of Kafka's own code");
  options.add({"--out", &why.kafka.out, "DIR", "make the folder of the play here (default rehearsals)", FileKind::any});
}

Wrong read_why(const Texts& texts, WhyArguments& why) {
  if (auto wrong = read_plays_folder(why.run, why.kafka)) return wrong;
  if (why.run.is_on_kafka && texts.format != "text")
    return "--on-kafka prints only text; \"fencepost run --on-kafka\" has --format json";
  if (auto wrong = read_runs(texts, why.run)) return wrong;
  // Without a scenario, the parser has taken the event for a file.
  std::vector<std::string>& names = why.run.files.empty() && why.run.from.size() > 1 ? why.run.from : why.run.files;
  const std::string last = names.empty() ? "-" : names.back();
  std::error_code error;
  const bool is_file = last == "-" || last.ends_with(".json") || std::filesystem::exists(last, error);
  const bool names_invariant = why.run.is_on_kafka && scenarios::invariant_named(last).has_value();
  if (why.event.empty() && !is_file &&
      (why.run.describes_scenario() || names_invariant || std::ranges::contains(event_names(), last))) {
    why.event = last;
    names.pop_back();
  }
  if (auto wrong = read_on_kafka(why.run, why.kafka)) return wrong;
  if (auto wrong = choose_scenario(why.run)) return wrong;
  why.kafka.run = why.run;
  why.format = texts.format;
  return choose("--format", why.format, why_formats());
}

std::string episode_name_of(std::string event) {
  return event.starts_with("record_") ? event.replace(0, event.find('_'), "records") : event;
}

}  // namespace cli
