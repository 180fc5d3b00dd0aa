"""serve(), the fixture fencepost_cluster, and the examples of docs/guide/applications.md, with a real client."""

import re
import shlex
import subprocess
from concurrent.futures import ThreadPoolExecutor

import pytest
from confluent_kafka import Consumer, Producer, TopicPartition

import fencepost
from conftest import ROOT

GUIDE = (ROOT / "docs/guide/applications.md").read_text(encoding="utf-8")


def example(part):
    """Returns the guide's first block of code that contains `part`."""
    return next(block for block in re.findall(r"^```\w+\n(.*?)^```$", GUIDE, re.M | re.S) if part in block)


def test_the_example_loses_records_until_it_is_cured(tmp_path_factory):
    def play(command, folder):
        (folder / "orders.py").write_text(example("sys.argv"), encoding="utf-8")
        return subprocess.run(shlex.split(command), cwd=folder, capture_output=True, text=True, check=False)

    (command,) = re.findall(r"^\$ (fencepost serve --fault .* orders.py) 1$", GUIDE, re.M)
    commands = [f"{command} 1", f"{command} all"]
    with ThreadPoolExecutor() as pool:
        losing, cured = pool.map(play, commands, [tmp_path_factory.mktemp("guide") for _ in range(2)])
    assert (losing.returncode, cured.returncode) == (11, 0), losing.stdout + cured.stdout
    assert re.search(r"LOST  \d+ records that b1 had acknowledged to orders.py", losing.stdout)
    assert "300 records on the wire, all acknowledged, none lost" in cured.stdout


def test_the_fixture_passes_the_example(pytester):
    pytester.makepyfile(example("import pytest"))
    assert pytester.runpytest_subprocess("-n4").ret == 0


def test_a_session_survives_wrong_requests(tmp_path):
    with fencepost.serve(brokers=4, topic=["a:1", "b:2:2"], out=tmp_path / "s.json") as cluster:
        assert len(cluster.bootstrap_servers.split(",")) == 4
        with pytest.raises(fencepost.ScenarioError, match="b9"):
            cluster.fault("crash b9")
        with pytest.raises(TimeoutError, match="the value is b1"):
            cluster.wait_for("leader(a-0) = b2", timeout=0.01)
        cluster.fault({"stop": "b1"})
        assert cluster.wait_for("leader(a-0) != b1") == cluster.state("leader(a-0)") == "b2"
    assert cluster.result().verdict == "vacuous"
    assert cluster.result().fingerprint == fencepost.run(tmp_path / "s.json").fingerprint
    with pytest.raises(fencepost.FencepostError, match="has ended"):
        cluster.fault("crash b2")


def test_a_wrong_argument_raises(tmp_path):
    with pytest.raises(fencepost.ScenarioError, match="b9"):
        fencepost.serve(faults=["crash b9 at 1s"], out=tmp_path / "s.json")


def write(cluster, *faults):
    producer = Producer({"bootstrap.servers": cluster.bootstrap_servers, "acks": 1})
    producer.list_topics("t", timeout=30)
    for fault in faults:
        cluster.fault(fault)
    producer.produce("t", "order", partition=0)
    assert producer.flush(30) == 0


ZOMBIE = "cut leader(t-0) from brokers controllers for 30s"


@pytest.mark.usefixtures("folder")
class TestWithBlock:
    @pytest.mark.parametrize("options", [{"expect": "records_lost <= 0"}, {"strict": True}])
    def test_it_raises_only_for_a_failure_that_nobody_saw(self, options):
        with pytest.raises(AssertionError, match=r"not met.*lost 1 record"), fencepost.serve(**options) as cluster:
            write(cluster, ZOMBIE)
        with fencepost.serve(**options) as cluster:
            write(cluster)
        with fencepost.serve(**options) as cluster:
            assert not cluster.result()

    @pytest.mark.parametrize("options", [{"expect": "writes_stopped <= 1s"}, {"drill": "crash"}])
    def test_it_raises_if_nothing_was_decided(self, options):
        with pytest.raises(AssertionError, match="vacuous"), fencepost.serve(**options):
            pass

    def test_it_names_a_broken_check(self):
        cluster = fencepost.serve(topic="t:1", drill="no-reply", fault_duration="1s")
        with pytest.raises(AssertionError, match=r"^the session .*1 record written twice"), cluster:
            write(cluster)

    def test_it_is_silent_without_expect_and_the_result_has_the_checks(self):
        with fencepost.serve(never="record_lost", expect=[]) as cluster:
            write(cluster, ZOMBIE)
        lost = cluster.result().checks["lost"]
        assert (lost["state"], lost["records"]) == ("broken", 1)
        assert fencepost.run("leader-crash").checks == {}

    @pytest.mark.parametrize("dies", [False, True])
    def test_it_keeps_its_own_exception(self, dies):
        cluster = fencepost.serve(expect="writes_stopped <= 1s")
        if dies:
            cluster._process.kill()
        with pytest.raises(KeyError), cluster:
            raise KeyError
        assert cluster._process.returncode is not None

    def test_parallel_sessions_replay_their_own_files(self):
        with fencepost.serve(brokers=4) as first, fencepost.serve(brokers=5) as second:
            pass
        assert "4 brokers" in first.result().text()
        assert "5 brokers" in second.result().text()


def test_a_consumer_gets_the_fed_records(tmp_path):
    with fencepost.serve(topic="in:1", feed="in", records=2, out=tmp_path / "s.json") as cluster:
        consumer = Consumer({"bootstrap.servers": cluster.bootstrap_servers, "group.id": "g"})
        consumer.assign([TopicPartition("in", 0, 0)])
        assert [record.offset() for record in consumer.consume(2, timeout=30)] == [0, 1]
        assert consumer.poll(0.3) is None
        consumer.close()


def test_a_consumer_reads_what_a_producer_wrote(tmp_path):
    with fencepost.serve(topic="t:1", out=tmp_path / "s.json") as cluster:
        producer = Producer({"bootstrap.servers": cluster.bootstrap_servers})
        for value in (b"one", b"two"):
            producer.produce("t", value)
            assert producer.flush(30) == 0
        consumer = Consumer({"bootstrap.servers": cluster.bootstrap_servers, "group.id": "g"})
        consumer.assign([TopicPartition("t", 0, 0)])
        read = [(record.offset(), record.value()) for record in consumer.consume(2, timeout=30)]
        consumer.close()
    assert read == [(0, b"one"), (1, b"two")]
