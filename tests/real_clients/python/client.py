"""The client program for confluent-kafka, kafka-python or kcat, as its argument says. See ../application.py."""

import os
import queue
import subprocess
import sys
import threading
import time
from collections.abc import Iterator
from functools import partial
from importlib import import_module

BOOTSTRAP, TOPIC, ACKS, COMPRESSION = (
    os.environ[name] for name in ("KAFKA_BOOTSTRAP_SERVERS", "TOPIC", "ACKS", "COMPRESSION")
)
GROUP = f"{TOPIC}-readers"
LIBRDKAFKA_SETTINGS = {key: value for key, value in [("acks", ACKS), ("compression.type", COMPRESSION)] if value}
Headers = list[tuple[str, bytes]]
Record = tuple[bytes, bytes, Headers]


def say(line: str) -> None:
    os.write(sys.stdout.fileno(), f"{line}\n".encode())  # one write keeps the lines of two threads apart


def say_answer(key: bytes, error: object, _metadata: object = None) -> None:
    say(f"failed {key.decode()} {error}" if error else f"acknowledged {key.decode()}")


def say_read(key: bytes, value: bytes, headers: Headers, partition: int) -> None:
    pairs = ",".join(f"{name}={text.decode()}" for name, text in headers)
    say(f"read {key.decode()} {value.decode()} {pairs} {partition}")


def records() -> Iterator[Record]:
    say("ready")
    for key, value, headers in map(bytes.split, sys.stdin.buffer):
        pairs = (header.split(b"=") for header in headers.split(b","))
        yield key, value, [(name.decode(), text) for name, text in pairs]


def run_confluent_kafka() -> None:
    library = import_module("confluent_kafka")
    producer = library.Producer({"bootstrap.servers": BOOTSTRAP, **LIBRDKAFKA_SETTINGS})
    consumer = library.Consumer({"bootstrap.servers": BOOTSTRAP, "group.id": GROUP, "auto.offset.reset": "earliest"})
    consumer.subscribe([TOPIC])

    def write() -> None:
        for key, value, headers in records():
            producer.produce(TOPIC, value, key, headers=headers, on_delivery=partial(say_answer, key))

    writer = threading.Thread(target=write, daemon=True)
    writer.start()
    while writer.is_alive():
        producer.poll(0)
        if (message := consumer.poll(0.05)) is None:
            continue
        if message.error():
            print(message.error(), file=sys.stderr)
        else:
            say_read(message.key(), message.value(), message.headers(), message.partition())
    consumer.close()


def run_kafka_python() -> None:
    library = import_module("kafka")
    servers = BOOTSTRAP.split(",")
    acks = {"acks": -1 if ACKS == "all" else int(ACKS)} if ACKS else {}
    codec = None if COMPRESSION in ("", "none") else COMPRESSION
    producer = library.KafkaProducer(bootstrap_servers=servers, compression_type=codec, **acks)
    consumer = library.KafkaConsumer(TOPIC, bootstrap_servers=servers, group_id=GROUP, auto_offset_reset="earliest")

    def write() -> None:
        for key, value, headers in records():
            answer = producer.send(TOPIC, value=value, key=key, headers=headers)
            answer.add_callback(partial(say_answer, key, None)).add_errback(partial(say_answer, key))

    writer = threading.Thread(target=write, daemon=True)
    writer.start()
    while writer.is_alive():
        for messages in consumer.poll(200).values():
            for message in messages:
                say_read(message.key, message.value, message.headers, message.partition)
    consumer.close()
    producer.close()


def run_kcat() -> None:
    """kcat buffers its input and does not name a delivered record, so each process writes one batch and exits."""
    kcat = ["kcat", "-E", "-b", BOOTSTRAP]
    group = ["-X", "auto.offset.reset=earliest", "-G", GROUP, TOPIC]
    consumer = subprocess.Popen([*kcat, "-q", "-u", "-f", r"read %k %s %h %p\n", *group], stdout=subprocess.PIPE)
    waiting: queue.SimpleQueue[Record] = queue.SimpleQueue()

    def read() -> None:
        for line in consumer.stdout or []:
            say(line.decode().rstrip())

    def write() -> None:
        while True:
            batch = [waiting.get(), *(waiting.get() for _ in range(waiting.qsize()))]
            options = [f"-X{key}={value}" for key, value in LIBRDKAFKA_SETTINGS.items()]
            options += [f"-H{name}={text.decode()}" for name, text in batch[0][2]]
            lines = b"".join(b"%s %s\n" % record[:2] for record in batch)
            done = subprocess.run([*kcat, "-P", "-t", TOPIC, "-K", " ", *options], input=lines, check=False)
            for key, _, _ in batch:
                say_answer(key, done.returncode)
            time.sleep(0.5)

    for task in (read, write):
        threading.Thread(target=task, daemon=True).start()
    for record in records():
        waiting.put(record)
    consumer.terminate()
    sys.exit(consumer.wait())


if __name__ == "__main__":
    {"confluent-kafka": run_confluent_kafka, "kafka-python": run_kafka_python, "kcat": run_kcat}[sys.argv[1]]()
