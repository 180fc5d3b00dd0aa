#include "cli/kafka/play_queue.h"

#include <algorithm>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <utility>

#include "cli/output.h"
#include "cli/progress.h"
#include "kafka/script/requests.h"

namespace cli {
namespace {

constexpr model::Duration kSupervisionInterval = model::milliseconds(10);
// On a captured standard error, the player's progress.py writes this byte, the second and the end (or -1) as a line.
constexpr char kTickMark = '\x1e';

// A player prints each request of the user's program as one line, and waits for the answer.
void answer_requests(Process& player) {
  std::string& lines = player.result().out;
  for (std::size_t end = lines.find('\n'); end != std::string::npos && !player.has_ended(); end = lines.find('\n')) {
    player.answer(scenarios::answer_to_request(std::string_view(lines).substr(0, end)) + "\n");
    lines.erase(0, end + 1);
  }
}

}  // namespace

PlayQueue::PlayQueue(Player player, const RehearseArguments& arguments, int jobs, std::string temporary_folder)
    : player_(std::move(player)), arguments_(arguments), jobs_(jobs), temporary_folder_(std::move(temporary_folder)) {}

PlayQueue::~PlayQueue() {
  for (const Entry& entry : entries_) entry.process->stop_at_limit();
  await_players();
}

bool PlayQueue::is_full() const {
  return std::ranges::count_if(entries_, [](const Entry& entry) { return !entry.process->has_ended(); }) >= jobs_;
}

void PlayQueue::start(reports::Play play) {
  if (jobs_ == 1) announce(play);
  if (!signals_) signals_.emplace();
  ProcessOptions options = play_call(player_, play.folder, play.virtual_seed);
  if (holds_messages_back() || has_progress_line()) {
    options.err = ProcessOutput::captured;
    options.variables["FENCEPOST_TICKS"] = "1";
  }
  if (!player_.programs.client.empty()) {
    options.takes_answers = true;
    options.out = ProcessOutput::captured;
  }
  if (player_.debug_port > 0)
    print_error("the play will wait for a debugger on 127.0.0.1:" + std::to_string(player_.debug_port) + "\n");
  int job = 0;
  while (std::ranges::any_of(entries_, [&](const Entry& one) { return one.job == job && !one.process->has_ended(); }))
    ++job;
  options.variables["FENCEPOST_JOB"] = std::to_string(job) + "/" + std::to_string(jobs_);
  entries_.push_back({std::move(play), start_play(player_, std::move(options)), job});
}

std::optional<EndedPlay> PlayQueue::poll() {
  if (!signals_) return std::nullopt;
  const std::optional<Signal> signal = signals_->take();
  if (signal) {
    for (const Entry& entry : entries_) entry.process->interrupt(*signal);
    await_players();
    entries_.clear();
    std::error_code error;
    if (!temporary_folder_.empty()) std::filesystem::remove_all(temporary_folder_, error);
    signals_.reset();
    if (signal->number != SIGINT) std::raise(signal->number);
    return EndedPlay{{}, kInterrupted};
  }
  for (Entry& entry : entries_) {
    supervise(entry);
    answer_requests(*entry.process);
  }
  reach_in_play(entries_.front().now, entries_.front().until);
  if (!entries_.front().process->has_ended()) return std::nullopt;
  count_play();

  Entry oldest = std::move(entries_.front());
  entries_.pop_front();
  if (entries_.empty()) signals_.reset();
  if (jobs_ > 1) announce(oldest.play);
  return EndedPlay{std::move(oldest.play), exit_of(player_, oldest.process->result()), oldest.process->result().err};
}

void PlayQueue::announce(const reports::Play& play) const {
  if (play.preparation) print_error(reports::text_before_play(play, columns(), arguments_.run.verbose));
}

// Takes the ticks out of the player's messages, and passes the rest on unless it is held back.
void PlayQueue::supervise(Entry& entry) const {
  entry.process->supervise(kSupervisionInterval);
  std::string& messages = entry.process->result().err;
  for (std::size_t mark = messages.find(kTickMark); mark != std::string::npos; mark = messages.find(kTickMark, mark)) {
    const std::size_t end = messages.find('\n', mark);
    if (end == std::string::npos) break;
    char* rest = nullptr;
    entry.now = model::seconds(std::strtol(&messages[mark + 1], &rest, 10));
    const auto until = std::strtol(rest, nullptr, 10);
    entry.until = until < 0 ? std::nullopt : std::optional(model::seconds(until));
    messages.erase(mark, end + 1 - mark);
  }
  if (holds_messages_back()) return;
  const std::size_t whole = entry.process->has_ended() ? messages.size() : messages.rfind('\n') + 1;
  print_error(std::string_view(messages).substr(0, whole));
  messages.erase(0, whole);
}

void PlayQueue::await_players() {
  for (Entry& entry : entries_) {
    while (!entry.process->has_ended()) supervise(entry);
  }
}

}  // namespace cli
