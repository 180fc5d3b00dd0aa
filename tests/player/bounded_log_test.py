"""A shortened log keeps what the checks need."""

import json
import tarfile
import tempfile
from collections.abc import Callable
from pathlib import Path

from assertions import has, same
from fencepost_player.cluster.bounded_log import BoundedLog
from fencepost_player.errors import RehearsalError
from fencepost_player.kafka_files.node_log import may_have_fact
from fencepost_player.player import Play
from fencepost_player.recordings.recording import make_recording
from fencepost_player.script import read_script
from fencepost_player.workloads.consumer import RecordedLines, consumer_result

ROOT = Path(__file__).resolve().parents[2]
LIMIT = 20_000
TIME = "[2026-01-01 00:00:10,000]"


def followed(path: Path, text: bytes, limit: int, is_needed: Callable[[str], bool]) -> list[str]:
    """Writes the text in pieces that split its lines, and returns what the log's reader has got."""
    path.write_bytes(b"")
    log, lines = BoundedLog(path, limit, is_needed), []
    with path.open("ab", buffering=0) as writer:
        for at in range(0, len(text), 997):
            writer.write(text[at : at + 997])
            lines += log.new_lines()
            log.shorten()
            assert path.stat().st_size <= limit + 20_000
    return lines


def shortened(lines: list[str], is_needed: Callable[[str], bool] = lambda _: False) -> list[str]:
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder, "b1.log")
        same(followed(path, "".join(f"{line}\n" for line in lines).encode(), LIMIT, is_needed), lines)
        assert path.stat().st_size <= LIMIT
        return path.read_text().splitlines()


def test_choice_of_lines() -> None:
    """The reader gets every line once, and the log keeps its errors with their stacks, its newest lines and a note"""
    noise = [line for n in range(2_000) for line in (f"{TIME} DEBUG round {n} é", "\tat Fetcher.poll")]
    error = [f"{TIME} ERROR it broke", "\tat Log.append"]
    kept = shortened([*noise, *error, *noise])
    notes = [line for line in kept if "Fencepost has removed older lines" in line]
    same(([line for line in kept if line not in notes][:2], kept[-100:], bool(notes)), (error, noise[-100:], True))


def test_fetches() -> None:
    """Each consumer keeps the fetches that change its broker, and its preferred replicas"""
    fetch = "Added fetch request for partition t-0 at position FetchPosition{{offset={}}} to node h:1 (id: {})"
    texts = [fetch.format(n, 1 + n // 300 % 2) for n in range(1_200)]
    texts[700] = "Updating preferred read replica for partition t-0 to 2"
    lines = [f"{TIME} DEBUG [Consumer clientId={name}, groupId=g] {text}" for text in texts for name in "ab"]
    kept = shortened(lines, RecordedLines().has)
    for name in "ab":
        found, wanted = (consumer_result([], [e for e in each if f"={name}," in e], 0, 2e9) for each in (kept, lines))
        same((found, len(wanted["asked"]), len(wanted["preferred"])), (wanted, 4, 1))


def test_overflow() -> None:
    """A log whose needed lines do not fit ends the play, and so does a real process's log that is too long"""
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder, "b1.log")
        path.write_text("a line\n" * LIMIT)
        for action in (BoundedLog.shorten, BoundedLog.require_room):
            log = BoundedLog(path, LIMIT, lambda _: True)
            log.new_lines()
            try:
                action(log)
            except RehearsalError as error:
                has(str(error), "b1.log", "cannot be judged")
            else:
                raise AssertionError(f"{action} has let the play go on")


def test_positions() -> None:
    """The position at which a program has started moves with its line"""
    lines = [f"{'INFO' if n % 100 == 0 else 'DEBUG'} {n}\n".encode() for n in range(3_000)]
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder, "application.log")
        path.write_bytes(b"".join(lines))
        log = BoundedLog(path, LIMIT)
        log.new_lines()
        moved, text = log.shorten(), path.read_bytes()
    assert moved is not None
    for before, after in ((0, 0), (200, 200), (250, 300), (2_950, 2_950)):
        assert text[moved(len(b"".join(lines[:before]))) :].startswith(lines[after]), before


def test_saved_plays() -> None:
    """The shortened logs of real servers give the same recording"""
    for name in ("kraft-4.4", "zookeeper-2.8"):
        with tempfile.TemporaryDirectory() as place, tarfile.open(ROOT / f"tests/player/saved/{name}.tar.xz") as files:
            folder, logs = Path(place), Path(place, "logs")
            for member in files:
                (folder / member.name).parent.mkdir(parents=True, exist_ok=True)
                saved = files.extractfile(member)
                assert saved is not None
                (folder / member.name).write_bytes(saved.read())
            script, play = read_script(folder / "script.json"), Play(**json.loads((logs / "play.json").read_text()))
            whole = make_recording(script, "4.4.0", play, logs)
            for path in (logs / f"{server.name}.log" for server in script.servers):
                text = path.read_bytes() + f"{TIME} INFO a harmless line\n".encode() * 3_000
                followed(path, text, 3 * LIMIT, may_have_fact)
                assert path.stat().st_size < len(text) / 2
            same(make_recording(script, "4.4.0", play, logs), whole)
