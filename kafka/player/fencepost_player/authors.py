"""Says what may happen in a cluster although no step and no client of the script has done it.

Only the user's program does such things. No history has its requests, so the checks cannot ask it for a cause.
"""

from fencepost_player.facts import name_in_kafka
from fencepost_player.kafka_files.offsets_topic import is_offsets_log
from fencepost_player.script import Script


class Authors:
    """The script names everybody who writes to the cluster or changes it."""

    may_administer = False  # create, change and delete topics, and delete records, without a step
    may_write_unnumbered = False  # records that do not say who has written them

    def __init__(self, script: Script) -> None:
        self._script = script

    def declaration_of(self, topic: str) -> str:
        """The name of the scenario's topic whose settings this generation begins with. That topic may not exist."""
        return name_in_kafka(topic)

    def may_write_to(self, log: str, /) -> bool:
        """Besides the script's consumers, whose groups have known offsets logs."""
        return not is_offsets_log(log)

    def may_use_transactions(self) -> bool:
        return bool(self._script.transactional_clients)

    def numbered_topics(self) -> set[str]:
        """The player reads the values of their records."""
        return {each.name for each in self._script.topics}


class _WithProgram(Authors):
    may_administer = may_write_unnumbered = True

    def declaration_of(self, topic: str) -> str:
        """The program chooses the settings of a topic that it creates again."""
        return topic

    def may_write_to(self, _log: str, /) -> bool:
        return True

    def may_use_transactions(self) -> bool:
        return True

    def numbered_topics(self) -> set[str]:
        return {each.topic for each in self._script.clients}


def authors_of(script: Script) -> Authors:
    return (_WithProgram if script.needs_application else Authors)(script)
