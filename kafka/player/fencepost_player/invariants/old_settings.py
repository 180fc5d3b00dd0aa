"""Ends the permission to act on a replaced setting, as soon as the broker must know its successor."""

import math

from fencepost_player import facts
from fencepost_player.invariants import deadlines, looks
from fencepost_player.invariants.stored import Stored
from fencepost_player.kafka_files.metadata_log import METADATA_LOG
from fencepost_player.script import ZOOKEEPER

# Seconds. A fetch of the metadata log waits for 0.5 s at most, and only the next one brings the commit.
_PROPAGATION = 2.0


class OldSettings:
    def __init__(self, stored: Stored) -> None:
        script = stored.script
        self._stored, self._reconnection = stored, deadlines.for_metadata(script)
        self._sources = {each.name for each in script.servers if each.is_controller} if script.is_kraft else {ZOOKEEPER}
        # From this time on, each broker gets every change at once.
        self._connected = {each.name: math.inf for each in script.servers if each.is_broker}
        self._round_trip = 2 * max((each.by_us + each.jitter_us for each in script.latencies), default=0) / 1e6
        self._committed_end = 0

    def note(self, new: list[facts.Fact]) -> None:
        """`Stored` has these facts already."""
        now, struck, heard = self._stored.now, set[str](), set[str]()
        for fact in new:
            if isinstance(fact, looks.MetadataCommitted):
                self._committed_end = fact.entries[-1].offset + 1
            elif isinstance(fact, looks.FaultStruck):
                struck.update(fact.who, fact.sources, fact.to)
            elif isinstance(fact, facts.LeaderChange):
                struck |= self._sources
            elif isinstance(fact, looks.Began):
                heard.update(self._connected)
            elif isinstance(fact, facts.BrokerRegistered) and fact.session is not None:
                heard.add(self._stored.script.name_of(fact.broker))
            elif isinstance(fact, looks.LogChanged) and fact.log == METADATA_LOG and fact.appended:
                heard |= {fact.node} if fact.appended[-1].offset + 1 >= self._committed_end else set()
        for broker, connected in self._connected.items():
            if self._is_cut_off(broker):
                self._connected[broker] = math.inf
            elif broker in struck or struck & self._sources:
                self._connected[broker] = now + self._reconnection
            else:
                self._connected[broker] = min(connected, now if broker in heard else now + self._reconnection)
        settings = self._stored.settings
        settings.unconfirmed = [each for each in settings.unconfirmed if each.end > now]
        for each in settings.unconfirmed:
            each.end = max(each.begin, self._connected[each.scope.holder]) + _PROPAGATION + 3 * self._round_trip

    def _is_cut_off(self, broker: str) -> bool:
        stored = self._stored
        path = {broker, (stored.controller or "") if stored.script.is_kraft else ZOOKEEPER}
        has_session = stored.script.is_kraft or broker in stored.active
        is_slow = any(map(path.issuperset, stored.conditions.links)) or path & {*stored.conditions.slow_disks}
        return bool(is_slow) or not (has_session and path <= stored.awake)
