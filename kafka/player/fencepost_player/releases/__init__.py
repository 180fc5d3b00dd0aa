"""Finds the jars of Kafka, and says how Java runs them."""
