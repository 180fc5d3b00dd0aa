"""The defaults of harms hold on Kafka's code as they do on the model."""

import pytest
from on_kafka import printed

from assertions import has

CLUSTER = ("--kafka-version", "4.4", "--controllers", "1", "--partitions", "1", "--rate", "2/s", "--seed", "1")
IMPATIENT = ("--set", "delivery.timeout.ms=3000", "--set", "request.timeout.ms=2000")
FAILOVER = (*CLUSTER, *IMPATIENT, "--fault", "crash leader(t-0) at 5s for 20s")
ENDLESS = (*CLUSTER, "--set", "delivery.timeout.ms=3600000", "--fault", "crash b2,b3 at 5s")


@pytest.mark.parametrize(
    ("arguments", "code", "words"),
    [
        (FAILOVER, 11, "BROKEN records_failed"),
        ((*FAILOVER, "--expect", "records_failed >= 0"), 0, "held records_failed"),
        (ENDLESS, 11, "BROKEN writes_stopped"),
        ((*ENDLESS, "--until", "30s"), 0, "Without a chosen end"),
    ],
    ids=["failed", "allowed", "endless", "chosen-end"],
)
def test_default(arguments, code, words):
    found, output = printed("test", *arguments)
    assert found == code, output
    has(output, words)
