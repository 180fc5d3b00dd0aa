"""Committed offsets."""

import collections
import json
import random

import drawn
from assertions import has, same
from place import Place
from traced import library, named, run_traced

PLACE = Place()


def restarting(seed):
    scenario = drawn.with_faults(PLACE, drawn.cluster(seed), without=drawn.ERASING, all_end=True)
    draw = random.Random(f"group {seed}")
    scenario["clients"][1]["props"] |= {
        "group.id": f"g{seed}",
        "enable.auto.commit": seed % 4 > 0,
        "auto.commit.interval.ms": 60000 if seed % 4 == 1 else draw.randint(500, 2000),
        "auto.offset.reset": "latest",
    }
    scenario["cluster"]["config"]["offsets.topic.num.partitions"] = draw.randint(1, 5)
    scenario["faults"].append({"at": f"{draw.randint(4000, 8000)}ms", "crash": "r", "for": "3s"})
    # The drawn producer may use acks=1 and short timeouts, and the consumer may jump to the end.
    scenario["expect"] = [{"harm": f"records_{harm}", "at_least": 0} for harm in ("lost", "failed", "skipped")]
    return scenario


def test_against_trace():
    """A consumer resumes at or after its acknowledged commit, and the impact equals a count from the trace"""
    seen = collections.Counter()
    for seed in drawn.seeds(4):
        result = drawn.run(PLACE, restarting(seed), "--trace", "trace.jsonl")
        assert result["exit"] not in (10, 11), seed
        facts = [json.loads(line) for line in PLACE.read("trace.jsonl").splitlines() if '"fact":' in line]
        reads, positions, commits = collections.Counter(), collections.defaultdict(list), {}
        leaders, is_deposed = {}, False
        for fact in facts:
            partition = fact.get("partition")
            if fact["fact"] == "offset_committed":
                commits[partition] = fact["offset"]
            elif fact["fact"] == "partition_state":
                leaders[partition] = fact["leader"]
            elif fact["fact"] == "commit_loaded":
                # A deposed coordinator answers from its cache until it is told (GroupCoordinator.handleFetchOffsets).
                is_deposed = leaders[partition] != fact["node"]
            elif fact["fact"] == "position_reset":
                positions[partition].append(fact["to"])
                if partition in commits and not is_deposed:
                    same((seed, fact["reason"], fact["to"] >= commits[partition]), (seed, "committed", True))
            elif fact["fact"] == "records_consumed":
                reads.update((partition, fact["base_offset"] + i) for i in range(fact["count"]))
        counted = {
            "read_again": sum(reads.values()) - len(reads),
            "skipped": sum((p, i) not in reads for p, rows in positions.items() for i in range(rows[0], max(rows))),
        }
        for harm, count in counted.items():
            episodes = [one for one in result["impact"]["episodes"] if one["kind"] == f"records_{harm}"]
            same((seed, result["consumers"][0][harm], sum(one["records"] for one in episodes)), (seed, count, count))
            assert all(one["faults"] for one in episodes), seed
        seen.update(counted)
    same(sorted(+seen), ["read_again", "skipped"])


def test_partition_of_group():
    """A group's partition follows from Java's hash of its id"""
    for group in ("billing", "a-longer-group-name", "größe-\U0001f600", "polygenelubricants"):
        code, units = 0, group.encode("utf-16-be")
        for i in range(0, len(units), 2):
            code = (code * 31 + int.from_bytes(units[i : i + 2], "big")) % 2**32
        cluster = {"mode": "zookeeper", "topics": {"t": [[1]]}}
        scenario = {"cluster": cluster, "clients": [{"consumer": "r"}], "until": "2s"}
        _, facts = run_traced(PLACE, scenario, "--set", f"group.id={group}", "--set", "offsets.topic.num.partitions=50")
        same(
            named(facts, "commit_loaded")[0]["partition"], f"__consumer_offsets-{min(code, 2**32 - code) % 2**31 % 50}"
        )


def test_size_of_topic():
    """A size that __consumer_offsets does not get causes one warning, in the file and with --set"""
    scenario = {"clients": [{"consumer": "r", "config": {"group.id": "g"}}], "until": "1s"}
    for name, value, listed, used in (
        ("replication.factor", 2, {}, None),
        ("num.partitions", " 4 ", {}, None),
        ("replication.factor", 5, {}, 3),
        ("num.partitions", "fifty", {}, 1),
        ("num.partitions", 0, {}, 1),
        ("replication.factor", 3, {"__consumer_offsets": [[1, 2]]}, 2),
    ):
        key = f"offsets.topic.{name}"
        for written, options in ((value, []), (1, ["--set", f"{key}={value}"])):
            scenario["cluster"] = {"mode": "zookeeper", "topics": {"t": [[1]], **listed}, "config": {key: written}}
            scenario["cluster"]["brokers"] = 3
            ended = PLACE.run("run", PLACE.write("s.json", json.dumps(scenario)), *options)
            same((key, value, ended.returncode, ended.err.count("warning")), (key, value, 0, int(used is not None)))
            if used:
                has(ended.err, f"the run uses {key}={used} instead")


def test_two_members():
    """A second member of a group gets a warning"""
    scenario = library("coordinator-dies")
    scenario["clients"][2]["config"]["group.id"] = "billing"
    has(PLACE.run("run", PLACE.write("s.json", json.dumps(scenario))).err, "r2 has the group.id of r1")


def test_answers():
    """`run` and `why` name the coordinator and the lost commit"""
    has(PLACE.run("run", "coordinator-dies").out, "the crash of b3", "waiting for the group coordinator of r")
    has(PLACE.run("why", "consumer-skips-backlog").out, "r1 skipped", "UNCLEAN: b2 was not in isr", "has no commit")
