"""The races of a range with --on-kafka and a fake player."""

import json

from assertions import has, same
from on_kafka_test import PLACE, changed, played, ran, with_loss


def test_races():
    """A limit that the settings can break gets plays that aim at a write, and is undecided if they miss"""
    window = changed(faults=["crash b1 c1 at 2.9s..3s for 16s"], expect=["records_lost == 0"])
    copies = (("b1", 2_900_000), ("b2", 2_900_300), ("b3", 2_900_400))
    appends = {"appends": {"t-0": [{"at_us": at, "broker": broker, "end": 12} for broker, at in copies]}}
    result = played(window, "--acks", "1", findings=appends)
    same((result.returncode, len(PLACE.read("calls").splitlines())), (12, 6))
    has(result.text, "no run met that race", "use acks=all, or raise --rate", "--moment 2.900101s")
    same(json.loads(PLACE.read("script.json"))["steps"][0]["at_us"], 2_900_101)
    has(ran(window, "--acks", "1", findings=appends).text, "race 3 UNDECIDED", "The worst race")
    for arguments, play, code in (
        (["--acks", "1"], {}, 12),  # no write to aim at
        (["--acks", "1"], with_loss(1, appends), 11),
        ([], {"findings": appends}, 0),
    ):
        same((played(window, *arguments, **play).returncode, len(PLACE.read("calls").splitlines())), (code, 3))
    same(played(window, "--acks", "1", "--moment", "2.900101s").returncode, 0)
    same(json.loads(PLACE.read("script.json"))["steps"][0]["at_us"], 2_900_101)
