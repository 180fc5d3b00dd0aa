#include "cli/serve/console.h"

#include <fmt/format.h>
#include <poll.h>
#include <unistd.h>

#include <array>
#include <cerrno>

#include "cli/typed_secrets.h"
#include "scenarios/json/text_parts.h"
#include "scenarios/write/writer.h"

namespace cli {
namespace {

constexpr std::size_t kTypedLineMax = 4'096;

ConsoleReply wrong_line(std::string text) { return {ConsoleReply::Kind::wrong, std::move(text)}; }

}  // namespace

void Console::read_input() {
  pollfd input{STDIN_FILENO, POLLIN, 0};
  if (has_input_ended_ || typed_.find('\n') != std::string::npos || poll(&input, 1, 0) <= 0) return;
  // A job in the background would be stopped if it read the terminal.
  if (const pid_t foreground = tcgetpgrp(STDIN_FILENO); foreground >= 0 && foreground != getpgrp()) return;
  std::array<char, kTypedLineMax> buffer{};
  const ssize_t size = read(STDIN_FILENO, buffer.data(), buffer.size());
  has_input_ended_ = size == 0 || (size < 0 && errno != EINTR && errno != EAGAIN);
  typed_.resize(std::min(typed_.size(), kTypedLineMax + 1));
  if (size > 0) typed_.append(buffer.data(), static_cast<std::size_t>(size));
  if (has_input_ended_ && !typed_.empty()) typed_ += '\n';
}

std::optional<ConsoleReply> Console::proceed() {
  if (waiting_) {
    std::optional<ConsoleReply> reply = look(*waiting_);
    if (reply) waiting_.reset();
    return reply;
  }
  read_input();
  const std::size_t end = typed_.find('\n');
  if (end == std::string::npos || has_quit_) return std::nullopt;
  std::string line = typed_.substr(0, end);
  typed_.erase(0, end + 1);
  if (line.size() > kTypedLineMax) return wrong_line(fmt::format("a line has at most {} bytes", kTypedLineMax));
  if (line.starts_with("\xEF\xBB\xBF")) line.erase(0, 3);
  std::erase(line, '\r');
  return carry_out(scenarios::trimmed(line));
}

std::optional<ConsoleReply> Console::carry_out(std::string_view line) {
  const std::string_view verb = line.substr(0, line.find_first_of(" \t")),
                         rest = scenarios::trimmed(line.substr(verb.size()));
  has_quit_ = line == "quit" || line == "exit";
  if (has_quit_ || line.empty() || line.starts_with('#')) return ConsoleReply{};
  if (line == "help") return ConsoleReply{.text = kConsoleHint};
  const std::string deleted = cluster_.obstacle_to_naming(scenarios::string_value(std::string(line)));
  if (!deleted.empty()) return wrong_line(deleted);
  if (verb == "wait") return begin_wait(std::string(rest));
  if (verb == "drill") {
    if (cluster_.session().drill.empty()) return wrong_line("this session is no drill");
    if (rest != "wait" && rest != "begin") return wrong_line("write 'drill wait' or 'drill begin'");
    postpones_drill_ = rest == "wait";
    return ConsoleReply{};
  }
  if (verb != "show") {
    const std::string obstacle = cluster_.add_spoken_fault(fault_without_secrets(std::string(line)));
    return obstacle.empty() ? ConsoleReply{} : wrong_line(obstacle);
  }
  const auto state = scenarios::watched_state(rest, cluster_.plan());
  if (!state.value) return wrong_line(scenarios::sentences_of(state.errors));
  return ConsoleReply{.text = value_text(*state.value, cluster_.world().view())};
}

std::optional<ConsoleReply> Console::begin_wait(std::string words) {
  const auto wait = scenarios::spoken_wait(std::move(words), cluster_.plan());
  if (!wait.value) return wrong_line(scenarios::sentences_of(wait.errors));
  waiting_ = wait.value;
  deadline_ = cluster_.elapsed() + wait.value->length;
  return std::nullopt;
}

std::optional<ConsoleReply> Console::look(const scenarios::SpokenWait& waiting) const {
  const bool is_over = cluster_.elapsed() >= deadline_;
  if (!waiting.condition) return is_over ? std::optional(ConsoleReply{}) : std::nullopt;
  const std::string value = value_text(*waiting.condition, cluster_.world().view());
  if (holds(*waiting.condition, cluster_.world().view()) != waiting.is_negated) return ConsoleReply{.text = value};
  if (!is_over) return std::nullopt;
  return ConsoleReply{ConsoleReply::Kind::timeout,
                      fmt::format("{} did not come true in time; the value is {}", waiting.words, value)};
}

}  // namespace cli
