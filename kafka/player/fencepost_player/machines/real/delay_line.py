"""Holds packets back. Not every kernel has netem, so the router sends them through a TUN device and a queue."""

import fcntl
import heapq
import itertools
import multiprocessing
import os
import random
import select
import socket
import struct
import time
from collections.abc import Mapping, Sequence
from multiprocessing.connection import Connection

DEVICE, TUN = "delay0", "/dev/net/tun"

# From linux/if_tun.h. With offloading, one read returns up to 64 kB of a TCP stream, so Python keeps up with megabytes.
_TUNSETIFF, _TUNSETOFFLOAD = 0x400454CA, 0x400454D0
_IFF_TUN, _IFF_NO_PI, _IFF_VNET_HDR = 0x0001, 0x1000, 0x4000
_TUN_F_CSUM, _TUN_F_TSO4 = 0x01, 0x02
_ADDRESSES = slice(10 + 12, 10 + 20)  # in the IPv4 header, which follows virtio's header
_CONNECTION = slice(10 + 12, 10 + 24)  # the addresses, and the ports with which the TCP header begins
_PACKET_MAX = 1 << 17

Delays = Sequence[tuple[int, int]]  # each has a mean and a jitter in microseconds, and they add up


class PacketQueue:
    """A packet never overtakes another one of its connection, because TCP would take that for a loss."""

    def __init__(self) -> None:
        self.delays: Mapping[bytes, Delays] = {}  # by the addresses of the source and the destination
        self._waiting: list[tuple[float, int, bytes]] = []
        self._last_due: dict[bytes, float] = {}
        self._order = itertools.count()

    def add(self, packet: bytes, now: float) -> None:
        way, connection = packet[_ADDRESSES], packet[_CONNECTION]
        delay = sum(by + random.uniform(-jitter, jitter) for by, jitter in self.delays.get(way, [])) / 1e6
        self._last_due[connection] = max(self._last_due.get(connection, now), now + delay)
        heapq.heappush(self._waiting, (self._last_due[connection], next(self._order), packet))

    def time_to_next(self, now: float) -> float | None:
        return max(self._waiting[0][0] - now, 0) if self._waiting else None

    def pop(self) -> bytes:
        return heapq.heappop(self._waiting)[2]


def _forward(device: int, changes: Connection) -> None:
    queue = PacketQueue()
    while True:
        ready, _, _ = select.select([device, changes.fileno()], [], [], queue.time_to_next(time.monotonic()))
        if changes.fileno() in ready:
            queue.delays = changes.recv()
        if device in ready:
            queue.add(os.read(device, _PACKET_MAX), time.monotonic())
        while queue.time_to_next(time.monotonic()) == 0:
            os.write(device, queue.pop())


class DelayLine:
    """Creates the device. A separate process serves it, because the player is sometimes busy for milliseconds."""

    def __init__(self) -> None:
        device = os.open(TUN, os.O_RDWR)
        fcntl.ioctl(device, _TUNSETIFF, struct.pack("16sH22x", DEVICE.encode(), _IFF_TUN | _IFF_NO_PI | _IFF_VNET_HDR))
        fcntl.ioctl(device, _TUNSETOFFLOAD, _TUN_F_CSUM | _TUN_F_TSO4)
        changes, self._changes = multiprocessing.Pipe(duplex=False)
        multiprocessing.get_context("fork").Process(target=_forward, args=(device, changes), daemon=True).start()

    def set_delays(self, delays: Mapping[tuple[str, str], Delays]) -> None:
        """The keys are the IP addresses of a source and a destination."""
        self._changes.send({socket.inet_aton(a) + socket.inet_aton(b): each for (a, b), each in delays.items()})
