"""Runs the clients, and reads their output."""
