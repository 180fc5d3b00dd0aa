"""Tests how a program's writes with acks=0 are found in the logs."""

from saved_looks import KRAFT, judge_after

from assertions import same
from fencepost_player.application.client_records import NEVER_STORED, ClientRecords
from fencepost_player.kafka_files.stored_records import Numbered, Record

OURS = "[10.0.0.1:9092, other:9092]"


class Program:
    """Writes to t-1, which the saved play does not use."""

    def __init__(self):
        judge = judge_after(KRAFT)
        self.stored, self.zero = judge.stored, judge.history.zero
        addresses = {each.name: f"10.0.0.{n}" for n, each in enumerate(self.stored.script.servers, 1)}
        self.records = ClientRecords(self.stored, judge.history, addresses)
        self.end = 0

    def send(self, t, label, servers=OURS):
        topic, servers, label = (each.encode().hex() for each in ("t", servers, label))
        self.records.note_rows([["sent", str(int((self.zero + t) * 1e9)), topic, "1", f"{t}000", servers, label]], t)

    def store(self, t, content=None, **members):
        record = Record(self.end, 0, content or str(self.end), timestamp_ms=int(t * 1000), **members)
        self.stored.written["t-1"][record] = self.zero + t
        self.end += 1
        self.records.note_rows([], t)

    def never_stored(self):
        """After the longest wait."""
        assert self.records.have_settled(100) or self.records.have_settled(222)
        return [each.label for each in self.records.lost if each.record == NEVER_STORED]


def test_pairs():
    """Each stored record stands for one write with its timestamp, even if it arrives before the producer's report"""
    program = Program()
    program.store(1)
    for t, label in ((1, "early"), (2, "first"), (2, "second"), (3, "missing"), (4, "last")):
        program.send(t, label)
    program.store(2)
    program.store(4)
    same(program.never_stored(), ["second", "missing"])
    same(len(program.records.acknowledged), 5)


def test_other_writers():
    """The records of an idempotent producer, or of the scenario's own, stand for no write"""
    program = Program()
    program.send(1, "missing")
    program.store(1, producer_id=7)
    program.store(1, Numbered("p1", 0))
    same(program.never_stored(), ["missing"])


def test_append_time():
    """A record with the broker's timestamp stands for the last write before it"""
    program = Program()
    program.send(1, "missing")
    program.send(2, "stored")
    program.store(2.5, has_append_time=True)
    same(program.never_stored(), ["missing"])


def test_patience():
    """A write may arrive until TCP's longest interval has passed, and later writes do not prolong the wait"""
    program = Program()
    program.send(1, "late")
    same([program.records.have_settled(now) for now in (10, 130)], [False, False])
    program.send(130, "new")
    program.store(1)
    same((program.records.have_settled(131), program.records.lost), (True, []))


def test_other_cluster():
    """A write counts only if its bootstrap servers name a server of the play"""
    program = Program()
    program.send(1, "foreign", "[localhost:9092, 10.0.0.111:9092]")
    program.send(2, "by name", "[PLAINTEXT://b2:9092]")
    same(program.never_stored(), ["by name"])


def test_deleted_topic():
    """A deletion hides only the writes of its last two seconds"""
    program = Program()
    program.send(1, "missing")
    program.send(9, "in flight")
    program.stored.topics.clear()
    program.records.note_rows([], 10)
    same(program.never_stored(), ["missing"])


def test_unseen():
    """An offset whose record no look has seen stands for one write"""
    program = Program()
    program.send(1, "compacted")
    program.send(2, "missing")
    program.stored.logs["b1", "t-1"].start = 1
    same(program.never_stored(), ["missing"])
