"""Runs small Java programs on the virtual clock, without Kafka.

JAVA_HOME chooses the JDK."""

import collections
import contextlib
import functools
import signal
from pathlib import Path

from small_programs import new_machine, output, start

from assertions import has, same
from fencepost_player.errors import RehearsalError
from fencepost_player.machines.virtual.driver import PATIENCE

BOTH_WAYS = {("a", "b"), ("b", "a")}


def between(value, least, most):
    assert least <= value <= most, f"{value} is not between {least} and {most}"


def test_clocks():
    """Three hours of sleeping pass at once, and all clocks agree"""
    same(output("Threads clocks"), ["false", "10800", "2026-01-01T03:00", "0"])


def test_origin_of_nano_time():
    """nanoTime counts from a boot that the seed chooses, and that all processes of a play share"""
    with new_machine() as machine:
        first, second = (int(start(machine, "Threads origin", host).lines()[0]) for host in "ab")
        between(machine.clock.time() - first / 1000, 1, 1001 * 86_400)
    between(first - second, -1, 1)
    assert abs(int(output("Threads origin", 2)[0]) - first) > 1000


def test_lateness():
    """A selector wakes late by up to 0.1 % of its timeout, and a sleep only by the threads' slowness"""
    selector, sleep = (int(line) / 1e6 - 30_000 for line in output("Threads lateness"))
    between(selector, 15, 34)
    between(sleep, 0.05, 3.3)


def test_seed():
    """The seed decides all randomness and the order of threads, but not a seeded Random"""
    first, again, other = (output("Threads chance", seed) for seed in (1, 1, 2**64 - 1))
    same(first, again)
    same([a == b for a, b in zip(first, other, strict=False)], [True] + [False] * 7)
    has(first[0], "-1156638823 ")


def test_delayed_threads():
    """A delay at a lock shows a race, lasts at most 50 ms, repeats with its seed, and spares other packages"""

    def race(lock, seed, package="programs."):
        with new_machine(seed) as machine:
            machine.watch_locks([package])
            machine.delay_threads()
            process = start(machine, f"Races {lock}")
            same(process.wait(), 0)
            return [*map(int, process.lines()), machine.thread_switches()]

    for lock in ("monitor", "lock"):
        results = [race(lock, seed) for seed in (1, 2, 3)]
        assert any(lost > 0 for lost, _, _ in results), results
        between(max(wait for _, wait, _ in results), 1, 50)
        same(race(lock, 1), results[0])
        same((race(lock, 1, "other.")[:2], output(f"Races {lock}")), ([0, 0], ["0", "0"]))


def test_fingerprint():
    """The fingerprint and the slowness follow the seed, and not how often the player looks"""

    def identity(seed, looks):
        with new_machine(seed) as machine:
            start(machine, "Threads ticks")
            for _ in range(looks):
                machine.clock.sleep(25 / looks)
            return machine.identity()

    first = identity(1, 1)
    same(identity(1, 50), first)
    same(identity(2, 1).items() & first.items(), set())


def test_monitors():
    """Monitors exclude, nest, open at an exception, and wait"""
    rest = ["notified true", "IllegalMonitorStateException"]
    same(output("Threads monitors"), ["enters", "IllegalStateException"] * 2 + rest)


def test_interrupts():
    """An interrupt ends a sleep, a latch and a selection"""
    same(output("Threads interrupts"), ["true InterruptedException"] * 2 + ["true 0 true"])


def test_interrupted_channels():
    """An interrupt closes the channel of a blocking call, and one before a thread's start is kept"""
    closed = "ClosedByInterruptException closed interrupted"
    with new_machine() as machine:
        machine.network.power_off(["b"])
        process = start(machine, f"Channels blocked {machine.network.addresses['b']}")
        same((process.wait(), process.lines()), (0, [*[closed] * 4, "AsynchronousCloseException closed"]))
        same(start(machine, "Channels flagged").lines(), [*[closed] * 6, "returned open interrupted"])
        machine.slow_down_disk("a", True, [])
        process = start(machine, "Channels hung")
        machine.clock.sleep(1)
        same(process.lines(), [])
        machine.slow_down_disk("a", False, [])
        same((process.wait(), process.lines()), (0, [closed]))


def test_thread_states():
    """A thread's state says what it waits for"""
    same(output("Threads states"), ["TIMED_WAITING", "WAITING", "BLOCKED", "RUNNABLE", "TERMINATED"])


def test_seeded_secure_random():
    """A SHA1PRNG follows its own seed, and the play's seed only if it has none"""
    first, again, other = (output("Threads seeded", seed) for seed in (1, 1, 2))
    same((first == again, [a == b for a, b in zip(first, other, strict=False)]), (True, [True, False]))


def test_selections():
    """A selection counts only keys that have changed, and sees only the interests that it began with"""
    same(output("Channels select"), ["1 0", "true", "0 1"])


def test_linger():
    """A close with an SO_LINGER of 0 resets the connection"""
    same(output("Channels linger"), ["SocketException open"])


def test_blocking_in_map():
    """A thread may block inside ConcurrentHashMap.compute"""
    same(output("Threads map"), ["1", "2"])


def test_busy_loops():
    """Time passes in a loop that polls"""
    same(output("Threads busy"), ["ended"] * 4)


def test_signals():
    """A paused process stands still, SIGKILL runs no code and frees monitors, and SIGTERM runs the hooks"""
    with new_machine() as machine:
        first = start(machine, "Threads ticks")
        first.send_signal(signal.SIGSTOP)
        machine.clock.sleep(60)
        same(first.lines(), ["tick"])
        first.send_signal(signal.SIGCONT)
        machine.clock.sleep(1)
        first.send_signal(signal.SIGKILL)
        second = start(machine, "Threads ticks", "b")
        machine.clock.sleep(15)
        second.send_signal(signal.SIGTERM)
        same((first.wait(), first.lines()), (-9, ["tick"] * 2))
        same((second.wait(), second.lines()), (143, ["tick", "tick", "hook"]))


def test_exits():
    """An exit or an exception ends only its own process, and each process has the JDK's timer"""
    with new_machine() as machine:
        codes = [start(machine, f"Threads {name}").wait() for name in ("exit", "unknown", "timeout", "timeout")]
    same(codes, [3, 1, 0, 0])


def test_work_of_killed_process():
    """No executor or timer runs the work of a killed process, and each still serves the other processes"""
    kinds = ["callable", "common", "delayed", "forked", "periodic", "pool", "scheduled", "timeout", "timer"]
    with new_machine() as machine:
        killed, survivor = start(machine, "Deferred"), start(machine, "Deferred", "b")
        killed.send_signal(signal.SIGKILL)
        same((survivor.wait(), sorted(survivor.lines())), (0, kinds))
        same((killed.lines(), Path("jvm.log").read_text()), ([], ""))


def test_kill_inside_shared_executor():
    """A kill that would take the thread of a shared executor with it ends the play"""
    with new_machine() as machine:
        process = start(machine, "Deferred blocks")
        with contextlib.suppress(RehearsalError):
            process.send_signal(signal.SIGKILL)
        has(Path("jvm.log").read_text(), "failure: a ended while its work blocked an executor")


@contextlib.contextmanager
def connection():
    """A client on b has connected to a server on a. `last` gives a process's last event, and its time since then."""
    with new_machine() as machine:
        server = start(machine, "Sockets")
        client = start(machine, f"Sockets {machine.network.addresses['a']}", "b")
        zero = machine.clock.time()

        def last(process):
            time, event = process.lines()[-1].split(" ", 1)
            return event, round(int(time) / 1000 - zero, 1)

        yield machine, server, client, last


def test_delay():
    """The delays of a direction add up"""
    with connection() as (machine, server, client, last):
        machine.network.delay_only({("b", "a"): [(300_000, 0), (200_000, 10_000)], ("a", "b"): [(2_000_000, 0)]})
        client.give_input(b"")
        client.wait()
        same((last(server), last(client)), (("received", 0.5), ("answered", 2.5)))


def test_ended_delay():
    """A new connection overtakes a delayed packet, and the later packets of that packet's connection do not"""
    with connection() as (machine, server, client, last):
        machine.network.delay_only({("b", "a"): [(20_000_000, 0)]})
        client.give_input(b"")
        machine.clock.sleep(1)
        machine.network.delay_only({})
        client.send_signal(signal.SIGKILL)
        retry = start(machine, f"Sockets {machine.network.addresses['a']}", "b")
        retry.give_input(b"")
        retry.wait()
        same(last(retry)[0], "answered")
        between(last(retry)[1], 1, 5)
        machine.clock.sleep(30)
        same((len(server.lines()), last(server)), (2, ("received", 20)))


def test_cut():
    """Data passes at the first retransmission after a cut, and arrives once if only the answers are cut"""
    for directions, arrival in [(BOTH_WAYS, 13.1), ({("a", "b")}, 0)]:
        with connection() as (machine, server, client, last):
            machine.network.block_only(directions)
            client.give_input(b"")
            machine.clock.sleep(7)
            machine.network.block_only(set())
            client.wait()
            same((len(server.lines()), last(server), last(client)), (1, ("received", arrival), ("answered", 13.1)))


def test_endless_cut():
    """TCP gives up after about a quarter of an hour"""
    with connection() as (machine, _, client, last):
        machine.network.block_only(BOTH_WAYS)
        client.give_input(b"")
        machine.clock.sleep(1000)
        same(last(client), ("Connection timed out", 928.9))


def test_crash_of_peer():
    """A crash closes connections, resets those with unread data, and refuses new ones"""
    with connection() as (machine, server, client, last):
        idle = start(machine, f"Sockets {machine.network.addresses['a']}", "b")
        server.send_signal(signal.SIGSTOP)
        client.give_input(b"")
        machine.clock.sleep(1)
        server.send_signal(signal.SIGKILL)
        idle.give_input(b"")
        late = start(machine, f"Sockets {machine.network.addresses['a']}", "b")
        same([last(each)[0] for each in (client, idle, late)], ["Connection reset", "closed", "Connection refused"])


def test_peer_without_power():
    """A host without power is silent, and resets old connections when it is back"""
    with connection() as (machine, server, client, last):
        machine.network.power_off(["a"])
        server.send_signal(signal.SIGKILL)
        client.give_input(b"")
        machine.clock.sleep(5)
        machine.network.power_on("a")
        client.wait()
        same(last(client), ("Connection reset", 6.5))


def test_reset():
    """A reset reaches both ends at once"""
    with connection() as (machine, server, client, last):
        machine.reset_connections(BOTH_WAYS)
        client.give_input(b"")
        machine.clock.sleep(1)
        same([last(server), last(client)], [("Connection reset", 0)] * 2)


def test_held_connections():
    """A held connection opens as soon as it is released, while older connections work"""
    with connection() as (machine, _, client, last):
        machine.hold_connections({("b", "a")})
        client.give_input(b"")
        held = start(machine, f"Sockets {machine.network.addresses['a']}", "b")
        machine.clock.sleep(7.9)
        machine.hold_connections(set())
        machine.clock.sleep(1)
        same([last(client), last(held)], [("answered", 0), ("connected", 10)])


def test_background_connection():
    """The player's own connections wait in the background, and time out on the virtual clock"""
    with connection() as (machine, server, _, _):
        results = []

        def ask(timeout):
            with contextlib.closing(machine.connect((machine.network.addresses["a"], 7), timeout)) as socket:
                socket.sendall(b"x" * 5000)
                try:
                    results.append(len(socket.recv(4999) + socket.recv(9)))
                except TimeoutError:
                    results.append("timeout")

        server.send_signal(signal.SIGSTOP)
        for timeout in (60, 5):
            machine.clock.in_background(functools.partial(ask, timeout))
        machine.clock.sleep(10)
        server.send_signal(signal.SIGCONT)
        machine.clock.sleep(1)
        same(results, ["timeout", 5000])


@contextlib.contextmanager
def full_buffers():
    with new_machine() as machine:
        server = start(machine, "Buffers")
        client = start(machine, f"Buffers {machine.network.addresses['a']}", "b")
        machine.clock.sleep(3600)
        same(client.lines(), ["100000 0", "0 30000"])
        yield machine, server, client


def test_full_buffers():
    """A write is partial until the peer reads, and then all bytes arrive in order"""
    with full_buffers() as (machine, server, client):
        server.give_input(b"")
        machine.clock.sleep(1)
        same((server.lines(), client.lines()[2:]), (["true"], ["1", "870000"]))


def test_closed_window():
    """A probe finds a window that opened during a cut, and a peer that is gone"""
    with full_buffers() as (machine, server, client):
        machine.network.block_only(BOTH_WAYS)
        server.give_input(b"")
        machine.clock.sleep(1)
        machine.network.block_only(set())
        machine.clock.sleep(121)
        same(server.lines(), ["true"])
    with full_buffers() as (machine, server, client):
        machine.network.power_off(["a"])
        machine.clock.sleep(2000)
        same(client.lines()[2:], ["1", "Connection timed out"])


def test_power_loss():
    """Without torn writes, a power loss keeps only what was synced, or written back after 30 to 35 s"""
    synced = {"stream": "old", "overwritten": "old", "truncated": "old", "synchronous": "old", "renamed": ""}
    written = {"stream": "oldN", "overwritten": "oXNEW", "truncated": "oldNEW", "synchronous": "old", "renamed": "NEW"}
    for age, kept in [(28, synced), (35, written)]:
        with new_machine(tears_writes=False) as machine:
            same(start(machine, "Storage write").wait(), 0)
            machine.clock.sleep(age)
            machine.disk.lose_power()
            same({path.name: path.read_text() for path in Path("a").iterdir()}, kept)


def test_torn_writes():
    """The seed decides whether a power loss keeps nothing, a prefix or all of each file's unsynced writes"""

    def survivors(seed):
        with new_machine(seed) as machine:
            same(start(machine, "Storage many").wait(), 0)
            machine.disk.lose_power()
            same(Path("a/mixed").read_text(), "NEWold")
            return [Path("a", str(number)).read_text() for number in range(400)]

    first = survivors(1)
    counts = collections.Counter(first)
    same(set(counts), {"old", "oldA", "oldAB", "oldABC", "olXABC", "olXYBC"})
    between(counts["old"], 210, 270)
    between(counts["olXYBC"], 70, 130)
    same((survivors(1) == first, survivors(2) == first), (True, False))


def test_failed_disk():
    """A failed disk refuses every access and keeps its data, and a process's end releases its locks"""
    errors = [*["IOException"] * 3, "FileNotFoundException", "FileSystemException"]
    with new_machine() as machine:
        process = start(machine, "Storage use")
        machine.disk.fail()
        process.give_input(b"")
        same((process.wait(), process.lines(), Path("a/file").read_text()), (0, ["true", *errors, "false"], "old"))
        machine.disk.recover()
        process = start(machine, "Storage use")
        process.give_input(b"")
        same((process.wait(), process.lines()), (0, ["true", "true"]))


def test_slow_disk():
    """A slow disk delays a write, and a hung disk blocks it until the repair"""
    with new_machine() as machine:
        machine.slow_down_disk("a", False, [(4_000_000, 0), (6_000_000, 0)])
        zero = machine.clock.time()
        start(machine, "Storage append").wait()
        between(machine.clock.time() - zero, 11, 12.1)
        machine.slow_down_disk("a", True, [])
        process = start(machine, "Storage append")
        machine.clock.sleep(500)
        same((process.poll(), Path("a/file").read_text()), (None, "more"))
        machine.slow_down_disk("a", False, [])
        same((process.wait(), Path("a/file").read_text()), (0, "moremore"))


def test_folder_order():
    """A folder lists its files in the same order on every file system"""
    with new_machine() as machine:
        for name in "dbfaegc":
            Path("a", name).touch()
        same(start(machine, "Storage list").lines(), ["abcdefg"] * 2)


def cause_of_end(machine, command, host="a"):
    try:
        start(machine, command, host).wait()
    except RehearsalError as error:
        return str(error)
    return "the play went on"


def failure_of(way, patience=PATIENCE):
    with new_machine(patience=patience) as machine:
        return cause_of_end(machine, f"Escapes {way}")


def test_escapes():
    """A real socket, process or thread ends the play with its cause, even if the program catches everything"""
    has(failure_of("socket"), "the virtual runtime failed: a opened a real socket")
    has(failure_of("process"), "a started the real process [true]")
    has(failure_of("thread"), "ran the program's code outside the scheduler")
    has(failure_of("wake"), "woke a simulated thread outside the scheduler")


def test_shared_lock():
    """A process that waits for another process's static lock ends the play"""
    with new_machine() as machine:
        start(machine, "Threads ticks")
        has(cause_of_end(machine, "Threads ticks", "b"), "b waits for a lock of a")


def test_memory():
    """A lack of memory ends the play with its cause"""
    has(failure_of("heap"), "the JVM ran out of memory")
    has(failure_of("direct"), "a ran out of memory")


def test_hangs():
    """A thread that keeps the baton ends the play with its name"""
    has(failure_of("loop", patience=3), 'the thread "main" of a computes without ever waiting')
    has(failure_of("lock", patience=3), "of a is blocked outside the scheduler")
