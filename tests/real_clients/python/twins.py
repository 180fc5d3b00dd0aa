"""Six programs with a classic bug, and their correct twins: `twins.py NAME bad|good`. No program checks itself.

A writer sends 280 records to t-0 in 14 s, and exits. A reader copies the values of t to the file FENCEPOST_DIR/database
until SIGTERM."""

import os
import signal
import sys
import threading
import time
from importlib import import_module
from pathlib import Path
from typing import Any, TextIO

kafka = import_module("confluent_kafka")
NAME, GOOD, COUNT = sys.argv[1], sys.argv[2] == "good", 280
BASE = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"], "log_level": 0}


def write() -> None:
    settings = {"acks": "all", "enable.idempotence": GOOD or NAME != "plain-retries"}
    if NAME == "ignores-errors":
        settings["message.timeout.ms"] = 5000
    producer = kafka.Producer(BASE | settings)
    acknowledged = set()

    def report(error: object, record: Any) -> None:
        if not error:
            acknowledged.add(record.value())
        elif GOOD:
            producer.produce("t", record.value(), partition=0, on_delivery=report)

    producer.list_topics("t", 20)
    start = time.time()
    for number in range(COUNT):
        producer.produce("t", str(number), partition=0, on_delivery=report)
        time.sleep(max(0, start + 0.05 * (number + 1) - time.time()))
        producer.poll(0)
    time.sleep(0.5)
    producer.poll(0)
    if GOOD or NAME != "no-flush":
        producer.flush(60)
    print(f"{len(acknowledged)} of {COUNT} records were acknowledged", flush=True)
    os._exit(0)


def read(database: TextIO) -> None:
    stopping = threading.Event()
    signal.signal(signal.SIGTERM, lambda *_: stopping.set())
    bug = None if GOOD else NAME
    settings = {
        "group.id": "g",
        "session.timeout.ms": 6000,
        "heartbeat.interval.ms": 1000,
        "max.poll.interval.ms": 6000,
        "enable.auto.commit": NAME == "latest",
        "enable.auto.offset.store": NAME != "latest",
        "auto.commit.interval.ms": 10000,
        "auto.offset.reset": "latest" if bug == "latest" else "earliest",
    }
    consumer = kafka.Consumer(BASE | settings)
    consumer.subscribe(["t"])

    def commit() -> None:
        try:
            consumer.commit(asynchronous=False)
        except kafka.KafkaException as error:
            print(error, flush=True)

    while not stopping.is_set():
        batch = [record for record in consumer.consume(500 if bug == "slow-poll" else 20, 0.5) if not record.error()]
        if not batch:
            continue
        if bug == "commits-first":
            commit()
        for record in batch:
            time.sleep(0.04)  # the work
            database.write(f"{record.value().decode()}\n")
            database.flush()
        if NAME == "latest":
            consumer.store_offsets(batch[-1])
        elif bug != "commits-first":
            commit()
    consumer.close()


if NAME in ("ignores-errors", "no-flush", "plain-retries"):
    write()
else:
    with Path(os.environ["FENCEPOST_DIR"], "database").open("a") as file:
        read(file)
