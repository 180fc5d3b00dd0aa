"""Tells the user on standard error what the rehearsal is doing."""

import math
import os
import sys


class Progress:
    def __init__(self, until: float) -> None:
        self.events: list[tuple[float, str]] = []
        self._until = until
        self._reports_ticks = "FENCEPOST_TICKS" in os.environ
        self._is_terminal = sys.stderr.isatty()
        self._shown_second = -1

    def say(self, text: str) -> None:
        self.clear()
        print(text, file=sys.stderr, flush=True)

    def event(self, t: float, text: str) -> None:
        # A metadata record has the time of its batch, which can have been opened just before the step that caused it.
        t = max(t, self.events[-1][0]) if self.events else t
        self.events.append((t, text))
        self.say(f"{t:8.3f}  {text}")

    def tick(self, t: float) -> None:
        """Reports each second to the program (cli/kafka/play_queue.cpp), or keeps a clock in a terminal's last line."""
        if int(t) == self._shown_second:
            return
        self._shown_second, has_end = int(t), math.isfinite(self._until)
        if self._reports_ticks:
            sys.stderr.write(f"\x1e{int(t)} {math.ceil(self._until) if has_end else -1}\n")
        elif self._is_terminal:
            total = f" of {self._until:g}" if has_end else ""
            print(f"\r{int(t)}{total} s\033[K", end="", file=sys.stderr, flush=True)

    def clear(self) -> None:
        if self._is_terminal and self._shown_second >= 0:
            print("\r\033[K", end="", file=sys.stderr, flush=True)
            self._shown_second = -1
