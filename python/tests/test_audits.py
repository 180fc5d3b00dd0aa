import pytest

import fencepost


def test_a_single_copy_tolerates_no_failure(tmp_path):
    cluster = {"cluster": {"brokers": 1, "topics": {"t": {"partitions": [[1]]}}}}
    audit = fencepost.audit(cluster, pairs=2, out=tmp_path / "a<b")
    assert not audit.tolerates(1)
    shown = fencepost.run(audit["kinds"][0]["one_failure"]["scenarios"]["records_lost"])
    assert shown["producers"][0]["lost"] == audit.records()[0]["records_lost"] > 0
    table = audit._repr_html_()
    assert " s, past the repair</b>: b1 crashes" in table
    assert "<b>DATA LOSS after one failure: t (1 partition)</b>" in table
    assert "### DATA LOSS after one failure" in audit.markdown()
    assert "a&lt;b" in table


def test_avoidable_harm_fails_an_assertion(tmp_path):
    cluster = {"cluster": {"topics": {"t": {"partitions": [[1, 2, 3]]}}}}
    weak, sound = (fencepost.audit(cluster, pairs=1, out=tmp_path, settings={"min.insync.replicas": n}) for n in (1, 2))
    assert (weak.ok, bool(weak), weak.tolerates(1)) == (False, False, True)
    assert sound.ok
    assert sound


def test_an_accepted_topic_is_tolerated(tmp_path):
    (tmp_path / "topics.txt").write_text(
        "Topic: tmp.a\tPartitionCount: 1\tConfigs:\n\tTopic: tmp.a\tPartition: 0\tLeader: 1\tReplicas: 1\tIsr: 1\n"
    )
    given = {
        "topics": tmp_path / "topics.txt",
        "mode": "zookeeper",
        "kafka_version": "3.9",
        "pairs": 1,
        "out": tmp_path,
    }
    assert not fencepost.audit(**given).tolerates(1)
    assert fencepost.audit(**given, accept="tmp.*").tolerates(1)


def test_files_of_a_cluster(tmp_path):
    (tmp_path / "b.properties").write_text("broker.id=1\nzookeeper.connect=zk:2181\ndefault.replication.factor=3\n")
    audit = fencepost.audit(properties=tmp_path.glob("*.properties"), pairs=10, repair="2m", out=tmp_path)
    assert audit.tolerates(1)
    assert not audit.tolerates(2)


def test_mistakes():
    with pytest.raises(fencepost.ScenarioError, match="either"):
        fencepost.audit()
    with pytest.raises(fencepost.ScenarioError, match="--repair"):
        fencepost.audit("leader-crash", repair="soon")
