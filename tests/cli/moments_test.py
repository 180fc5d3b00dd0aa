"""Faults whose time the seed draws, in run, test and compare."""

import re

import pytest

from asking import ask, ask_json
from assertions import has, same
from place import Place

PLACE = Place()
SMALL = "--rate 10/s --partitions 1"
CUT = f"{SMALL} --fault 'cut b2 from b1 for 60s'"


def times_of(run):
    return [fault["t_us"] for fault in run["faults"] if fault["t_us"] >= 0 and not fault["undo"]]


@pytest.mark.long
def test_ranges():
    """The printed range covers three quarters of a sweep of exact times"""
    for options, fault, harm, pattern in [
        (SMALL, "cut b2 from b1 for 60s", "writes_stopped_us", r"Writes.*? for ([\d.]+) to ([\d.]+) s"),
        (f"{SMALL} --mode zookeeper", "crash b1", "writes_stopped_us", r"Writes.*? for ([\d.]+) to ([\d.]+) s"),
        ("--rate 10/s --consumers 3", "crash app1", "records_read_again", r"(\d+) to (\d+) records were read again"),
    ]:
        least, most = map(float, re.search(pattern, ask(PLACE, f"run {options} --fault '{fault}'")).groups())
        runs = [ask_json(PLACE, f"run {options} --fault '{fault} at {at}ms'") for at in range(10_000, 25_000, 490)]
        sweep = [run["impact"]["harms"][harm] / (1e6 if harm.endswith("_us") else 1) for run in runs]
        share = (min(most, max(sweep)) - max(least, min(sweep))) / (max(sweep) - min(sweep))
        print(f"# {fault}: {least} to {most}, sweep {min(sweep):.1f} to {max(sweep):.1f}, {share:.0%}")
        assert share >= 0.75


def test_every_moment_counts():
    """A limit that one exact time meets with every seed fails without that time"""
    limit = "--expect 'writes_stopped <= 41s'"
    ask(PLACE, f"run {SMALL} --fault 'cut b2 from b1 at 10s for 60s' {limit} --seeds 1:5")
    has(ask(PLACE, f"test -v {CUT} {limit}", 11), "Tried 21 moments")
    text = ask(PLACE, f"run {CUT} {limit}", 11)
    again = re.search(r"again: \S+ (.*) the worst:", text)[1]
    run = ask_json(PLACE, again)
    same(run["fingerprint"], ask_json(PLACE, f"run {CUT} --seed {run['seed']}")["fingerprint"])
    has(text, f"to {run['impact']['harms']['writes_stopped_us'] / 1e6:.1f} s")
    ask(PLACE, f"run {CUT} --expect 'writes_stopped <= 46s'")


def test_windows():
    """Faults without a time strike together, other windows do not, and a rolling restart keeps its distances"""
    line = "run --rate 1/s --fault 'pause b1 for 3s' --fault 'pause b2 for 3s' --fault 'pause b3 at 30s..45s for 3s'"
    times = [times_of(run) for run in ask_json(PLACE, line)["runs"]]
    assert all(10e6 <= first == second <= 25e6 and 30e6 <= third <= 45e6 for first, second, third in times)
    same(len({third - first for first, _, third in times[:20]}), 20)
    first, *later = times_of(ask_json(PLACE, "run --rate 1/s --fault 'rolling_restart every 8s' --seed 3"))
    same(later, [first + 8e6, first + 16e6])


def test_saved_window():
    """A saved window follows the settings, and gives the same runs on any number of threads"""
    options = "--rate 1/s --fault 'crash b1' --set replica.lag.time.max.ms=40000"
    ask(PLACE, f"new saved {options}")
    has(PLACE.read("saved.json"), '"10s..30s"')
    typed, saved = (ask_json(PLACE, f"run {each}")["runs"] for each in (f"{options} -j 1", "saved.json -j 3"))
    same([run["fingerprint"] for run in saved], [run["fingerprint"] for run in typed])
    same(ask_json(PLACE, "why saved.json --seed 4 --no-remedies")["fingerprint"], typed[3]["fingerprint"])
    has(ask(PLACE, "why saved.json became_leader"), "only the moment that seed 1 draws")


def test_spellings():
    """A window may have blanks"""
    windows = ("10s..25s", "10s .. 25s", "10 s..25 s")
    texts = {ask(PLACE, f"run --rate 1/s --seeds 1:2 --fault 'crash b1 at {window}'") for window in windows}
    same(len({text.split("--fault")[0] for text in texts}), 1)


def test_wrong_windows():
    """A window must lie inside the run"""
    has(ask(PLACE, "run --fault 'crash b1 at 25s..10s'", 64), "ends before it starts")
    has(ask(PLACE, "run --fault 'crash b1 at 10s..40s' --until 30s", 64), "the end of the window")
    has(ask(PLACE, "run --fault 'crash b1' --until 20s", 64), "raise --until")


def test_compare():
    """compare keeps the figures of an unlucky moment, but judges by the average"""
    line = f"compare {SMALL} --fault 'cut b2 from b1 at 19s for 60s' --set-b replica.lag.time.max.ms="
    found = ask_json(PLACE, line + "28000")["comparisons"][0]
    before, after = (side["harms"]["writes_stopped_us"] for side in found["modes"])
    assert after > before + 9e6
    same(found["conclusions"][0]["worse"], [])
    has(ask(PLACE, line + "10000"), "A: Writes and reads stopped", "Better in B: time with stopped writes")
    has(ask(PLACE, f"compare -q {SMALL} --fault 'crash b2 at 9s' --set-b acks=1"), "B has weaker durability")
    ranges = ask(PLACE, f"compare -q {CUT} --set-b replica.lag.time.max.ms=36000")
    assert re.search(r"B: Writes and reads stopped for 3\S+ to 5\S+ s.*Worse in B: time with stopped writes", ranges)
