#!/usr/bin/env python3
"""An audit's verdict rests on its input, and on nothing else. `audit_evidence_test.py PROGRAM`; speaks TAP.

FENCEPOST_CLUSTERS=FIRST:LAST chooses the seeds. Each seed draws one cluster in each format."""

import functools
import os
import random
import re
import subprocess
import sys
from pathlib import Path

import tap
from audited import audit, write_topics
from drawn_deployments import FORMATS, SECRET, drawn_files
from place import Place
from tap import has, same

FIRST, LAST = map(int, os.environ.get("FENCEPOST_CLUSTERS", "1:3").split(":"))
DRAWN = [(form, seed) for seed in range(FIRST, LAST + 1) for form in FORMATS]
GATE = ["--tolerate", "1", "--repair", "1m", "--pairs", "4", "--kafka-version", "3.9"]
FAILURES = ["", "Error while executing topic command : timed out\n", "bash: kubectl: command not found\n"]
UNRELATED = {
    "README.md": "Topic: x\tPartitionCount: 1\tReplicationFactor: 1\n\nkafka-topics.sh --create --topic x\n",
    "docs/history.md": "We once had min.insync.replicas=1 and acks=0 in Kafka.\n",
    "docs/outage.md": "The topic looked like this:\nTopic: x\tPartitionCount: 1\nWe have fixed it.\n",
    "rest/proxy.properties": "zookeeper.connect=zk:2181\nlisteners=http://0.0.0.0:8082\n",
    "alerts.yaml": "groups:\n- name: kafka\n  rules:\n  - expr: kafka_underminisr > 0\n    labels: {min_isr: low}\n",
    "grafana/kafka.json": '{"panels": [{"title": "Kafka replication.factor: 1"}]}\n',
    "grafana/compose.yaml": "services:\n  grafana: {image: grafana/grafana}\n",
}


def files_of(case):
    return drawn_files(case[0], random.Random(str(case)))


def place_with(files, folder="ours"):
    place = Place(sys.argv[1])
    for name, text in files.items():
        Path(place.path(place.write(f"{folder}/{name}", ""))).write_bytes(text.encode())
    return place


def gist(result):
    findings = [(one["title"], one["fix"], one["commands"]) for one in result["findings"] + result["advice"]]
    return result["exit"], result["verdict"], result["not_understood"], findings


@functools.cache
def audited(case):
    place = place_with(files_of(case))
    return place, audit(place, "--from", "ours", *GATE)


def test_failed_exports():
    """An emptied file or an error message never turns a failed gate into a pass"""
    failing = [case for case in DRAWN if audited(case)[1]["exit"] == 10]
    assert failing
    for case in failing:
        files = files_of(case)
        for number, name in enumerate(files, case[1]):
            place = place_with({**files, name: FAILURES[number % len(FAILURES)]})
            given = ["ours"] if number % 2 else [f"ours/{one}" for one in files]
            assert place.run("audit", "--from", *given, *GATE).returncode in (10, 12, 65), (case, name)


def test_through_new():
    """The scenario that `new` saves has the same verdict and the same commands"""
    for case in DRAWN:
        place = place_with(files_of(case))
        same(place.run("new", "cluster", "--from", "ours").returncode, 0)
        same((case, gist(audit(place, "cluster.json", *GATE))), (case, gist(audited(case)[1])))


def test_open_release():
    """The saved scenario keeps the release open too"""
    place = place_with({})
    write_topics(place, "ours/export.txt", {"t": ("", ["1,2,3"])}, "\tElr: ")
    place.run("new", "cluster", "--from", "ours")
    direct, saved = (audit(place, *given, *GATE[:-2]) for given in (["--from", "ours"], ["cluster.json"]))
    same((gist(saved), saved["assumptions"], saved["runs"]), (gist(direct), direct["assumptions"], direct["runs"]))


def test_unrelated_files():
    """Prose, monitoring and a deeper folder change nothing"""
    for case in DRAWN:
        place = place_with({**files_of(case), **UNRELATED}, "ours/deep/kafka")
        same((case, gist(audit(place, "--from", "ours", *GATE))), (case, gist(audited(case)[1])))


def causes(findings):
    return {(topic, re.sub(r"^Assumed: .*?\. ", "", one["cause"])[:25]) for one in findings for topic in one["topics"]}


def test_patch():
    """A finding names its lines, and the printed command removes it"""
    removed = 0
    for case in DRAWN:
        place, result = audited(case)
        findings = result["findings"] + result["advice"]
        for source in (source for one in findings for source in one["sources"] if source["is_set"]):
            has(place.read(source["file"]).splitlines()[source["line"] - 1], source["key"].split(".")[-1])
        for one in findings:
            if re.search("only one replica|unclean election", one["cause"]):
                assert one["sources"], (case, one["title"])
                assert one["patched"] or result["manual_steps"] or "real" in one["topics"], (case, one["title"])
        if result["patch_command"]:
            assert not re.search(f"^ |{SECRET}", place.read("cluster-audit/fix.patch"), re.M)
            subprocess.run(["sh", "-c", result["patch_command"]], cwd=place.name, check=True, capture_output=True)
            after = audit(place, "--from", "ours", *GATE)
            left, patched = (
                causes(after["findings"] + after["advice"]),
                causes(one for one in findings if one["patched"]),
            )
            same((case, patched & left), (case, set()))
            removed += len(patched)
    assert removed > 0


def slips_in(text):
    """Puts the secret's line after each line of its block, with one mistake."""
    lines = text.splitlines()
    at = next(i for i, line in enumerate(lines) if SECRET in line)
    secret = lines.pop(at)
    unseparated = [re.sub(" ?[=:] ?", other, secret, count=1) for other in ("", " ", ":", "=", "=\n", ":\n")]
    for i, line in enumerate(lines[:14]):
        joined = [line + glue + secret.strip() for glue in ("", " ", "\\\n")]
        moved = [f"{line}\n{one}" for one in [" " + secret, secret[1:], secret.replace("-", " ", 1), *unseparated]]
        quoted = [f"{one}\n{secret}" for one in (line[:-1], re.sub("([=:] ?)", '\\1"', line, count=1))]
        for slip in joined + moved + quoted:
            yield "\n".join([*lines[:i], slip, *lines[i + 1 :]]) + "\n"
    yield "\n".join([secret.strip(), *lines])


def test_secrets():
    """No slip around a password lets it into any output or saved file"""
    for case in DRAWN:
        name, text = next(iter(files_of(case).items()))
        for slip in dict.fromkeys(slips_in(text)):
            place = place_with({name: slip})
            calls = [("new", "saved", "--story", "rolling-restart", "--kafka-version", "3.9", "--from"), ("audit",)]
            shown = [ended.out + ended.err for call in calls for ended in [place.run(*call, f"ours/{name}")]]
            shown += [place.read("saved.json")] if place.exists("saved.json") else []
            assert SECRET not in " ".join(shown).lower(), (slip, re.findall(f"(?i).*{SECRET}.*", " ".join(shown)))


if __name__ == "__main__":
    sys.exit(tap.main(tap.cases_of(globals())))
