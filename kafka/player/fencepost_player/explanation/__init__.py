"""Explains a broken invariant from the files that a play with Kafka's request log has left."""
