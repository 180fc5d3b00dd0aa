"""`fencepost.on_kafka`, with a fake player that returns a saved play."""

import tarfile
from pathlib import Path

import pytest

import fencepost
from conftest import ROOT

NAME = "leader-fails-over"


@pytest.fixture(autouse=True)
def saved_play(tmp_path, monkeypatch):
    with tarfile.open(ROOT / f"tests/player/inspected/{NAME}.tar.xz") as files:
        for name in ("findings.json", "history.txt", "recording.json"):
            files.extract(name, tmp_path / "play")
    monkeypatch.setenv("FENCEPOST_PYTHON", str(ROOT / "tests/cli/saved_player"))
    monkeypatch.setenv("PLAY", str(tmp_path / "play"))
    monkeypatch.chdir(tmp_path)


def test_a_pass_is_true():
    assert fencepost.on_kafka(NAME, seeds="1:2", classpath=[Path("play")])


def test_a_failure_is_false_and_gives_its_reasons():
    result = fencepost.on_kafka(NAME, expect="writes_stopped <= 1s")
    assert not result
    assert "writes_stopped <= 1 s: 8.614 s" in repr(result)
    assert "again:" in repr(result)


def test_a_refusal_is_an_error():
    with pytest.raises(fencepost.ScenarioError, match=r"transaction\.version"):
        fencepost.on_kafka(NAME, settings={"transaction.version": "7"})
