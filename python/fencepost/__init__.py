"""Fencepost, a deterministic simulator of a Kafka cluster, for notebooks and tests.

>>> run = fencepost.run("zombie-controller", seed=3)
>>> run.ok, run["producers"][0]["acknowledged"]
"""

from importlib import metadata as _metadata

from fencepost.audits import Audit, audit
from fencepost.kafka_tests import KafkaResult, on_kafka
from fencepost.program import FencepostError, ProgramNotFoundError, ScenarioError, ScenarioWarning
from fencepost.result import Run, Runs, library, run, runs
from fencepost.sessions import Session, serve

try:
    __version__ = _metadata.version("fencepost")
except _metadata.PackageNotFoundError:  # imported from a clone
    __version__ = "0+unknown"

__all__ = [
    "Audit",
    "FencepostError",
    "KafkaResult",
    "ProgramNotFoundError",
    "Run",
    "Runs",
    "ScenarioError",
    "ScenarioWarning",
    "Session",
    "audit",
    "library",
    "on_kafka",
    "run",
    "runs",
    "serve",
]
