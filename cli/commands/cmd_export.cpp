#include <cerrno>
#include <cstdio>
#include <cstring>

#include "cli/arguments/shared_options.h"
#include "cli/commands/commands.h"
#include "cli/load.h"
#include "cli/output.h"
#include "cli/targets.h"
#include "reports/export/export.h"
#include "reports/export/series.h"
#include "sim/run/story_end.h"
#include "sim/why/thinned_causes.h"

namespace cli {
namespace {

struct ExportArguments {
  RunArguments run;    // has one file
  std::string format;  // of export_formats()
  std::string out;     // file; empty: standard output
  std::vector<std::string> typed_labels;
  reports::PrometheusLabels labels;
};

const std::vector<std::string>& export_formats() {
  static const std::vector<std::string> kWords{"shiviz", "perfetto", "mermaid", "csv", "series-csv", "promtool"};
  return kWords;
}

void write_export(const sim::Plan& plan, const ExportArguments& arguments, const reports::TextSink& sink) {
  const std::string& format = arguments.format;
  if (format == "series-csv" || format == "promtool") {
    const sim::Series series = sim::run(plan, {.keep_figures = true, .keep_metrics = true}).impact.series;
    return sink(format == "promtool" ? reports::promtool_of_series(plan.config, series, arguments.labels)
                                     : reports::csv_of_series(plan.config, series));
  }
  if (format == "csv") return reports::write_csv(plan, sink);
  if (format == "perfetto") return reports::write_perfetto(plan, sim::run_with_causes(plan), sink);
  // These two formats show no routine step. They mention a routine fact only if it ends a wait in another kind of step,
  // which is not worth the memory in a large cluster.
  constexpr std::size_t kFollowedMax = 64;
  const std::size_t partitions = plan.config.partitions.size();
  const sim::CausalRun run = sim::run_following(plan, std::vector<bool>(partitions, partitions <= kFollowedMax));
  if (format == "shiviz") return reports::write_shiviz(plan, run, sink);
  sink(reports::mermaid_of_run(plan, run));
}

int export_command(const ExportArguments& arguments) {
  if (!may_write("export", arguments.out, arguments.run)) return kUsage;
  const LoadedPlans loaded = load_plans(arguments.run);
  if (loaded.exit != kGood) return loaded.exit;
  const sim::Plan plan = with_story_end(loaded.plans.front().plan);
  const std::string path = arguments.out.empty() ? "-" : arguments.out;
  OutputFile file(path);
  int error = file.stream() == nullptr ? errno : 0;
  if (file.stream() != nullptr) {
    write_export(plan, arguments, [&](std::string_view text) {
      if (error == 0 && std::fwrite(text.data(), 1, text.size(), file.stream()) != text.size()) error = errno;
    });
    if (file.close(error == 0)) return kGood;
    if (error == 0) error = errno;
  }
  print_error("fencepost: cannot write to " + (path == "-" ? "standard output" : path) + ": " + std::strerror(error) +
              "\n");
  return kUsage;
}

constexpr const char* kExportHelp = R"(
Runs a scenario and writes the run in the format of another program.
  shiviz      a log with vector clocks (https://bestchai.bitbucket.io/shiviz/)
  perfetto    roles, epochs, messages and faults on a timeline (https://ui.perfetto.dev)
  mermaid     a sequence diagram of the important steps
  csv         every fact
  series-csv  throughput, latency, lag and each server's metrics over time
  promtool    the metrics of the servers and of kafka_exporter, to test your alerts with promtool

Examples:
  fencepost export zombie-controller --format perfetto -o zombie.perfetto.json
  fencepost export leader-crash --format csv > facts.csv)";

void add_export_options(Options& options, ExportArguments& to) {
  to.run.replays = true;
  add_one_run(options, to.run);
  options
      .add({"--format", &to.format, "FORMAT", "one of the formats that are listed here", FileKind::none,
            export_formats()})
      .is_required = true;
  options.add(
      {"--label", &to.typed_labels, "NAME=VALUE", "promtool: add this label to every series; {id} is the server's id"});
  options.add({"--out,-o", &to.out, "FILE", "write to this file instead of standard output", FileKind::any});
}

Wrong read_export(const Texts& texts, ExportArguments& arguments) {
  if (auto wrong = read_scenario_options(texts, arguments.run)) return wrong;
  for (const std::string& label : arguments.typed_labels) {
    if (arguments.format != "promtool") return "--label goes with --format promtool";
    const std::size_t end = label.find_first_not_of("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_0123456789");
    if (end == 0 || end == std::string::npos || label[end] != '=' || label.front() <= '9' || label.starts_with("__"))
      return "--label takes NAME=VALUE, such as 'pod=kafka-{id}', with letters, digits and underscores in NAME";
    const std::string name = label.substr(0, end);
    if (name == "topic" || name == "partition" || name == "consumergroup" ||
        (name == "instance" && label.find("{id}") == std::string::npos))
      return "--label " + name + " would give several series the same labels";
    arguments.labels[name] = label.substr(end + 1);
  }
  return choose("--format", arguments.format, export_formats());
}

}  // namespace

constexpr Command kExportCommand = make_command<ExportArguments, add_export_options, read_export, export_command>(
    {"export", Task::investigate, "write a run for ShiViz, Perfetto, Mermaid or promtool, or as CSV", kExportHelp});

}  // namespace cli
