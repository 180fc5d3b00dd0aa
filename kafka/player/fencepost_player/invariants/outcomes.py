"""Takes over the results of an upgrade and of the user's program."""

from fencepost_player.facts import Fact
from fencepost_player.invariants.findings import Findings
from fencepost_player.invariants.looks import ApplicationEnded, UpgradeEnded
from fencepost_player.script import Script

OF_UPGRADE, OF_APPLICATION = "upgrade-completes", "application-passes"


def names_in(script: Script) -> list[str]:
    return [*([OF_UPGRADE] if script.upgrades else []), *([OF_APPLICATION] if script.needs_application else [])]


def check(facts: list[Fact], findings: Findings) -> None:
    for fact in (each for each in facts if isinstance(each, (UpgradeEnded, ApplicationEnded))):
        name = OF_UPGRADE if isinstance(fact, UpgradeEnded) else OF_APPLICATION
        if fact.complaint:
            findings.breach(name, fact.node, fact.complaint)
        else:
            findings.observe(name)
        if fact.result:
            findings.report(fact.result, fact.result)
