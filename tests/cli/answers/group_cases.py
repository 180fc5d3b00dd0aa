"""The cases about commits, groups and administration."""

import time

from talk import OTHER_ID, OTHER_NAME, case


@case()
def coordinator_every_version(t):
    for v in range(7):
        t.ask("FindCoordinator", v, Key=t.group, CoordinatorKeys=[t.group, "", "주문"])
    t.ask("FindCoordinator", 6, CoordinatorKeys=[])


@case()
def commit_every_version(t):
    for v in range(2, 11):
        t.commit(v, f"note {v}", v=v, row={"CommittedLeaderEpoch": 0})
        t.committed((0, 1), v=v)


@case()
def commit_backwards_and_out_of_range(t):
    for offset in (10**12, 5, -1):
        t.commit(offset)
        t.committed()


@case()
def commit_metadata(t):
    for metadata in ("é", None, "x" * 4096, "y" * 4097):
        t.commit(3, metadata)
        t.committed()


@case()
def commit_metadata_counts_characters(t):
    t.commit(3, "가" * 1500)


@case()
def commit_unknown_partition_or_name(t):
    t.commit(1, partition=9)
    t.commit(1, topic=OTHER_NAME)
    t.committed((9,))
    t.committed(topic=OTHER_NAME)


@case()
def commit_unknown_id(t):
    t.commit(1, v=10, topic=OTHER_ID)
    t.committed(v=10, topic=OTHER_ID)


@case()
def commit_lists(t):
    t.committed(None)
    t.commit(0, Topics=[])
    t.commit(4, partition=2)
    t.commit(3)
    t.committed(None, RequireStable=True)
    t.committed([])
    t.listed()


@case()
def commit_to_unknown_group(t):
    for v in (8, 9):
        t.commit(1, v=v, MemberId="old", GenerationIdOrMemberEpoch=4)


@case()
def commit_by_outsider_or_old_generation(t):
    t.form("a")
    t.commit(1)
    t.commit(2, who="a", GenerationIdOrMemberEpoch=0)
    t.commit(3, who="a", MemberId="old")
    t.committed()


@case()
def commit_refused_keeps_metadata(t):
    t.form("a")
    t.commit(5, "owner", "a")
    t.commit(5, "zombie", "a", GenerationIdOrMemberEpoch=0)
    t.committed()


@case()
def commit_during_rebalance(t):
    t.form("a")
    t.join("b", later=True)
    t.commit(1, who="a")
    t.join("a")
    t.commit(2, who="a")
    t.committed()


@case()
def commit_after_leaving(t):
    t.form("a")
    t.leave("a")
    t.commit(1, who="a")
    t.commit(2)
    t.committed()


@case([0, 2, 4, 5, 7, 9])
def group_life(t, v):
    t.join("a", v=v)
    t.sync("a", "a", v=min(v, 5))
    t.heartbeat("a", v=min(v, 4))
    t.listed(min(v, 5))
    t.leave("a", v=min(v, 5))
    t.heartbeat("a")
    t.listed()


@case()
def group_second_member(t):
    t.form("a")
    t.join("b", later=True)
    t.heartbeat("a")
    t.listed()
    t.join("a")
    t.receive("b")
    t.heartbeat("b")
    t.sync("b", later=True)
    t.sync("a", "ab")
    t.receive("b")


@case()
def group_cooperative_second_round(t):
    name = "cooperative-sticky"
    t.form("ab", protocols=[name])
    t.join("b", [name], "revoked", later=True)
    t.heartbeat("a")
    t.commit(4, who="a")
    t.join("a", [name])
    t.receive("b")
    t.sync("a", "ab", protocol=name)
    t.sync("b", protocol=name)


@case()
def group_upgrades_assignor(t):
    t.form("a")
    t.join("b", ["cooperative-sticky", "range"], later=True)
    t.join("a")
    t.receive("b")
    t.join("a", ["cooperative-sticky", "range"], later=True)
    t.join("b", ["cooperative-sticky", "range"])
    t.receive("a")


@case()
def group_tied_vote(t):
    t.form("a", protocols=["cooperative-sticky", "range"])
    t.join("b", ["range", "cooperative-sticky"], later=True)
    t.join("a", ["cooperative-sticky", "range"])


@case()
def group_protocol_mismatch(t):
    t.form("a")
    t.join("b", ["roundrobin"])
    t.join("c", ProtocolType="connect")
    t.join("d", [])
    t.heartbeat("a")


@case()
def group_only_member_changes_protocol(t):
    t.form("a")
    t.join("a", ["roundrobin"])


@case()
def group_sync_with_other_protocol(t):
    t.form("a", syncs=False)
    t.sync("a", "a", protocol="sticky")


@case()
def group_sync_mistakes(t):
    t.form("ab", syncs=False)
    t.sync("a", "a", GenerationId=9)
    t.sync("a", MemberId="old")
    t.sync("a", "a")
    t.sync("b")
    t.sync("a")


@case()
def group_unknown_member(t):
    t.form("a")
    t.ids["x"] = "old"
    t.join("x")
    t.heartbeat("x")
    t.leave("x")
    t.leave("x", v=1)
    t.heartbeat("a", GenerationId=7)
    t.leave("a", Members=[])


@case()
def group_unknown(t):
    t.ids["x"] = "old"
    t.heartbeat("x")
    t.sync("x")
    t.join("x")
    t.listed()


@case()
def group_leave_unknown(t):
    t.ids["x"] = "old"
    t.leave("x")


@case()
def group_empty_name(t):
    t.join("a", GroupId="")
    t.heartbeat("a", GroupId="")
    t.sync("a", GroupId="")
    t.leave("a", GroupId="")


@case()
def group_session_out_of_bounds(t):
    t.join("a", SessionTimeoutMs=10)
    t.join("a", SessionTimeoutMs=2_000_000)


@case()
def group_rejoin_unchanged(t):
    t.form("ab")
    t.join("b")
    t.heartbeat("a")
    t.join("a", later=True)
    t.heartbeat("b")


@case()
def group_leader_leaves(t):
    t.form("ab")
    t.leave("a")
    t.heartbeat("b")
    t.join("b")


@case()
def group_session_expires(t):
    t.form("a", SessionTimeoutMs=2000)
    time.sleep(4)
    t.heartbeat("a")
    t.join("b")


@case()
def group_member_misses_rebalance(t):
    t.form("a", RebalanceTimeoutMs=3000)
    t.join("b", RebalanceTimeoutMs=3000)
    t.heartbeat("a")


@case()
def group_follower_never_syncs(t):
    t.form("ab", syncs=False, RebalanceTimeoutMs=4000)
    t.sync("a", "ab")
    time.sleep(6)
    t.heartbeat("a")
    t.heartbeat("b")


@case()
def group_nobody_syncs(t):
    t.form("ab", syncs=False, RebalanceTimeoutMs=4000)
    time.sleep(6)
    t.heartbeat("a")
    t.heartbeat("b")


@case()
def group_member_id_begins_with_client_id(t):
    t.form("a")
    t.note("assignors sort by it", t.ids["a"].startswith(t.client_id))


@case()
def group_filters(t):
    t.form("a")
    t.listed(StatesFilter=["stable"])
    t.listed(StatesFilter=["Empty"])
    t.listed(TypesFilter=["consumer"])


@case()
def static_follower_restarts(t):
    t.form("ab", static=True)
    t.join("c", instance="host-b")
    t.sync("c")
    t.heartbeat("a")
    t.heartbeat("b")
    t.commit(1, who="b")


@case([5, 9])
def static_leader_restarts(t, v):
    t.form("ab", static=True)
    t.join("c", instance="host-a", v=v)
    t.sync("c")
    t.heartbeat("b")


@case()
def static_restarts_with_other_topic(t):
    t.form("ab", static=True)
    t.join("c", data="two", instance="host-b", later=True)
    t.heartbeat("a")


@case()
def static_restarts_with_other_assignor(t):
    t.form("a", static=True)
    t.join("b", ["cooperative-sticky", "range"], instance="host-a")


@case()
def static_removed_by_instance_id(t):
    t.form("ab", static=True)
    t.leave("admin", Members=[{"GroupInstanceId": "host-b"}])
    t.heartbeat("a")


@case()
def static_leaves(t):
    t.form("ab", static=True)
    t.leave("b")
    t.heartbeat("a")


@case()
def static_unknown_instance_id(t):
    t.form("a", static=True)
    t.heartbeat("a", GroupInstanceId="other")


@case()
def static_misses_rebalance(t):
    t.form("a", static=True, RebalanceTimeoutMs=3000)
    t.join("b", RebalanceTimeoutMs=3000)
    t.heartbeat("a")


@case()
def admin_create_existing(t):
    for v in range(2, 8):
        t.ask("CreateTopics", v, Topics=[{"Name": t.topic, "NumPartitions": 1, "ReplicationFactor": 1}])


@case()
def admin_create_new(t):
    topic = {"Name": t.topic + "-new", "NumPartitions": 1, "ReplicationFactor": 1}
    t.ask("CreateTopics", 4, Topics=[topic])


@case(config={"min.insync.replicas": 2})
def admin_set_config(t):
    for v in range(1, 5):
        t.configs(["min.insync.replicas"], v)
    t.configs(None, name="absent")


@case(["cleanup.policy", "retention.ms", "max.message.bytes"])
def admin_default_config(t, key):
    t.configs([key])


@case()
def admin_broker_config(t):
    t.configs(["min.insync.replicas", "default.replication.factor", "num.partitions"], kind=4, name="1")


@case()
def admin_reassignments(t):
    t.ask("ListPartitionReassignments", 0)


@case()
def admin_describe_group(t):
    t.form("a")
    t.ask("DescribeGroups", 5, Groups=[t.group])


@case()
def admin_describe_cluster(t):
    t.ask("DescribeCluster", 0)


@case()
def admin_delete_group(t):
    t.commit(1)
    t.ask("DeleteGroups", 2, GroupsNames=[t.group])


@case()
def admin_delete_records(t):
    t.fill()
    t.ask("DeleteRecords", 2, TimeoutMs=5000, Topics=t.topics("Partitions", [{"PartitionIndex": 0, "Offset": 2}]))
