"""Stops the threads of a small program at places, without Kafka."""

import contextlib
import itertools
import signal
from pathlib import Path

from small_programs import new_machine, start

from assertions import same
from fencepost_player.machines.contract import Probe, Sighting, Watch

ENTRY, EXIT = 0, 1
PROBES = {Probe("programs.Steps", "step", "(Ljava/lang/String;)V", side == EXIT): side for side in (ENTRY, EXIT)}
WHOLE = [f"wrote {thread}{number}" for number in (1, 2, 3) for thread in ("early", "late")]


@contextlib.contextmanager
def watched(side, host="a", thread="", words=(), since=0, nth=1, times=1):
    with new_machine() as machine:
        machine.install_probes(None, PROBES)
        watch = machine.watch_place(Watch([host], thread, [side], words, machine.clock.time() + since, nth, times))
        process = start(machine, "Steps")

        def arrivals():
            machine.clock.wait(20, machine.has_arrivals)
            return machine.take_arrivals(watch)

        yield machine, process, arrivals


def lines_at_stop(side, **options):
    with watched(side, **options) as (_, process, arrivals):
        return [each.thread for each in arrivals()], process.lines()


def test_sides():
    """A thread stops before the first statement of a method, or after its last"""
    same(lines_at_stop(ENTRY), (["early"], []))
    same(lines_at_stop(EXIT), (["early"], WHOLE[:1]))


def test_filters():
    """Only the arrivals of the host and the thread count, from the given time on"""
    same(lines_at_stop(ENTRY, nth=4), (["late"], WHOLE[:3]))
    same(lines_at_stop(ENTRY, thread="la", nth=3), (["late"], WHOLE[:5]))
    same(lines_at_stop(ENTRY, host="b"), ([], WHOLE))
    same(lines_at_stop(ENTRY, since=15), ([], WHOLE))


def test_line():
    """A thread stops at the next probe after it has written the words in their order"""
    same(lines_at_stop(EXIT, words=["wrote", "te2"]), (["late"], WHOLE[:4]))
    same(lines_at_stop(EXIT, words=["te2", "wrote"]), ([], WHOLE))


def test_held_thread():
    """A stopped thread keeps its lock until its release, and a watch ends after its number of stops"""
    with watched(ENTRY, times=2) as (machine, process, arrivals):
        (first,) = arrivals()
        machine.clock.sleep(60)
        same((process.lines(), machine.has_arrivals()), ([], False))
        machine.release_thread(first.stop)
        (second,) = arrivals()
        same((second.thread, process.lines()), ("late", WHOLE[:1]))
        machine.release_thread(second.stop)
        same((arrivals(), sorted(process.lines()), process.poll()), ([], sorted(WHOLE), 0))


def test_killed_thread():
    """A thread that is killed at its place never goes on"""
    with watched(ENTRY) as (machine, process, arrivals):
        (first,) = arrivals()
        process.send_signal(signal.SIGKILL)
        machine.release_thread(first.stop)
        machine.clock.sleep(10)
        same(process.lines(), [])


def test_failed_operation():
    """Only the next file operation of the stopped thread fails"""
    with watched(EXIT) as (machine, process, arrivals):
        (first,) = arrivals()
        machine.fail_next_operation(first.stop)
        same(machine.take_failed_file(first.stop), None)
        machine.release_thread(first.stop)
        process.wait()
        same(process.lines(), [*WHOLE[:2], "a/early2: Input/output error", *WHOLE[3:]])
        same((machine.take_failed_file(first.stop), Path("a/early2").exists()), (Path("a/early2"), False))


def test_several_places():
    """A watch of several hosts and probes stops only the first thread, and a cancelled watch stops none"""
    with new_machine() as machine:
        machine.install_probes(None, PROBES)
        first, second = (machine.watch_place(Watch(["b", "a"], "", [EXIT, ENTRY], [], 0)) for _ in range(2))
        machine.cancel_watch(second)
        process = start(machine, "Steps")
        machine.clock.wait(20, machine.has_arrivals)
        (arrival,) = machine.take_arrivals(first)
        same((arrival[1:], machine.has_arrivals()), (("a", ENTRY, "early"), False))
        machine.release_thread(arrival.stop)
        same((process.wait(), machine.has_arrivals()), (0, False))


def test_census():
    """The census names the methods that log or write, and probes that come later count the remaining calls"""
    with new_machine() as machine:
        machine.begin_census(["a"], ["programs."])
        process = start(machine, "Steps")
        while len(process.lines()) < 2:
            machine.clock.sleep(0.1)
        sightings = {each for each in machine.take_sightings() if "$" not in each.method}
        sides = itertools.product(("early", "late"), ["programs.Steps"], ("step", "walk"), (False, True))
        same(sightings, {Sighting(*each) for each in sides})
        same({each for each in machine.running_methods() if "$" not in each}, {"programs.Steps.walk"})
        machine.install_probes(None, PROBES)
        process.wait()
        same((+machine.probe_visits(), machine.take_sightings()), ({ENTRY: 4, EXIT: 4}, []))


def test_fingerprint():
    """Neither the census nor a probe at which no thread stops changes the play"""
    with watched(ENTRY, nth=7) as (machine, process, _):
        machine.begin_census(["a"], ["programs."])
        process.wait()
        probed = machine.identity()
    with new_machine() as machine:
        start(machine, "Steps").wait()
        same(machine.identity(), probed)
