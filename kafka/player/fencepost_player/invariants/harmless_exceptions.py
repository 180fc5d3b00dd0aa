"""The exceptions that look like programming errors, but that Kafka throws or tolerates on purpose."""

# The reason, by the exception and its first frame in Kafka. Each reason comes from Kafka's source.
HARMLESS: dict[tuple[str, str], str] = {
    ("NullPointerException", "kafka.network.Acceptor.$anonfun$closeAll"): (
        "A server that ends before it listens has no channel to close, and closeAll swallows the exception."
    ),
    ("NullPointerException", "kafka.server.ControllerServer.$anonfun$startup"): (
        "A stopping controller drops its raftManager before it closes its sockets. An ApiVersions request in between "
        "gets an error, and the peer connects again."
    ),
    ("NullPointerException", "org.apache.zookeeper.server.ZooKeeperServer.removeCnxn"): (
        "ZooKeeper listens before it has loaded its database. It drops such an early connection, whose client returns."
    ),
    ("IllegalStateException", "kafka.controller.ZkReplicaStateMachine.logInvalidTransition"): (
        "The controller skips a replica that is in another state, and makes the exception only to log it. An ordinary "
        "reassignment asks twice for the state NewReplica."
    ),
    ("IllegalStateException", "kafka.controller.ZkPartitionStateMachine.logInvalidTransition"): (
        "The controller skips a partition that is in another state, and makes the exception only to log it."
    ),
    (
        "IllegalStateException",
        "org.apache.kafka.clients.producer.internals.TransactionManager.handleCachedTransactionRequestResult",
    ): "A closing producer cannot abort after a commit has timed out. Sender.run expects that, and closes by force.",
}
