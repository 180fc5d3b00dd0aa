#include "cli/kafka/kafka_search.h"

#include <fmt/format.h>
#include <sys/resource.h>

#include <algorithm>
#include <filesystem>

#include "cli/kafka/kafka_shrinking.h"
#include "cli/kafka/play_orders.h"
#include "cli/load.h"
#include "cli/output.h"
#include "cli/progress.h"
#include "kafka/search/worlds.h"
#include "reports/search/kafka_search.h"
#include "reports/search/search_report.h"
#include "reports/text/escape.h"
#include "reports/text/words.h"
#include "scenarios/json/file_hash.h"
#include "scenarios/json/json_edits.h"
#include "scenarios/write/writer.h"

namespace cli {
namespace {

constexpr ShrinkingBudget kBudgetOfFinding{.plays = 12, .switches = 800'000};

// A search must not resume after its classes were compiled again. The sum does not depend on the order of the files.
std::uint64_t hash_of_code(const std::filesystem::path& path, bool takes_classes) {
  std::error_code error;
  if (std::filesystem::is_directory(path, error)) {
    std::uint64_t sum = 0;
    for (const auto& entry : std::filesystem::recursive_directory_iterator(
             path, std::filesystem::directory_options::skip_permission_denied, error)) {
      const bool is_of_kafka =
          entry.path().extension() == ".jar" && entry.path().filename().string().starts_with("kafka");
      if (takes_classes ? entry.path().extension() == ".class" : is_of_kafka) sum += hash_of_code(entry, takes_classes);
    }
    return sum;
  }
  return std::filesystem::is_regular_file(path, error) ? scenarios::hash_of_file(path.string()) : 0;
}

void set_scenario(const scenarios::Value& scenario, sim::Discovery& found) {
  const bool is_of_application = found.cause == "application-passes";
  found.scenario = scenarios::file_text(
      scenario, is_of_application ? "The application fails" : "Kafka breaks " + found.cause,
      "A search of Kafka's code found this failure: " + found.sentence + ".", scenarios::FoundBy::search);
  found.file = scenarios::file_name_for(found.cause, found.scenario);
  const auto loaded =
      scenarios::load_scenario(found.file, found.scenario, {.mode = "", .version = "", .is_for_kafka = true});
  print_problems(loaded.errors);
  if (!loaded.value) return;  // the breach still counts, and its replay stays undecided
  found.mode = loaded.value->mode;
  found.cluster = reports::cluster_words(*loaded.value);
  found.faults = scenarios::fault_lines(*loaded.value);
  found.kafka.until_us = loaded.value->until.us;
}

void print_speed(std::int64_t episodes) {
  rusage players{};
  getrusage(RUSAGE_CHILDREN, &players);
  const std::int64_t seconds = std::max<std::int64_t>(players.ru_utime.tv_sec + players.ru_stime.tv_sec, 1);
  print_error(fmt::format("{} in {} s of CPU time, or {} per CPU minute\n", reports::counted(episodes, "episode"),
                          seconds, episodes * 60 / seconds));
}

bool fails_alike(const scenarios::SearchedPlay& play, const sim::Discovery& found) {
  return play.breach && play.breach->cause == found.cause && play.breach->kafka.exception == found.kafka.exception;
}

// A method that returns an exit code other than 0 ends the command.
class SearchOnKafka {
 public:
  SearchOnKafka(const PreparedSearch& prepared, const SearchFiles& files, sim::SearchRecord& record,
                sim::KafkaSearch& kafka)
      : prepared_(prepared), files_(files), record_(record), kafka_(kafka) {}

  int play_all() {
    const auto goes_on = [&] { return prepared_.search.finds_all || record_.discoveries.empty(); };
    std::int64_t started = record_.runs;
    bool is_written = true;
    const auto next = [&] {
      const std::int64_t number = number_after(started++);
      return goes_on() && number <= record_.budget ? std::optional(prepared_.plays.at(number)) : std::nullopt;
    };
    expect_plays(static_cast<std::uint64_t>(std::max<std::int64_t>(record_.budget / record_.shards - record_.runs, 0)));
    const int exit = play_orders(prepared_.player, prepared_.kafka, next, [&](const scenarios::SearchedPlay& play) {
      is_written = take(play) && files_.save_record();
      return is_written && goes_on();
    });
    expect_plays(0);
    return is_written ? exit : kUsage;
  }

  // An interruption leaves the finding as it was, so the same command shrinks it in the same way.
  int conclude(sim::Discovery& stored) {
    sim::Discovery found = stored;
    print_error(
        fmt::format("shrinking the scenario of play {}, with at most {} plays\n", found.run, kBudgetOfFinding.plays));
    if (const int exit = shrink(found); exit != kGood) return exit;
    if (found.kafka.replay.empty()) {
      const auto fails = [&](const scenarios::SearchedPlay& play) { return fails_alike(play, found); };
      if (const int exit = replay(prepared_.player, order_of(found), fails, found.kafka.replay); exit != kGood)
        return exit;
    }
    if (compare_with_release(found) == kInterrupted) return kInterrupted;
    stored = found;
    return files_.put_scenario(stored.file, stored.scenario) && files_.save_record() ? kGood : kUsage;
  }

 private:
  std::int64_t number_after(std::int64_t own_plays) const {
    return own_plays * record_.shards + prepared_.search.shard;
  }

  scenarios::PlayOrder order_of(const sim::Discovery& found) const {
    return {scenarios::tree_of_json(found.scenario), record_.invariant};
  }

  bool take(const scenarios::SearchedPlay& play) {
    const std::int64_t number = number_after(record_.runs);
    record_.blocks = ++record_.runs;
    record_.events += play.switches;
    record_.simulated_us += play.simulated_us;
    record_.unrelated_runs += play.has_other_breach ? 1 : 0;
    record_.coverage.add(play.coverage);
    kafka_.episodes += play.episodes;
    print_error(fmt::format("play {} of {}: {} in {} s of virtual time\n", number, record_.budget,
                            reports::counted(play.episodes, "episode"), (play.simulated_us + 999'999) / 1'000'000));
    if (play.breach) return take_breach(*play.breach, play.scenario, number);
    if (!play.known.empty()) {
      ++record_.known[play.known];
      return !save_aside("known/", play.known, "The play meets Kafka's documented bug " + play.known, play.scenario)
                  .empty();
    }
    if (play.cut_off.empty()) return true;
    const std::string path =
        save_aside("cut-off/", fmt::format("play-{}", number), "The play was cut off: " + play.cut_off, play.scenario);
    add_cut_off_plays(kafka_, {{number, play.cut_off, path}});
    return !path.empty();
  }

  bool take_breach(sim::Discovery found, const scenarios::Value& scenario, std::int64_t number) {
    found.run = number;
    found.times = 1;
    set_scenario(scenario, found);
    found.faults_before = std::ssize(found.faults);
    if (!files_.put_scenario(found.file, found.scenario)) return false;
    print_error(fmt::format("  {}\n  the whole play is saved as {}{}\n", reports::one_line(found.sentence),
                            files_.folder, found.file));
    add_discovery(record_, std::move(found));
    return true;
  }

  // Returns the file's path, or an empty text after an error.
  std::string save_aside(const std::string& subfolder, const std::string& name, const std::string& story,
                         const scenarios::Value& scenario) const {
    const std::string text = scenarios::file_text(scenario, name, story + ".", scenarios::FoundBy::search);
    std::string file = subfolder + scenarios::file_name_for(name, text);
    if (!files_.put_scenario(file, text)) return "";
    print_error(fmt::format("  {}\n  saved as {}{}\n", reports::one_line(story), files_.folder, file));
    return files_.folder + file;
  }

  int shrink(sim::Discovery& found) const {
    const auto take_if_alike = [&](const scenarios::SearchedPlay& play) {
      if (!play.breach || !fails_alike(play, found)) return false;
      found.sentence = play.breach->sentence;
      found.kafka.replay = "fails";
      set_scenario(play.scenario, found);
      return true;
    };
    return shrink_play(prepared_.player, prepared_.kafka, order_of(found), kBudgetOfFinding, take_if_alike).exit;
  }

  int replay(const Player& player, const scenarios::PlayOrder& order, const TakePlay& fails,
             std::string& verdict) const {
    verdict = "undecided";
    std::optional<scenarios::PlayOrder> only = script_of(order) ? std::optional(order) : std::nullopt;
    const auto next = [&] { return std::exchange(only, std::nullopt); };
    return play_orders(player, prepared_.kafka, next, [&](const scenarios::SearchedPlay& play) {
      if (play.cut_off.empty()) verdict = fails(play) ? "fails" : "passes";
      return true;
    });
  }

  // The finding still counts if the release cannot be fetched.
  int compare_with_release(sim::Discovery& found) const {
    Player unchanged = prepared_.player;
    if (unchanged.classpath.empty() && unchanged.kafka_home.empty()) return kGood;
    unchanged.classpath.clear();
    unchanged.kafka_home.clear();
    const auto fails = [](const scenarios::SearchedPlay& play) { return play.breach || !play.known.empty(); };
    return replay(unchanged, {order_of(found).scenario}, fails, found.kafka.unchanged);
  }

  const PreparedSearch& prepared_;
  const SearchFiles& files_;
  sim::SearchRecord& record_;
  sim::KafkaSearch& kafka_;
};

}  // namespace

std::optional<PreparedSearch> prepare_search(std::string_view command, const SearchArguments& search,
                                             const RehearseArguments& kafka, int& exit) {
  const std::optional<PlaySeries> plays = PlaySeries::of(search, exit);
  if (!plays) return std::nullopt;
  std::optional<Player> player = find_player(kafka.kafka_home, kafka.classpath, true);
  exit = sim::kMissingTool;
  if (!player) return std::nullopt;
  player->inspects = true;
  player->programs = search.run.programs;
  const scenarios::PlayOrder first = plays->at(1);
  const std::string script = script_of(first).value_or("");
  const PlayerRefusals refusals = check_scripts(*player, {script});
  exit = refusals.exit;
  if (exit != kGood) return std::nullopt;
  for (const std::string& reason : refusals.by_script.front()) {
    print_error(fmt::format("fencepost {}: error[not-playable]: {}\n", command, reports::one_line(reason)));
    exit = search.run.files.empty() || reason.starts_with("--") ? kUsage : kBadScenario;
  }
  if (exit != kGood) return std::nullopt;
  std::string subject = fmt::format("kafka {} {}{} {}", scenarios::kWorldGenerator, script, changes_of(search.run),
                                    hash_of_code(kafka.kafka_home, false));
  for (const std::string& entry : kafka.classpath) subject += fmt::format(" {}", hash_of_code(entry, true));
  subject += refusals.programs + search.run.programs.feed_json;
  const std::string& release = part_or_null(part_or_null(first.scenario, "cluster"), "version").text;
  return PreparedSearch{search, kafka, *plays, *player, release, subject};
}

int continue_on_kafka(const PreparedSearch& prepared, const SearchFiles& files, sim::SearchRecord& record) {
  if (!record.kafka) {
    record.kafka = {.release = prepared.release,
                    .kafka_home = prepared.kafka.kafka_home,
                    .classpath = prepared.kafka.classpath_text,
                    .client = prepared.player.programs.client,
                    .check = prepared.player.programs.check,
                    .upgrade_to = prepared.search.upgrade_to,
                    .service_options = service_words(prepared.player.programs)};
  }
  print_error("searching Kafka " + prepared.release + "; the first play of a build also prepares its classes\n");
  SearchOnKafka search(prepared, files, record, *record.kafka);
  const std::int64_t episodes_before = record.kafka->episodes;
  int exit = search.play_all();
  if (prepared.search.run.verbose) print_speed(record.kafka->episodes - episodes_before);
  for (sim::Discovery& found : record.discoveries) {
    if (exit == kGood && found.kafka.replay.empty()) exit = search.conclude(found);
  }
  if (exit == kInterrupted) print_error("fencepost find: the same command continues this search\n");
  return exit;
}

}  // namespace cli
