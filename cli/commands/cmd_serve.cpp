#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "cli/arguments/feed.h"
#include "cli/arguments/shared_options.h"
#include "cli/commands/commands.h"
#include "cli/load.h"
#include "cli/output.h"
#include "cli/serve/drill_sessions.h"
#include "cli/serve/live_session.h"
#include "cli/serve/served_command.h"
#include "cli/serve/session_file.h"
#include "reports/run/json_run.h"
#include "reports/run/text_run.h"
#include "reports/text/escape.h"
#include "reports/text/words.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/plan/faults.h"
#include "scenarios/plan/session.h"
#include "scenarios/plan/settings.h"
#include "scenarios/plan/topics.h"
#include "scenarios/write/writer.h"
#include "sim/run/kept_facts.h"

namespace cli {
namespace {

struct ServeArguments {
  RunArguments run;
  LiveOptions live;
  std::vector<std::string> topics;
  std::string port, memory, out = kSessionName, fault_duration;
  FeedArguments feed;
  std::optional<std::string> drill;
  std::vector<sim::ApplicationFault> application_faults;
  bool is_strict = false;
};

// "./my-service" gives "my-service", and "timeout 60 python3 app.py" gives "app.py".
std::string command_name(std::span<const std::string> words) {
  if (words.size() > 2 && words[0] == "timeout" && !words[1].starts_with('-')) words = words.subspan(2);
  const std::size_t script = words.size() > 2 && (words[1] == "-jar" || words[1] == "-u" || words[1] == "run") ? 2 : 1;
  std::error_code error;
  const bool runs_script =
      words.size() > script && !words[0].starts_with('.') && std::filesystem::is_regular_file(words[script], error);
  return std::filesystem::path(words[runs_script ? script : 0]).filename().string();
}

Wrong obstacle_to_serving(const ServeArguments& arguments, const sim::Plan& plan) {
  const std::vector<wire::Shortfall> shortfalls = wire::shortfalls(model::release_of(plan.version).value());
  if (!std::ranges::all_of(shortfalls, [](const wire::Shortfall& one) { return one.offered.has_value(); }))
    return fmt::format("Kafka {} has an older format of records; use --kafka-version 0.11.0 or later", plan.version);
  if (arguments.live.first_port + std::ssize(plan.config.brokers) - 1 > UINT16_MAX)
    return fmt::format("--port {} leaves too few ports for {} brokers", arguments.live.first_port,
                       plan.config.brokers.size());
  for (const std::string& setting : arguments.run.settings) {
    using enum scenarios::KeyOwner;
    const std::string key = setting.substr(0, setting.find('='));
    if (is_key_of(cluster, key) || is_key_of(topic, key) ||
        !(key == "acks" || is_key_of(producer, key) || is_key_of(consumer, key) || key.starts_with("producer.") ||
          key.starts_with("consumer.")))
      continue;
    const std::string sentence =
        reports::one_line(key) + " is a setting of clients, and a real application chooses its own";
    if ((plan.config.producers.empty() || !arguments.feed.text.empty()) && plan.config.consumers.size() == 1)
      return sentence;
    print_error("fencepost serve: note: " + sentence + "\n");
  }
  return std::nullopt;
}

std::string shortfall_lines(const sim::Plan& plan) {
  std::string text;
  for (const auto& [api, real, offered] : wire::shortfalls(model::release_of(plan.version).value())) {
    text += fmt::format("{}: versions {} to {} are offered, and Kafka {} has {} to {}\n", api, offered.value().min,
                        offered.value().max, plan.version, real.min, real.max);
  }
  return text;
}

// The verdict comes from the saved text, so `run` gives the same one, and each session tests its own replay.
CommandResult conclude_session(const ServeArguments& arguments, SessionFile& saved_file, scenarios::Value scenario,
                               sim::Time shown_until) {
  const std::string saved = scenarios::json_text_of(scenario) + "\n";
  bool is_saved = saved_file.save(saved);  // already now, because the replay may be interrupted
  const std::string& out = saved_file.path();
  const scenarios::Result<sim::Plan> loaded = load_session(out, saved);
  print_problems(loaded.errors);
  if (!loaded.value) return kBadScenario;
  const sim::Plan& plan = *loaded.value;
  const RunArguments& run = arguments.run;
  const sim::Outcome outcome =
      run.format == Format::text ? sim::run_for_story(plan, nullptr) : sim::run_for_json(plan, run.verbose);
  member_in(member_in(scenario, "session"), "result") =
      stored_result(sim::name_of(outcome.verdict), reports::text_of_run(plan, outcome, {}));
  if (is_saved) is_saved = saved_file.save(scenarios::json_text_of(scenario) + "\n");
  const auto command = [&](std::string_view name) {
    const std::string file = out.starts_with('-') ? "./" + out : out;
    return fmt::format("{} {} {}", shell_word(run.program), name, shell_word(file));
  };
  const reports::TextOptions options{.colour = is_coloured(run.colour),
                                     .path = out,
                                     .repeat = command("report"),
                                     .why_lost = command("why"),
                                     .columns = columns(),
                                     .is_verbose = run.verbose,
                                     .shown_until = shown_until};
  const bool is_interrupted = plan.session->command_stop == sim::CommandStop::interrupted;
  const CommandResult result = is_interrupted ? CommandResult(kInterrupted) : outcome.checks;
  const reports::JsonRun json{&plan, &outcome, out, static_cast<int>(result)};
  const bool is_printed = print(run.format == Format::text   ? reports::text_of_run(plan, outcome, options)
                                : run.format == Format::json ? reports::json_of_run(json)
                                                             : reports::json_line_of_run(json));
  if (plan.session->fingerprint != outcome.fingerprint)
    return std::vector{sim::decided_check("the replay repeats the session", false, sim::Verdict::nondeterministic)};
  return is_interrupted || (is_saved && is_printed) ? result : kUsage;
}

CommandResult serve_session(const ServeArguments& arguments, sim::Plan plan, const scenarios::Value& scenario) {
  SessionFile file(arguments.out);
  LiveResult live;
  {
    wire::LiveCluster cluster(std::move(plan), scenario);
    sim::Session& session = cluster.session();
    if (!arguments.live.command.empty()) session.name = command_name(arguments.live.command);
    session.is_strict = arguments.is_strict;
    session.has_feed = !arguments.feed.text.empty();
    session.has_check = !arguments.live.check.empty();
    session.application_faults = arguments.application_faults;
    live = serve_live(cluster, arguments.live, arguments.run);
  }
  return live.exit == kGood ? conclude_session(arguments, file, std::move(live.saved), live.shown_until) : live.exit;
}

CommandResult serve_drill(ServeArguments arguments, const sim::Plan& plan, const scenarios::Value& scenario) {
  if (std::ranges::any_of(plan.faults, [](const sim::Fault& fault) { return fault.at >= sim::Time{0}; }))
    return refuse_usage("serve", "--drill brings its own failures; remove the faults");
  wire::DrillSettings& settings = arguments.live.drill.value();
  if (settings.fault_duration == model::Duration{}) settings.fault_duration = wire::usual_fault_duration(plan.config);
  if (arguments.live.command.empty()) return serve_session(arguments, plan, scenario);
  const auto serve = [&](const wire::DrillSettings& of_row, const std::string& out, const std::string& input) {
    ServeArguments own = arguments;
    own.live.input = input;
    own.live.drill = of_row;
    own.out = out;
    own.run.format = Format::text;
    own.run.colour = Colour::never;
    return static_cast<int>(serve_session(own, plan, scenario));
  };
  return run_drill({arguments.drill.value(), arguments.out, settings, !arguments.live.check.empty(), serve},
                   arguments.run);
}

CommandResult serve_command(const ServeArguments& given) {
  ServeArguments arguments = given;
  const RunArguments& run = arguments.run;
  const LoadedPlans loaded = load_plans(run);
  if (loaded.exit != kGood) return loaded.exit;
  const sim::Plan& asked = loaded.plans.front().plan;
  if (const Wrong wrong = obstacle_to_serving(arguments, asked)) return refuse_usage("serve", *wrong);
  // The live run starts from the text that will be saved, in which the options have become part of the scenario.
  const std::string text = saved_scenario(base_text(run.files.front(), run).value.value(), run, asked);
  scenarios::Result<sim::Plan> plan = load_session(arguments.out, text);
  print_problems(plan.errors);
  if (!plan.value) return kBadScenario;
  if (run.verbose)
    run.format == Format::text ? void(print(shortfall_lines(asked))) : print_error(shortfall_lines(asked));

  const scenarios::Value scenario = scenarios::tree_of_json(text);
  arguments.live.edge.new_topics = wire::new_topics_of(scenario, run.settings, *run.served, run.edits, *plan.value);
  if (asked.until.us != model::seconds(scenarios::kOpenEndSeconds).us) arguments.live.least_end = asked.until;
  if (arguments.drill) return serve_drill(arguments, *plan.value, scenario);
  return serve_session(arguments, *std::move(plan.value), scenario);
}

constexpr const char* kServeHelp = R"(
Runs the simulated cluster in real time, and lets real Kafka clients connect to it on 127.0.0.1.
The words after -- are a command. It gets the addresses in KAFKA_BOOTSTRAP_SERVERS, and in place of
{bootstrap} in its arguments. Fault times count from the first write or read. The session ends when
the command ends, or at --until or the "until" of FILE, when the command must end on SIGTERM. Ctrl-C
interrupts a command (exit code 130), and is the normal end of a session without a command.

Without a command, type faults while the cluster runs, such as: crash leader(t-0) for 20s

The default cluster is Kafka 3.9 with KRaft, 3 brokers and a topic t with 3 partitions. --topic
replaces t. The application can create more topics, and a fault can name one before it exists. In a
fault of the network, `application` names the real clients.

The verdict lists checks on the application, each held, broken or not visible. The session fails if
the command, --check or an expectation fails, or if records are lost. With --strict, every broken
check fails it. An expectation such as 'records_duplicated <= 10' allows a harm. The session is
undecided if no fault met the application, or if the simulation fell a second behind the clock.
run, why and report replay the saved session.

--drill runs the command without a failure, and then strictly under each standard failure that
applies: crash, zombie, no-reply, outage, exit, coordinator, kill-before-commit, kill-after-commit,
kill-while-writing, restart, rebalance. The command and --check share an empty folder in
FENCEPOST_DIR, and FENCEPOST_FED names a file with the fed values for --check.

Transactions, SASL, TLS, the new group protocol, and calls that alter topics or delete groups are
refused, which leaves the session undecided. docs/reference/applications.md has all the rules.
docs/guide/applications.md has an example and the pytest fixture.

Examples:
  fencepost serve --drill --feed orders -- ./my-service
  fencepost serve --feed t --fault 'crash application after commit' --check ./verify -- ./my-job
  fencepost serve --fault 'crash leader(t-0) at 5s for 20s' -- ./my-service
  fencepost serve --topic orders:6 --expect 'writes_stopped <= 2s' -- ./my-service {bootstrap}
  fencepost serve --port 9092)";

const std::vector<std::string>& serve_formats() {
  static const std::vector<std::string> kWords{"text", "json", "jsonl", "junit"};
  return kWords;
}

void add_serve_options(Options& options, ServeArguments& arguments) {
  options.command = &arguments.live.command;
  add_one_run(options, arguments.run);
  options.add({"--drill", &arguments.drill, "", "try the standard failures; --drill=ROW tries one"}).needs_equals =
      true;
  options.add(
      {"--fault-duration", &arguments.fault_duration, "TIME", "how long a drill's failures last (default 12s)"});
  add_jobs(options, "run N rows of a drill at once (default 1)");
  options.add({"--strict", &arguments.is_strict, "", "fail if any check on the application is broken"});
  add_feed_options(options, arguments.feed);
  options.add(
      {"--check", &arguments.live.check, "COMMAND", "run this shell command after the recovery; it must exit with 0"});
  options.add({"--topic", &arguments.topics, "NAME[:P[:R]]",
               "declare a topic with P partitions and R replicas; can be repeated"});
  options.add({"--port", &arguments.port, "N", "listen on the ports N, N+1, ... instead of free ones"});
  options.add({"--out,-o", &arguments.out, "FILE",
               "save the session there (default session.json; for a drill, the folder drill)", FileKind::any});
  options.add({"--memory", &arguments.memory, "MB", "store at most so many megabytes of records (default 2000)"});
  add_expectations(options, arguments.run);
  add_invariants(options, arguments.run);
  add_format(options, serve_formats(),
             "text for people, json for the result, jsonl for a program that types, junit for a drill");
  add_colour(options);
  options.add(
      {"--verbose,-v", &arguments.run.verbose, "", "show every line, and the API versions that are not offered"});
}

Wrong read_served_feed(ServeArguments& arguments, scenarios::ServedEdits& served) {
  Wrong wrong = read_feed(arguments.feed, arguments.run.edits);
  served.feed_topic = arguments.feed.topic;
  served.feed_records = arguments.feed.count;
  served.feed_rate = arguments.feed.rate;
  arguments.live.edge.fed_lines = std::move(arguments.feed.lines);
  return wrong;
}

Wrong take_application_faults(ServeArguments& arguments) {
  std::vector<std::string>& faults = arguments.run.edits.faults;
  if (faults.size() > scenarios::kFaultsMax)
    return fmt::format("a session has at most {} faults", scenarios::kFaultsMax);
  for (const std::string& words : faults) {
    if (!is_application_fault(words)) continue;
    if (arguments.live.command.empty()) return "a fault of the application needs a command after --";
    const auto fault = read_application_fault(words);
    if (const auto* mistake = std::get_if<std::string>(&fault)) return *mistake;
    arguments.application_faults.push_back(std::get<sim::ApplicationFault>(fault));
  }
  std::erase_if(faults, is_application_fault);
  return std::nullopt;
}

Wrong read_drill(const Texts& texts, ServeArguments& arguments) {
  RunArguments& run = arguments.run;
  const bool has_rows = arguments.drill && !arguments.live.command.empty();
  if (!has_rows && (!texts.jobs.empty() || run.format == Format::junit))
    return "--jobs and --format junit need --drill and a command after --";
  if (!arguments.drill) return arguments.fault_duration.empty() ? Wrong() : "--fault-duration needs --drill";
  wire::DrillSettings& settings = arguments.live.drill.emplace();
  std::vector<std::string> names;
  for (const wire::DrillRow& row : wire::kDrillRows) {
    names.emplace_back(row.name);
    if (row.name == *arguments.drill) settings.row = row;
    const auto word = std::ranges::find(run.words, "--drill");
    if (arguments.drill->empty() && run.words.end() - word > 1 && word[1] == row.name)
      return fmt::format("write --drill={}", row.name);
  }
  if (!arguments.drill->empty() && settings.row.name.empty()) return choose("--drill", *arguments.drill, names);
  if (!has_rows && (arguments.drill->empty() || settings.row.needs_command))
    return fmt::format("--drill{}{} needs a command after --", settings.row.name.empty() ? "" : "=", settings.row.name);
  if (!run.edits.faults.empty()) return "--drill brings its own failures; remove --fault";
  if (run.jobs > 1 && !arguments.port.empty()) return "parallel rows cannot share --port; remove --jobs";
  if (has_rows && run.format == Format::jsonl) return "a drill's --format is text, json or junit";
  std::optional<model::Duration> duration, until;
  if (auto wrong = read_length("--fault-duration", arguments.fault_duration, duration)) return wrong;
  if (duration && (*duration < model::seconds(1) || *duration > model::seconds(3'600)))
    return "--fault-duration is between 1s and 1h";
  settings.fault_duration = duration.value_or(model::Duration{});
  if (!has_rows) return std::nullopt;
  if (arguments.out.empty() || arguments.out == "-") return "--out takes the name of a folder";
  if (arguments.out == kSessionName) arguments.out = "drill";
  Wrong wrong = read_length("--until", std::exchange(run.edits.until, ""), until);
  settings.earliest_stop = {until.value_or(model::Duration{}).us};
  return wrong;
}

Wrong read_serve(const Texts& texts, ServeArguments& arguments) {
  using Origin = scenarios::ServedEdits::Origin;
  RunArguments& run = arguments.run;
  if (auto wrong = read_runs(texts, run)) return wrong;
  if (auto wrong = read_format(texts, serve_formats(), run.format)) return wrong;
  scenarios::ServedEdits served{.topics = arguments.topics};
  if (auto wrong = read_drill(texts, arguments)) return wrong;
  if (auto wrong = read_served_feed(arguments, served)) return wrong;
  if (auto wrong = take_application_faults(arguments)) return wrong;
  if (run.files.empty() && !run.has_cluster_files()) {
    run.files.emplace_back();
  } else if (auto wrong = choose_scenario(run)) {
    return wrong;
  }
  const Origin generated = run.has_cluster_files() ? Origin::real_cluster : Origin::default_cluster;
  served.origin = run.files.front().empty() ? generated : Origin::file;
  run.served = served;
  if (auto wrong = read_count("--port", arguments.port, 1, UINT16_MAX, arguments.live.first_port)) return wrong;
  constexpr std::int64_t kMegabyte = 1'000'000;
  auto megabytes = static_cast<int>(arguments.live.edge.stored_bytes_max / kMegabyte);
  if (auto wrong = read_count("--memory", arguments.memory, 1, 16'000, megabytes)) return wrong;
  arguments.live.edge.stored_bytes_max = megabytes * kMegabyte;
  return arguments.drill && !arguments.live.command.empty() ? Wrong() : obstacle_to_saving(arguments.out);
}

}  // namespace

constexpr Command kServeCommand = make_command<ServeArguments, add_serve_options, read_serve, serve_command>(
    {"serve", Task::check_a_cluster, "run a real application against the simulated cluster", kServeHelp});

}  // namespace cli
