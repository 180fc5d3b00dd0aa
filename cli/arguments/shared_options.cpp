#include "cli/arguments/shared_options.h"

#include "scenarios/plan/release.h"

namespace cli {

std::string alternatives(const std::vector<std::string>& words) {
  std::string text;
  for (const std::string& word : words) text += (text.empty() ? "" : "|") + word;
  return text;
}

void add_format(CLI::App& app, Options& options, const std::vector<std::string>& known, const char* about) {
  CLI::Option* format = app.add_option("--format", options.texts.format, about);
  options.choice(format->option_text(alternatives(known)), known);
}

void add_colour(CLI::App& app, Options& options) {
  CLI::Option* colour = app.add_option("--color", options.texts.colour,
                                       "auto heeds NO_COLOR, FORCE_COLOR, CLICOLOR_FORCE and the terminal");
  options.choice(colour->option_text(alternatives(colours())), colours());
}

void add_jobs(CLI::App& app, Options& options, const char* about) {
  app.add_option("--jobs,-j", options.texts.jobs, about)->option_text("N");
}

void add_defect(CLI::App& app, Options& options, std::vector<std::string>& defects) {
  CLI::Option* defect = app.add_option("--defect", defects, "plant a wrong decision (fencepost describe defects)");
  options.choice(defect->option_text("NAME")->allow_extra_args(false), defect_names());
}

void add_set(CLI::App& app, Options& options, const char* name, std::vector<std::string>& settings, const char* about) {
  CLI::Option* set = app.add_option(name, settings, about);
  options.choice(set->option_text("KEY=VALUE")->allow_extra_args(false), setting_names());
}

void add_never(CLI::App& app, Options& options, RunArguments& run) {
  CLI::Option* never = app.add_option("--never", run.never, "fail if a run has this fact, such as record_lost");
  options.choice(never->option_text("FACT")->allow_extra_args(false), fact_names());
}

void add_mode(CLI::App& app, Options& options, const char* name, RunArguments& run, const std::string& about) {
  CLI::Option* mode = app.add_option(name, run.mode, about);
  options.choice(mode->option_text(alternatives(mode_names())), mode_names());
}

void add_version(CLI::App& app, Options& options, const char* name, std::string& text, const std::string& about) {
  CLI::Option* version = app.add_option(name, text, about);
  options.choice(version->option_text("VERSION"), scenarios::known_versions());
}

void add_without(CLI::App& app, Options& options, const char* name, RunArguments& run, const std::string& about) {
  CLI::Option* without = app.add_option(name, run.without, about);
  options.choice(without->option_text("CHANGE")->allow_extra_args(false), change_ids());
}

void add_one_run(CLI::App& app, Options& options, RunArguments& run) {
  run.files.resize(1);
  options.scenario(app.add_option("FILE", run.files.front(), "a scenario")->required()->option_text(" "));
  app.add_option("--seed", options.texts.seed, "this seed instead of the scenario's")->option_text("N");
  add_mode(app, options, "--mode", run, kModeAbout);
  add_version(app, options, "--kafka-version", run.version, kVersionAbout);
  add_without(app, options, "--without", run, kWithoutAbout);
  add_set(app, options, "--set", run.settings, kSetAbout);
  add_defect(app, options, run.defects);
}

}  // namespace cli
