"""The cases about metadata, writes and reads."""

import time

from messages import PAST, batch
from talk import OTHER_ID, OTHER_NAME, SETTLE, case


@case()
def metadata_every_version(t):
    for v in range(14):
        t.metadata([t.topic], v)


@case()
def metadata_empty_repeated_and_unknown(t):
    t.metadata([])
    t.metadata([t.topic, t.topic])
    t.metadata([t.topic, "absent"])


@case()
def metadata_by_id(t):
    t.metadata([], Topics=[{"Name": None, "TopicId": t.topic_id}])
    t.metadata([], Topics=[{"Name": None} | OTHER_ID])


@case()
def metadata_illegal_name(t):
    t.metadata(["my orders"])


@case()
def metadata_authorized_operations(t):
    t.metadata([t.topic], IncludeTopicAuthorizedOperations=True)


@case()
def metadata_creates_topic(t):
    t.metadata([t.topic + "-new"], AllowAutoTopicCreation=True)
    time.sleep(4 * SETTLE)
    t.metadata([t.topic + "-new"], v=9)


@case()
def produce_every_version(t):
    for v in range(3, 14):
        t.produce(batch(2), v=v)


@case([0, 1, 2])
def produce_acks(t, acks):
    t.produce(batch(), Acks=acks)
    t.offsets()


@case()
def produce_unknown_partition_or_name(t):
    t.produce(batch(), 7)
    t.produce(batch(), topic=OTHER_NAME)


@case()
def produce_unknown_id(t):
    t.produce(batch(), v=13, topic=OTHER_ID)


@case()
def produce_failure_without_acks(t):
    t.produce(batch(), 7, Acks=0)
    t.offsets()


@case()
def produce_partly_unknown(t):
    t.produce(None, TopicData=t.topics("PartitionData", [{"Index": i, "Records": batch()} for i in (0, 5, 2)]))


@case()
def produce_null_key_and_value(t):
    t.produce(batch(key=None, size=None))
    t.fetch()


@case()
def produce_two_batches_or_none(t):
    t.produce(batch() + batch())
    t.produce(b"")


@case()
def produce_wrong_checksum(t):
    t.produce(batch().replace(b"vv", b"vw"))


@case(config={"max.message.bytes": 1000})
def produce_at_size_limit(t):
    for size in (924, 925, 926):
        t.produce(batch(size=size))
    t.produce(batch(size=50_000, codec="gzip"))


@case()
def produce_above_default_limit(t):
    t.produce(batch(size=1_048_600))


@case(config={"min.insync.replicas": 2})
def produce_below_min_isr(t):
    t.produce(batch())
    t.produce(batch(), Acks=1)
    t.offsets()


@case()
def produce_timestamp_in_microseconds(t):
    t.produce(batch(times=[PAST * 1000]))
    t.offsets()


@case()
def produce_without_timestamp(t):
    t.produce(batch(times=[-1]))
    t.fetch()
    t.offsets(0)


@case()
def produce_without_max_timestamp(t):
    t.produce(batch(2, max_time=-1))
    t.fetch()


@case()
def produce_to_offsets_topic(t):
    t.produce(batch(), topic={"Name": "__consumer_offsets"})


@case(config={"message.timestamp.type": "LogAppendTime"})
def setting_log_append_time(t):
    t.produce(batch())
    t.fetch()


@case(config={"cleanup.policy": "compact"})
def setting_compact_needs_key(t):
    t.produce(batch(key=None))


@case(config={"compression.type": "gzip"})
def setting_compression_type(t):
    t.produce(batch(5))
    t.fetch()


@case(["gzip", "snappy", "xerial", "lz4", "zstd", "gzip+", "zstd+", "lz4-linked"])
def compression(t, codec):
    t.produce(batch(4, size=20_000, codec=codec))
    t.fetch(1)


@case()
def compression_zstd_in_old_version(t):
    t.produce(batch(codec="zstd"), v=6)


@case()
def sequence_new_ids(t):
    for v in range(6):
        producer = t.new_producer(v)
    t.new_producer(ProducerId=producer, ProducerEpoch=0)


@case()
def sequence_in_order(t):
    t.sequenced((0, 0), (0, 2), (0, 4), count=2)
    t.fetch()


@case()
def sequence_duplicate(t):
    t.sequenced((0, 0), (0, 1), (0, 1), (0, 0))


@case()
def sequence_forgotten_duplicate(t):
    t.sequenced(*[(0, i) for i in range(6)], (0, 0))


@case()
def sequence_gap(t):
    t.sequenced((0, 0), (0, 2), (0, 1), (0, 2))


@case()
def sequence_overlap(t):
    t.sequenced((0, 0), (0, 2), count=3)


@case()
def sequence_second_batch_first_in_empty_log(t):
    t.sequenced((0, 1), (0, 0), (0, 1))


@case()
def sequence_second_batch_first_in_used_log(t):
    t.fill(1)
    t.sequenced((0, 1), (0, 0))


@case()
def sequence_new_epoch(t):
    t.sequenced((0, 0), (1, 1), (1, 0), (0, 1))


@case()
def sequence_duplicate_of_old_epoch(t):
    t.sequenced((0, 0), (1, 0), (0, 0))


@case()
def sequence_wraps(t):
    t.fill(1)
    t.sequenced((0, 2**31 - 1), (0, 0))


@case()
def sequence_retry_under_other_client_id(t):
    records = batch(producer=t.new_producer(), epoch=0, sequence=0)
    t.produce(records)
    t.client_id = "second-connection"
    t.produce(records, via="other", keep=None)
    t.offsets()


@case()
def fetch_every_version(t):
    t.fill(1)
    for v in range(4, 19):
        t.fetch(v=v)


@case([-1, 0, 3, 6, 7])
def fetch_offset(t, offset):
    t.fill()
    t.fetch(offset)


@case()
def fetch_nothing(t):
    t.fetch()
    t.fetch(Topics=[])


@case()
def fetch_read_committed(t):
    t.fill()
    t.fetch(IsolationLevel=1)


@case()
def fetch_unknown_partition_or_name(t):
    t.fetch(limits={0: 100, 9: 100})
    t.fetch(topic=OTHER_NAME)


@case()
def fetch_unknown_id(t):
    t.fetch(v=16, topic=OTHER_ID)


@case([0, 10, 250])
def fetch_partition_limit(t, limit):
    t.fill()
    t.fetch(limits={0: limit})


@case()
def fetch_only_first_batch_may_exceed(t):
    t.fill(partitions=(0, 1, 2))
    t.fetch(limits={0: 50, 1: 50, 2: 50})


@case()
def fetch_different_limits(t):
    t.fill(partitions=(0, 1))
    t.fetch(limits={0: 110, 1: 1000})


@case([0, 10, 450])
def fetch_total_limit(t, limit):
    t.fill(partitions=(0, 1, 2))
    t.fetch(limits={2: 1000, 0: 1000, 1: 1000}, MaxBytes=limit)


@case()
def fetch_waits_for_min_bytes(t):
    t.fetch(via="reader", MinBytes=200, MaxWaitMs=12_000, later=True)
    t.fill(1)
    t.waits("reader")
    t.fill(1)
    t.receive("reader")


@case()
def fetch_wait_ends(t):
    t.fill(1)
    t.fetch(MinBytes=5000, MaxWaitMs=3000, later=True)
    t.receive()


@case()
def fetch_min_bytes_zero(t):
    t.fetch(MinBytes=0, MaxWaitMs=3000, later=True)


@case()
def fetch_min_bytes_equals_partition_limit(t):
    t.fill(6)
    t.fetch(limits={0: 400}, MinBytes=400, MaxWaitMs=3000, later=True)
    t.receive()


@case()
def fetch_error_ends_wait(t):
    t.fetch(5, MaxWaitMs=3000, later=True)


@case()
def fetch_holds_up_next_request(t):
    t.fetch(MaxWaitMs=4000, later=True)
    t.offsets(later=True)
    t.receive()
    t.receive()


@case([-1, 0, 3])
def fetch_leader_epoch(t, epoch):
    t.fill(1)
    t.fetch(v=16, row={"CurrentLeaderEpoch": epoch})


@case()
def fetch_diverged(t):
    t.fill(1)
    t.fetch(5, row={"LastFetchedEpoch": 0})
    t.fetch(1, row={"LastFetchedEpoch": 2})


@case()
def fetch_session(t):
    t.fill(1)
    session = t.fetch(SessionEpoch=0)["SessionId"]
    t.fetch(2, SessionId=session, SessionEpoch=1)
    t.fetch(2, SessionId=session, SessionEpoch=9)


@case()
def fetch_unknown_session(t):
    t.fetch(SessionId=77, SessionEpoch=3)
    t.fetch(SessionId=77, SessionEpoch=-1)


@case()
def offsets_every_version(t):
    t.fill()
    for v in range(1, 8):
        t.offsets(-1, v=v)
        t.offsets(-2, v=v)


@case()
def offsets_of_empty_log(t):
    for timestamp in (-1, -2, -3, 0):
        t.offsets(timestamp)


@case([None, "lz4"])
def offsets_by_timestamp(t, codec):
    for times in ([10, 30, 20], [15, 50, 50], [40]):
        t.produce(batch(times=[PAST + one for one in times], codec=codec))
    for timestamp in (0, PAST + 10, PAST + 16, PAST + 31, PAST + 50, PAST + 51, -3):
        t.offsets(timestamp)


@case()
def offsets_mistakes(t):
    t.offsets(partitions=(0, 8))
    t.offsets(topic=OTHER_NAME)
    t.offsets(row={"CurrentLeaderEpoch": 4})
    t.offsets(Topics=[])


@case()
def offsets_partition_twice(t):
    t.offsets(partitions=(0, 0))


@case()
def offsets_unknown_special_timestamp(t):
    t.offsets(-4)


@case()
def epoch_ends(t):
    t.epoch_end(0)
    t.fill()
    for v in (2, 3, 4):
        t.epoch_end(0, v=v)


@case()
def epoch_mistakes(t):
    t.fill()
    t.epoch_end(-1)
    t.epoch_end(3)
    t.epoch_end(0, current=2)
    t.epoch_end(0, partition=6)
