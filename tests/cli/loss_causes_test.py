"""The text, the JSON output and the page give one cause for a loss."""

import json

import pytest

from assertions import has
from place import Place

PLACE = Place()
ALONE_IN_ISR = (
    "--rate",
    "2/s",
    "--set",
    "min.insync.replicas=1",
    "--seed",
    "1",
    "--fault",
    "cut b1 from b2,b3 at 10s for 80s",
)


@pytest.mark.parametrize(
    ("fault", "cause", "words", "other_words"),
    [("wipe", "lost_disk", "lost disk", "power loss"), ("power_loss", "power_loss", "power loss", "lost disk")],
)
def test_every_view_names_the_same_cause(fault, cause, words, other_words):
    question = (*ALONE_IN_ISR, "--fault", f"{fault} b1 at 70s for 20s")
    clause = ", no replica that could lead still had them"
    run = json.loads(PLACE.run("run", *question, "--format", "json").out)
    assert [(loss["cause"], loss["records"]) for loss in run["losses"]] == [(cause, run["producers"][0]["lost"])]
    (tested,) = json.loads(PLACE.run("test", *question, "--format", "json").out)["scenarios"]
    assert tested["lost"]["causes"] == [cause]
    has(" ".join(PLACE.run("test", *question).out.split()), words + clause)
    page = PLACE.run("report", *question, "-o", "-").out
    data = page[page.index('"fingerprint"') :].partition("</script>")[0]
    assert (words + clause in data, other_words + clause in data) == (True, False)
