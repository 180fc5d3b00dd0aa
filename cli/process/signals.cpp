#include "cli/process/signals.h"

#include <algorithm>
#include <array>

namespace cli {
namespace {

constexpr std::array kEndingSignals{SIGINT, SIGTERM, SIGHUP, SIGQUIT};

}  // namespace

bool is_ignored_signal(int number) {
  struct sigaction action {};
  sigaction(number, nullptr, &action);
  return action.sa_handler == SIG_IGN;
}

HeldSignals::HeldSignals() {
  sigprocmask(SIG_BLOCK, nullptr, &before_);
  sigemptyset(&held_);
  for (const int number : kEndingSignals) {
    if (!is_ignored_signal(number) && sigismember(&before_, number) == 0) sigaddset(&held_, number);
  }
  sigprocmask(SIG_BLOCK, &held_, nullptr);
}

HeldSignals::~HeldSignals() { sigprocmask(SIG_SETMASK, &before_, nullptr); }

std::optional<Signal> HeldSignals::take() {
  sigset_t pending;
  sigpending(&pending);
  const auto has_arrived = [&](int number) {
    return sigismember(&held_, number) == 1 && sigismember(&pending, number) == 1;
  };
  if (std::ranges::none_of(kEndingSignals, has_arrived)) return std::nullopt;
  Signal signal;
#ifdef __linux__
  siginfo_t info{};
  signal.number = sigwaitinfo(&held_, &info);
  signal.is_from_terminal = info.si_code == SI_KERNEL && signal.number != SIGHUP;
#else
  sigwait(&held_, &signal.number);
  signal.is_from_terminal = signal.number == SIGINT;  // macOS does not name the sender
#endif
  return signal;
}

}  // namespace cli
