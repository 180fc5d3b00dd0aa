// Reads the command line with CLI11, which no other file includes because it is slow to compile.
#include <CLI/CLI.hpp>
#include <algorithm>
#include <array>
#include <optional>
#include <string_view>

#include "cli/arguments/command.h"
#include "cli/arguments/short_help.h"
#include "cli/arguments/unknown_argument.h"
#include "cli/known_words.h"
#include "cli/new_scenario.h"
#include "cli/output.h"
#include "cli/paths.h"
#include "cli/typed_secrets.h"
#include "cli/version.h"
#include "model/base/small_vec.h"
#include "model/base/value.h"
#include "reports/text/wrap.h"
#include "scenarios/json/text_parts.h"
#include "sim/verdict/exit_code.h"

namespace cli {
namespace {

constexpr const char* kAbout =
    "Fencepost simulates a Kafka cluster, with KRaft or with ZooKeeper. Describe a failure with --fault\n"
    "or in a scenario file, and it tells you how long clients stall, whether records are lost, and what\n"
    "helps. With --on-kafka, run, test, why and find use Kafka's own code instead of the model.\n";
constexpr const char* kFirstSteps =
    "\nFirst steps:\n"
    "  fencepost run --fault 'crash b1 for 20s'       see what a failure costs, at any moment\n"
    "  fencepost why --fault 'crash b1 for 20s'       see why, and what helps\n"
    "  fencepost audit --from server.properties       check whether your cluster can lose data\n"
    "  fencepost find leader-crash --lost             search for faults that lose records\n"
    "  fencepost list                                 list the scenarios of the library\n"
    "  fencepost new mine && fencepost run mine.json  write a scenario of your own\n"
    "  fencepost test mine.json                       check its limits, as a job in CI does\n"
    "  fencepost COMMAND --help                       show the options and examples of a command";
constexpr const char* kVersionFlagAbout = "print the version";
constexpr const char* kHelpFlagAbout = "print this help; -h prints a short one";

// In the order of Task.
constexpr auto kTaskHeadings =
    std::to_array<const char*>({"Everyday commands", "Check a cluster or an application", "Write scenarios",
                                "Investigate", "Learn", "Set up editor and shell", "Check the model"});

std::string exit_code_table() {
  std::string text = "Exit codes:\n";
  for (const sim::ExitCode& row : sim::exit_codes()) {
    text += "  " + reports::padded(std::to_string(row.code), 5) + reports::padded(row.name, 16) +
            std::string(row.meaning) + "\n";
  }
  return text;
}

// A program in a build folder is run by the wrapper at the root of the sources, and two builds of the same sources
// print the same.
std::string program_of(std::string_view called) {
  if (called.find('/') == std::string_view::npos) return "fencepost";
  return std::string(called.ends_with("/cli/fencepost") ? "./fencepost" : called);
}

void set_up_program(CLI::App& app) {
  app.footer(exit_code_table() + kFirstSteps);
  app.get_formatter()->label("SUBCOMMAND", "COMMAND");
  app.set_version_flag("--version", std::string(version_line()), kVersionFlagAbout);
  app.set_help_flag("--help,-h", kHelpFlagAbout);
  app.allow_extras();
}

bool takes_many(const Option& option) { return option.value.ends_with("..."); }

void declare(CLI::App& app, const Option& option) {
  CLI::Option* added =
      std::visit(model::overloaded{
                     [&](bool* flag) { return app.add_flag(option.names, *flag, option.about); },
                     [&](std::string* text) { return app.add_option(option.names, *text, option.about); },
                     [&](std::optional<std::string>* text) {
                       const auto take = [text](const std::string& value) { *text = value; };
                       if (option.needs_equals)
                         return app.add_flag(option.names, option.about)->each([take](const std::string& value) {
                           take(value == "true" ? "" : value);
                         });
                       return app.add_option_function<std::string>(option.names, take, option.about)->expected(0, 1);
                     },
                     [&](std::vector<std::string>* list) {
                       return app.add_option(option.names, *list, option.about)->allow_extra_args(takes_many(option));
                     }},
                 option.into);
  if (!option.names.starts_with('-') && !takes_many(option)) added->expected(1);
  // CLI11 replaces an empty text with the name of a type.
  added->option_text(option.value.empty() ? " " : option.value)->required(option.is_required);
  if (option.takes_last) added->take_last();
  if (!option.heading.empty()) added->group(option.heading);
  if (!option.excludes.empty()) added->excludes(option.excludes);
}

// Replaces the bare names of scenarios and recordings with their paths.
void resolve_names(const Option& option) {
  if (option.file != FileKind::scenario && option.file != FileKind::recording) return;
  const auto resolve = option.file == FileKind::scenario ? scenario_named : recording_named;
  if (auto* const* one = std::get_if<std::string*>(&option.into)) {
    if (!(*one)->empty()) **one = resolve(**one);
    return;
  }
  for (std::string& name : *std::get<std::vector<std::string>*>(option.into)) name = resolve(name);
}

// `new` writes the schema beside a scenario, so FOLDER/*.json names it too. Alone, it stays and is refused.
void drop_schema_file(const Option& option) {
  auto* const* list = std::get_if<std::vector<std::string>*>(&option.into);
  if (list == nullptr || !takes_many(option)) return;
  if (!std::ranges::all_of(**list, is_schema_file)) std::erase_if(**list, is_schema_file);
}

// An empty value usually comes from an unset variable. The commands would take it for an option that was not given, and
// after "--name=" CLI11 would take the next word as the value.
Wrong find_empty_value(const std::vector<std::string>& words, const Options& options) {
  const auto is_blank = [](std::string_view text) { return scenarios::trimmed(text, " \t\r\n").empty(); };
  const auto find_option = [&](const std::string& name) {
    return std::ranges::find_if(options.all, [&](const Option& option) {
      return name.starts_with('-') && std::ranges::contains(CLI::detail::split(option.names, ','), name);
    });
  };
  for (std::size_t i = 0; i < words.size(); ++i) {
    const std::size_t equals = words[i].find('=');
    const bool is_joined = words[i].starts_with("--") && equals != std::string::npos;
    if (!is_blank(std::string_view(words[i]).substr(is_joined ? equals + 1 : 0))) continue;
    const std::string name = is_joined ? words[i].substr(0, equals) : i > 0 ? words[i - 1] : "";
    const auto option = find_option(name);
    if (option != options.all.end() && option->may_be_empty && words[i].empty()) continue;
    if (option != options.all.end() && (is_joined || !std::holds_alternative<bool*>(option->into)))
      return name + " has an empty value; give it one, or leave the option out";
    if (!is_joined) return "an argument is empty; check the variables in the command";
  }
  return std::nullopt;
}

WordsLeft words_left(const CLI::App& app, const std::string& command) {
  WordsLeft left{command, app.remaining(), {}};
  for (const CLI::Option* option : app.get_options()) {
    for (const std::string& name : option->get_lnames()) left.options.push_back("--" + name);
  }
  return left;
}

std::optional<int> parse_words(CLI::App& app, const Call& call, std::string_view command) {
  std::vector<std::string> words(call.words.rbegin(), call.words.rend());  // CLI11 takes them from the end
  Wrong wrong;
  try {
    app.parse(words);
  } catch (const CLI::Success& success) {
    return app.exit(success);
  } catch (const CLI::ParseError& error) {
    wrong = error.what();
  }
  // CLI11 would list unexpected words in reverse and without a suggestion.
  std::vector<WordsLeft> of_commands;
  for (const CLI::App* parsed : app.get_subcommands()) of_commands.push_back(words_left(*parsed, parsed->get_name()));
  if (const auto mistake = unknown_argument(of_commands, words_left(app, ""), call.commands)) {
    return refuse_usage(mistake->command, mistake->sentence);
  }
  if (wrong) return refuse_usage(command, *wrong);
  return std::nullopt;
}

bool wants_short_help(const Call& call) {
  const auto end = std::ranges::find(call.words, "--");
  return std::find(call.words.begin(), end, "-h") != end && std::find(call.words.begin(), end, "--help") == end;
}

OptionShape help_shape() { return {{"--help", "-h"}, kHelpFlagAbout, false, false, false, {}}; }

}  // namespace

int refuse_usage(std::string_view command, const std::string& sentence) {
  const std::string call = command.empty() ? "fencepost" : "fencepost " + std::string(command);
  print_error(call + ": " + sentence + "\nTry \"" + call + " --help\".\n");
  return kUsage;
}

std::optional<int> parse(const CommandHelp& help, const Call& call, const Options& options) {
  if (wants_short_help(call)) return print(short_help(help, options)) ? kGood : kUsage;
  CLI::App app{kAbout, "fencepost"};
  set_up_program(app);
  CLI::App* command = app.add_subcommand(help.name, help.summary);
  command->footer(help.text);
  // The help has the headings in the order of their first options.
  std::vector<Option> listed = options.all;
  std::stable_partition(listed.begin(), listed.end(),
                        [](const Option& option) { return option.heading != kDeveloperOptions; });
  for (const Option& option : listed) declare(*command, option);
  Call own = call;
  if (const auto dashes = std::ranges::find(own.words, "--"); options.command != nullptr && dashes != own.words.end()) {
    options.command->assign(dashes + 1, own.words.end());
    own.words.erase(dashes, own.words.end());
    if (options.command->empty()) return refuse_usage(help.name, "a command must follow --");
  }
  if (const Wrong wrong = find_empty_value(own.words, options)) return refuse_usage(help.name, *wrong);
  if (const std::optional<int> exit = parse_words(app, own, help.name)) return exit;
  for (const Option& option : options.all) {
    drop_schema_file(option);
    resolve_names(option);
  }
  return std::nullopt;
}

int run_command_line(std::span<const Command* const> commands, int argc, const char* const* argv) {
  Call call{program_of(argc > 0 ? argv[0] : "fencepost"), {argv + std::min(argc, 1), argv + argc}, {}};
  if (!call.words.empty() && call.words.front() == "help") {
    call.words.erase(call.words.begin());
    call.words.emplace_back("--help");
  }
  const Wrong joined_setting = hide_secrets(call.words);
  for (const Command* command : commands) call.commands.emplace_back(command->help.name);
  for (const std::string& word : call.words) {
    for (const Command* command : commands) {
      if (word != command->help.name) continue;
      return joined_setting ? refuse_usage(word, *joined_setting) : command->start(command->help, call);
    }
  }
  if (wants_short_help(call)) return print(short_help(commands)) ? kGood : kUsage;
  CLI::App app{kAbout, "fencepost"};
  set_up_program(app);
  for (const Command* command : commands) {
    const CommandHelp& help = command->help;
    app.add_subcommand(help.name, help.summary)->group(kTaskHeadings.at(static_cast<std::size_t>(help.task)));
  }
  const std::optional<int> exit = parse_words(app, call, "");
  if (exit) return *exit;
  return print(short_help(commands)) ? kGood : kUsage;
}

std::vector<OptionShape> shapes_of(const Options& options) {
  std::vector<OptionShape> shapes{help_shape()};
  for (const Option& option : options.all) {
    OptionShape& shape = shapes.emplace_back();
    if (option.names.starts_with('-')) shape.names = CLI::detail::split(option.names, ',');
    shape.about = option.about;
    shape.takes_value = !std::holds_alternative<bool*>(option.into) && !option.needs_equals;
    shape.takes_many =
        shape.names.empty() ? takes_many(option) : std::holds_alternative<std::vector<std::string>*>(option.into);
    shape.takes_file = option.file != FileKind::none;
    shape.values = option.file == FileKind::scenario ? library_names() : option.choices;
  }
  return shapes;
}

std::vector<CommandShape> command_shapes(std::span<const Command* const> commands) {
  const OptionShape version{{"--version"}, kVersionFlagAbout, false, false, false, {}};
  std::vector<CommandShape> shapes{{"", kAbout, {version, help_shape()}}};
  for (const Command* command : commands)
    shapes.push_back({command->help.name, command->help.summary, command->shapes()});
  return shapes;
}

}  // namespace cli
