"""The virtual time, as the player sees it. Time passes only while the player's main thread waits."""

import math
import threading
from collections.abc import Callable
from dataclasses import dataclass, field

from fencepost_player.machines.virtual.driver import Driver

# Seconds between two looks at the cluster. A look must come before the controllers delete a segment of their log.
_LOOK_INTERVAL = 1.0


@dataclass(eq=False)
class _Wait:
    deadline_ns: int
    is_done: Callable[[], bool]
    turn: threading.Semaphore = field(default_factory=lambda: threading.Semaphore(0))


class VirtualClock:
    """Background threads take turns with the main thread, so their order is the same in every play."""

    def __init__(self, driver: Driver) -> None:
        self._driver = driver
        self._main = threading.current_thread()
        self._main_turn = threading.Semaphore(0)
        self._waits: list[_Wait] = []  # of the background threads
        self._failure: Exception | None = None
        driver.send("run", 0, False)

    def time(self) -> float:
        return self._driver.now_ns / 1_000_000_000

    def sleep(self, seconds: float) -> None:
        self.wait(seconds, lambda: False)

    def wait(self, longest: float, is_done: Callable[[], bool]) -> None:
        """`is_done` may depend only on the driver's notices."""
        wait = _Wait(self._after(longest), is_done)
        while not self._is_over(wait):
            if threading.current_thread() is self._main:
                self._advance(wait.deadline_ns, ends_at_write=False)
            else:
                self._waits.append(wait)
                self._main_turn.release()
                wait.turn.acquire()

    def await_change(self, longest: float, is_urgent: bool) -> None:
        # Background work reads the cluster's state, which must therefore be current.
        self._advance(self._after(min(longest, _LOOK_INTERVAL)), is_urgent or bool(self._waits))

    def in_background(self, work: Callable[[], None]) -> None:
        def work_and_return_turn() -> None:
            try:
                work()
            except Exception as error:
                self._failure = error
            self._main_turn.release()

        threading.Thread(target=work_and_return_turn, daemon=True).start()
        self._await_main_turn()

    def _after(self, seconds: float) -> int:
        """Rounds up to a whole microsecond, because a float cannot hold a Unix time in nanoseconds."""
        return self._driver.now_ns + max(math.ceil(seconds * 1e6), 1) * 1000

    def _is_over(self, wait: _Wait) -> bool:
        return wait.is_done() or self._driver.now_ns >= wait.deadline_ns

    def _advance(self, deadline_ns: int, ends_at_write: bool) -> None:
        """Returns early at a notice, and at the deadline of a background thread."""
        first = min([deadline_ns, *(wait.deadline_ns for wait in self._waits)])
        self._driver.send("run", first - self._driver.now_ns, ends_at_write)
        for wait in list(filter(self._is_over, self._waits)):
            self._waits.remove(wait)
            wait.turn.release()
            self._await_main_turn()

    def _await_main_turn(self) -> None:
        self._main_turn.acquire()
        if self._failure is not None:
            raise self._failure
