"""Plays one case against one server."""

import select
import socket
import struct
import sys
import time
from io import BytesIO

from messages import Codec, batch, read_number, specification

PARTITIONS = 3
SETTLE = 1.0  # seconds after which a request counts as waiting
PATIENCE = 15.0

SORTED_BY = ("PartitionIndex", "Index", "Partition", "Name", "MemberId", "GroupId", "ResourceName", "TopicId", "Topic")


class Talk:
    """Sends requests, and keeps the masked answers. Every `via` is a connection of its own."""

    def __init__(self, jar, address, name):
        self.jar, self.address = jar, address
        self.topic = self.group = name
        self.topic_id, self.client_id = "00" * 16, "same-answers"
        self.sockets, self.pending, self.aliases, self.answers = {}, {}, {}, []
        self.ids, self.generations, self.instances = {}, {}, {}  # of group members

    def send(self, api, version, via="main", **fields):
        if via not in self.sockets:
            host, port = self.address.rsplit(":", 1)
            self.sockets[via], self.pending[via] = socket.create_connection((host, int(port)), PATIENCE), []
        codec, client = Codec(specification(self.jar, api + "Request"), version), self.client_id.encode()
        frame = struct.pack(">hhih", codec.spec["apiKey"], version, 7, len(client)) + client + b"\0" * codec.flexible
        frame += codec.write(codec.spec, "message", fields)
        self.sockets[via].sendall(struct.pack(">i", len(frame)) + frame)
        if fields.get("Acks") != 0:
            self.pending[via].append((api, version))

    def take(self, via, size):
        data = bytearray()
        while len(data) < size:
            if not (part := self.sockets[via].recv(size - len(data))):
                raise ConnectionError
            data += part
        return BytesIO(data)

    def receive(self, via="main", keep=lambda answer: answer):
        """`keep` chooses the part of the answer that is compared. None compares nothing."""
        api, version = self.pending[via].pop(0)
        try:
            stream = self.take(via, read_number(self.take(via, 4), ">i"))
        except OSError as error:
            self.sockets.pop(via).close()
            self.note(f"{api} v{version}", "closed" if isinstance(error, ConnectionError) else "no answer")
            return {}
        codec = Codec(specification(self.jar, api + "Response"), version)
        stream.read(4 + (codec.flexible and api != "ApiVersions"))
        answer = codec.read(codec.spec, "message", stream)
        assert not stream.read(), "bytes follow the answer"
        if api == "JoinGroup" and answer["ErrorCode"] in (0, 79):
            self.ids[via], self.generations[via] = answer["MemberId"], answer["GenerationId"]
            self.aliases.setdefault(answer["MemberId"], f"<{via}>")
        if keep:
            self.note(f"{api} v{version}", keep(answer))
        return answer

    def ask(self, api, version, via="main", keep=lambda answer: answer, later=False, **fields):
        """With `later`, this only notes whether the request waits, and receive() takes the answer."""
        self.send(api, version, via, **fields)
        return self.waits(via) if later else self.receive(via, keep)

    def waits(self, via):
        self.note(f"{via} waits", not select.select([self.sockets[via]], [], [], SETTLE)[0])

    def note(self, label, value):
        self.answers.append([label, value])

    def masked(self, value, name=""):
        if isinstance(value, dict):
            return {key: self.masked(one, key) for key, one in value.items() if not key.endswith("ErrorMessage")}
        if isinstance(value, list):
            rows = [self.masked(one) for one in value]
            if all(isinstance(row, dict) for row in rows):
                rows.sort(key=lambda row: [str(row.get(key)) for key in SORTED_BY])
            return rows
        if name == "ClusterId" or (name in ("Port", "SessionId") and value > 0):
            return "<some>"
        if name == "ProducerId" and value >= 0:
            return self.aliases.setdefault(value, f"<producer {sum(isinstance(one, int) for one in self.aliases)}>")
        if name in ("MaxTime", "LogAppendTimeMs", "Timestamp") and abs(value - time.time() * 1000) < 600_000:
            return "<now>"
        return self.aliases.get(value, value).replace(self.topic, "<name>") if isinstance(value, str) else value

    def prepare(self):
        """Waits until the topic has leaders and the group has a coordinator."""
        for _ in range(100):
            self.topic_id = self.metadata([self.topic], keep=None)["Topics"][0]["TopicId"]
            rows = self.offsets(-1, range(PARTITIONS), keep=None)["Topics"][0]["Partitions"]
            rows += [self.ask("FindCoordinator", 3, Key=self.group, keep=None), self.committed(v=7, keep=None)]
            if int(self.topic_id, 16) and not any(row["ErrorCode"] for row in rows):
                self.aliases[self.topic_id] = "<topic id>"
                return
            time.sleep(0.5)
        sys.exit(f"{self.address} has no topic {self.topic}, or no coordinator")

    # Shorthands. Further keywords replace fields of the request; `topic` and `row` replace those of its inner levels.

    def topics(self, key, rows, topic=None):
        return [{"Name": self.topic, "Topic": self.topic, "TopicId": self.topic_id, key: list(rows), **(topic or {})}]

    def metadata(self, names, v=12, **more):
        fields = {"Topics": [{"Name": name} for name in names], "AllowAutoTopicCreation": False}
        return self.ask("Metadata", v, **fields | more)

    def produce(self, records, partition=0, v=12, topic=None, **more):
        data = self.topics("PartitionData", [{"Index": partition, "Records": records}], topic)
        method = self.send if more.get("Acks") == 0 else self.ask
        return method("Produce", v, **{"Acks": -1, "TimeoutMs": 5000, "TopicData": data} | more)

    def fill(self, batches=3, partitions=(0,), **shape):
        for partition in partitions:
            for _ in range(batches):
                self.produce(batch(**{"count": 2} | shape), partition, keep=None)

    def fetch(self, offset=0, limits=None, v=12, topic=None, row=None, **more):
        """`limits` has the largest number of bytes for each partition."""
        rows = [
            {"Partition": partition, "FetchOffset": offset, "PartitionMaxBytes": limit, **(row or {})}
            for partition, limit in (limits or {0: 1 << 20}).items()
        ]
        return self.ask("Fetch", v, **{"MinBytes": 1, "Topics": self.topics("Partitions", rows, topic)} | more)

    def offsets(self, timestamp=-1, partitions=(0,), v=7, topic=None, row=None, **more):
        rows = [{"PartitionIndex": one, "Timestamp": timestamp, **(row or {})} for one in partitions]
        return self.ask("ListOffsets", v, **{"ReplicaId": -1, "Topics": self.topics("Partitions", rows, topic)} | more)

    def epoch_end(self, epoch, current=-1, partition=0, v=4):
        rows = [{"Partition": partition, "LeaderEpoch": epoch, "CurrentLeaderEpoch": current}]
        return self.ask("OffsetForLeaderEpoch", v, ReplicaId=-1, Topics=self.topics("Partitions", rows))

    def new_producer(self, v=4, **more):
        return self.ask("InitProducerId", v, **{"TransactionalId": None} | more)["ProducerId"]

    def sequenced(self, *writes, **shape):
        """A new producer writes batches with these epochs and sequences."""
        producer = self.new_producer()
        for epoch, sequence in writes:
            self.produce(batch(producer=producer, epoch=epoch, sequence=sequence, **shape))
        self.offsets()

    def sender(self, who):
        generation = self.generations.get(who, -1)
        identity = {
            "GroupId": self.group,
            "MemberId": self.ids.get(who, ""),
            "GroupInstanceId": self.instances.get(who),
        }
        return identity | {"via": who, "GenerationId": generation, "GenerationIdOrMemberEpoch": generation}

    def join(self, who, protocols=("range",), data="one", v=9, instance=None, **more):
        """A new dynamic member first asks for its id."""
        self.instances.setdefault(who, instance)
        fields = {"SessionTimeoutMs": 60_000, "RebalanceTimeoutMs": 60_000, "ProtocolType": "consumer"}
        fields |= {"Protocols": [{"Name": name, "Metadata": subscription(data)} for name in protocols]} | more
        if v >= 4 and who not in self.ids and not instance:
            answer = self.ask("JoinGroup", v, **self.sender(who) | fields | {"later": False})
            if answer.get("ErrorCode") != 79:
                return answer
        return self.ask("JoinGroup", v, **self.sender(who) | fields)

    def sync(self, who, assigned="", v=5, protocol="range", **more):
        rows = [{"MemberId": self.ids[one], "Assignment": f"{one} in {self.generations[who]}"} for one in assigned]
        fields = {"Assignments": rows, "ProtocolType": "consumer", "ProtocolName": protocol}
        return self.ask("SyncGroup", v, **self.sender(who) | fields | more)

    def heartbeat(self, who, v=4, **more):
        return self.ask("Heartbeat", v, **self.sender(who) | more)

    def leave(self, who, v=5, **more):
        return self.ask("LeaveGroup", v, **self.sender(who) | {"Members": [self.sender(who)]} | more)

    def form(self, members, static=False, syncs=True, **more):
        """Forms a group of one-letter members, which the first one leads. These answers are not compared."""
        before = len(self.answers)
        for i, who in enumerate(members):
            self.join(who, instance=f"host-{who}" if static else None, later=i > 0, **more)
        if members[1:]:
            self.join(members[0], **more)
        for who in members[1:]:
            self.receive(who)
        for who in members if syncs else "":
            self.sync(who, members if who == members[0] else "", protocol=more.get("protocols", ["range"])[0])
        del self.answers[before:]

    def commit(self, offset, metadata="", who="main", partition=0, v=9, topic=None, row=None, **more):
        rows = [{"PartitionIndex": partition, "CommittedOffset": offset, "CommittedMetadata": metadata, **(row or {})}]
        return self.ask(
            "OffsetCommit", v, **self.sender(who) | {"Topics": self.topics("Partitions", rows, topic)} | more
        )

    def committed(self, partitions=(0,), v=9, topic=None, **more):
        asked = {"GroupId": self.group, "Topics": partitions and self.topics("PartitionIndexes", partitions, topic)}
        return self.ask("OffsetFetch", v, **asked | {"Groups": [asked]} | more)

    def listed(self, v=5, **more):
        self.ask("ListGroups", v, keep=lambda got: [g for g in got["Groups"] if g["GroupId"] == self.group], **more)

    def configs(self, keys, v=4, kind=2, name=None, **more):
        resource = {"ResourceType": kind, "ResourceName": name or self.topic, "ConfigurationKeys": keys}
        return self.ask("DescribeConfigs", v, Resources=[resource], **more)


def subscription(topic):
    return struct.pack(">hih", 0, 1, len(topic)) + topic.encode() + struct.pack(">i", 0)


CASES = {}
OTHER_ID, OTHER_NAME = {"TopicId": "5a" * 16}, {"Name": "absent", "Topic": "absent"}


def case(each=None, config=None):
    """`each` makes one case per value. `config` is the topic's."""

    def add(function):
        for value in each or [None]:
            name = function.__name__.replace("_", "-") + (f".{value}".replace("+", "-twice") if each else "")
            CASES[name] = {"play": function, "values": [value] if each else [], "config": config or {}}

    return add
