"""Names the hosts of the user's programs, and their logs. A play without a program has none of them."""

import re

from fencepost_player.script import APPLICATION, SERVICE, Script

CHECK, FEED = "(check)", "(feed)"  # the parentheses keep them apart from the nodes of a scenario


def side_hosts(script: Script) -> list[str]:
    """No fault reaches these hosts."""
    return [*([CHECK] if script.instances else []), *([FEED] if script.feed else [])]


def log_of(host: str) -> str:
    """Without the suffix. A fact about a program has this name as its node."""
    return f"{APPLICATION}-{host.strip('()')}" if host in (CHECK, FEED) else host


def judged_logs(script: Script) -> list[str]:
    """The logs of the code that the user has written."""
    return [log_of(host) for host in (*script.instances, *side_hosts(script)) if host != FEED]


def is_program_log(name: str) -> bool:
    return re.fullmatch(rf"{APPLICATION}(-[1-9]|-check|-feed)?|{SERVICE}-[1-9]", name) is not None


def words_for(host: str) -> str:
    return f"the {host.strip('()')}" if host in (APPLICATION, CHECK, FEED) else host


def label_of(host: str) -> str:
    """For the timeline, whose column of names is narrow."""
    return host.strip("()").replace(APPLICATION, "app").replace(SERVICE, "svc")
