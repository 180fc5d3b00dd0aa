"""Saves the partition, value and timestamp of every record of the topic t: `read_log.py PARTITIONS FILE`."""

import os
import sys
import time
from importlib import import_module
from pathlib import Path

kafka = import_module("confluent_kafka")
SECONDS_MAX = 40


def read_log(partitions: int) -> str:
    settings = {"group.id": "unused", "enable.auto.commit": False, "enable.partition.eof": True}
    consumer = kafka.Consumer({"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"], **settings})
    unfinished = set(range(partitions))
    consumer.assign([kafka.TopicPartition("t", partition, kafka.OFFSET_BEGINNING) for partition in unfinished])
    lines = []
    deadline = time.monotonic() + SECONDS_MAX
    while unfinished:
        if time.monotonic() > deadline:
            sys.exit(f"the reader did not reach the end of the partitions {unfinished}")
        for record in consumer.consume(1000, 0.2):
            if not record.error():
                lines.append(f"{record.partition()} {int(record.value())} {record.timestamp()[1]}\n")
            elif record.error().code() == kafka.KafkaError._PARTITION_EOF:
                unfinished.discard(record.partition())
    consumer.close()
    return "".join(lines)


if __name__ == "__main__":
    Path(sys.argv[2]).write_text(read_log(int(sys.argv[1])))
