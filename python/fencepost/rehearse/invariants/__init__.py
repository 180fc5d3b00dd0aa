"""Checks invariants on what Kafka stored and answered. The names are those of `fencepost describe invariants`.

The only input is a list of looks (looks.py), which a play saves in logs/looks.jsonl. No check knows the model, its gaps
or a bug of Kafka.
"""
