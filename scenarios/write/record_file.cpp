#include "scenarios/write/record_file.h"

#include "scenarios/json/decode.h"
#include "scenarios/json/file_kind.h"
#include "scenarios/write/writer.h"

namespace scenarios {
namespace {

// After the first mistake it returns empty values and says no more.
struct RecordFields {
  const Value& object;
  Problems& problems;
  Value none{};

  const Value& get(const std::string& key, Value::Kind kind) const {
    const Value* value = object.find(key);
    if (value != nullptr && value->is(kind)) return *value;
    if (!problems.has_errors()) {
      problems.error("wrong-file", object.at, object.at.offset + 1,
                     "this is not a record of a search: \"" + key + "\" is missing or wrong",
                     "\"fencepost find --shard\" writes them");
    }
    return none;
  }
  bool has(const std::string& key) const { return object.find(key) != nullptr; }
  std::string text(const std::string& key) const { return get(key, Value::Kind::string).text; }
  bool flag(const std::string& key) const { return get(key, Value::Kind::boolean).boolean; }
  std::int64_t number(const std::string& key, std::int64_t least = 0, std::int64_t most = INT64_MAX / 16'384) const {
    const Value& value = get(key, Value::Kind::integer);
    return problems.has_errors() ? least
                                 : read_integer(value, "\"" + key + "\"", least, most, problems).value_or(least);
  }
  std::vector<std::string> texts(const std::string& key) const {
    std::vector<std::string> all;
    for (const Value& item : get(key, Value::Kind::array).items)
      all.push_back(read_text(item, "it", problems).value_or(""));
    return all;
  }
  std::vector<std::int64_t> shards(const std::string& key, std::int64_t count) const {
    std::vector<std::int64_t> all;
    for (const Value& item : get(key, Value::Kind::array).items) {
      all.push_back(
          read_integer(item, "the next shard", all.empty() ? 1 : all.back() + 1, count, problems).value_or(1));
    }
    return all;
  }
};

sim::Discovery read_discovery(const RecordFields& fields) {
  sim::Discovery found;
  found.cause = fields.text("cause");
  found.sentence = fields.text("sentence");
  found.broken = fields.texts("broken");
  found.faults = fields.texts("faults");
  if (fields.has("cluster")) found.cluster = fields.text("cluster");
  if (fields.has("mode")) found.mode = fields.text("mode");
  found.run = fields.number("run");
  found.times = fields.number("times");
  found.faults_before = fields.number("faults_before");
  found.is_unsafe = fields.flag("unsafe");
  if (fields.has("kafka")) {
    const RecordFields kafka{fields.get("kafka", Value::Kind::object), fields.problems};
    found.kafka = {kafka.number("episode"), kafka.number("until_us"), kafka.text("exception"), kafka.text("replay"),
                   kafka.text("unchanged")};
  }
  for (const std::string& line : fields.texts("lines")) found.scenario += line + "\n";
  found.file = file_name_for(found.cause, found.scenario);  // no file says where we write
  return found;
}

sim::KafkaSearch read_kafka_search(const RecordFields& fields) {
  sim::KafkaSearch search{fields.text("release"), fields.text("kafka_home"), fields.text("classpath"),
                          fields.number("episodes")};
  search.client = part_or_null(fields.object, "client").text;
  search.check = part_or_null(fields.object, "check").text;
  search.service_options = part_or_null(fields.object, "service_options").text;
  search.upgrade_to = part_or_null(fields.object, "upgrade_to").text;
  for (const Value& item : fields.get("cut_off", Value::Kind::array).items) {
    const RecordFields row{item, fields.problems};
    sim::add_cut_off_plays(search, {{row.number("play"), row.text("reason"), row.text("file")}});
  }
  return search;
}

void read_coverage(const RecordFields& fields, sim::SearchRecord& record) {
  const RecordFields checked{fields.get("checked", Value::Kind::object), fields.problems};
  record.invariant = fields.text("invariant");
  record.coverage.runs = checked.number("runs");
  record.coverage.losing_runs = checked.number("losing_runs");
  if (checked.has("suspended_runs")) record.coverage.suspended_runs = checked.number("suspended_runs");
  if (checked.has("undecided_runs")) record.coverage.undecided_runs = checked.number("undecided_runs");
  for (const Value& item : checked.get("invariants", Value::Kind::array).items) {
    const RecordFields row{item, fields.problems};
    sim::InvariantRuns& runs = record.coverage.invariants[row.text("name")];
    runs = {row.number("exercised"), row.number("suspended")};
    if (!row.has("gaps")) continue;
    for (const Value& entry : row.get("gaps", Value::Kind::array).items) {
      const RecordFields gap{entry, fields.problems};
      runs.gaps[gap.text("name")] = gap.number("runs");
    }
  }
  for (const Value& item : fields.get("known", Value::Kind::array).items) {
    const RecordFields row{item, fields.problems};
    record.known[row.text("cause")] = row.number("runs");
  }
}

}  // namespace

Result<sim::SearchRecord> read_search_record(std::string_view file_name, std::string_view text) {
  const Source source(file_name, text);
  Problems problems(source);
  sim::SearchRecord record;
  if (const std::optional<Value> root = parse_json_file(problems, {"campaign"})) {
    const RecordFields fields{*root, problems};
    record.campaign = fields.text("campaign");
    fields.number("version", 1, 1);
    record.goal = fields.text("goal");
    record.failures = fields.number("failures");
    record.budget = fields.number("budget");
    record.shards = fields.number("shards", 1, sim::kShardsMax);
    record.shards_seen = fields.shards("shards_seen", record.shards);
    record.shards_done = fields.shards("shards_done", record.shards);
    record.is_exhaustive = fields.flag("exhaustive");
    // Release 0.2.0 did not write these members.
    if (fields.has("random_clusters")) record.has_random_clusters = fields.flag("random_clusters");
    if (fields.has("generator")) record.generator = fields.number("generator");
    if (fields.has("schedules")) record.schedules = fields.number("schedules");
    if (fields.has("bounds")) record.bounds = fields.texts("bounds");
    if (fields.has("unrelated_runs")) record.unrelated_runs = fields.number("unrelated_runs");
    if (fields.has("checked")) read_coverage(fields, record);
    if (fields.has("kafka")) record.kafka = read_kafka_search({fields.get("kafka", Value::Kind::object), problems});
    if (fields.has("block_runs")) record.block_runs = fields.number("block_runs", 1, sim::kBlockRuns);
    if (fields.has("small_cluster")) record.small_cluster = fields.text("small_cluster");
    if (fields.has("unconfirmed_runs")) record.unconfirmed_runs = fields.number("unconfirmed_runs");
    record.blocks = fields.number("blocks");
    record.runs = fields.number("runs");
    record.events = fields.number("events");
    record.simulated_us = fields.number("simulated_us", 0, INT64_MAX);
    for (const Value& item : fields.get("causes", Value::Kind::array).items)
      sim::add_discovery(record, read_discovery({item, problems}));
  }
  return problems.finish(std::move(record));
}

}  // namespace scenarios
