#!/usr/bin/env python3
"""Sends the same requests to two single-node Kafka servers, and compares the decoded answers field by field.

    same_answers.py --scenario > cluster.json
    fencepost serve cluster.json -- same_answers.py --jar kafka-clients-4.4.0.jar kafka-4.4.0.json {bootstrap}

Each server is HOST:PORT, or a file of answers that --save has written. kafka-4.4.0.json comes from a real broker.
Such a broker needs node.id=1 and the settings in BROKER. The records have old timestamps, so also set
log.retention.check.interval.ms=36000000, and wait for the first check, 30 s after the start. Each case needs a new
topic and group, so choose another --prefix to use a broker again.

A case states no expectation: every answer is compared, except for ports, generated ids and the wording of errors.
The exit code is 1 unless the cases differ in exactly the fields that KNOWN lists.
"""

import argparse
import fnmatch
import functools
import json
import struct
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import group_cases  # noqa: F401
import record_cases  # noqa: F401
from talk import CASES, PARTITIONS, Talk

BROKER = {
    "auto.create.topics.enable": False,
    "offsets.topic.replication.factor": 1,
    "offsets.topic.num.partitions": 1,
    "group.initial.rebalance.delay.ms": 0,
    "group.min.session.timeout.ms": 1000,
}
# The fields in which Fencepost differs, and why.
KNOWN = {
    "setting-compression-type": ("Attributes Content Size", "batches keep the codec of their producer"),
    "sequence-duplicate": ("LogAppendTimeMs", "the model's producer state has no timestamps"),
    "sequence-second-batch-first-in-empty-log": ("LogAppendTimeMs", "the model's producer state has no timestamps"),
    "fetch-different-limits": ("Records", "all partitions of a fetch get the largest of their limits"),
    "fetch-session": ("ErrorCode SessionId", "brokers decline fetch sessions, which KIP-227 allows"),
    "group-tied-vote": ("ProtocolName", "Kafka breaks a tie by the hash order of the names"),
    "admin-broker-config": ("ConfigSource", "the model has no dynamic defaults of the cluster"),
    "admin-delete-group": ("DeleteGroups v2", "deletion is refused, and only older versions are offered"),
    "admin-delete-records": ("DeleteRecords v2", "deletion is refused, and only older versions are offered"),
}


def play(jar, address, prefix, name):
    talk = Talk(jar, address, prefix + name)
    talk.prepare()
    try:
        CASES[name]["play"](talk, *CASES[name]["values"])
    except (LookupError, OSError, AssertionError, struct.error) as error:
        talk.note("the case stopped", repr(error))
    for connection in talk.sockets.values():
        connection.close()
    return talk.masked(talk.answers)


def answers_of(server, names, options):
    if Path(server).is_file():
        return json.loads(Path(server).read_text())
    talk = Talk(options.jar, server, "")
    for name in names:
        settings = [{"Name": key, "Value": str(value)} for key, value in CASES[name]["config"].items()]
        topic = {
            "Name": options.prefix + name,
            "NumPartitions": PARTITIONS,
            "ReplicationFactor": 1,
            "Configs": settings,
        }
        talk.ask("CreateTopics", 4, Topics=[topic])
    talk.new_producer()  # a new broker first has to get a block of ids
    with ThreadPoolExecutor(options.jobs) as pool:
        return dict(
            zip(names, pool.map(functools.partial(play, options.jar, server, options.prefix), names), strict=False)
        )


def differences(left, right, path):
    """Yields the path and both values."""
    if isinstance(left, dict) and isinstance(right, dict):
        for key in left | right if left.get("ErrorCode") == right.get("ErrorCode") else ["ErrorCode"]:
            yield from differences(left.get(key), right.get(key), f"{path}.{key}")
    elif isinstance(left, list) and isinstance(right, list) and len(left) == len(right):
        for i, pair in enumerate(zip(left, right, strict=False)):
            yield from differences(*pair, f"{path}[{i}]")
    elif left != right:
        yield path, left, right


def report(names, reference, other):
    equal = unexpected = 0
    for name in names:
        pairs = zip(reference[name], other[name], strict=False)
        found = [one for left, right in pairs for one in differences(left[1], right[1], left[0])]
        found += differences(len(reference[name]), len(other[name]), "answers")
        fields, reason = KNOWN.get(name, ("", ""))
        equal += not found
        if " ".join(sorted({path.split(".")[-1] for path, _, _ in found})) != fields:
            unexpected += 1
            print(f"UNEXPECTED {name}")
            for path, left, right in found[:5]:
                print(f"  {path}: {json.dumps(left)[:70]} | {json.dumps(right)[:70]}")
        elif found:
            print(f"known {name}: {reason}")
    print(f"{equal} of {len(names)} cases are equal in every field, and {unexpected} are not as expected.")
    return int(unexpected > 0)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("servers", nargs="*", metavar="SERVER", help="the reference, and the server to compare")
    parser.add_argument("--jar", help="kafka-clients.jar")
    parser.add_argument("--save", metavar="FILE", help="store the answers of the first server")
    parser.add_argument("--scenario", action="store_true", help="print the scenario for `fencepost serve`")
    parser.add_argument("--only", metavar="GLOB", action="append", help="choose cases by name; can be repeated")
    parser.add_argument("--prefix", default="same-", help="of the topics and groups")
    parser.add_argument("--jobs", type=int, default=4, help="cases at a time")
    options = parser.parse_args()
    names = [name for name in CASES if any(fnmatch.fnmatch(name, glob) for glob in options.only or ["*"])]
    if not names:
        parser.error("no case is chosen")
    if options.scenario:
        topics = {options.prefix + n: {"partitions": [[1]] * PARTITIONS, "config": CASES[n]["config"]} for n in names}
        cluster = {"mode": "kraft", "version": "4.4", "brokers": 1, "config": BROKER, "topics": topics}
        print(json.dumps({"cluster": cluster, "until": "3600s"}))
        return 0
    if not options.jar or len(options.servers) not in ((1, 2) if options.save else (2,)):
        parser.error("give --jar and two servers, or one server and --save")
    results = [answers_of(server, names, options) for server in options.servers]
    if options.save:
        lines = [f"{json.dumps(name)}:{json.dumps(results[0][name], separators=(',', ':'))}" for name in names]
        Path(options.save).write_text("{\n" + ",\n".join(lines) + "\n}\n")
    return report(names, *results) if len(results) == 2 else 0


if __name__ == "__main__":
    sys.exit(main())
