"""A test that could not see the harm is undecided."""

import json

from asking import ask, ask_json
from assertions import has, same
from place import Place

PLACE = Place()
HELD, BROKEN, UNDECIDED = 0, 11, 12
GROUP = "--rate 2/s --consumers 2 --fault 'stop app1 at 10s for 5s' --until 70s"
NO_SKIPS = "records_skipped == 0"


def test_empty_brokers():
    """Faults on brokers without a replica decide nothing, unless one has another role"""
    line = "test --rate 2/s --brokers 5 --partitions 1 --never record_lost"
    has(ask(PLACE, f"{line} --fault 'wipe b5 at 9s'", UNDECIDED), "only b5, which has no replica", "--partitions")
    ask(PLACE, f"{line} --fault 'cut controllers from b4,b5 at 9s for 5s'", UNDECIDED)
    ask(PLACE, f"{line} --fault 'crash b5 at 9s' --fault 'crash b2 at 12s'")
    ask(PLACE, f"{line} --fault 'crash b5 at 9s' --combined --controllers 5")
    cluster = {"mode": "zookeeper", "topics": {"t": {"partitions": [[2]]}}}
    PLACE.write("zk.json", json.dumps({"cluster": cluster, "clients": [{"producer": "p"}]}))
    for broker, code in (("b1", HELD), ("b3", UNDECIDED)):  # b1 is the controller
        ask(PLACE, f"run zk.json --never record_lost --fault 'crash {broker} at 9s'", code)


def test_ignored_settings():
    """An ignored setting leaves only its own measures undecided, and only if the run can reach it"""
    for settings, limit, code in [
        ("retention.ms=60000", NO_SKIPS, UNDECIDED),
        ("retention.ms=60000", "records_lost == 0", HELD),
        ("retention.ms=600000", NO_SKIPS, HELD),
        ("log.retention.minutes=1", NO_SKIPS, UNDECIDED),
        ("log.retention.minutes=1 retention.ms=-1", NO_SKIPS, HELD),
        ("log.retention.hours=1", NO_SKIPS, HELD),
        ("retention.bytes=1000", NO_SKIPS, UNDECIDED),
        ("retention.bytes=1000000000", NO_SKIPS, HELD),
        ("cleanup.policy=compact,delete", NO_SKIPS, UNDECIDED),
        ("cleanup.policy=delete client.id=a compression.type=lz4", NO_SKIPS, HELD),
        ("group.protocol=consumer", "reads_stopped <= 1m", UNDECIDED),
        ("group.protocol=consumer", "read_p99 <= 1ms", BROKEN),
        ("group.protocol=consumer", "writes_stopped <= 1m", HELD),
        ("group.protocol=classic", "reads_stopped <= 1m", HELD),
        ("partition.assignment.strategy=a.CooperativeStickyAssignor", "reads_stopped <= 1m", UNDECIDED),
        ("remote.storage.enable=true", NO_SKIPS, UNDECIDED),
        ("t:remote.storage.enable=true", "reads_stopped <= 1m", UNDECIDED),
        ("remote.storage.enable=true", "records_lost == 0", HELD),
        ("remote.storage.enable=true t:remote.storage.enable=false", NO_SKIPS, HELD),
        ("remote.storage.enable=false remote.log.storage.system.enable=true", NO_SKIPS, HELD),
        ("quota.producer.default=100", "writes_stopped <= 1m", UNDECIDED),
        ("quota.producer.default=1000000000", "writes_stopped <= 1m", HELD),
        ("quota.consumer.default=100", "writes_stopped <= 1m", HELD),
        ("zookeeper.metadata.migration.enable=true", "no_controller <= 1m", UNDECIDED),
        ("zookeeper.metadata.migration.enable=false log.dirs=/a,/b", "no_leader <= 1m", HELD),
        ("transactional.id=tx", "never record_duplicated", UNDECIDED),
    ]:
        options = " ".join(f"--set {setting}" for setting in settings.split())
        ask(PLACE, f"run -q {GROUP} {options} --expect '{limit}'", code)


def test_log_directories():
    """Several log directories leave the outage of a failed disk undecided, but not the loss of records"""
    line = "run -q --rate 2/s --fault 'fail_disk b1 at 9s'"
    has(ask(PLACE, f"{line} --set log.dirs=/a,/b --expect 'writes_stopped <= 1m'", UNDECIDED), "log directories")
    ask(PLACE, f"{line} --set log.dirs=/a,/b --expect 'records_lost == 0'")
    ask(PLACE, f"{line} --set log.dirs=/a --expect 'writes_stopped <= 1m'")


def test_saved_setting():
    """A setting in a file counts like the option, which can replace it, and JUnit has the reason"""
    ask(PLACE, f"new kept {GROUP} --set cleanup.policy=compact --expect '{NO_SKIPS}'")
    has(ask(PLACE, "test kept.json --format junit", UNDECIDED), "does not simulate compaction")
    ask(PLACE, "test kept.json --set cleanup.policy=delete")


def test_compare():
    """compare concludes nothing from ignored settings alone, or from runs that end during the same outage"""
    for sides in ("--vary group.protocol=classic,consumer", "--set-b num.io.threads=16"):
        text = ask(PLACE, f"compare {GROUP} {sides}")
        has(text, "No conclusion")
        assert "changes nothing" not in text, text
        assert "are the same" not in text, text
    early = "--rate 2/s --fault 'cut b2 from b1 at 10s' --until 18s --set-b replica.lag.time.max.ms=10000"
    has(ask(PLACE, f"compare {early}"), "No conclusion", "later --until")


def exported(topics, configs=""):
    rows = [
        f"Topic: t{i}\tPartitionCount: 1\tReplicationFactor: 3\tConfigs: {configs}\n"
        f"\tTopic: t{i}\tPartition: 0\tLeader: 1\tReplicas: 1,2,3\tIsr: 1,2,3\n"
        for i in range(topics)
    ]
    PLACE.write("topics.txt", "".join(rows))
    return "run --from topics.txt --kafka-version 3.9 --mode kraft --rate 2/s"


def test_sample():
    """A count above zero from a sample of the partitions is a lower bound"""
    zombie = "--fault 'cut b1 from brokers,controllers at 10s for 15s'"
    ask(PLACE, f"{exported(4)} {zombie} --acks 1 --expect 'records_lost <= 999'")
    line = f"{exported(9)} {zombie}"
    text = ask(PLACE, f"{line} -q --acks 1 --expect 'records_lost <= 999'", UNDECIDED)
    has(text, "4 of the 4 partitions with traffic", "4 of its 9 topics")
    ask(PLACE, f"{line} --acks 1 --expect 'records_lost <= 5'", BROKEN)
    same(ask_json(PLACE, line)["impact"]["harm_kinds"]["records_lost"], "exact")


def test_cluster_files():
    """The retention in a real cluster's files counts too"""
    for retention, code in ((30_000, UNDECIDED), (86_400_000, HELD)):
        line = exported(1, f"retention.ms={retention}")
        ask(PLACE, f"{line} --fault 'crash b1 at 9s' --expect '{NO_SKIPS}'", code)


def test_tiered_cluster():
    """The brokers' switch of tiered storage counts only while the files do not show the topics' switches"""
    PLACE.write("b1.properties", "broker.id=1\nremote.log.storage.system.enable=true\n")
    question = f"--fault 'restart b1 at 9s' --expect '{NO_SKIPS}'"
    has(ask(PLACE, f"run --from b1.properties --rate 2/s {question}", UNDECIDED), "tiered storage", "real cluster")
    for configs, code in (("", HELD), ("remote.storage.enable=true", UNDECIDED)):
        ask(PLACE, f"{exported(1, configs)} --from b1.properties {question}", code)
