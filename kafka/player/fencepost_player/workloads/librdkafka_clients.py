"""Does with librdkafka what Clients.java does: `librdkafka_clients.py PACKAGES NAME...`.

PACKAGES is the folder that has confluent-kafka. NAME.json has the settings and the task of a client.
"""

import importlib
import json
import logging
import sys
import threading
import time
from functools import partial
from pathlib import Path
from typing import Any

_REBALANCED = ("ILLEGAL_GENERATION", "REBALANCE_IN_PROGRESS", "UNKNOWN_MEMBER_ID", "_ASSIGNMENT_LOST", "_NO_OFFSET")


class _Client:
    def __init__(self, kafka: Any, name: str) -> None:
        self._task = json.loads(Path(f"{name}.json").read_text())
        self._kafka, self._name = kafka, self._task["settings"]["client.id"]
        self._partitions = [int(word) for word in self._task["partitions"].split(",") if word]
        self._out = Path(self._task["output"]).open("a", buffering=1)  # noqa: SIM115 (it is open until the kill)

    def run(self, zero: float) -> None:
        start = zero + self._task["start_ms"] / 1000
        time.sleep(max(start - time.time(), 0))
        try:
            if self._task["kind"] == "producer":
                self._produce(start)
            else:
                self._consume()
        except Exception as error:
            self._report(f"died {error!r}")
            raise

    def _report(self, line: str) -> None:
        self._out.write(f"{round(time.time() * 1000)} {line}\n")

    def _delivered(self, value: int, error: Any, message: Any) -> None:
        partition = -1 if message.partition() is None else message.partition()
        if error:
            self._report(f"error {error.name()} {partition} {value}")
        else:
            offset = message.offset()  # None or a negative constant if the answer has no offset
            self._report(f"ack {partition} {value} {-1 if offset is None else max(offset, -1)}")

    def _produce(self, start: float) -> None:
        task, turns = self._task, self._partitions or [-1]
        producer = self._kafka.Producer(task["settings"])

        def poll(seconds: float) -> None:
            try:
                producer.poll(seconds)
            except self._kafka.KafkaException, SystemError:
                logging.exception("fatal error")  # each later record reports it

        for i in range(task["count"]):
            burst = i // task["burst"]
            poll(0)
            while (left := start + burst * task["interval_us"] / 1e6 - time.time()) > 0:
                poll(max(left, 0.001))
            value, partition = f"{task['number']}:{i}".ljust(task["value_bytes"]), turns[burst % len(turns)]
            try:
                producer.produce(task["topic"], value, partition=partition, on_delivery=partial(self._delivered, i))
            except (BufferError, self._kafka.KafkaException) as error:
                self._report(f"error {type(error).__name__} -1 {i}")
        while len(producer) > 0:
            poll(0.1)

    def _consume(self) -> None:
        kafka, task = self._kafka, self._task
        consumer = kafka.Consumer({**task["settings"], "debug": "fetch"}, logger=logging.getLogger(self._name))
        offset = task.get("seek", kafka.OFFSET_STORED)
        if task["subscribes"]:
            consumer.subscribe([task["topic"]])
        else:
            consumer.assign([kafka.TopicPartition(task["topic"], number, offset) for number in self._partitions])
        while True:
            records = [one for one in consumer.consume(500, 0.01) if not one.error()]
            if not records:
                continue
            words = (f"{one.partition()}:{one.offset()}:{one.value().decode().strip()}" for one in records)
            self._report(f"read {len(records)} {' '.join(words)}")
            while task["settings"].get("enable.auto.commit") == "false":
                try:
                    consumer.commit(asynchronous=False)
                    break
                except kafka.KafkaException as error:
                    if error.args[0].name() in _REBALANCED:
                        break
                    time.sleep(0.1)


def main() -> None:
    sys.path.insert(0, sys.argv[1])
    logging.Formatter.converter = time.gmtime
    logging.basicConfig(level=logging.DEBUG, format="[%(asctime)s] clientId=%(name)s, %(message)s")
    clients = [_Client(importlib.import_module("confluent_kafka"), name) for name in sys.argv[2:]]
    zero = int(input()) / 1000
    for client in clients:
        threading.Thread(target=client.run, args=(zero,)).start()


if __name__ == "__main__":
    main()
