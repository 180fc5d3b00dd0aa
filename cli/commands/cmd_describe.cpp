#include "cli/commands/commands.h"
#include "cli/describe_topics.h"
#include "cli/output.h"
#include "reports/describe/tables.h"
#include "reports/text/escape.h"
#include "scenarios/json/suggest.h"
#include "scenarios/plan/release.h"

namespace cli {
namespace {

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

}  // namespace

int describe_command(const DescribeArguments& arguments) {
  constexpr DescribeTopic kTopicsThemselves{"topics", "", topics_table};
  const DescribeTopic* topic = arguments.topic.empty() ? &kTopicsThemselves : find_topic(arguments.topic);
  if (topic == nullptr) {
    std::vector<std::string_view> names;
    for (const DescribeTopic& known : describe_topics()) names.push_back(known.name);
    print_error("fencepost describe: \"" + reports::one_line(arguments.topic) + "\" is no topic; " +
                scenarios::did_you_mean_or_list(arguments.topic, names, "topics") + "\n");
    return kUsage;
  }
  const reports::Upgrade upgrade{scenarios::kafka_version_of(arguments.from),
                                 scenarios::kafka_version_of(arguments.to)};
  if (topic->upgrade_json != nullptr && arguments.format == Format::json) {
    return print(topic->upgrade_json(upgrade)) ? kGood : kInternal;
  }
  if (topic->upgrade == nullptr && !(arguments.from.empty() && arguments.to.empty())) {
    print_error("fencepost describe: --from and --to are about releases of Kafka: \"fencepost describe history\"\n");
    return kUsage;
  }
  const reports::Table table = topic->upgrade != nullptr ? topic->upgrade(upgrade) : topic->table();
  if (arguments.format != Format::json) return print(reports::text_of_table(table, columns())) ? kGood : kInternal;
  return print(topic->json != nullptr ? topic->json() : reports::json_of_table(table)) ? kGood : kInternal;
}

}  // namespace cli
