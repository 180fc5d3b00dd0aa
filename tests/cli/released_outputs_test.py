"""The files that released commits wrote or accepted still open.

Runs may change, so the tests compare no events and no fingerprints, except that a saved session must replay exactly.
"""

import functools
import glob
import json
import os
import re
import shutil

import pytest

import rehearsing
from assertions import has, same
from place import ROOT, Place

PLACE = Place()
LESSONS = 14
# These sessions no longer replay exactly, because their model lacked KAFKA-18723.
CORRECTED = ("session-crash-zookeeper.json", "session-zombie-zookeeper.json")
SESSIONS = ["crash-kraft", "crash-zookeeper", "zombie-kraft", "zombie-zookeeper"]


@pytest.fixture(scope="module", autouse=True)
def released_files():
    shutil.copytree(os.path.join(ROOT, "tests", "released", "b67fbb9"), PLACE.name, dirs_exist_ok=True)
    # The calls of a release also use the inputs of the releases before it.
    for release in ("a12ec77", "2bd8c9a", "5d0ec69", "e6d09acf", "9df23089", "9ab619e5", "ee0867bf"):
        shutil.copytree(os.path.join(ROOT, "tests", "released", release), PLACE.path(release))


def stored(name):
    return json.loads(PLACE.read(name))


@functools.cache
def called(*arguments):
    """Makes a call once, however many tests read its output."""
    plays = {"skipped-epoch-wide": stored("a12ec77/rehearsal.json")}
    return PLACE.run(*arguments, env=rehearsing.environment(PLACE, plays=plays))


def outputs_then_and_now(name, folder="a12ec77"):
    [call] = [call for call in stored(f"{folder}/calls.json") if call["output"] == name]
    return stored(f"{folder}/json/{name}"), json.loads(called(*call["arguments"]).out)


def output_of(*arguments):
    return json.loads(PLACE.run(*arguments, "--format", "json").out)


def sheets(kind):
    names = sorted(glob.glob(f"sheets/{kind}/*.json", root_dir=PLACE.name))
    same(len(names), LESSONS)
    return names


def test_scenarios():
    """The stored scenarios that no other case runs still load"""
    names = ["scenarios", "small-cluster.json", "a12ec77/cluster.json", "a12ec77/election.json", "5d0ec69/group.json"]
    result = PLACE.run("validate", *names)
    same(result.returncode, 0)
    has(result.out, "8 files, 0 errors")


def test_list_of_missing_file():
    """`list` reports a missing file in its JSON, and exits with 64 in every format"""
    text, result = PLACE.run("list", "missing.json"), PLACE.run("list", "missing.json", "--format", "json")
    same((text.returncode, text.out, result.returncode, result.err), (64, "", 64, text.err))
    same([(row["file"], row["ok"]) for row in json.loads(result.out)["scenarios"]], [("missing.json", False)])


def test_search_with_nothing_to_lose():
    """`find --lost` prints its JSON even if the cluster acknowledges no record"""
    refusing = ["--replicas=1", "--set=min.insync.replicas=2", "--kafka-version=3.5", "--rate=5/s"]
    result = PLACE.run("find", *refusing, "--lost", "--format", "json")
    output = json.loads(result.out)
    same((result.returncode, output["runs"], output["exhaustive"], output["findings"]), (12, 0, False, []))


def test_checked_sheets():
    """The checked sheet of every lesson is graded as it was"""
    old, new = json.loads(PLACE.read("json/lab-grade.json")), output_of("lab", "grade", "sheets/checked")
    scores = [[(s["lesson"], s["first"], s["now"], s["of"]) for s in of["sheets"]] for of in (old, new)]
    same(len(scores[0]), LESSONS)
    same(scores[1], scores[0])


def test_blank_sheets():
    """The blank sheet of every lesson accepts the answers that were right"""
    for blank, checked in zip(sheets("blank"), sheets("checked"), strict=False):
        text = PLACE.read(blank)
        for question, answer in re.findall(r'^  ("\d\w+"): (.*),$', PLACE.read(checked), re.M):
            text = text.replace(f"{question}: null", f"{question}: {answer}")
        same((blank, PLACE.run("lab", "check", PLACE.write("filled.json", text)).returncode), (blank, 0))


def test_course_sheet():
    """A sheet of the course keeps its first and its corrected score"""
    old, new = (output["sheets"][0] for output in outputs_then_and_now("lab-grade-course.json"))
    for key in ("lesson", "first", "now", "unreadable"):
        same((key, new[key]), (key, old[key]))


def test_sheet_of_several_lessons():
    """A file with the sheets of the course and of a teacher's lesson keeps its scores"""
    old, new = (output["sheets"] for output in outputs_then_and_now("lab-grade-own.json", "2bd8c9a"))
    for key in ("lesson", "name", "sentence", "first", "now", "of", "unreadable"):
        same((key, [sheet[key] for sheet in new]), (key, [sheet[key] for sheet in old]))


def test_teachers_lesson():
    """A teacher's lesson still gives a sheet and a playground"""
    same(PLACE.run("lab", "start", "2bd8c9a/lessons/our-lesson.json").returncode, 0)
    has(PLACE.run("playground", "2bd8c9a/lessons", "-o", "-").out, '"our-lesson"')


def test_invariants_and_group():
    """A file of invariants and the expectations of a scenario with a group.id each keep their result"""
    for name in ("run-group.json", "run-invariants.json", "run-invariants-broken.json"):
        old, new = ([row["met"] for row in run["expectations"]] for run in outputs_then_and_now(name, "2bd8c9a"))
        same((name, new), (name, old))


def test_answers():
    """Every lesson question keeps its id and accepts the answer that was right"""
    lessons = stored("a12ec77/answers.json") | stored("2bd8c9a/answers.json") | stored("5d0ec69/answers.json")
    for lesson, answers in lessons.items():
        PLACE.write(f"answered/{lesson}.json", json.dumps({"lesson": lesson, **answers}))
    scores = {sheet["lesson"]: sheet["now"] for sheet in output_of("lab", "grade", "answered")["sheets"]}
    same(scores, {lesson: len(answers) for lesson, answers in lessons.items()})


def test_lesson_file():
    """A stored lesson file and a scenario that the playground saved still load, and pass if they may lose records"""
    for name in ("a12ec77/lesson.json", "a12ec77/playground-scenario.json"):
        ran = PLACE.run("run", name, "--expect", "records_lost >= 0")
        same((name, PLACE.run("validate", name).returncode, ran.returncode), (name, 0, 0))


def test_collected_files():
    """The files that an audit saved from a running cluster still describe the same cluster"""
    old, new = outputs_then_and_now("audit-collected.json")
    same((new["mode"], new["kafka"]), (old["mode"], old["kafka"]))
    [kind] = [kind for kind in new["kinds"] if "orders" in kind["topics"]]
    for key in ("replicas", "min_insync_replicas", "unclean"):
        same((key, kind[key]), (key, old["kinds"][0][key]))


def test_rehearsal():
    """A rehearsal's recording still shows the same real outcome, and the model agrees with it"""
    old, new = (output["plays"][0]["recorded"] for output in outputs_then_and_now("rehearse.json"))
    same((new["acknowledged"], new["lost"]), (old["acknowledged"], old["lost"]))
    same(outputs_then_and_now("conform-rehearsal.json")[1]["recordings"][0]["outcome_agrees"], True)


def test_recording():
    """A stored recording that lacks the quorum's leader is still reproduced"""
    same(PLACE.run("conform", "recording-without-quorum-leader.json").returncode, 0)


def test_campaign_is_merged():
    """A stored campaign is merged to the result that it had"""
    old, new = json.loads(PLACE.read("json/merge.json")), output_of("merge", "campaign", "--out", "merged")
    same(len(old["findings"]) > 0, True)
    same({key: new[key] for key in old}, old)


def test_campaign_is_resumed():
    """The interrupted shard of a stored campaign continues where it stopped"""
    shutil.copytree(PLACE.path("campaign"), PLACE.path("resumed"))
    search = ["scenarios/leader-crash.json", "--defect", "controller-epoch-reused", "--all", "--runs", "600"]
    has(PLACE.run("find", *search, "--out", "resumed", "--shard", "2/2").err, "continuing after 100 runs")
    same(output_of("merge", "resumed")["runs"], 600)


def test_half_finished_campaign():
    """A search of random clusters that version 0.2.0 began is finished in its own file"""
    search = ["--seed", "3", "--kafka-version", "4.3", "--all", "--runs", "200", "--shard", "1/1"]
    has(PLACE.run("find", *search, "--out", "2bd8c9a/campaign").err, "continuing after 100 runs")
    same([stored(name)["runs"] for name in glob.glob("2bd8c9a/campaign/*.campaign", root_dir=PLACE.name)], [200])


def test_translation():
    """A teacher's translation lacks no text, and the playground gets all of its texts and terms"""
    result = PLACE.run("validate", "5d0ec69/lessons")
    same((result.returncode, result.err), (0, ""))
    has(result.out, " 0 errors, 0 warnings")
    page = PLACE.run("playground", "5d0ec69/lessons", "-o", "-").out
    data = json.loads(re.search(r'<script[^>]* id="playground"[^>]*>(.*?)</script>', page, re.S).group(1))
    [[embedded]] = [lesson["translations"] for lesson in data["lessons"] if lesson["name"] == "our-failover"]
    translation = stored("5d0ec69/lessons/our-failover.ko.jsonc")
    same((embedded["language"], embedded["title"]), ("ko", translation["texts"]["title"]))
    has(embedded["text"], translation["notice"], *translation["texts"].values(), *translation["terms"].values())


def test_origins():
    """The audit of a scenario with origins still knows what was assumed, and which file was not understood"""
    old, new = outputs_then_and_now("audit-origins.json", "5d0ec69")
    same(new["tolerates"][0], old["tolerates"][0])
    has(new["assumptions"], *stored("5d0ec69/origins.json")["origins"]["assumptions"])
    has(" ".join(new["not_understood"]), "main.tf")


def record_counts(run):
    keys = {
        "producers": ("name", "sent", "acknowledged", "failed", "open", "in_log", "lost", "duplicated"),
        "consumers": ("name", "group", "records", "read", "read_again", "skipped", "read_then_lost"),
    }
    return [{key: client[key] for key in keys[kind]} for kind in keys for client in run[kind]]


def test_sessions():
    """Each saved session has the record counts of the live session, and replays exactly or says that it differs"""
    for name in SESSIONS:
        live, replay = outputs_then_and_now(f"session-{name}.json", "5d0ec69")
        if f"session-{name}.json" in CORRECTED:
            same((name, replay["exit"]), (name, 12))
            has(" ".join(replay["session"]["problems"]), "this replay differs")
        else:
            same((name, replay["fingerprint"], replay["exit"]), (name, live["fingerprint"], live["exit"]))
        same((name, record_counts(replay)), (name, record_counts(live)))


def test_session_that_differs():
    """A session whose replay differs still opens, exits with 12 and says why, whether it had passed or failed"""
    for name in ("crash-kraft", "zombie-zookeeper"):
        scenario = stored(f"5d0ec69/sessions/{name}.json")
        scenario["session"]["fingerprint"] = "0123456789abcdef"
        copy = PLACE.write("differs.json", json.dumps(scenario))
        result, output = PLACE.run("run", copy), output_of("run", copy)
        same((name, result.returncode, output["exit"]), (name, 12, 12))
        for words in (result.out.split(), output["session"]["problems"]):
            has(" ".join(words), "this replay differs", "0123456789abcdef", "another version of Fencepost")


def check_states(holder):
    return {(check["name"], check["state"], check["records"], check["allowed"]) for check in holder["checks"]}


def test_sessions_of_format_4():
    """A session of format 4 replays exactly, with the record counts and the checks of the live session"""
    for name in ("killed-reader", "abandoned-writes"):
        live, replay = outputs_then_and_now(f"session-{name}.json", "e6d09acf")
        same((name, replay["fingerprint"], replay["exit"]), (name, live["fingerprint"], live["exit"]))
        same((name, record_counts(replay)), (name, record_counts(live)))
        same((name, check_states(live["session"]) - check_states(replay["session"])), (name, set()))


def test_sessions_of_format_5():
    """A session of format 5 replays exactly with the live checks, also those that rest on a drill's count at the end"""
    live, replay = outputs_then_and_now("session-crashed-leader.json", "9df23089")
    same((replay["fingerprint"], replay["exit"]), (live["fingerprint"], live["exit"]))
    same(record_counts(replay), record_counts(live))
    same(check_states(live["session"]) - check_states(replay["session"]), set())
    row, replay = (
        stored("9df23089/json/drill-service.json")["rows"][1],
        output_of("run", "9df23089/sessions/drill-row.json"),
    )
    same((replay["exit"], check_states(row) - check_states(replay["session"])), (0, set()))


def test_virtual_recording():
    """A recording of the virtual clock is still reproduced, and `rehearse --virtual` reads the same play from it"""
    [recording] = outputs_then_and_now("conform-virtual.json", "9df23089")[1]["recordings"]
    same((recording["reproduced"], recording["outcome_agrees"]), (True, True))
    plays = {"tiny": stored("9df23089/virtual-recording.json")}
    shutil.copy(PLACE.path("9df23089/leader-returns.json"), PLACE.path("tiny.json"))
    result = rehearsing.rehearse(PLACE, "--virtual", "tiny.json", "--format", "json", plays=plays)
    old, new = stored("9df23089/json/rehearse-virtual.json"), result.json
    same(result.returncode, 0)
    for key in ("verdict", "seed", "jdk", "fingerprint"):
        same((key, new["plays"][0][key]), (key, old["plays"][0][key]))
    same(new["plays"][0]["recorded"]["acknowledged"], old["plays"][0]["recorded"]["acknowledged"])


def test_fault_windows():
    """Each fault strikes at several moments within its window, and faults with the same window strike together"""
    runs = outputs_then_and_now("run-windows.json", "e6d09acf")[1]["runs"]
    faults = [fault for run in runs for fault in run["faults"] if not fault["undo"]]
    times = {kind: [fault["t_us"] for fault in faults if fault["kind"] == kind] for kind in ("crash", "stall", "cut")}
    same(times["stall"], times["crash"])
    for kind, first, last in (("crash", 10_000_000, 15_000_000), ("cut", 32_000_000, 36_000_000)):
        assert first <= min(times[kind]) < max(times[kind]) <= last, (kind, times[kind])


def test_words():
    """Faults and expectations that a scenario has as words mean what they meant"""
    runs = outputs_then_and_now("run-words.json", "9ab619e5")
    keys = ("kind", "line", "undo", "who", "from", "to")
    old, new = ([[fault.get(key) for key in keys] for fault in run["faults"]] for run in runs)
    same(new, old)
    # The crash has a window.
    old, new = ([fault["t_us"] for fault in run["faults"] if fault["kind"] != "crash"] for run in runs)
    same(new, old)
    old, new = ([(row["line"], row["met"], row["decided"]) for row in run["expectations"]] for run in runs)
    same(new, old)
    result = PLACE.run("run", "9ab619e5/words.json", "--fault", "crash b2 at 25s", "--seed", "1", "--format", "json")
    same([row["line"] for row in json.loads(result.out)["expectations"] if not row["met"]], [23])


def test_saved_scenarios():
    """The scenarios that `new`, `find`, `shrink`, `audit` and `step` saved keep their parts, and still do their harm"""
    for name, old in stored("ee0867bf/saved-runs.json").items():
        run = output_of("run", f"ee0867bf/saved/{name}")
        new = {
            "kafka": run["kafka"],
            "clients": [client["name"] for client in run["producers"] + run["consumers"]],
            "faults": [[one["kind"], one["line"]] for one in run["faults"] if one["line"] and not one["undo"]],
            "expectations": [row["line"] for row in run["expectations"] if row["line"]],
            "harms": [harm for harm in old["harms"] if run["impact"]["harms"][harm] > 0],
        }
        same((name, new), (name, old))


def test_shard_of_scenario_with_props():
    """A stored shard of a search is merged with a new shard, although its scenario has the old key "props" """
    search = ["ee0867bf/searched.json", "--lost", "--all", "--runs", "200", "--jobs", "1"]
    PLACE.run("find", *search, "--shard", "2/2", "--out", "ee0867bf/campaign")
    [old] = [stored(name) for name in glob.glob("ee0867bf/campaign/*-1-of-2.campaign", root_dir=PLACE.name)]
    merged = output_of("merge", "ee0867bf/campaign")
    same((merged["campaign"], merged["runs"], merged["shards_done"]), (old["campaign"], 200, [1, 2]))


def test_corrected_sheet():
    """A checked sheet keeps its first and its corrected score, and is not called invented"""
    [sheet] = output_of("lab", "grade", "ee0867bf/sheet.json")["sheets"]
    same((sheet["name"], sheet["first"], sheet["now"], sheet["of"]), ("Ada", 2, 3, 3))
    # A change of the lesson's run needs a new version in meson.build.
    assert sheet["run"] == "proved" or sheet["run"].startswith("of version 0.7.0"), sheet["run"]
