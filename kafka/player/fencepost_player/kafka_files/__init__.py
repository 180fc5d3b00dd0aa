"""Reads the files that Kafka and ZooKeeper write."""
