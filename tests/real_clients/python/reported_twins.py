"""More programs with a bug, and their correct twins: `reported_twins.py NAME bad|good`. No program checks itself.

A writer sends 300 records to t-0 in 15 s, and exits. A reader needs a feed of t, and runs until SIGTERM.

queue-full    drops a record when the client's queue is full     confluentinc/confluent-kafka-python#341
reorders      sends a failed record again behind later ones      oleksiyk/kafka#63
relay         commits its input before its output is delivered   confluentinc/confluent-kafka-python#300
off-by-one    commits the last offset instead of the next        twmb/franz-go#64
stale-commit  goes on committing partitions that it has lost     akka/alpakka-kafka#118
one-session   stops reading at its first rebalance               google/go-cloud#2445
hangs         hangs after 200 records, while its library fetches
quits         exits with 0 at a connection error; its twin exits with 1, so that it is restarted
"""

import os
import signal
import sys
import threading
import time
from importlib import import_module
from typing import Any

kafka = import_module("confluent_kafka")
NAME = sys.argv[1]
BUG = NAME if sys.argv[2] == "bad" else None
BASE = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"], "log_level": 0}
SAFE = BASE | {"enable.idempotence": True}


def write() -> None:
    settings = {"queue.buffering.max.messages": 50} if NAME == "queue-full" else {}
    producer = kafka.Producer(SAFE | settings | ({"message.timeout.ms": 5000} if BUG == "reorders" else {}))

    def report(error: object, record: Any) -> None:
        if error:
            send(record.value())

    def send(value: bytes) -> None:
        while True:
            try:
                producer.produce("t", value, "account", partition=0, on_delivery=report)
                return
            except BufferError:
                if BUG == "queue-full":
                    return
                producer.poll(0.2)

    producer.list_topics("t", 20)
    for number in range(300):
        send(str(number).encode())
        producer.poll(0)
        time.sleep(0.05)
    sys.exit(producer.flush(90) > 0)


def commit(consumer: Any, positions: dict[int, int]) -> None:
    try:
        consumer.commit(offsets=[kafka.TopicPartition("t", *one) for one in positions.items()], asynchronous=False)
    except kafka.KafkaException as error:
        print("commit failed:", error, flush=True)


def read() -> None:
    stopping, revoked = threading.Event(), threading.Event()
    signal.signal(signal.SIGTERM, lambda *_: stopping.set())
    positions: dict[int, int] = {}

    def on_error(_: object) -> None:
        if NAME == "quits":
            print("the connection broke", file=sys.stderr, flush=True)
            os._exit(0 if BUG else 1)

    def on_revoke(*_: object) -> None:
        revoked.set()
        if BUG != "stale-commit":
            positions.clear()

    settings = {"group.id": "g", "auto.offset.reset": "earliest", "session.timeout.ms": 10000, "error_cb": on_error}
    consumer = kafka.Consumer(BASE | settings | {"enable.auto.commit": BUG == "relay"})
    producer = kafka.Producer(SAFE)
    consumer.subscribe(["t"], on_revoke=on_revoke)
    while not stopping.is_set():
        if (BUG == "one-session" and revoked.is_set()) or (BUG == "hangs" and sum(positions.values()) >= 200):
            time.sleep(0.2)
            continue
        batch = [record for record in consumer.consume(20, 0.5) if not record.error()]
        owned = {one.partition for one in consumer.assignment()}
        for record in batch:
            if NAME == "relay":
                producer.produce("out", record.value(), record.key())
            if record.partition() in owned:
                positions[record.partition()] = record.offset() + (BUG != "off-by-one")
        if batch and positions and BUG != "relay":
            producer.flush()
            commit(consumer, positions)
    producer.flush(8)
    consumer.close()


if NAME in ("queue-full", "reorders"):
    write()
else:
    read()
