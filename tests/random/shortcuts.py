#!/usr/bin/env python3
"""Holds the shortcuts of `fencepost test` against the full experiment, on drawn questions.

--seeds allows no shortcut, so it gives the true worst case. Half of the limits then lie within 3 % of that value. The
default must give the same verdict, and a worst case within 5 %. Each wrong answer is printed with its command, and the
exit code is then 1.
"""

import argparse
import json
import os
import random
import re
import shlex
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from typing import Any

Json = dict[str, Any]

# Brokers, topics, partitions of a topic, records per second, and consumer groups.
SIZES = {
    "small": [(3, 1, 3, 100, 1), (4, 3, 4, 40, 1), (5, 2, 6, 60, 2)],
    "medium": [(6, 20, 12, 300, 2), (5, 1, 30, 400, 1), (8, 40, 8, 260, 3), (4, 10, 6, 350, 2), (6, 1, 1100, 30, 0)],
    "large": [(12, 80, 12, 900, 6), (9, 4, 200, 700, 3)],
}
ODD_CLIENTS: list[Json] = [{"library": "librdkafka"}, {"config": {"request.timeout.ms": 10_000}}]
PASSED, NOT_MET = 0, 11


@dataclass(frozen=True)
class Answer:
    size: str
    is_sampled: bool
    is_near: bool
    error: float  # of the worst case, as a share of the true one
    wrong: str


def drawn_scenario(dice: random.Random, size: str, invites_sample: bool) -> Json:
    brokers, topics, partitions, rate, groups = dice.choice(SIZES[size])
    rate *= 2 if invites_sample and size == "medium" else 1
    total = sum(1 / (i + 1) for i in range(topics))
    clients: list[Json] = []
    keys: list[Json] = [{}, {"keys": 1000}, {"keys": 1000}] if invites_sample or dice.random() < 0.5 else [{}]
    for i in range(topics):
        producer: Json = {"producer": f"p{i}", "topic": f"t{i}", "rate": max(1, round(rate / (i + 1) / total))}
        producer |= dice.choice(keys)
        producer |= dice.choice([{}] * 8 + ODD_CLIENTS)
        clients.append(producer)
    for group in range(groups):
        member = {"topic": f"t{dice.randrange(topics)}", "subscribe": True, "config": {"group.id": f"g{group}"}}
        clients += [{"consumer": f"g{group}-{k}", **member} for k in range(dice.choice([1, 2, 3]))]
    mode, version = dice.choice(
        [("kraft", "3.9"), ("kraft", "4.1"), ("kraft", "3.6"), ("zookeeper", "3.9"), ("zookeeper", "2.8")]
    )
    cluster = {
        "mode": mode,
        "version": version,
        "brokers": brokers,
        "racks": {rack: list(range(i + 1, brokers + 1, 3)) for i, rack in enumerate("abc")},
        "config": {"min.insync.replicas": 2},
        "topics": {f"t{i}": {"partitions": partitions, "replicas": 3} for i in range(topics)},
    }
    return {"cluster": cluster, "clients": clients}


def drawn_faults(dice: random.Random, invites_sample: bool) -> list[str]:
    broker, lasts = f"b{dice.randint(1, 3)}", f"for {dice.choice([5, 12, 20, 35])}s"
    when = dice.choice(["", "", "at 10s "])
    targets = [broker, "leader(t0-0)", "controller", "rack(b)"]
    faults = [[f"crash {target} {when}{lasts}"] for target in targets]
    faults += [
        [f"cut b1 from b2 {when}{lasts}"],
        [f"crash {broker}"],
        [f"crash b1 at 10s {lasts}", "crash b2 at 15s for 10s"],
    ]
    if not invites_sample:
        faults += [[f"{kind} {broker} {when}{lasts}"] for kind in ("power_loss", "pause", "cut")]
    return dice.choice(faults)


def ask(program: str, words: list[str]) -> tuple[int, str]:
    done = subprocess.run([program, "test", *words, "-j1"], capture_output=True, text=True, check=False)
    return done.returncode, done.stdout + done.stderr


def answer_to(program: str, folder: Path, seed: int, size: str) -> Answer:
    dice = random.Random(seed)
    # Many questions allow no sample, so two in three avoid what rules it out.
    invites_sample = seed % 3 > 0
    while True:
        file = folder / f"question-{seed}.json"
        file.write_text(json.dumps(drawn_scenario(dice, size, invites_sample)))
        words = [str(file)] + [word for fault in drawn_faults(dice, invites_sample) for word in ("--fault", fault)]
        code, text = ask(program, [*words, "--seeds", "1:20", "--format", "json"])
        harms = json.loads(text)["scenarios"][0]["harms"]
        worst = {name: harms[name + "_us"] for name in ("writes_stopped", "reads_stopped", "no_leader")}
        names = [name for name, one in worst.items() if one["worst"] > 0 and one["worst_kind"] == "exact"]
        # A limit decides the verdict only if nothing else has.
        if code == PASSED and names:
            break
    name = dice.choice(names + [each for each in names if each != "no_leader"])
    true_ms, is_near = worst[name]["worst"] / 1000, seed % 2 == 0
    limit_ms = round(true_ms * (dice.uniform(0.97, 1.03) if is_near else 2 ** dice.uniform(-1, 1)))
    words += ["--expect", f"{name} <= {limit_ms}ms"]
    code, text = ask(program, words)
    found = re.search(rf" {name} .* ([\d.]+) s  <= ", text)
    error = abs(float(found[1]) * 1000 - true_ms) / true_ms if found else 1.0
    is_right = code == (PASSED if true_ms <= limit_ms else NOT_MET) and error <= 0.05
    wrong = f"question {seed}: the worst case is {true_ms} ms\n{file.read_text()}\ntest {shlex.join(words)}\n{text}"
    return Answer(size, "on a sample" in text, is_near, error, "" if is_right else wrong)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=os.path.abspath)
    parser.add_argument("--seed", type=int, default=1, help="of the first question")
    for size, count in (("small", 35), ("medium", 60), ("large", 5)):
        parser.add_argument(f"--{size}", type=int, default=count, help="the number of questions of this size")
    options = parser.parse_args()
    sizes = [size for size in SIZES for _ in range(getattr(options, size))]
    with tempfile.TemporaryDirectory() as folder, ThreadPoolExecutor(os.cpu_count()) as pool:
        jobs = [
            pool.submit(answer_to, options.program, Path(folder), options.seed + i, size)
            for i, size in enumerate(sizes)
        ]
        answers = [job.result() for job in jobs]
    wrong = [answer.wrong for answer in answers if answer.wrong]
    print(*wrong, sep="\n", end="")
    print(
        f"{len(answers)} questions, {sum(one.is_near for one in answers)} with a near limit, "
        f"{sum(one.is_sampled for one in answers)} ranked on a sample: {len(wrong)} wrong; "
        f"the largest error of a worst case is {max(one.error for one in answers):.1%}"
    )
    return 1 if wrong else 0


if __name__ == "__main__":
    sys.exit(main())
