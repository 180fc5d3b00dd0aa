"""Configures, boots and observes the servers of a script, and sends them requests."""
