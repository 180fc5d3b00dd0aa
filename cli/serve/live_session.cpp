#include "cli/serve/live_session.h"

#include <fmt/format.h>
#include <sys/resource.h>
#include <unistd.h>

#include <array>
#include <chrono>
#include <csignal>
#include <cstring>

#include "cli/output.h"
#include "cli/process/process.h"
#include "cli/progress.h"
#include "cli/serve/console.h"
#include "cli/serve/served_command.h"
#include "cli/serve/session_file.h"
#include "cli/serve/sockets.h"
#include "reports/run/text_run.h"
#include "reports/text/escape.h"
#include "reports/text/words.h"
#include "scenarios/json/value_tree.h"
#include "tools/wire/gateway.h"

namespace cli {
namespace {

// The loop looks at the command and at its input this often.
constexpr model::Duration kLookInterval = model::milliseconds(5);
// A request takes a dozen events. Waking for each of them would cost more than the simulation.
constexpr model::Duration kShortestSleep = model::microseconds(250);
// The timeline joins related events into one line, so a line has to wait for its last event.
constexpr model::Duration kLineDelay = model::milliseconds(300);
// After the command has ended, its last requests may still be in the sockets.
constexpr model::Duration kDrainTime = model::milliseconds(500);
// A command that does not end this long after it was asked to is killed.
constexpr model::Duration kGracePeriod = model::seconds(10);
constexpr model::Duration kCheckTime = model::seconds(120);

ProcessOptions command_options(std::vector<std::string> words, const std::string& bootstrap, Format format) {
  constexpr std::string_view kPlaceholder = "{bootstrap}";
  for (std::string& word : words) {
    for (std::size_t at = word.find(kPlaceholder); at != std::string::npos; at = word.find(kPlaceholder, at))
      word.replace(at, kPlaceholder.size(), bootstrap);
  }
  return {.words = std::move(words),
          .variables = {{"KAFKA_BOOTSTRAP_SERVERS", bootstrap}},
          .reads_input = true,
          .out = format == Format::text ? ProcessOutput::to_output : ProcessOutput::to_error,
          .err = ProcessOutput::to_error,
          .has_own_group = isatty(STDIN_FILENO) == 0,
          .grace = kGracePeriod,
          .waits_for_descendants = true};
}

void raise_file_limit() {
  constexpr rlim_t kNeeded = 2 * wire::kConnectionsMax;
  rlimit limit{};
  getrlimit(RLIMIT_NOFILE, &limit);
  if (limit.rlim_cur >= kNeeded || limit.rlim_cur == limit.rlim_max) return;
  limit.rlim_cur = std::min(kNeeded, limit.rlim_max);
  setrlimit(RLIMIT_NOFILE, &limit);
}

class LiveSession {
 public:
  LiveSession(wire::LiveCluster& cluster, Sockets& sockets, const LiveOptions& options, const RunArguments& arguments)
      : cluster_(cluster),
        sockets_(sockets),
        options_(options),
        arguments_(arguments),
        gateway_(cluster, options.edge),
        console_(cluster) {
    text_.colour = is_coloured(arguments.colour);
    text_.columns = columns();
    text_.is_verbose = arguments.verbose;
    if (options.drill) drill_.emplace(cluster, gateway_, *options.drill);
  }

  LiveResult run() {
    follow_brokers();
    const bool has_started = start();
    if (!has_started) return {kUsage};
    raise_file_limit();  // only now, so that the command keeps the user's limit
    serve([&] {
      look_at_signals();
      look_at_application();
      show_news();
    });
    const sim::Time ended = cluster_.world().now();
    if (command_) command_->note_end();
    gateway_.finish(options_.least_end);
    if (command_ && drill_) cluster_.session().count = drill_->count(ended);
    command_.reset();
    drill_.reset();
    LiveResult result{kGood, shown_until_, cluster_.saved()};
    const sim::Session& session = cluster_.session();
    if (session.has_check && session.limit.empty() && session.command_stop != sim::CommandStop::interrupted)
      run_check(member_in(result.saved, "session"));
    return result;
  }

 private:
  // Serves the clients until `look` sets is_over_.
  void serve(const std::function<void()>& look) {
    const SocketEvents events{
        [&](std::size_t port) { return caught_up().open(model::node_id(port + 1)); },
        [&](std::uint32_t connection, std::string_view bytes) { caught_up().receive(connection, bytes); },
        [&](std::uint32_t connection) { caught_up().close(connection); },
        [&](std::uint32_t connection) { return gateway_.wants_bytes(connection); },
        [&](std::uint32_t connection, std::size_t bytes) { gateway_.on_sent(connection, bytes); },
        [&](const std::string& message) { gateway_.on_distortion("a connection could not be accepted: " + message); }};
    is_over_ = false;
    for (model::Duration next_look; !is_over_;) {
      sockets_.wait(std::clamp(cluster_.next_event() - clock(), kShortestSleep, kLookInterval), events);
      caught_up();
      follow_brokers();
      if (cluster_.elapsed() < next_look) continue;
      next_look = cluster_.elapsed() + kLookInterval;
      look();
    }
  }

  // The recovery has taken no real time, so the clock jumps.
  void run_check(scenarios::Value& session) {
    ProcessOptions check = process_options({"sh", "-c", options_.check});
    check.reads_input = false;
    check.has_own_group = true;
    std::string fed;
    for (const std::int32_t number : cluster_.fed_numbers())
      fed += wire::fed_value(options_.edge, static_cast<std::size_t>(number)) + "\n";
    check.variables["FENCEPOST_FED"] = folder_.path() + "/fed.txt";
    const bool is_listed = !folder_.path().empty() && write_file(folder_.path() + "/fed.txt", fed);
    if (!is_listed) return;
    const model::Duration began = cluster_.elapsed();
    opened_ = std::chrono::steady_clock::now() - std::chrono::microseconds(began.us);
    follow_brokers();
    Process process(check);
    serve([&] {
      const std::optional<Signal> signal = signals_.take();
      if (signal) process.interrupt(*signal);
      if (clock() - began >= kCheckTime) process.stop_at_limit();
      process.supervise({});
      is_over_ = process.has_ended();
    });
    if (process.result().end == ProcessEnd::interrupted)
      member_in(session, "command_stop") = scenarios::tree_of_json(R"("interrupted")");
    if (process.result().end == ProcessEnd::stopped_at_limit)
      say("--check was stopped after " + reports::short_seconds(kCheckTime));
    if (!process.is_stopping() && process.result().start_error == 0)
      member_in(session, "check_exit") = scenarios::tree_of_json(std::to_string(process.result().exit_code));
  }

  ProcessOptions process_options(std::vector<std::string> words) const {
    ProcessOptions options = command_options(std::move(words), bootstrap_, arguments_.format);
    if (!folder_.path().empty()) options.variables["FENCEPOST_DIR"] = folder_.path() + "/own";
    return options;
  }

  model::Duration clock() const {
    return {std::chrono::duration_cast<std::chrono::microseconds>(std::chrono::steady_clock::now() - opened_).count()};
  }

  void say(const std::string& line) const {
    arguments_.format == Format::text ? void(print(line + "\n")) : print_error(line + "\n");
  }

  bool start() {
    std::vector<std::string> addresses;
    addresses.reserve(options_.edge.ports.size());
    for (const std::uint16_t port : options_.edge.ports)
      addresses.push_back(fmt::format("{}:{}", wire::kLoopback, port));
    bootstrap_ = reports::joined(addresses, ",");
    if (arguments_.format == Format::jsonl) {
      print(fmt::format("{{\"bootstrap_servers\":\"{}\"}}\n", bootstrap_));
    } else {
      say("listening on " + reports::joined(addresses, ", "));
      say(wire::sentence_of(options_.edge.new_topics));
      const std::vector<std::string>& awaited = cluster_.session().awaited_topics;
      if (!awaited.empty())
        say("the faults or expectations need the application to create " + reports::listed(awaited));
      if (options_.command.empty()) say(kConsoleHint);
    }
    if (options_.command.empty()) return true;
    ProcessOptions command = process_options(options_.command);
    if (drill_) command.err = ProcessOutput::captured;
    command.reads_input = options_.input.empty();
    if (!command.reads_input) command.input = options_.input;
    const bool is_service =
        options_.drill && options_.drill->row.failure != wire::Failure::none && !options_.drill->habits.exits;
    command_.emplace(std::move(command), cluster_, gateway_, is_service);
    const int error = command_->start_error();
    if (error != 0)
      print_error(fmt::format("fencepost serve: cannot start {}: {}\n", reports::one_line(options_.command.front()),
                              std::strerror(error)));
    return error == 0;
  }

  void strike() {
    if (drill_ && console_.postpones_drill()) drill_->postpone();
    const std::string obstacle = drill_ ? drill_->strike() : "";
    if (!obstacle.empty()) gateway_.on_distortion("the failure does not suit this cluster: " + obstacle);
    const std::string line = command_ ? command_->apply_faults() : "";
    if (!line.empty()) say(line);
  }

  wire::Gateway& caught_up() {
    const model::Duration now = clock();
    if (cluster_.has_begun())
      cluster_.session().behind = std::max(cluster_.session().behind, now - cluster_.next_event());
    strike();
    std::vector<wire::Output> outputs = gateway_.advance(now);
    if (drill_) drill_->take(outputs);
    strike();
    for (wire::Output& output : outputs)
      output.closes ? sockets_.close(output.connection) : sockets_.send(output.connection, std::move(output.bytes));
    return gateway_;
  }

  // Behind a cut, even a dead broker's machine refuses nothing.
  void follow_brokers() {
    const sim::World& world = cluster_.world();
    const model::NodeId self = cluster_.plan().config.application;
    for (std::size_t i = 0; i < options_.edge.ports.size(); ++i) {
      const model::NodeId broker = model::node_id(i + 1);
      const std::string failure = sockets_.set_listening(
          i, !world.refuses_connections(broker) || world.is_cut(self, broker) || world.is_cut(broker, self));
      if (failure.empty()) continue;
      gateway_.on_distortion(
          fmt::format("the port of {} could not be reopened: {}", cluster_.plan().config.name_of(broker), failure));
    }
  }

  void look_at_signals() {
    const std::optional<Signal> signal = signals_.take();
    if (!signal) return;
    if (!command_) {
      is_over_ = true;
    } else if (!command_->has_ended()) {
      say("the session is interrupted before the command has ended");
      command_->interrupt(*signal);
    }
  }

  // Names the limit that ends the session now, or returns "".
  std::string reached_limit() const {
    if (!cluster_.session().limit.empty()) return "its limit of " + cluster_.session().limit;
    // Time begins with the first record, which a command with a wrong address never sends.
    const model::Duration patience = std::max(cluster_.plan().until - sim::Time{0}, sim::kWarmUp);
    if (command_ && !cluster_.has_begun() && cluster_.elapsed() >= patience)
      return R"(its "until" without a write or read)";
    return cluster_.world().now() >= cluster_.plan().until ? R"(its "until")" : "";
  }

  void look_at_application() {
    const std::string limit = reached_limit();
    if (command_) {
      look_at_command(limit);
    } else if (!limit.empty()) {
      say("the session has reached " + limit);
      is_over_ = true;
    } else {
      const std::optional<ConsoleReply> reply = console_.proceed();
      if (reply) show_reply(*reply);
      is_over_ |= console_.has_quit() || (arguments_.format == Format::jsonl && console_.is_exhausted());
    }
  }

  void look_at_command(const std::string& limit) {
    const std::string line = command_->supervise();
    if (!line.empty()) say(line);
    if (ended_at_) {
      is_over_ = !gateway_.has_connections() || clock() - *ended_at_ > kDrainTime;
    } else if (command_->has_ended()) {
      ended_at_ = clock();
    } else if (!limit.empty() && !command_->is_stopping()) {
      say("the session has reached " + limit + ", so the command gets SIGTERM");
      command_->stop();
    } else if (drill_ && !command_->is_stopping()) {
      const wire::Drill::Progress progress = drill_->progress();
      if (progress == wire::Drill::Progress::working) return;
      cluster_.session().is_stuck = progress == wire::Drill::Progress::stuck;
      say("the drill waits no longer, so the command gets SIGTERM");
      command_->stop();
    }
  }

  void show_reply(const ConsoleReply& reply) const {
    constexpr std::array kKinds{"done", "wrong", "timeout"};
    if (arguments_.format == Format::jsonl) {
      print(fmt::format("{{\"reply\":\"{}\",\"text\":{}}}\n", kKinds.at(static_cast<std::size_t>(reply.kind)),
                        scenarios::json_string(reply.text)));
    } else if (reply.kind != ConsoleReply::Kind::done) {
      print_error("fencepost serve: " + reports::one_line(reply.text) + "\n");
    } else if (!reply.text.empty()) {
      say(reply.text);
    }
  }

  void show_news() {
    const std::vector<sim::Refusal>& refusals = cluster_.session().refusals;
    while (refusals_shown_ < refusals.size())
      say("REFUSED  " + reports::one_line(refusals[refusals_shown_++].sentence));
    const sim::Outcome& story = cluster_.story();
    const sim::Time until = cluster_.world().now() - kLineDelay;
    const bool has_news = (!story.facts.empty() && story.facts.back().at > shown_until_) ||
                          (!story.faults.empty() && story.faults.back().applied.at > shown_until_);
    const model::Duration before = clock();
    if (arguments_.format != Format::text || !has_news || until <= shown_until_ || before < next_lines_) return;
    text_.shown_until = std::exchange(shown_until_, until);
    print(reports::text_of_timeline(cluster_.plan(), story, text_, until));
    // The timeline is made from its beginning each time, which must stay a small part of a long session.
    next_lines_ = before + std::max(model::milliseconds(100), (clock() - before) * 20);
  }

  wire::LiveCluster& cluster_;
  Sockets& sockets_;
  const LiveOptions& options_;
  const RunArguments& arguments_;
  std::chrono::steady_clock::time_point opened_ = std::chrono::steady_clock::now();
  wire::Gateway gateway_;
  Console console_;
  HeldSignals signals_;
  SessionFolder folder_;
  std::string bootstrap_;
  std::optional<wire::Drill> drill_;
  std::optional<ServedCommand> command_;
  reports::TextOptions text_;
  sim::Time shown_until_{-1};
  model::Duration next_lines_;
  std::optional<model::Duration> ended_at_;  // of the command
  std::size_t refusals_shown_ = 0;
  bool is_over_ = false;
};

}  // namespace

LiveResult serve_live(wire::LiveCluster& cluster, const LiveOptions& options, const RunArguments& arguments) {
  const ProgressPause pause;  // the console and the user's command have the terminal
  Sockets sockets;
  LiveOptions chosen = options;
  for (int i = 0; i < std::ssize(cluster.plan().config.brokers); ++i) {
    auto port = static_cast<std::uint16_t>(options.first_port == 0 ? 0 : options.first_port + i);
    if (const std::string failure = sockets.add_port(port); !failure.empty()) {
      print_error(fmt::format("fencepost serve: cannot listen on port {}: {}; choose another --port\n", port, failure));
      return {kUsage};
    }
    chosen.edge.ports.push_back(port);
  }
  // A closed standard output must not end the process before it has stopped the command and saved the session.
  std::signal(SIGPIPE, [](int) {});
  chosen.edge.opened_ms =
      std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::system_clock::now().time_since_epoch())
          .count();
  return LiveSession(cluster, sockets, chosen, arguments).run();
}

}  // namespace cli
