"""Tells the user on standard error what the rehearsal is doing."""

from __future__ import annotations

import math
import sys


class Progress:
    def __init__(self, until: float) -> None:
        self.events: list[tuple[float, str]] = []
        self._total = f" of {until:g}" if math.isfinite(until) else ""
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
        """On a terminal, keeps a clock in the last line."""
        if self._is_terminal and int(t) != self._shown_second:
            self._shown_second = int(t)
            print(f"\r{int(t)}{self._total} s\033[K", end="", file=sys.stderr, flush=True)

    def clear(self) -> None:
        if self._shown_second >= 0:
            print("\r\033[K", end="", file=sys.stderr, flush=True)
            self._shown_second = -1
