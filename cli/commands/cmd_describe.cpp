#include "cli/arguments/shared_options.h"
#include "cli/commands/commands.h"
#include "cli/describe_topics.h"
#include "cli/output.h"
#include "reports/describe/tables.h"
#include "reports/text/escape.h"
#include "reports/text/words.h"
#include "scenarios/plan/release.h"

namespace cli {
namespace {

struct DescribeArguments {
  std::string topic;  // of describe_topics(), or a name in one of them; empty: list of topics
  std::string name;
  std::string from, to;  // of history: releases of Kafka; empty: the oldest, the newest
  Format format = Format::text;
};

reports::Table topics_table() {
  reports::Table table{"topics", "Topics of \"fencepost describe TOPIC\":", {}};
  for (const DescribeTopic& topic : describe_topics())
    table.rows.push_back({std::string(topic.name), std::string(topic.what), ""});
  return table;
}

const DescribeTopic* find_topic(std::string_view name) {
  for (const DescribeTopic& topic : describe_topics()) {
    if (topic.name == name) return &topic;
  }
  return nullptr;
}

int describe_name(const std::string& name, const DescribeTopic* topic, Format format) {
  const reports::Table table = entries_about(name, topic);
  if (!table.rows.empty())
    return print(format == Format::json ? reports::json_of_table(table) : reports::text_of_table(table, columns()))
               ? kGood
               : kUsage;
  const std::string nearest = nearest_entry(name);
  print_error("fencepost describe: \"" + reports::one_line(name) + "\" is " +
              (topic == nullptr ? "no topic or known name" : "not among the " + std::string(topic->name)) + "; " +
              (nearest.empty() ? "topics: " + reports::joined(describe_topic_names(), ", ") : nearest) + "\n");
  return kUsage;
}

int describe_command(const DescribeArguments& arguments) {
  constexpr DescribeTopic kTopicsThemselves{"topics", "", topics_table};
  const DescribeTopic* topic = arguments.topic.empty() ? &kTopicsThemselves : find_topic(arguments.topic);
  if (!arguments.name.empty() && topic != nullptr) return describe_name(arguments.name, topic, arguments.format);
  if (topic == nullptr)
    return describe_name(arguments.topic + (arguments.name.empty() ? "" : " " + arguments.name), nullptr,
                         arguments.format);
  const reports::Upgrade upgrade{scenarios::kafka_version_of(arguments.from),
                                 scenarios::kafka_version_of(arguments.to)};
  if (topic->upgrade_json != nullptr && arguments.format == Format::json) {
    return print(topic->upgrade_json(upgrade)) ? kGood : kUsage;
  }
  if (topic->upgrade == nullptr && !(arguments.from.empty() && arguments.to.empty())) {
    print_error("fencepost describe: --from and --to are about releases of Kafka: \"fencepost describe history\"\n");
    return kUsage;
  }
  const reports::Table table = topic->upgrade != nullptr ? topic->upgrade(upgrade) : topic->table();
  if (arguments.format != Format::json) return print(reports::text_of_table(table, columns())) ? kGood : kUsage;
  return print(topic->json != nullptr ? topic->json() : reports::json_of_table(table)) ? kGood : kUsage;
}

constexpr const char* kDescribeHelp = R"(
Prints one of the program's reference tables. For example, "fidelity" lists where the model differs
from a real cluster. Without a topic, the command lists the topics. In place of a topic, it takes
any name that a result prints, such as a fault, a setting, an error, an invariant or a gap.

Examples:
  fencepost describe crash
  fencepost describe NOT_ENOUGH_REPLICAS
  fencepost describe fidelity
  fencepost describe settings --format json)";

void add_describe_options(Options& options, DescribeArguments& describe) {
  options.add({"TOPIC", &describe.topic, "", "a table, such as faults or settings, or a name in any table"}).choices =
      describe_topic_names();
  options.add({"NAME", &describe.name, "", "show only this entry of the table"});
  add_version(options, "--from", describe.from, "history: show only the changes after this version");
  add_version(options, "--to", describe.to, "history: show only the changes up to this version");
  add_format(options);
  add_colour(options);
}

Wrong read_describe(const Texts& texts, DescribeArguments& describe) {
  Colour ignored{};
  if (auto wrong = read_colour(texts, ignored)) return wrong;
  if (auto wrong = read_version("--from", describe.from)) return wrong;
  if (auto wrong = read_version("--to", describe.to)) return wrong;
  return read_format(texts, formats(), describe.format);
}

}  // namespace

constexpr Command kDescribeCommand =
    make_command<DescribeArguments, add_describe_options, read_describe, describe_command>(
        {"describe", Task::learn, "show reference tables: facts, faults, settings, invariants and more",
         kDescribeHelp});

}  // namespace cli
