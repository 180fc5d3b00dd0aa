"""An operator's requests, sent to one chosen server.

Kafka's tools need seconds to start, and their admin client may choose a broker that is cut off. These functions take
milliseconds. An action returns Kafka's error code, where 0 means success. A server's silence raises OSError.
The layouts are those of Kafka's protocol guide, in versions that Kafka 2.6 to 4.4 accept.
"""

import uuid
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import closing

from fencepost_player.cluster.settings import CONTROLLER_LISTENER, CONTROLLER_PORT
from fencepost_player.cluster.storage import CLUSTER_ID
from fencepost_player.kafka_files.binary import Reader
from fencepost_player.kafka_files.zookeeper_log import OPERATOR_TIMEOUT_MS
from fencepost_player.machines.contract import Connection
from fencepost_player.script import Topic

Connect = Callable[[float], Connection]  # opens a connection to the server, with a timeout in seconds

NOT_LEADER_OR_FOLLOWER, NOT_CONTROLLER = 6, 41

_TIMEOUT_MS = 60_000  # the admin client's default.api.timeout.ms
_CREATE_TOPICS, _ELECT_LEADERS, _ALTER_CONFIGS, _REASSIGN, _ADD_VOTER, _REMOVE_VOTER = 19, 43, 44, 45, 80, 81
_METADATA, _OFFSET_FETCH, _API_VERSIONS, _UPDATE_FEATURES, _BROKER_HEARTBEAT = 3, 9, 18, 57, 63
_LIST_OFFSETS, _DELETE_TOPICS, _DELETE_RECORDS, _CREATE_PARTITIONS = 2, 20, 21, 37
_TOPIC_RESOURCE, _BROKER_RESOURCE, _SET, _DELETE = 2, 4, 0, 1
_CONSUMER, _EARLIEST, _NULL = -1, -2, -1
_ALTER_REPLICA_LOG_DIRS = 34
_CLOSE_SESSION = -11  # of ZooKeeper
_NO_TAGS = b"\0"


def _int(value: int, size: int = 4) -> bytes:
    return value.to_bytes(size, "big", signed=True)


def _text(text: str, size: int = 2) -> bytes:
    return _int(len(text.encode()), size) + text.encode()


def _array(items: Iterable[bytes]) -> bytes:
    listed = list(items)
    return _int(len(listed)) + b"".join(listed)


def _compact(count: int) -> bytes:
    rest, groups = count + 1, bytearray()
    while rest >= 0x80:
        groups.append(rest & 0x7F | 0x80)
        rest >>= 7
    return bytes([*groups, rest])


def _compact_text(text: str) -> bytes:
    return _compact(len(text.encode())) + text.encode()


def _receive(connection: Connection, size: int) -> Reader:
    data = b""
    while len(data) < size:
        part = connection.recv(size - len(data))
        if not part:
            raise ConnectionResetError("the server closed the connection")
        data += part
    return Reader(data)


def _exchange(connection: Connection, message: bytes) -> Reader:
    connection.sendall(_int(len(message)) + message)
    return _receive(connection, _receive(connection, 4).integer(4))


def _request(server: Connect, key: int, version: int, rest: bytes) -> Reader:
    """`rest` follows the client id. Returns the response after its correlation id."""
    with closing(server(_TIMEOUT_MS / 1000)) as connection:
        response = _exchange(connection, _int(key, 2) + _int(version, 2) + _int(1) + _text("fencepost") + rest)
    response.take(4)
    return response


def _call(server: Connect, key: int, version: int, body: bytes, is_flexible: bool = False) -> Reader:
    """Returns the response after its header and throttle_time_ms."""
    tags = _NO_TAGS if is_flexible else b""
    response = _request(server, key, version, tags + body)
    response.take(len(tags) + 4)
    return response


def create_topic(server: Connect, topic: Topic) -> int:
    return answer_to_creation(server, topic)[0]


def answer_to_creation(server: Connect, topic: Topic) -> tuple[int, str]:
    """Creates the topic. Returns the error code, and the server's message, which may be empty."""
    assignments = _array(_int(n) + _array(map(_int, replicas)) for n, replicas in enumerate(topic.assignment))
    configs = _array(_text(key) + _text(value) for key, value in topic.config.items())
    row = _text(topic.name) + _int(-1) + _int(-1, 2) + assignments + configs
    response = _call(server, _CREATE_TOPICS, 3, _array([row]) + _int(_TIMEOUT_MS) + _int(False, 1))
    response.take(4)
    response.sized(2)
    return response.integer(2), response.sized(2).decode(errors="replace")


def _error_of_topic(response: Reader) -> int:
    response.take(4)
    response.sized(2)
    return response.integer(2)


def delete_topic(server: Connect, topic: str) -> int:
    return _error_of_topic(_call(server, _DELETE_TOPICS, 3, _array([_text(topic)]) + _int(_TIMEOUT_MS)))


def add_partitions(server: Connect, topic: str, count: int) -> int:
    """`count` is the new total. The controller places the replicas."""
    body = _array([_text(topic) + _int(count) + _int(_NULL)]) + _int(_TIMEOUT_MS) + _int(False, 1)
    return _error_of_topic(_call(server, _CREATE_PARTITIONS, 1, body))


def _offset_in(topic: str, partition: int, offset: int) -> bytes:
    return _array([_text(topic) + _array([_int(partition) + _int(offset, 8)])])


def _at_partition(response: Reader) -> Reader:
    """Skips to the members of the only partition of the only topic."""
    response.take(4)
    response.sized(2)
    response.take(8)
    return response


def delete_records(leader: Connect, topic: str, partition: int, before: int) -> tuple[int, int]:
    """-1 means the high watermark. Returns the error code, and the least log start of the live replicas."""
    body = _offset_in(topic, partition, before) + _int(_TIMEOUT_MS)
    response = _at_partition(_call(leader, _DELETE_RECORDS, 1, body))
    low_watermark = response.integer(8)
    return response.integer(2), low_watermark


def earliest_offset(leader: Connect, topic: str, partition: int) -> int:
    """Where a consumer would begin to read. -1: the server has refused the request."""
    body = _int(_CONSUMER) + _int(0, 1) + _offset_in(topic, partition, _EARLIEST)
    response = _at_partition(_call(leader, _LIST_OFFSETS, 2, body))
    error, _timestamp, offset = response.integer(2), response.take(8), response.integer(8)
    return -1 if error else offset


def elect(server: Connect, topic: str, partition: int, is_unclean: bool) -> int:
    body = _int(is_unclean, 1) + _array([_text(topic) + _array([_int(partition)])]) + _int(_TIMEOUT_MS)
    response = _call(server, _ELECT_LEADERS, 1, body)
    if (error := response.integer(2)) or response.integer(4) == 0:
        return error
    response.sized(2)
    response.take(8)
    return response.integer(2)


def _alter(server: Connect, kind: int, name: str, config: Mapping[str, str | None], only_validates: bool) -> int:
    changes = _array(
        _text(key) + (_int(_DELETE, 1) + _int(_NULL, 2) if value is None else _int(_SET, 1) + _text(value))
        for key, value in config.items()
    )
    body = _array([_int(kind, 1) + _text(name) + changes]) + _int(only_validates, 1)
    response = _call(server, _ALTER_CONFIGS, 0, body)
    response.take(4)
    return response.integer(2)


def alter_config(server: Connect, topic: str, config: Mapping[str, str | None], only_validates: bool = False) -> int:
    """The value None deletes a setting."""
    return _alter(server, _TOPIC_RESOURCE, topic, config, only_validates)


def alter_broker_config(server: Connect, broker: int | None, config: Mapping[str, str | None]) -> int:
    """Without a broker, the request changes the default of all brokers."""
    return _alter(server, _BROKER_RESOURCE, "" if broker is None else str(broker), config, only_validates=False)


def validate_change(server: Connect, topic: str) -> int:
    """Every topic permits this change."""
    return alter_config(server, topic, {"segment.jitter.ms": "0"}, only_validates=True)


def heartbeat(server: Connect, broker: int, broker_epoch: int, metadata_offset: int) -> int:
    """The broker wants neither to be fenced nor to shut down."""
    body = _int(broker) + _int(broker_epoch, 8) + _int(metadata_offset, 8) + _int(False, 1) * 2 + _NO_TAGS
    return _call(server, _BROKER_HEARTBEAT, 0, body, is_flexible=True).integer(2)


def metadata(server: Connect) -> tuple[list[int], list[str], dict[str, int], dict[str, list[int]]]:
    """Returns the brokers, all topics, and the leader and the ISR of each partition."""
    response = _call(server, _METADATA, 4, _int(-1) + _int(False, 1))
    brokers, topics, leaders, isrs = [], [], {}, {}
    for _ in range(response.integer(4)):
        brokers.append(response.integer(4))
        _host, _port, _rack = response.sized(2), response.take(4), response.sized(2)
    _cluster_id, _controller = response.sized(2), response.take(4)
    for _ in range(response.integer(4)):
        _error, topic, _is_internal = response.take(2), response.sized(2).decode(), response.take(1)
        topics.append(topic)
        for _ in range(response.integer(4)):
            _error, partition = response.take(2), f"{topic}-{response.integer(4)}"
            leaders[partition] = response.integer(4)
            _replicas, isrs[partition] = ([response.integer(4) for _ in range(response.integer(4))] for _ in range(2))
    return brokers, topics, leaders, isrs


def committed_offsets(server: Connect, group: str) -> dict[str, int]:
    """By partition. A coordinator that refuses the request lists no partition."""
    response, offsets = _call(server, _OFFSET_FETCH, 3, _text(group) + _int(-1)), {}
    for _ in range(response.integer(4)):
        topic = response.sized(2).decode()
        for _ in range(response.integer(4)):
            partition = f"{topic}-{response.integer(4)}"
            offsets[partition], _metadata, _error = response.integer(8), response.sized(2), response.take(2)
    return offsets


def reassign(server: Connect, topic: str, partition: int, replicas: Sequence[int] | None) -> int:
    """None cancels the reassignment that is under way."""
    row = _int(partition) + _compact(_NULL if replicas is None else len(replicas)) + b"".join(map(_int, replicas or []))
    body = _int(_TIMEOUT_MS) + _compact(1) + _compact_text(topic) + _compact(1) + row + _NO_TAGS * 3
    response = _call(server, _REASSIGN, 0, body, is_flexible=True)
    error = response.integer(2)
    response.compact_text()
    if error or response.compact_count() == 0:
        return error
    response.compact_text()
    response.compact_count()
    response.take(4)
    return response.integer(2)


def move_replica(broker: Connect, topic: str, partition: int, directory: str) -> int:
    row = _text(directory) + _array([_text(topic) + _array([_int(partition)])])
    response = _call(broker, _ALTER_REPLICA_LOG_DIRS, 1, _array([row]))
    response.take(4)
    response.sized(2)
    response.take(8)
    return response.integer(2)


def add_voter(server: Connect, node_id: int, directory_id: uuid.UUID, host: str) -> int:
    listener = _compact_text(CONTROLLER_LISTENER) + _compact_text(host) + _int(CONTROLLER_PORT, 2) + _NO_TAGS
    body = _compact_text(CLUSTER_ID) + _int(_TIMEOUT_MS) + _int(node_id) + directory_id.bytes + _compact(1) + listener
    return _call(server, _ADD_VOTER, 0, body + _NO_TAGS, is_flexible=True).integer(2)


def remove_voter(server: Connect, node_id: int, directory_id: uuid.UUID) -> int:
    body = _compact_text(CLUSTER_ID) + _int(node_id) + directory_id.bytes + _NO_TAGS
    return _call(server, _REMOVE_VOTER, 0, body, is_flexible=True).integer(2)


def feature_levels(server: Connect) -> tuple[dict[str, int], dict[str, int]]:
    """Returns the highest level that the server supports of each feature, and the levels that are in force."""
    rest = _NO_TAGS + _compact_text("fencepost") + _compact_text("1") + _NO_TAGS
    for version in (4, 3):  # only version 4, of Kafka 3.9, lists the features whose lowest level is 0
        response = _request(server, _API_VERSIONS, version, rest)
        if response.integer(2) == 0:
            break
    for _ in range(response.compact_count()):
        response.take(6)
        response.tagged_fields()
    response.take(4)
    tags = response.tagged_fields()

    def highest_levels(tag: int) -> Iterator[tuple[str, int]]:
        for _ in range(tags[tag].compact_count() if tag in tags else 0):
            yield tags[tag].compact_text(), max(tags[tag].integer(2), tags[tag].integer(2))
            tags[tag].tagged_fields()

    return dict(highest_levels(0)), dict(highest_levels(2))


def raise_features(server: Connect, levels: Mapping[str, int]) -> tuple[int, str]:
    """Returns the first error code, and Kafka's message."""
    upgrade = _int(1, 1)
    rows = b"".join(_compact_text(name) + _int(level, 2) + upgrade + _NO_TAGS for name, level in levels.items())
    body = _int(_TIMEOUT_MS) + _compact(len(levels)) + rows + _int(False, 1) + _NO_TAGS
    response = _call(server, _UPDATE_FEATURES, 1, body, is_flexible=True)
    errors = [(response.integer(2), response.compact_text())]
    for _ in range(response.compact_count()):
        response.compact_text()
        errors.append((response.integer(2), response.compact_text()))
        response.tagged_fields()
    return next((each for each in errors if each[0] != 0), errors[0])


def delete_controller_znode(zookeeper: Connect) -> int:
    """Returns ZooKeeper's error code. The layouts are those of zookeeper.jute."""
    delete, any_version = 2, -1
    with closing(zookeeper(_TIMEOUT_MS / 1000)) as connection:
        _exchange(connection, _int(0) + _int(0, 8) + _int(OPERATOR_TIMEOUT_MS) + _int(0, 8) + _int(16) + bytes(16))
        response = _exchange(connection, _int(1) + _int(delete) + _text("/controller", 4) + _int(any_version))
        _exchange(connection, _int(2) + _int(_CLOSE_SESSION))
    response.take(4 + 8)
    return response.integer(4)


def _session_password(session: int) -> bytes:
    """ZooKeeperServer.generatePasswd draws it from a java.util.Random, whose seed follows from the session's id."""
    state, words = (session ^ 0xB3415C00 ^ 0x5DEECE66D) % 2**48, []
    for _ in range(4):
        state = (state * 0x5DEECE66D + 0xB) % 2**48
        words.append((state >> 16).to_bytes(4, "little"))
    return b"".join(words)


def close_session(zookeeper: Connect, session: int) -> int:
    """Resumes a broker's session and closes it, as Kafka's own tests do. The broker then learns that it has expired."""
    with closing(zookeeper(_TIMEOUT_MS / 1000)) as connection:
        identity = session.to_bytes(8, "big") + _int(16) + _session_password(session)
        _exchange(connection, _int(0) + _int(0, 8) + _int(OPERATOR_TIMEOUT_MS) + identity)
        response = _exchange(connection, _int(1) + _int(_CLOSE_SESSION))
    response.take(4 + 8)
    return response.integer(4)
