"""Writes the records of schedule.txt to the topic t with librdkafka: `writer.py resend|drop KEY=VALUE...`.

../account.py describes the files. ../java/Writer.java is the same program for the Java client."""

import heapq
import os
import sys
import time
from functools import partial
from importlib import import_module
from pathlib import Path
from typing import TextIO

kafka = import_module("confluent_kafka")
RESEND_AFTER_MS = 200  # ensures a new timestamp
RUN_MS_MAX = 70_000


def now() -> int:
    return time.time_ns() // 1_000_000


def write(log: TextIO, resends: bool, settings: dict[str, str]) -> None:
    producer = kafka.Producer({"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"], **settings})
    producer.list_topics("t", 20)
    schedule = [tuple(map(int, line.split())) for line in Path("schedule.txt").read_text().splitlines()]
    start = now()

    def report(partition: int, value: int, timestamp: int, error: object, _record: object) -> None:
        print("failed" if error else "acknowledged", now(), partition, value, timestamp, error or "", file=log)
        if error and resends:
            heapq.heappush(schedule, (now() - start + RESEND_AFTER_MS, partition, value))

    while (schedule or len(producer)) and now() < start + RUN_MS_MAX:
        while schedule and start + schedule[0][0] <= (timestamp := now()):
            _, partition, value = heapq.heappop(schedule)
            print("sent", timestamp, partition, value, timestamp, file=log)
            on_delivery = partial(report, partition, value, timestamp)
            producer.produce("t", str(value), partition=partition, timestamp=timestamp, on_delivery=on_delivery)
        producer.poll(0.01)
    print("end", now(), 0, 0, 0, file=log)


if __name__ == "__main__":
    with Path("reports.txt").open("w") as reports:
        write(reports, sys.argv[1] == "resend", dict(word.split("=") for word in sys.argv[2:]))
