"""Turns a line of Kafka's request log into a row. Kafka writes that log as JSON since 2.8 (KIP-673).

Nothing here knows the schema of a request, so a later release needs no change."""

import json
import re
from collections.abc import Iterator, Mapping
from typing import Any

from fencepost_player.cluster.error_names import error_name
from fencepost_player.explanation.rows import Row, Weight
from fencepost_player.explanation.subject import Subject
from fencepost_player.kafka_files.logged_errors import Entry

PREFIX = "Completed request:"
_METADATA_TOPIC, _METADATA_ID = "__cluster_metadata", "AAAAAAAAAAAAAAAAAAAAAQ"
_OF_TOPIC = ("topic", "topicName", "name", "topicId")
_OF_PARTITION = ("partition", "partitionIndex", "index", "partitionId")
_CONNECTION = re.compile(r"[\d.]+:\d+-([\d.]+):")
# Sizes, limits, addresses and opaque bytes decide nothing about epochs and offsets.
_NOISE = re.compile(
    r"(?i)(max|min)Bytes$|Ms$|^session(Id|Epoch)$|^(rack|clusterId|host|port|listeners?$|endpoints|nodeEndpoints)"
    r"|^(features|brokers|liveBrokers|liveLeaders|protocols?|metadata|assignments?)$|^protocol|Operations$|^apiKeys$"
)
_COUNTS_FROM_ZERO = re.compile(r"(?i)epoch$|(?<!start)offset$|watermark$|id$")
_MOVING = re.compile(r"(?i)offset$|watermark$|SizeInBytes$|timestamp$")
_LONG_WAIT_MS = 1000

Field = tuple[str, str]


def _is_set(key: str, value: Any) -> bool:
    if key == "acks" or value is True:
        return True
    return value not in (None, "", -1, []) and value is not False and bool(value or _COUNTS_FROM_ZERO.search(key))


class _Fields:
    """The members of one message, without the entries about other topics and partitions."""

    def __init__(self, subject: Subject, keeps_all: bool, message: Any) -> None:
        self._subject, self._keeps_all = subject, keeps_all
        self._topic_names = {**subject.topic_names, _METADATA_ID: _METADATA_TOPIC}
        self.names_subject = self.names_partitions = False
        self.all = [*self._of(message, "")]

    def _topic_in(self, entry: Mapping[str, Any]) -> str:
        """A topic's entry has partitions, or an id. Any other entry with a name, such as a feature's, has neither."""
        names = self._topic_names
        texts = [entry[key] for key in _OF_TOPIC if isinstance(entry.get(key), str) and entry[key]]
        known = [names.get(each, each) for each in texts if each in names or each in names.values()]
        has_partitions = any("artition" in key for key in entry)
        return next(iter(known or (texts if has_partitions else [])), "")

    def _of(self, value: Any, topic: str) -> Iterator[Field]:
        if not isinstance(value, dict):
            return
        own_topic = self._topic_in(value)
        topic = own_topic or topic
        number = next((value[key] for key in _OF_PARTITION if isinstance(value.get(key), int)), None)
        is_partition = bool(topic) and number is not None
        if is_partition or own_topic:
            is_own = (
                self._subject.has_partition(f"{topic}-{number}") if is_partition else self._subject.has_topic(topic)
            )
            self.names_partitions |= topic != _METADATA_TOPIC
            if not (is_own or self._keeps_all):
                return
            has_entries = any(isinstance(each, list) and each and isinstance(each[0], dict) for each in value.values())
            if is_partition or not has_entries:
                self.names_subject |= is_own
                yield "", f"{topic}-{number}" if is_partition else topic
        for key, member in value.items():
            is_name = (own_topic and key in _OF_TOPIC) or (is_partition and key in _OF_PARTITION)
            if not is_name and not _NOISE.search(key):
                yield from self._of_member(key, member, topic)

    def _of_member(self, key: str, member: Any, topic: str) -> Iterator[Field]:
        if isinstance(member, dict):
            nested = [*self._of(member, topic)]
            yield from ((f"{key}.{name}", text) for name, text in nested)
        elif isinstance(member, list) and any(isinstance(each, dict) for each in member):
            for entry in member:
                yield from self._of(entry, topic)
        elif key.lower().endswith("errorcode"):
            yield from [("error", error_name(member))] if member else []
        elif _is_set(key, member):
            self.names_subject |= isinstance(member, str) and member in self._subject.keys
            yield key, member if isinstance(member, str) else json.dumps(member, separators=(",", ":"))

    def text(self) -> str:
        parts = [f"{key.rpartition('State.')[2]}={text}" if key else text for key, text in self.all]
        return " ".join(parts)

    def state(self) -> tuple[Field, ...]:
        return tuple(each for each in self.all if not _MOVING.search(each[0]))


def request_row(entry: Entry, server: str, hosts: Mapping[str, str], subject: Subject) -> Row | None:
    """`hosts` has the name for each address. None: the request does not concern the subject, or is not JSON."""
    try:
        logged = json.loads(entry.message.removeprefix(PREFIX))
        header, address = logged["requestHeader"], _CONNECTION.match(logged["connection"])
        api = header["requestApiKeyName"].title().replace("_", "")
    except ValueError, KeyError:
        return None
    sender = header.get("clientId", "")
    sender = sender if sender in subject.clients else hosts.get(address[1] if address else "", "admin")
    # Without a partition, the trace has what a suspect and the controllers tell each other, or all that a client asks.
    is_whole = not subject.partitions and not subject.topics
    is_of_client = is_whole and sender in subject.clients
    is_of_suspect = bool(subject.suspects & {sender, server})
    keeps_all = is_of_client or (is_whole and is_of_suspect)
    request, response = (_Fields(subject, keeps_all, logged.get(key)) for key in ("request", "response"))
    is_traffic = api in ("Produce", "Fetch", "Metadata", "ListOffsets") and not is_of_client
    is_of_data = request.names_partitions or response.names_partitions
    is_about_server = is_of_suspect and (api.startswith("Broker") or (is_whole and not (is_traffic and is_of_data)))
    if not (request.names_subject or response.names_subject or is_of_client or is_about_server) or api == "ApiVersions":
        return None
    waited = float(logged.get("totalTimeMs", 0))
    what = f"{api} to {server}{': ' if request.all else ''}{request.text()} → {response.text() or 'ok'}"
    what += f" · answered after {waited / 1000:.1f} s" if waited >= _LONG_WAIT_MS else ""
    errors = tuple(each for each in response.all if each[0] == "error" or each[0].startswith("divergingEpoch"))
    # A fetch session leaves out each partition that has not changed, in the request and in the answer.
    if api == "Fetch" and not errors and not any(key == "fetchOffset" for key, _ in request.all):
        return None
    state = request.state(), errors if api == "Fetch" else response.state()
    weight = Weight.ROUTINE if api == "Metadata" else Weight.NOTABLE
    return Row(entry.time, sender, what, weight, (sender, server, api), state)
