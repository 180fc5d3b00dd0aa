"""The harms that the ledger counts in saved and edited plays."""

import json
import tempfile
from collections.abc import Callable, Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

from saved_looks import (
    GROUP,
    HARMED,
    INSPECTED,
    KRAFT,
    PLAYS,
    ack,
    conditions,
    last,
    log,
    p1,
    read,
    saved,
    saved_json,
    state,
)

from assertions import has, same
from fencepost_player import facts
from fencepost_player.inspection.history_file import HistoryFile
from fencepost_player.invariants import looks
from fencepost_player.invariants.judge import Judge
from fencepost_player.invariants.transaction_calls import Retired, TransactionBegan
from fencepost_player.script import Script
from on_kafka_test import changed, ran, saved_text

COPIER = "copier-copies"
LAST = last(KRAFT, looks.LogChanged, log="t-0", node="b1").appended[-1]
NEXT, EPOCH, BROKERS = LAST.offset + 1, LAST.epoch, ("b1", "b2", "b3")
COUNTS = ("lost", "duplicated", "reordered", "skipped", "read_again", "read_then_lost", "failed")


def history_of(
    name: str,
    *edits: Sequence[facts.Fact],
    script: Script | None = None,
    without: facts.Fact | None = None,
    before_end: Callable[[Judge], None] = lambda _: None,
) -> str:
    """Each edit is a look just before the end."""
    judge, (*earlier, end) = Judge(script or saved(name)[0]), saved(name)[1]
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder, "history.txt")
        file = HistoryFile(judge, path)
        for look in [*earlier, *(looks.Look(end.t, list(each)) for each in edits), end]:
            if look is end:
                before_end(judge)
            kept = looks.Look(look.t, [each for each in look.facts if each != without])
            judge.look(kept)
            file.append(kept)
        return path.read_text(encoding="utf-8")


def run_of(name: str, history: str | None = None, *options: str) -> Any:
    own = INSPECTED / f"{name}.json"
    scenario = str(own) if own.exists() else changed(expect=[]) if name == KRAFT else name
    play = {"recording": saved_json(name, "recording"), "findings": saved_json(name, "findings")}
    return ran(scenario, *options, **play, history=history or saved_text("history.txt", name))


def harms_of(name: str, history: str | None = None) -> dict[str, Any]:
    return dict(json.loads(run_of(name, history, "--format=json").out)["harms"])


def counts_of(name: str, history: str | None = None) -> dict[str, int]:
    """Leaves out the zeros."""
    harms = harms_of(name, history)
    assert harms["records_skipped"]["worst_kind"] != "unmeasured"
    return {kind: count for kind in COUNTS if (count := harms[f"records_{kind}"]["worst"])}


def more_writes(*values: int) -> list[facts.Fact]:
    """The producer goes on with these values, which all replicas get."""
    acks = (ack(value, NEXT + n) for n, value in enumerate(values))
    records = [(NEXT + n, EPOCH, p1(value)) for n, value in enumerate(values)]
    return [looks.CountsLowered({"p1": max(values) + 1}), *(log(node, appended=records) for node in BROKERS), *acks]


def test_saved_histories() -> None:
    """The saved looks give the saved history"""
    for name in PLAYS:
        same((name, history_of(name) == saved_text("history.txt", name)), (name, True))


def test_independent_count() -> None:
    """The ledger agrees with the final logs and the clients' own files, from which a recording is counted"""
    seen: set[str] = set()
    for name in (each for each in PLAYS if each != COPIER):
        recording, harms = saved_json(name, "recording"), harms_of(name)
        states = [row for row in recording["metadata_facts"] if row["fact"] == "partition_state"]
        leaders = {row["partition"]: saved(name)[0].name_of(row["leader"]) for row in states}
        flows = [(flow, leaders[f"t-{n}"]) for n, flow in recording["clients"]["p1"]["partitions"].items()]
        of_writes = {"lost": "acked_but_missing", "duplicated": "duplicated", "reordered": "reordered"}
        of_reads = {"skipped": "skipped", "read_again": "repeated", "read_then_lost": "vanished"}
        wanted = {harm: sum(flow[key][leader] for flow, leader in flows) for harm, key in of_writes.items()}
        wanted |= {
            h: sum(each["checked"][key] for each in recording["readers"].values()) for h, key in of_reads.items()
        }
        same((name, {kind: harms[f"records_{kind}"]["worst"] for kind in wanted}), (name, wanted))
        waits = [
            row["longest_wait"] for k in ("clients", "readers") for c in recording[k].values() for row in c["late"]
        ]
        assert abs(harms["longest_wait_us"]["worst"] - 1e6 * max(waits)) <= 2000, (
            name,
            harms["longest_wait_us"],
            waits,
        )
        seen |= {kind for kind, count in wanted.items() if count}
    same(seen >= {"lost", "duplicated", "reordered", "skipped", "read_then_lost"}, True)


def test_skip_over_deleted() -> None:
    """The answer, the timeline, a limit and the verdict all have the records that a reset has passed over"""
    script = saved(KRAFT)[0]
    servers = [replace(each, config=each.config | {"log.retention.ms": "1000"}) for each in script.servers]
    script = replace(script, servers=servers)
    deletion = [looks.LogChanged(node, "t-0", NEXT + 2, list(range(NEXT + 2)), []) for node in BROKERS]
    reset = looks.PositionReset("r1", "t-0", NEXT + 2)
    for after in ([reset, read(NEXT + 2, 131)], [reset]):
        history = history_of(KRAFT, more_writes(129, 130, 131), deletion, after, script=script)
        same(counts_of(KRAFT, history), {"skipped": 2})
    result = run_of(KRAFT, history, "--expect", "records_skipped <= 1")
    answer, timeline, verdict = (" ".join(part.split()) for part in result.out.split("\n\n"))
    has(answer, "r1 skipped 2 records of t-0", "No acknowledged record was lost")
    has(timeline, "r1 2 records skipped in t-0")
    has(verdict, "BROKEN expected records_skipped <= 1", "2 records skipped")


def test_loss_without_leader() -> None:
    """A loss that the files of a recording do not show is in the answer, and meets an expected record_lost"""
    emptied = [log(node, removed=range(NEXT - 6, NEXT)) for node in BROKERS]
    history = history_of(KRAFT, [conditions(down="b1")], emptied)
    result = run_of(KRAFT, history)
    same(result.returncode, 11)
    has(result.text, "6 acknowledged records of p1 were lost in t-0", "6 records lost in t-0", "records_lost <= 6")
    same(run_of(KRAFT, history, "--expect", '{"fact": "record_lost", "partition": "t-0"}').returncode, 0)
    same(counts_of(KRAFT, history_of(KRAFT, [conditions(down="b1")], emptied[:2])), {})


def test_time_of_loss() -> None:
    """A loss dates from the leader that lacks the records"""
    answer = json.loads(run_of(HARMED[1], None, "--format=json").out)
    (election,) = [row["at_us"] for row in answer["timeline"] if "t-0 leader b2" in row["what"]]
    (loss,) = [row["at_us"] for row in answer["timeline"] if row["what"] == "14 records lost in t-0"]
    assert abs(loss - election) < 100_000, (loss, election)


def test_compaction() -> None:
    """A record that the cleaner has removed is neither lost nor skipped"""
    gone = [log(node, removed=[5]) for node in BROKERS]

    def clean(judge: Judge) -> None:
        judge.history.logs["t-0"].deleted.add(p1(5))

    same(counts_of(KRAFT, history_of(KRAFT, gone, without=read(5, 5))), {"lost": 1, "skipped": 1})
    same(counts_of(KRAFT, history_of(KRAFT, gone, without=read(5, 5), before_end=clean)), {})


def test_recreated_topic() -> None:
    """A deleted topic's records are not lost, and the offsets of its successor are new to a reader"""
    successor: list[facts.Fact] = [
        facts.TopicCreated("t#2"),
        replace(state(), partition="t#2-0"),
        replace(last(KRAFT, facts.BecameLeader, partition="t-0"), partition="t#2-0"),
    ]
    writes: list[facts.Fact] = [
        log(node, "t#2-0", appended=[(n, EPOCH, p1(130 + n)) for n in (0, 1)]) for node in BROKERS
    ]
    writes += [looks.CountsLowered({"p1": 132}), *(replace(ack(130 + n, n), partition="t#2-0") for n in (0, 1))]
    for offsets, wanted in (((0, 1), {}), ((1,), {"skipped": 1})):
        reads = [looks.Read("r1", "t#2-0", n, p1(130 + n)) for n in offsets]
        history = history_of(KRAFT, more_writes(129), [facts.TopicDeleted("t")], successor, writes, reads)
        same(counts_of(KRAFT, history), wanted)
    same(harms_of(KRAFT, history_of(KRAFT, [facts.TopicDeleted("t")]))["records_lost"]["worst_kind"], "exact")


def test_uncommitted_end() -> None:
    """A record with acks=1 can still be lost while a member of the ISR lacks it, unless its topic is deleted"""
    script = saved(KRAFT)[0]
    weak = replace(script, producers=[replace(each, config=each.config | {"acks": "1"}) for each in script.producers])
    for holders, after, kind in (
        (BROKERS, [], "exact"),
        (BROKERS[:2], [], "lower_bound"),
        (BROKERS[:2], [facts.TopicDeleted("t")], "exact"),
    ):
        writes = [log(node, appended=[(NEXT, EPOCH, p1(129))]) for node in holders]
        history = history_of(KRAFT, [looks.CountsLowered({"p1": 130}), *writes, ack(129, NEXT)], after, script=weak)
        later = history.rpartition("\n")[0].rpartition("\n")[0] + "\n60000 end - - -1 - -1\n"
        same(harms_of(KRAFT, later)["records_lost"]["worst_kind"], kind)


def test_loss_before_deletion() -> None:
    """The deletion of a topic does not hide an earlier loss"""
    same(counts_of(HARMED[1], history_of(HARMED[1], [facts.TopicDeleted("t")])), {"lost": 14, "read_then_lost": 14})


def test_transactions() -> None:
    """Markers and aborted records are no skip and no wait, and a copier may read an aborted input again"""
    harms = harms_of(COPIER)
    same((counts_of(COPIER), harms["reads_slow_us"]["worst"], harms["reads_slow_us"]["worst_kind"]), ({}, 0, "exact"))
    for reader in ("r1", "x1"):
        missed = looks.Read(reader, "t-0", 3, p1(2))
        same(counts_of(COPIER, history_of(COPIER, without=missed)), {"skipped": 1})
    uncommitted = saved_text("history.txt", COPIER).replace("0 reads_committed r1 - 250 - -1\n", "")
    same(counts_of(COPIER, uncommitted), {"skipped": 4})


def test_retired_producer() -> None:
    """Only a producer that has not retired waits for its unsent records, or has given up its last ones"""
    failure = [looks.CountsLowered({"p1": 20}), TransactionBegan("p1", 16, 17), looks.GivenUp("p1", p1(16))]
    for facts_after, failed, kind in (([], 1, "lower_bound"), ([Retired("p1")], 0, "exact")):
        harms = harms_of(COPIER, history_of(COPIER, [*failure, *facts_after]))
        same((harms["records_failed"]["worst"], harms["writes_stopped_us"]["worst_kind"]), (failed, kind))


def test_group() -> None:
    """A group has one account of its reads, and the answer names the partition of a repeated read"""
    *lines, end = saved_text("history.txt", GROUP).splitlines(keepends=True)
    again = [line for line in lines if " read " in line and " t-1 " in line][-1]
    text = run_of(GROUP, "".join([*lines, again, end])).text
    has(text, "Group g read 1 record of t-1 again", "1 record read again in t-1 (group g)", "group g: ", "; r1 got ")
    assert "r1: " not in text


def test_unknown_partition() -> None:
    """Records without an answer hold up the writes, even if nothing shows their partition"""
    count = saved(GROUP)[0].producers[0].count
    history = saved_text("history.txt", GROUP).replace("\n", f"\n20000 due - - -1 p1 {count}\n", 1)
    has(
        run_of(GROUP, history).text,
        "were still stopped when the run ended",
        f"{count + 1} records sent",
        "1 unanswered",
    )


def test_damaged_history() -> None:
    """A history that is cut off or damaged leaves the play undecided"""
    whole = saved_text("history.txt", KRAFT)
    for text in (
        whole[: len(whole) // 2],
        whole.replace(" read r1 t-0", " read r1 t-9", 1),
        whole.replace(" read r1", " read b1", 1),
        whole.replace(" committed - t-0 0 p1", " committed - t-0 0 r1", 1),
        whole.replace(" read ", " reads ", 1),
    ):
        result = run_of(KRAFT, text)
        same(result.returncode, 12)
        has(result.text, "no readable history.txt")
