"""Checks invariants on what Kafka stored and answered. The names are those of `fencepost describe invariants`.

The only input is a list of looks, which a play saves in logs/looks.jsonl. A look has a time and the facts that are new
since the previous look. No check knows the model or its gaps.
"""
