import json
import pickle

import pytest

import fencepost
from conftest import GREEN, MISSPELT, RED, line_of


def test_a_run_of_the_library_has_what_the_program_prints():
    run = fencepost.run("zombie-controller", seed=3)
    assert run.ok
    assert run
    assert run.seed == run["seed"] == 3
    assert run["producers"][0]["name"] == "p1"
    assert {fact["fact"] for fact in run["facts"]} >= {"controller_elected"}
    assert dict(run)["fingerprint"] == run.fingerprint
    assert repr(run) == "<Run zombie-controller, seed 3: passed>"


def test_the_same_seed_is_the_same_run_and_another_one_is_not():
    first, again, other = (fencepost.run("leader-crash", seed=seed) for seed in (1, 1, 2))
    assert first == again
    assert first.fingerprint != other.fingerprint


def test_a_path_a_name_and_a_dict_are_the_same_scenario(folder, scenario):
    (folder / "mine.json").write_text(GREEN, encoding="utf-8")
    found = {fencepost.run(one).fingerprint for one in ["leader-crash", "mine.json", folder / "mine.json", scenario]}
    assert len(found) == 1


@pytest.mark.parametrize("name", ["-mine.json", "größe ü.json", "a'b\"c.json"])
def test_no_name_of_a_file_is_taken_for_something_else(folder, name):
    (folder / name).write_text(GREEN, encoding="utf-8")
    run = fencepost.run(name)
    assert run.ok
    assert run.page().startswith("<!")


def test_a_run_that_fails_is_a_result_and_says_what_was_found(folder):
    (folder / "red.json").write_text(RED, encoding="utf-8")
    run = fencepost.run("red.json")
    assert not run
    assert run.verdict == "not met"
    assert repr(run) == "<Run red, seed 1: not met; expected at 64 s controller is b2; found: b1>"
    assert "again: " in run.text()


def test_a_broken_invariant_and_a_fault_without_effect_are_told(scenario):
    broken = fencepost.run("zombie-controller", defects="commits-alone")
    assert broken.verdict == "safety violated"
    assert not broken.ok
    assert "isr-complete: " in repr(broken)
    scenario["faults"] = [{"at": "10s", "resume": "b2"}]
    scenario["expect"] = []
    idle = fencepost.run(scenario)
    assert idle.verdict == "vacuous"
    assert not idle.ok
    assert "resume b2" in repr(idle)


def test_lost_records_are_told_even_if_the_run_passed():
    run = fencepost.run("unclean-by-hand")
    assert run.ok
    assert run.lost == run.record()["lost"] > 0
    assert f"{run.lost:,} acknowledged records lost" in repr(run)


def test_changes_reach_every_question_about_the_run():
    plain = fencepost.run("leader-crash")
    changed = fencepost.run("leader-crash", seed=5, settings={"zookeeper.session.timeout.ms": 18000}, mode="zookeeper")
    assert changed.record()["leaderless_us"] > 2 * plain.record()["leaderless_us"]
    for text in (changed.text(), changed.page()):
        assert changed.fingerprint in text
    assert "with seed 5" in changed.why("controller_elected")
    assert fencepost.run("leader-crash", kafka_version="2.6")["kafka"] == "2.6"


def test_settings_are_written_as_kafka_has_them():
    run = fencepost.run("leader-crash", settings={"auto.leader.rebalance.enable": True, "acks": "all"})
    assert "--set auto.leader.rebalance.enable=true --set acks=all" in run.text()


@pytest.mark.parametrize(
    ("seeds", "wanted"), [("3:5", [3, 4, 5]), (range(1, 4), [1, 2, 3]), ([7, 1, 2, 9, 9], [7, 1, 2, 9, 9])]
)
def test_many_seeds_come_in_their_order(seeds, wanted):
    runs = fencepost.runs("leader-crash", seeds)
    assert [run.seed for run in runs] == wanted
    assert [row["seed"] for row in runs.records()] == wanted
    assert runs.ok


def test_no_seeds_are_a_mistake():
    with pytest.raises(fencepost.ScenarioError, match="no seeds"):
        fencepost.runs("leader-crash", [])


def test_the_first_run_that_failed_is_named(folder):
    (folder / "red.json").write_text(RED, encoding="utf-8")
    runs = fencepost.runs("red.json", "4:5")
    assert not runs.ok
    assert repr(runs).startswith("<Runs: 0 passed, 2 failed; the first: <Run red, seed 4: not met")


def test_a_record_is_flat():
    record = fencepost.run("leader-crash").record()
    assert record["name"] == "leader-crash"
    assert all(isinstance(value, (bool, int, str)) for value in record.values())


def test_a_mistake_in_a_file_has_its_place_and_a_hint(folder):
    (folder / "bad.json").write_text(MISSPELT, encoding="utf-8")
    with pytest.raises(fencepost.ScenarioError) as error:
        fencepost.run("bad.json")
    assert f"bad.json:{line_of('fualts', MISSPELT)}:3: " in str(error.value)
    assert 'did you mean "faults"?' in str(error.value)


def test_a_mistake_in_a_dict_shows_its_line(scenario):
    scenario["cluster"]["brokers"] = "three"
    with pytest.raises(fencepost.ScenarioError, match=r'"brokers": "three"'):
        fencepost.run(scenario)


@pytest.mark.parametrize(
    ("arguments", "wanted"),
    [
        ({"scenario": "zombie-controler"}, 'did you mean "zombie-controller"'),
        ({"settings": {"aks": 1}}, "aks"),
        ({"seed": -1}, "--seed takes a number"),
        ({"mode": "zk"}, "--mode takes zookeeper or kraft"),
        ({"kafka_version": "1.2"}, "--kafka-version takes"),
        ({"defects": ["sleeps"]}, "sleeps"),
    ],
)
def test_wrong_arguments_are_one_kind_of_error(arguments, wanted):
    with pytest.raises(fencepost.ScenarioError) as error:
        fencepost.run(**{"scenario": "leader-crash", **arguments})
    assert wanted in str(error.value)


def test_a_setting_without_effect_warns_where_run_was_called():
    with pytest.warns(fencepost.ScenarioWarning, match=r"log\.dirs") as warned:
        fencepost.run("leader-crash", settings={"log.dirs": "/data"})
    with pytest.warns(fencepost.ScenarioWarning, match=r"log\.dirs") as warned_too:
        fencepost.runs("leader-crash", "1:2", settings={"log.dirs": "/data"})
    assert {warning.filename for warning in [*warned, *warned_too]} == {__file__}


def test_a_notebook_shows_the_page_of_the_run():
    run = fencepost.run("leader-crash", seed=2)
    shown = run._repr_html_()
    assert shown.startswith('<iframe srcdoc="&lt;!')
    assert shown.count('"') == 6  # nothing of the page ends an attribute
    assert run.fingerprint in shown


def test_a_file_that_changed_gives_no_page_of_another_run(folder):
    path = folder / "mine.json"
    path.write_text(GREEN, encoding="utf-8")
    run = fencepost.run("mine.json")
    path.write_text(GREEN + "\n", encoding="utf-8")
    with pytest.raises(fencepost.FencepostError, match=r"mine\.json has changed"):
        run.page()


def test_a_run_can_be_asked_from_another_folder_and_process(folder, tmp_path, monkeypatch):
    (folder / "mine.json").write_text(GREEN, encoding="utf-8")
    run = pickle.loads(pickle.dumps(fencepost.run("mine.json")))
    monkeypatch.chdir(tmp_path)
    assert run.fingerprint in run.text()


def test_the_library_can_be_listed():
    assert {"leader-crash", "zombie-controller"} <= {row["name"] for row in fencepost.library()}


def test_a_loss_fails_unless_it_is_allowed():
    question = {"faults": "cut b1 from brokers,controllers at 10s for 20s", "acks": 1, "rate": "2/s"}
    run = fencepost.run(**question)
    assert not run.ok
    assert f"expect 'records_lost <= {run.lost}'" in repr(run)
    assert fencepost.run(**question, expect=f"records_lost <= {run.lost}").ok


def test_a_race_and_a_later_end_are_repeated_exactly():
    race = fencepost.run(faults="crash b1", acks=1, rate="1/s", never="record_lost")
    late = fencepost.run(faults="crash brokers at 10s", rate="1/s", never="records_failed")
    assert "race" in race
    for run in (race, late):
        assert run.verdict == "not met"
        assert run.fingerprint in run.text()


def test_only_the_returned_run_is_parsed(monkeypatch):
    parsed = []
    loads = json.loads
    monkeypatch.setattr(json, "loads", lambda text: parsed.append(text) or loads(text))
    run = fencepost.run(faults="crash b2 for 20s", rate="2/s")
    assert [text.count('"fingerprint"') for text in parsed] == [1]
    assert run.harms["writes_stopped_us"] > 0
