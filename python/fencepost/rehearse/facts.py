"""A fact is a row of a recording's "metadata_facts" or "node_facts"."""

from __future__ import annotations

from typing import Any

# The member "fact" is its kind, and "t" its time. "t" is in wall-clock seconds until recording.py writes it.
Fact = dict[str, Any]
