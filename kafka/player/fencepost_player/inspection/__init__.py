"""Collects the facts of a virtual play that the invariants need."""
