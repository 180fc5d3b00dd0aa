"""Runs `serve --drill` on buggy and correct programs.

`-k good` or `-k streams` selects cases by name. Each case leaves its sessions and logs
in real-clients/sessions/NAME of the build folder."""

import random
from functools import partial

import pytest
from cases import CACHE, run_cases, run_serve, select
from programs import install, java_command, python_command

from place import PROGRAM

DRILLS_AT_ONCE = 6  # a session mostly sleeps
DRILL_SECONDS_MAX = 720
FEED = ["--feed", "t"]
# grep prints the fed values that the database lacks, and exits with 1 if there are none.
ALL_STORED = 'grep -vxFf "$FENCEPOST_DIR/database" "$FENCEPOST_FED"; test $? = 1'
NEEDS_CHECK = "whether the killed program has lost work"
# Each bug has the check that it must break, and the options of its drill.
BUGS = {
    "slow-poll": ("commits", FEED),
    "latest": ("skipped", FEED),
    "commits-first": ("check", [*FEED, "--check", ALL_STORED]),
    "ignores-errors": ("abandoned", []),
    "no-flush": ("abandoned", []),
    "plain-retries": ("duplicated", []),
}
# The bugs of reported_twins.py: the row that shows each, its result, and a part of its text.
REPORTED = {
    "queue-full": ("outage", "undecided", "of the usual 300 records"),
    "reorders": ("outage", "failed", "out of order"),
    "relay": ("kill-while-writing", "undecided", "of the usual 300 records acknowledged in out"),
    "off-by-one": ("healthy", "failed", "the commits end 3 records behind"),
    "stale-commit": ("rebalance", "failed", "that another member owned"),
    "one-session": ("rebalance", "failed", "records behind"),
    "hangs": ("healthy", "failed", "records behind"),
    "quits": ("outage", "failed", "of the input left unread"),
}
WRITERS = ("queue-full", "reorders")


def broken_checks(row):
    return [check["name"] for check in row["checks"] if check["state"] == "broken"]


def drill(folder, options, command, must_break=None):
    """The drill fails with the named check broken. Otherwise it passes, except for the kills that need a --check."""
    words = [PROGRAM, "serve", "--drill", *options, "--out", folder / "rows", "--format", "json", "--", *command]
    code, result = run_serve(words, folder, DRILL_SECONDS_MAX)
    rows = result["rows"]
    table = "".join(f"\n{row['name']:19} {row['result']:10} {row['text']} {broken_checks(row) or ''}" for row in rows)
    blind = {row["name"] for row in rows if row["result"] == "undecided" and NEEDS_CHECK in row["text"]}
    assert not blind or ("--feed" in options and "--check" not in options), table
    wanted = 11 if must_break else 12 if blind else 0
    assert code == result["exit"] == wanted, f"exit code {code} ({result['exit']} in JSON), wanted {wanted}{table}"
    results = {row["name"]: row["result"] for row in rows}
    assert results["healthy"] == "ok", f"the healthy row did not pass{table}"
    needed = {"crash", "zombie", "no-reply", "outage"}
    needed |= {"coordinator", "kill-before-commit", "kill-after-commit", "restart"} if "--feed" in options else {"exit"}
    assert needed <= results.keys(), f"the drill left out {needed - results.keys()}{table}"
    if must_break:
        broken = [name for row in rows if row["result"] == "failed" for name in broken_checks(row)]
        assert must_break in broken, f"no row failed the check '{must_break}'{table}"
    else:
        assert {results[name] for name in results.keys() - blind} == {"ok"}, f"a row did not pass{table}"


def twin(name, kind, folder):
    """A buggy program fails the drill, and its correct twin passes."""
    check, options = BUGS[name]
    command = [*python_command(CACHE, "twins.py"), name, kind]
    drill(folder, ["--jobs", "12", "--topic", "t:1", *options], command, check if kind == "bad" else None)


def one_row(name, kind, expected, folder):
    """Only the row that shows the bug runs, to save time."""
    row, wanted, text = expected
    words = [PROGRAM, "serve", f"--drill={row}", *([] if name in WRITERS else FEED), "--out", folder / "rows"]
    command = [*python_command(CACHE, "reported_twins.py"), name, kind]
    last = run_serve([*words, "--format", "json", "--", *command], folder, DRILL_SECONDS_MAX)[1]["rows"][-1]
    assert (last["name"], last["result"]) == (row, wanted), last
    assert text in last["text"], last


def unchecked(folder):
    """A consumer that commits before it works cannot pass without a check."""
    words = [PROGRAM, "serve", "--drill=kill-after-commit", *FEED, "--out", folder / "rows", "--format", "json", "--"]
    command = [*python_command(CACHE, "twins.py"), "commits-first", "bad"]
    code, result = run_serve([*words, *command], folder, DRILL_SECONDS_MAX)
    assert (code, NEEDS_CHECK in result["rows"][-1]["text"]) == (12, True), result


def correct(name, folder):
    options = ["--jobs", "12", *([] if name in WRITERS else FEED)]
    drill(folder, options, [*python_command(CACHE, "reported_twins.py"), name, "good"])


def slow_stop(folder):
    """The second process ignores SIGTERM, so its row runs again."""
    script = "mkdir first || { mkdir second && trap '' TERM; }; \"$@\"; sleep 600"
    command = ["sh", "-c", script, "sh", *python_command(CACHE, "reported_twins.py"), "reorders", "good"]
    words = [PROGRAM, "serve", "--drill", "--jobs", "12", "--out", folder / "rows", "--format", "json", "--", *command]
    code, result = run_serve(words, folder, DRILL_SECONDS_MAX)
    texts = [row["text"] for row in result["rows"]]
    assert code == 0, texts
    assert sum("repeated alone, after: sh did not end" in text for text in texts) == 1, texts


def streams(folder):
    """Kafka Streams' word count passes. A word repeated in a line gives records with equal content and timestamp."""
    rng = random.Random(1)
    words = [f"word{number}" for number in range(20)]
    (folder / "lines.txt").write_text("".join(" ".join(rng.choices(words, k=5)) + "\n" for _ in range(300)))
    options = ["--jobs", "3", "--topic", "lines", "--topic", "counts", "--feed", "lines=lines.txt"]
    drill(folder, options, java_command(CACHE, "WordCount"))


def failures_of(cases):
    """Runs Kafka Streams alone, because starting JVMs would delay the twins."""
    for is_streams in (False, True):
        group = {name: case for name, case in cases.items() if (case is streams) == is_streams}
        yield from run_cases(group, DRILLS_AT_ONCE)


def all_cases():
    twins = {f"drill-{name}-{kind}": partial(twin, name, kind) for name in BUGS for kind in ("bad", "good")}
    twins |= {f"drill-{name}-bad": partial(one_row, name, "bad", row) for name, row in REPORTED.items()}
    twins |= {f"drill-{name}-good": partial(correct, name) for name in ("queue-full", "relay")}
    restarted = ("outage", "ok", "after exit code 1: the connection broke")
    twins |= {"drill-quits-good": partial(one_row, "quits", "good", restarted), "drill-slow-stop": slow_stop}
    return twins | {"drill-unchecked": unchecked, "drill-streams": streams}


CASES = all_cases()


@pytest.fixture(scope="module")
def failures(request):
    install(CACHE, ("frameworks", "python"))
    return dict(failures_of(select(CASES, request)))


@pytest.mark.parametrize("name", CASES)
def test_case(name, failures):
    """The case of this name passes"""
    if failures[name]:
        pytest.fail(failures[name], pytrace=False)
