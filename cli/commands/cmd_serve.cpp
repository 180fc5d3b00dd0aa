#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "cli/arguments/shared_options.h"
#include "cli/commands/commands.h"
#include "cli/load.h"
#include "cli/output.h"
#include "cli/serve/live_session.h"
#include "cli/serve/session_file.h"
#include "cli/targets.h"
#include "reports/run/json_run.h"
#include "reports/run/text_run.h"
#include "reports/text/escape.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/plan/session.h"
#include "scenarios/plan/settings.h"
#include "scenarios/write/writer.h"

namespace cli {
namespace {

struct ServeArguments {
  RunArguments run;
  LiveOptions live;
  std::vector<std::string> topics;
  std::string port, memory, out = "session.json";
};

// "./my-service" gives "my-service", and "python3 app.py" gives "app.py".
std::string command_name(const std::vector<std::string>& words) {
  const std::size_t script = words.size() > 2 && (words[1] == "-jar" || words[1] == "-u" || words[1] == "run") ? 2 : 1;
  std::error_code error;
  const bool runs_script =
      words.size() > script && !words[0].starts_with('.') && std::filesystem::is_regular_file(words[script], error);
  return std::filesystem::path(words[runs_script ? script : 0]).filename().string();
}

scenarios::Result<sim::Plan> load_session(const std::string& name, const std::string& text) {
  return scenarios::load_scenario(name, text, {.mode = "", .version = "", .takes_session = true});
}

// Many programs have a session.json, so only an earlier session of ours is replaced.
Wrong obstacle_to_saving(const std::string& path) {
  if (path.empty() || path == "-") return "--out takes the name of a file";
  if (const std::string obstacle = obstacle_to(path); !obstacle.empty())
    return fmt::format("cannot write {}: {}", reports::one_line(path), obstacle);
  std::error_code error;
  if (std::filesystem::file_size(path, error) == 0 || error || holds_session(path)) return std::nullopt;
  return reports::one_line(path) + " exists and is not a saved session; choose another file with --out";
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
    if (plan.config.producers.empty() && plan.config.consumers.size() == 1) return sentence;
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
int conclude_session(const ServeArguments& arguments, SessionFile& saved_file, scenarios::Value scenario,
                     sim::Time shown_until) {
  const std::string saved = scenarios::json_text_of(scenario) + "\n";
  bool is_saved = saved_file.save(saved);  // already now, because the replay may be interrupted
  const std::string& out = saved_file.path();
  const scenarios::Result<sim::Plan> loaded = load_session(out, saved);
  print_problems(loaded.errors);
  if (!loaded.value) return kBadScenario;
  const sim::Plan& plan = *loaded.value;
  const RunArguments& run = arguments.run;
  const sim::Outcome outcome = run.format == Format::text
                                   ? sim::run_for_story(plan, nullptr)
                                   : sim::run(plan, {.keep_facts = true, .decides_liveness = true});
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
  const int exit = is_interrupted ? kInterrupted : sim::exit_code(outcome.verdict);
  const reports::JsonRun json{&plan, &outcome, out, exit};
  const bool is_printed = print(run.format == Format::text   ? reports::text_of_run(plan, outcome, options)
                                : run.format == Format::json ? reports::json_of_run(json)
                                                             : reports::json_line_of_run(json));
  if (plan.session->fingerprint != outcome.fingerprint) return kNondeterminism;
  return is_interrupted || (is_saved && is_printed) ? exit : kUsage;
}

int serve_command(const ServeArguments& arguments) {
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

  scenarios::Value scenario = scenarios::tree_of_json(text);
  SessionFile file(arguments.out);
  LiveOptions options = arguments.live;
  options.edge.new_topics = wire::new_topics_of(scenario, run.settings, *run.served, run.edits, *plan.value);
  LiveResult live;
  {
    wire::LiveCluster cluster(*std::move(plan.value), scenario);
    if (!arguments.live.command.empty()) cluster.session().name = command_name(arguments.live.command);
    live = serve_live(cluster, options, run);
    if (live.exit != kGood) return live.exit;
    cluster.finish(asked.until.us == model::seconds(scenarios::kOpenEndSeconds).us ? sim::Time{} : asked.until);
    scenario = cluster.saved();
  }
  return conclude_session(arguments, file, std::move(scenario), live.shown_until);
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

The session fails if the command fails, if an expectation is not met, or if records are lost and no
expectation allows that. It is vacuous if the application neither wrote nor read during a fault, or
if the simulation fell a second behind the clock. run, why and report replay the saved session.

Transactions, SASL, TLS and the new group protocol are refused, which makes the session vacuous.
Calls that delete or alter topics and groups are refused too, but the session can still pass.
docs/guide/applications.md has an example, the pytest fixture and the limits.

Examples:
  fencepost serve --fault 'crash leader(t-0) at 5s for 20s' -- ./my-service
  fencepost serve --topic orders:6 --expect 'writes_stopped <= 2s' -- ./my-service {bootstrap}
  fencepost serve --port 9092)";

const std::vector<std::string>& serve_formats() {
  static const std::vector<std::string> kWords{"text", "json", "jsonl"};
  return kWords;
}

void add_serve_options(Options& options, ServeArguments& arguments) {
  options.command = &arguments.live.command;
  add_one_run(options, arguments.run);
  options.add({"--topic", &arguments.topics, "NAME[:P[:R]]",
               "declare a topic with P partitions and R replicas; can be repeated"});
  options.add({"--port", &arguments.port, "N", "listen on the ports N, N+1, ... instead of free ones"});
  options.add({"--out,-o", &arguments.out, "FILE", "save the session there (default session.json)", FileKind::any});
  options.add({"--memory", &arguments.memory, "MB", "store at most so many megabytes of records (default 2000)"});
  add_expectations(options, arguments.run);
  add_invariants(options, arguments.run);
  add_format(options, serve_formats(), "text for people, json for the result, jsonl for a program that types");
  add_colour(options);
  options.add(
      {"--verbose,-v", &arguments.run.verbose, "", "show every line, and the API versions that are not offered"});
}

Wrong read_serve(const Texts& texts, ServeArguments& arguments) {
  using Origin = scenarios::ServedEdits::Origin;
  RunArguments& run = arguments.run;
  if (auto wrong = read_runs(texts, run)) return wrong;
  if (auto wrong = read_format(texts, serve_formats(), run.format)) return wrong;
  if (run.files.empty() && !run.has_cluster_files()) {
    run.files.emplace_back();
  } else if (auto wrong = choose_scenario(run)) {
    return wrong;
  }
  const Origin generated = run.has_cluster_files() ? Origin::real_cluster : Origin::default_cluster;
  run.served = {run.files.front().empty() ? generated : Origin::file, arguments.topics};
  if (auto wrong = read_count("--port", arguments.port, 1, UINT16_MAX, arguments.live.first_port)) return wrong;
  constexpr std::int64_t kMegabyte = 1'000'000;
  auto megabytes = static_cast<int>(arguments.live.edge.stored_bytes_max / kMegabyte);
  if (auto wrong = read_count("--memory", arguments.memory, 1, 16'000, megabytes)) return wrong;
  arguments.live.edge.stored_bytes_max = megabytes * kMegabyte;
  return obstacle_to_saving(arguments.out);
}

}  // namespace

constexpr Command kServeCommand = make_command<ServeArguments, add_serve_options, read_serve, serve_command>(
    {"serve", Task::run_and_test, "run a real application against the simulated cluster", kServeHelp});

}  // namespace cli
