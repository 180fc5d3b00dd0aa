"""The log lines without which a check would pass or fail wrongly, and whether changed code still has them.

A line's words are constants of the class that logs it, so a missing line shows before the play. A line that only helps
a search to recognise a known bug is not listed, because the search then reports that bug.
"""

import functools
import re
import zipfile
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

from fencepost_player.errors import RehearsalError
from fencepost_player.releases.distribution import Kafka, line_of
from fencepost_player.releases.own_classes import class_files
from fencepost_player.script import Script

_OF_KAFKA = ("kafka/", "org/apache/kafka/")


class Line(NamedTuple):
    words: str  # "..." stands for any text
    source: str  # the class that has the words in recent releases, without its package
    since: tuple[int, int] = (2, 6)
    until: tuple[int, int] = (99, 0)  # the first release without it


_OF_BROKERS = [
    Line("Leader ... starts at leader epoch", "Partition"),
    Line("Follower ... starts at leader epoch", "Partition"),
    Line("Shrinking ISR from", "Partition"),
    Line("Truncating to offset", "UnifiedLog"),
    Line("Incremented log start offset to ... due to", "UnifiedLog"),
    Line("client delete records request", "LogStartOffsetIncrementReason"),
    Line("Log for partition ... is renamed to", "LogManager"),
]
_OF_KRAFT = [
    Line("Completed transition to", "QuorumState"),
    Line("Kafka Server started", "KafkaBroker"),
    Line("Encountered fatal fault", "ProcessTerminatingFaultHandler"),
    Line("Fatal error during broker startup", "BrokerServer"),
    Line("sent a heartbeat request but received error", "BrokerLifecycleManager"),
    Line("unable to register with the controller quorum", "BrokerLifecycleManager"),
    Line("Timed out while waiting for", "FutureUtils", (3, 5)),
]
_OF_ZOOKEEPER = [
    Line("successfully elected as the controller. Epoch incremented to", "KafkaController"),
    Line("[Controller id= ... Resigned", "KafkaController"),
    Line("Fatal error during KafkaServer startup", "KafkaServer"),
    Line("for FeatureCache to be updated", "FinalizedFeatureChangeListener", (2, 7)),
]
_OF_DIRECTORIES = [
    Line("Stopping serving replicas in dir", "ReplicaManager"),
    Line("couldn't communicate offline log dir", "BrokerLifecycleManager", (3, 8)),
]
_OF_WEAK_PRODUCERS = [
    Line("Got error produce response ... retrying", "Sender"),
    Line("Closing connection due to error during produce request", "KafkaApis"),
]
_OF_PROGRAMS = [
    Line("Subscribed to topic", "ClassicKafkaConsumer"),
    Line("Subscribed to topic", "AsyncKafkaConsumer", (3, 7)),
    Line("Subscribed to topic", "ShareConsumerImpl", (3, 9)),
    Line("Assigned to partition(s)", "ClassicKafkaConsumer", (3, 3)),
    Line("Assigned to partition(s)", "ApplicationEventProcessor", (3, 7)),
    Line("Adding newly assigned partitions", "ConsumerRebalanceListenerInvoker"),
    Line("Setting offset for partition {} to the committed offset", "ConsumerUtils"),
    Line("Removed ... expired offsets in", "GroupMetadataManager", until=(4, 0)),
    Line("tombstone records while cleaning up group metadata", "GroupCoordinatorShard", (4, 0)),
]
_OF_CONSUMERS = [
    Line("Resetting offset for partition", "SubscriptionState"),
    Line("Truncation detected for partition", "SubscriptionState"),
    Line("Committed offset {} for partition", "ConsumerCoordinator"),
    Line("OffsetCommit completed successfully for offset {} partition", "CommitRequestManager", (3, 7)),
    Line("Offset commit failed on partition {} at offset", "ConsumerCoordinator"),
    Line("Asynchronous auto-commit of offsets {} failed", "ConsumerCoordinator"),
    Line("Asynchronous auto-commit of offsets {} failed", "CommitRequestManager", (3, 7)),
    Line("Synchronous auto-commit of offsets {} failed", "ConsumerCoordinator"),
    Line("Auto-commit of offsets {} timed out", "ConsumerCoordinator"),
    Line("Found no committed offset for partition", "ConsumerCoordinator"),
    Line("Found no committed offset for partition", "CommitRequestManager", (3, 7)),
    Line("not part of an active group", "ConsumerCoordinator"),
    Line("has already rebalanced", "CommitFailedException"),
    Line("not aware of this member", "Errors"),
    Line("generation id is not valid", "Errors"),
    Line("member epoch is stale", "Errors", (3, 7)),
    Line("session timeout is not within the range", "Errors"),
]
LINES = [*_OF_BROKERS, *_OF_KRAFT, *_OF_ZOOKEEPER, *_OF_DIRECTORIES, *_OF_WEAK_PRODUCERS, *_OF_PROGRAMS, *_OF_CONSUMERS]


def needed_lines(script: Script, release: str) -> list[Line]:
    """The clients of an upgrade, and those with their own release, do not run the tested code."""
    has_consumers = not script.upgrades and any(each.version is None for each in script.consumers)
    lines = [*_OF_BROKERS, *(_OF_KRAFT if script.is_kraft else _OF_ZOOKEEPER)]
    lines += _OF_DIRECTORIES if script.log_directories > 1 else []
    lines += [] if all(each.is_idempotent for each in script.producers) else _OF_WEAK_PRODUCERS
    lines += _OF_PROGRAMS if script.needs_application else []
    lines += _OF_CONSUMERS if has_consumers or script.needs_application else []
    return [each for each in lines if each.since <= line_of(release) < each.until]


def _outer_class(file: str) -> str:
    return re.split(r"[$.]", file.rpartition("/")[2])[0]


def missing_lines(lines: list[Line], kafka: Kafka) -> Iterator[Line]:
    """A line may have moved to another class, but not to the class that logs its twin."""
    entries: dict[str, Path] = {}  # from which Java loads each class
    for entry in [*kafka.own_classes, *(jar for jar in kafka.jars if jar.name.startswith("kafka"))]:
        entries = dict.fromkeys(sorted(class_files(entry)), entry) | entries
    sources = {file: _outer_class(file) for file in entries if file.startswith(_OF_KAFKA)}
    opened = functools.cache(zipfile.ZipFile)

    def has_words(file: str, line: Line) -> bool:
        entry = entries[file]
        code = (entry / file).read_bytes() if entry.is_dir() else opened(entry).read(file)
        return all(each.encode() in code for each in line.words.split(" ... "))

    for line in lines:
        twins = {each.source for each in LINES if each.words == line.words}
        usual = [file for file, source in sources.items() if source == line.source]
        others = [file for file, source in sources.items() if source not in twins]
        if not any(has_words(file, line) for file in [*usual, *others]):
            yield line


def require_lines(script: Script, kafka: Kafka) -> None:
    """Raises RehearsalError, which leaves the play undecided, if the code lacks a line that the script needs."""
    if missing := [*missing_lines(needed_lines(script, kafka.release), kafka)]:
        named = ", and ".join(f'no line "{each.words}" (usually in {each.source})' for each in missing)
        raise RehearsalError(f"the checks read Kafka's log, but the tested code has {named}; restore that wording")
