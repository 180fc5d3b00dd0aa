"""Runs the cluster in one JVM on a virtual clock. The Java side is in the folder jvm/ of the sources."""
