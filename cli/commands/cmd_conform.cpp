#include <thread>

#include <filesystem>

#include "cli/arguments/shared_options.h"
#include "cli/commands/commands.h"
#include "cli/commands/searching.h"
#include "cli/output.h"
#include "cli/paths.h"
#include "model/rules/defect.h"
#include "reports/conform/conform.h"
#include "scenarios/json/json_value.h"
#include "scenarios/json/source.h"
#include "scenarios/loader.h"
#include "scenarios/recording/recordings.h"
#include "scenarios/write/replay_writer.h"
#include "scenarios/write/writer.h"
#include "sim/kernel/progress.h"
#include "sim/replay/conform.h"

namespace cli {
namespace {

struct ConformArguments {
  std::vector<std::string> files;
  std::optional<std::uint64_t> seed;  // print this seed's run instead of the best one's
  std::string out;                    // write that run as a scenario; empty: no
  std::string version;                // whose rules the replay takes; empty: the recorded one
  std::string seeds_text;
  int seeds = 200;
  int jobs = 0;  // 0: as many as there are cores
  std::vector<std::string> defects;
  Format format = Format::text;
  Colour colour = Colour::automatic;
};

void complain(const std::string& text) { print_error(text + "\n"); }

// Empty, with everything that is wrong on standard error, unless all files are good.
std::vector<sim::Recording> load_all(const std::vector<std::string>& files, const std::string& version) {
  std::vector<sim::Recording> recordings;
  bool is_good = true;
  for (const std::string& path : files) {
    const auto text = scenarios::read_file(path, scenarios::kTextBytesMax);
    if (!text.ok()) {
      scenarios::Problem problem = text.errors.front();
      std::error_code error;
      if (std::filesystem::is_directory(path, error)) {
        problem.message = "this is a folder without a recording (*.json)";
        problem.hint.clear();
      }
      complain(scenarios::text_of(problem));
      is_good = false;
      continue;
    }
    scenarios::Result<sim::Recording> loaded = scenarios::load_recording(path, *text.value, version);
    for (const scenarios::Problem& problem : loaded.errors) complain(scenarios::text_of(problem));
    for (const scenarios::Problem& problem : loaded.warnings) complain(scenarios::text_of(problem));
    if (loaded.ok()) {
      recordings.push_back(std::move(*loaded.value));
    } else {
      is_good = false;
    }
  }
  if (!is_good) recordings.clear();
  return recordings;
}

// A folder stands for every recording below it. One without any is left to the reader, which refuses it.
std::vector<std::string> files_below(const std::vector<std::string>& paths) {
  std::vector<std::string> files;
  for (const std::string& path : paths) {
    const Found found = find_scenarios({path});
    const std::vector<std::string>& below = found.files;
    if (below.empty()) files.push_back(path);
    files.insert(files.end(), below.begin(), below.end());
  }
  return files;
}

bool plant(const std::vector<std::string>& defects, std::vector<sim::Recording>& recordings) {
  for (const std::string& name : defects) {
    const model::Defect* defect = model::find_defect(name);
    if (defect == nullptr) {
      complain("fencepost: \"" + name + "\" is not a defect; `fencepost describe defects` lists them");
      return false;
    }
    for (sim::Recording& recording : recordings) {
      if (recording.not_supported.empty()) sim::plant(*defect, recording.setup);
    }
  }
  return true;
}

sim::ConformOptions options_of(const ConformArguments& arguments) {
  sim::ConformOptions options;
  options.seeds = static_cast<std::uint64_t>(arguments.seeds);
  options.jobs = arguments.jobs > 0 ? arguments.jobs : static_cast<int>(std::thread::hardware_concurrency());
  options.shown = arguments.seed;
  return options;
}

// False: it is not written, and standard error says why.
bool write_replay(const std::string& path, const sim::RecordingSetup& setup, const sim::Conformance& found) {
  if (!found.has_run) {
    complain("fencepost conform: there is no run to write: " + found.reason);
    return false;
  }
  const std::string text = scenarios::file_text(
      scenarios::scenario_of_replay(sim::plan_of_replay(setup, found.simulated), setup.scenario), setup.name,
      "This run replays the faults of a recorded cluster. Its processes start as they did in the recording.");
  if (const auto read = scenarios::load_scenario(path, text); !read.ok()) {
    complain("fencepost conform: no scenario can hold this run: " + scenarios::sentences_of(read.errors));
    return false;
  }
  if (!put_named_scenario("conform", path, text)) return false;
  print_error("wrote " + path + "\n");
  return true;
}

CommandResult conform_command(const ConformArguments& arguments) {
  if (arguments.files.empty() || arguments.seeds < 1) {
    complain(arguments.files.empty() ? "fencepost conform: which recordings?" : "fencepost conform: at least one seed");
    return kUsage;
  }
  std::vector<sim::Recording> recordings = load_all(files_below(arguments.files), arguments.version);
  if (recordings.empty()) return kBadScenario;
  if (!arguments.out.empty() && (recordings.size() > 1 || arguments.out == "-")) {
    complain("fencepost conform: --out writes the run of one recording to a file");
    return kUsage;
  }
  if (!plant(arguments.defects, recordings)) return kUsage;

  const sim::ConformOptions options = options_of(arguments);
  std::vector<sim::Conformance> found;
  sim::expect_runs(options.seeds * recordings.size());
  for (const sim::Recording& recording : recordings) {
    found.push_back(sim::conform(recording, options));
    sim::count_runs(options.seeds);
  }
  std::vector<reports::ConformedRecording> rows;
  std::vector<sim::Check> checks;
  for (std::size_t i = 0; i < found.size(); ++i) {
    rows.push_back({&recordings[i], &found[i]});
    if (found[i].status == sim::ConformStatus::not_supported) continue;
    checks.push_back(sim::decided_check("the model reproduces the recording",
                                        found[i].status == sim::ConformStatus::reproduced,
                                        sim::Verdict::safety_violated));
  }
  const std::string text = arguments.format == Format::json
                               ? reports::json_of_conformance(rows)
                               : reports::text_of_conformance(rows, is_coloured(arguments.colour));
  if (!print(text)) return kUsage;
  if (!arguments.out.empty() && !write_replay(arguments.out, recordings.front().setup, found.front())) return kUsage;
  return checks;
}

constexpr const char* kConformHelp = R"(
Replays the faults of a recorded real cluster in the model with many seeds, and compares each run
with what the cluster did. docs/evidence/validation.md says when a recording is reproduced. With
--out, the command writes the displayed run as a scenario for why, step and report.

The command also says whether the outcome agrees, whatever its timing: lost, duplicated and
reordered records, the sequence of leaders and ISRs, and long silences. That sets no exit code.

Example:
  fencepost conform tests/recordings/z02-controller-pause.json)";

void add_conform_options(Options& options, ConformArguments& conform) {
  options.add({"RECORDING", &conform.files, "...", "recordings, or folders with recordings", FileKind::recording})
      .is_required = true;
  options.add({"--seed", &options.texts.seed, "N", "show the run of this seed instead of the closest run"});
  options.add({"--seeds", &conform.seeds_text, "N", "try N seeds (default 200)"});
  add_jobs(options, kSearchJobsAbout);
  options.add({"--out,-o", &conform.out, "FILE", "write the displayed run as a scenario", FileKind::any});
  add_version(options, "--kafka-version", conform.version, "replay with the rules of this Kafka version");
  add_defect(options, conform.defects);
  add_format(options);
  add_colour(options);
}

Wrong read_conform(const Texts& texts, ConformArguments& conform) {
  if (auto wrong = read_seed(texts, conform.seed)) return wrong;
  if (auto wrong = read_count("--seeds", conform.seeds_text, 1, 1'000'000, conform.seeds)) return wrong;
  if (auto wrong = read_count("--jobs", texts.jobs, 0, kJobsMax, conform.jobs)) return wrong;
  if (auto wrong = read_version("--kafka-version", conform.version)) return wrong;
  if (auto wrong = read_format(texts, formats(), conform.format)) return wrong;
  return read_colour(texts, conform.colour);
}

}  // namespace

constexpr Command kConformCommand = make_command<ConformArguments, add_conform_options, read_conform, conform_command>(
    {"conform", Task::check_the_model, "compare the model with recordings of a real cluster", kConformHelp});

}  // namespace cli
