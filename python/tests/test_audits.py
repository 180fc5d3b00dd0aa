import pytest

import fencepost


def test_a_single_copy_tolerates_no_failure(tmp_path):
    cluster = {"cluster": {"brokers": 1, "topics": {"t": {"partitions": [[1]]}}}}
    audit = fencepost.audit(cluster, pairs=2, out=tmp_path / "a<b")
    assert not audit.tolerates(1)
    shown = fencepost.run(audit["kinds"][0]["one_failure"]["scenarios"]["records_lost"])
    assert shown["producers"][0]["lost"] == audit.records()[0]["records_lost"] > 0
    table = audit._repr_html_()
    assert "<b>until it is back</b>: b1 crashes" in table
    assert "a&lt;b" in table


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
