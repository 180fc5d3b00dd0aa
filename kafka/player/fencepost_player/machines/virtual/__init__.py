"""Runs the cluster in one JVM on a virtual clock. The Java side is in the folder kafka/jvm/ of the sources."""
