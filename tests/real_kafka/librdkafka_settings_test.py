"""Compares the reader of client settings with librdkafka's constructor.

The test needs no broker, and pip fetches confluent-kafka into the cache of `rehearse`.
"""

import ctypes
import functools
import importlib
import json
import random
import re
import sys
from pathlib import Path

from assertions import same
from fencepost_player.releases.distribution import confluent_kafka_folder
from place import Place

PLACE = Place()
LIMITS = (0, 1, 5, 10, 1000, 300_000, 900_000, 10**6, 3_600_000, 86_400_000, 10**8, 10**9)
NUMBERS = sorted({str(limit + step) for limit in LIMITS for step in (-1, 0, 1)} | {"2147483647", "soon"})
TRUTHS = ["true", "False", "TRUE", "t", "0", "1", "yes"]
WORDS = {
    "acks": ["all", "ALL", "-1", "0", "1", "-2", "most"],
    "request.required.acks": ["all", "1"],
    "topic.message.timeout.ms": ["1", "9000", "-5"],
    "auto.offset.reset": ["smallest", "Earliest", "end", "error", "none", "first"],
    "enable.auto.commit": TRUTHS,
    "enable.idempotence": TRUTHS,
    "linger.ms": [*NUMBERS, "0.5", "2.25", "900000.5"],
    "metadata.recovery.strategy": ["none", "REBOOTSTRAP", "always"],
    "partitioner": ["random", "consistent", "murmur2", "murmur2_random", "fnv1a", "fnv1a_random", "Murmur2", "crc"],
}


@functools.cache
def kafka():
    sys.path.insert(0, str(confluent_kafka_folder()))
    return importlib.import_module("confluent_kafka")


@functools.cache
def library():
    return ctypes.CDLL(kafka().cimpl.__file__)


def keys_of(kind):
    rows = json.loads(PLACE.run("describe", "settings", "--format", "json").out)["settings"]
    keys = [row["name"] for row in rows if f"librdkafka {kind}" in json.dumps(row)]
    assert len(keys) > 15, keys
    return keys + (["acks", "request.required.acks", "topic.message.timeout.ms"] if kind == "producer" else [])


def starts(kind, config):
    try:
        if kind == "producer":
            # Without any setting of a topic, librdkafka checks the topic's defaults only at the first record.
            kafka().Producer({"log_level": 0, "compression.level": -1, **config})
        else:
            kafka().Consumer({"log_level": 0, "group.id": "g", **config}).close()
    except kafka().KafkaException:
        return False
    return True


def is_accepted(kind, config, refusal="does not start"):
    """A value that stored scenarios may have is refused with a warning instead of an error."""
    client = {kind: "x", "library": "librdkafka", "config": config}
    scenario = {"cluster": {"topics": {"t": {"partitions": 1}}}, "clients": [client]}
    ended = PLACE.run("validate", PLACE.write("s.json", json.dumps(scenario)))
    text = " ".join((ended.out + ended.err).split())
    return ended.returncode == 0 and refusal not in text and "value is ignored" not in text


def test_single_values():
    """Each modelled key accepts the values that librdkafka accepts"""
    cases = [
        (kind, {key: value})
        for kind in ("producer", "consumer")
        for key in keys_of(kind)
        for value in WORDS.get(key, NUMBERS)
    ]
    same([case for case in cases if starts(*case) != is_accepted(*case)], [])


def test_combinations():
    """Settings that depend on each other conflict where they conflict in librdkafka"""
    related = {
        "enable.idempotence": ["true", "false"],
        "acks": ["all", "1"],
        "max.in.flight": ["1", "5", "6", "1000000"],
        "message.send.max.retries": ["0", "3"],
        "queue.buffering.max.ms": ["5", "100"],
        "message.timeout.ms": ["0", "4", "100", "101"],
        "reconnect.backoff.ms": ["50", "20000"],
        "reconnect.backoff.max.ms": ["50", "20000"],
    }
    draw = random.Random(1)
    configs = [{key: draw.choice(related[key]) for key in draw.sample(list(related), 3)} for _ in range(300)]
    same([one for one in configs if starts("producer", one) != is_accepted("producer", one)], [])


def property_table():
    """Yields each property that takes a text, with the range that the library documents."""
    file, libc = PLACE.path("properties.md"), ctypes.CDLL(None)
    libc.fopen.restype = ctypes.c_void_p
    stream = ctypes.c_void_p(libc.fopen(str(file).encode(), b"w"))
    library().rd_kafka_conf_properties_show(stream)
    libc.fclose(stream)
    for line in Path(file).read_text().splitlines():
        if "*Type:" in line and "dedicated API" not in line:
            key, _, values = (cell.strip() for cell in line.split("|")[:3])
            yield key, values


def can_be_set(key, value):
    """No client is created, so no value is used as an address or a file."""
    library().rd_kafka_conf_new.restype = ctypes.c_void_p
    config = ctypes.c_void_p(library().rd_kafka_conf_new())
    result = library().rd_kafka_conf_set(config, key.encode(), value.encode(), None, ctypes.c_size_t(0))
    library().rd_kafka_conf_destroy(config)
    return result == 0


def samples_of(values):
    if re.fullmatch(r"-?\d+ \.\. \d+", values):
        return [str(int(end) + step) for end in values.split(" .. ") for step in (-1, 0, 1)] + ["soon"]
    return [*values.split(", "), values.split(", ")[0].upper(), "other"] if values else ["range"]


def test_property_table():
    """Each key without effect accepts the values that librdkafka accepts, also with the prefix of a topic"""
    # These depend on the library's build, on files, and on its list of old brokers.
    unchecked = {"builtin.features", "ssl.ca.certificate.stores", "plugin.library.paths", "broker.version.fallback"}
    wrong, table = [], list(property_table())
    assert len(table) > 150, table
    for kind in ("producer", "consumer"):
        skipped = unchecked | set(keys_of(kind))
        for key, values in (row for row in table if row[0] not in skipped):
            for name, value in ((name, value) for name in (key, f"topic.{key}") for value in samples_of(values)):
                if can_be_set(name, value) != is_accepted(kind, {name: value}, refusal="does not start with"):
                    wrong.append((kind, name, value))
    same(wrong, [])


def test_combinations_without_effect():
    """Settings that the model ignores conflict where they conflict in librdkafka"""
    producer = {
        "transactional.id": ["x"],
        "transaction.timeout.ms": ["1000", "90000"],
        "enable.idempotence": ["true", "false"],
        "enable.gapless.guarantee": ["true", "false"],
        "queue.buffering.backpressure.threshold": ["1", "2"],
        "queuing.strategy": ["fifo", "lifo"],
        "socket.timeout.ms": ["60100", "60101"],
        "message.timeout.ms": ["0", "60000", "60001"],
        "linger.ms": ["999", "60000"],
        "acks": ["all", "1"],
        "retries": ["0", "1"],
        "max.in.flight": ["5", "6"],
    }
    consumer = {
        "group.protocol": ["classic", "consumer"],
        "group.protocol.type": ["consumer"],
        "session.timeout.ms": ["10000"],
        "heartbeat.interval.ms": ["1000"],
        "partition.assignment.strategy": ["roundrobin, range", "cooperative-sticky", "range,cooperative-sticky", "x"],
        "fetch.max.bytes": ["999999", "1000000"],
        "message.max.bytes": ["1000", "2000000"],
        "queued.max.messages.kbytes": ["1", "2000"],
        "receive.message.max.bytes": ["1000511", "1000512", "52429312"],
    }
    draw = random.Random(1)
    cases = [
        (kind, {key: draw.choice(related[key]) for key in draw.sample(list(related), 3)})
        for kind, related in (("producer", producer), ("consumer", consumer))
        for _ in range(300)
    ]
    same([case for case in cases if starts(*case) != is_accepted(*case)], [])
