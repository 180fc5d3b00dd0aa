"""The cluster's network: one namespace for each host, and a router between them.

This process runs in the router's namespace, so it reaches every host that has power, whichever links are cut. A cut is
a routing rule that drops packets silently. Both ends therefore see what TCP sees in a real partition.
"""

from collections.abc import Iterable, Mapping, Sequence
from ipaddress import IPv4Network
from pathlib import Path

from fencepost_player.machines.real.delay_line import DEVICE, DelayLine, Delays
from fencepost_player.machines.tools import run

_SUBNET = IPv4Network("10.77.0.0/16")
_ROUTER = _SUBNET[1]
_DELAY_TABLE = 77

Direction = tuple[str, str]  # from one host to another


def _ip(commands: Iterable[str], inside: Sequence[str] = ()) -> None:
    """One process carries out all commands, so they take effect within a millisecond of each other."""
    run(*inside, "ip", "-batch", "-", stdin="".join(f"{command}\n" for command in commands))


def addresses_of(hosts: Sequence[str]) -> dict[str, str]:
    return {host: str(_SUBNET[10 + i]) for i, host in enumerate(hosts)}


class Network:
    """Creates files in the working directory, which keep the namespaces alive."""

    def __init__(self, hosts: Sequence[str], delays_packets: bool) -> None:
        self.addresses = addresses_of(hosts)
        self._namespaces: dict[str, int] = {}  # the number of each host's current namespace
        self._created = 0
        self._blocked: set[Direction] = set()
        Path("/proc/sys/net/ipv4/ip_forward").write_text("1")
        # Without the route, the router would tell senders that a host without power is unreachable.
        _ip(["link set lo up", f"route add blackhole {_SUBNET}"])
        self._delayed: set[Direction] = set()
        self._delay_line = DelayLine() if delays_packets else None
        if delays_packets:
            for device in ("all", "default", DEVICE):  # a packet and its answer take different routes
                Path("/proc/sys/net/ipv4/conf", device, "rp_filter").write_text("0")
            _ip(
                [
                    f"link set {DEVICE} txqueuelen 10000 up",
                    f"route add default dev {DEVICE} table {_DELAY_TABLE}",
                    f"rule add pref 50 iif {DEVICE} lookup main",
                ]
            )
        for host in hosts:
            self.power_on(host)

    def inside(self, host: str) -> list[str]:
        """The prefix of a command that runs on the host."""
        return ["nsenter", f"--net=net{self._namespaces[host]}"]

    def has_power(self, host: str) -> bool:
        return host in self._namespaces

    def power_on(self, host: str) -> None:
        """The host gets a new namespace, which knows nothing of earlier connections."""
        self._created += 1
        self._namespaces[host] = self._created
        name, address = f"net{self._created}", self.addresses[host]
        Path(name).touch()
        run("unshare", f"--net={name}", "true")
        _ip(
            [
                f"link add name {name} type veth peer name eth0 netns ./{name}",
                f"address add {_ROUTER} peer {address} dev {name}",
                f"link set {name} up",
            ]
        )
        _ip(
            [
                "link set lo up",
                f"address add {address} peer {_ROUTER} dev eth0",
                "link set eth0 up",
                # Every kernel has Reno. BBR, the default of some, spreads each answer over a whole round trip.
                f"route add default via {_ROUTER}" + (" congctl reno" if self._delay_line else ""),
            ],
            self.inside(host),
        )

    def power_off(self, hosts: Sequence[str]) -> None:
        """The hosts send nothing more: no FIN, no reset and no retransmission."""
        _ip(f"link set net{self._namespaces.pop(host)} down" for host in hosts)

    def block_only(self, directions: set[Direction]) -> None:
        """Drops the packets in these directions from now on, and lets all others pass."""
        rules = [("add", each) for each in sorted(directions - self._blocked)]
        rules += [("del", each) for each in sorted(self._blocked - directions)]
        _ip(f"rule {verb} pref 100 from {self.addresses[a]} to {self.addresses[b]} blackhole" for verb, (a, b) in rules)
        self._blocked = set(directions)

    def delay_only(self, delays: Mapping[Direction, Delays]) -> None:
        """A direction that was delayed once keeps its detour, so that new packets cannot overtake waiting ones."""
        if self._delay_line is None:
            return
        by_address = {(self.addresses[a], self.addresses[b]): each for (a, b), each in delays.items()}
        self._delay_line.set_delays(by_address)
        _ip(f"rule add pref 200 from {a} to {b} lookup {_DELAY_TABLE}" for a, b in by_address.keys() - self._delayed)
        self._delayed.update(by_address)
