"""The plugin for pytest. Every project in the environment loads this module, so it stays inactive below pytest 7."""

import pytest

from fencepost.sessions import DRILLS

if hasattr(pytest, "StashKey"):
    from fencepost.pytest_clusters import *  # noqa: F403
    from fencepost.pytest_scenarios import *  # noqa: F403


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line("markers", "fencepost: a Fencepost scenario")
    config.addinivalue_line("markers", "fencepost_cluster(scenario, **options): the arguments of fencepost.serve()")
    config.addinivalue_line(
        "markers",
        f"fencepost_drill(*failures, fault_duration, deferred): run the test under each failure: {', '.join(DRILLS)}",
    )
