"""Runs the cluster as Linux processes, in namespaces and on the wall clock."""
