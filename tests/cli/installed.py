"""What a user finds where Fencepost is installed, away from its sources. Shared by the tests of what `meson install`
makes and of the packages: each gives its own way to call the program."""

import json
import os
import re

from place import ROOT, source
from assertions import has, same

PROPERTIES = """broker.id={0}
zookeeper.connect=zk:2181
min.insync.replicas=1
unclean.leader.election.enable=true
ssl.keystore.password=secret-{0}
"""
TOPICS = """Topic: orders\tTopicId: aaaa\tPartitionCount: 1\tReplicationFactor: 3\tConfigs:
\tTopic: orders\tPartition: 0\tLeader: 1\tReplicas: 1,2,3\tIsr: 1,2,3
"""


def story_of_readme():
    """The run that docs/reference/output.md shows, without the command and the line that repeats it."""
    text = source("docs/reference/output.md")
    shown = re.search(r"```\n\$ [^\n]*zombie-controller\.json\n(.*?)```", text, re.S).group(1)
    return [line for line in shown.splitlines() if not line.startswith("again: ")]


class Installed:
    """`call(*arguments)` runs the program in an empty folder and gives `returncode`, `out` and `err`; `folder` is that
    folder as the test sees it."""

    def __init__(self, call, folder):
        self.call = call
        self.folder = folder

    def good(self, *arguments):
        result = self.call(*arguments)
        if result.returncode != 0:
            raise AssertionError(f"{arguments} ends with {result.returncode}:\n{result.out}\n{result.err}")
        return result.out

    def write(self, name, text):
        with open(os.path.join(self.folder, name), "w", encoding="utf-8") as file:
            file.write(text)

    def tells_the_readme(self):
        told = self.good("run", "zombie-controller").splitlines()
        same(told[:-1], story_of_readme())
        if not re.fullmatch(r"again: \S*fencepost run zombie-controller --seed 1", told[-1]):
            raise AssertionError(told[-1])

    def has_its_files(self):
        """Every command that needs files of its own."""
        names = sorted(name[:-5] for name in os.listdir(os.path.join(ROOT, "scenarios", "library")))
        listed = json.loads(self.good("list", "--format", "json"))["scenarios"]
        same(sorted(row["name"] for row in listed), names)
        same(self.good("validate", "scenarios/library").splitlines()[-1].split(",")[0], f"{len(names)} files")
        has(self.good("test", "broker-dies"), "1 passed, 0 failed")
        has(self.good("lab", "list"), "01-a-log-and-its-leader")
        has(self.good("lab", "start", "1"), "wrote lab-100-writing-a-record.json")
        same(self.call("lab", "check", "lab-100-writing-a-record.json").returncode, 11)  # nothing is answered yet
        has(self.good("new", "mine", "--from", "zombie-controller"), "wrote mine.json")
        recordings = [name[:-5] for name in sorted(os.listdir(os.path.join(ROOT, "tests", "recordings")))
                      if name.endswith(".json")]
        told = self.call("conform", "recordings", "--seeds", "1", "--format", "json")
        same(len(json.loads(told.out)["recordings"]), len(recordings))

    def makes_scenarios_of_a_cluster(self):
        for number in (1, 2, 3):
            self.write(f"broker{number}.properties", PROPERTIES.format(number))
        self.write("topics.txt", TOPICS)
        self.good("new", "ours", "--from", "broker1.properties", "broker2.properties", "broker3.properties", "--topics",
                  "topics.txt")
        has(self.call("run", "ours-attack.json").out, "\nFAIL", "record_lost")

    def starts_the_player(self):
        """Needs Python but no Java: the player itself reports that the folder holds no Kafka."""
        result = self.call("rehearse", "leader-crash", "--kafka-home", ".")
        has(result.err, "has no kafka_2.13-VERSION.jar")
        same(result.returncode, 64)

    def writes_pages(self):
        self.good("report", "mine.json", "--out", "mine.html")
        self.good("playground", "mine.json", "--out", "playground.html")
        with open(os.path.join(self.folder, "mine.html"), encoding="utf-8") as file:
            has(file.read(), "Contains Preact")
