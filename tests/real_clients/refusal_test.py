"""`refusal_test.py transactions|group-protocol` writes, tries that feature of librdkafka, and exits with 0."""

import contextlib
import os
import sys

from confluent_kafka import Consumer, KafkaException, Producer

settings = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
producer = Producer(settings)
producer.produce("t", "one")
producer.flush()
with contextlib.suppress(KafkaException):
    if sys.argv[1] == "transactions":
        Producer(settings | {"transactional.id": "refused"}).init_transactions(8)
    else:
        consumer = Consumer(settings | {"group.id": "g", "group.protocol": "consumer"})
        consumer.subscribe(["t"])
        consumer.poll(8)
