"""Fencepost, a deterministic simulator of a Kafka cluster, for notebooks and tests.

>>> run = fencepost.run("zombie-controller", seed=3)
>>> run.ok, run["producers"][0]["acknowledged"]
"""

from fencepost.audits import Audit, audit
from fencepost.program import FencepostError, ProgramNotFoundError, ScenarioError, ScenarioWarning
from fencepost.result import Run, Runs, library, run, runs
from fencepost.sessions import Session, serve

__all__ = [
    "Audit",
    "FencepostError",
    "ProgramNotFoundError",
    "Run",
    "Runs",
    "ScenarioError",
    "ScenarioWarning",
    "Session",
    "audit",
    "library",
    "run",
    "runs",
    "serve",
]
