"""Lessons from outside: lab list, start, check, grade. ACCEPT=1 rewrites the golden
files."""

import glob
import json
import os
import re
import shlex
import shutil

import pytest
from place import Place, ROOT
from assertions import has, same

LESSONS = dict(sorted((int(os.path.basename(path).split("-")[0]), path)
                      for path in glob.glob(os.path.join(ROOT, "scenarios", "lessons", "*.json"))))
IDS = [100, 112, 107, *range(101, 107), 109, 108, 110, 111, *range(1, 15)]  # in the order of their numbers
GOLDEN = os.path.join(ROOT, "tests", "golden")
PLACE = Place()
run, path_of, read, write = PLACE.run, PLACE.path, PLACE.read, PLACE.write
LINES, COLUMNS = 70, 100


def without_comments(text):
    return re.sub(r'("(?:\\.|[^"\\])*")|//[^\n]*', lambda match: match.group(1) or " ", text)


def member(name, key):
    return json.loads(without_comments(read(name)))[key]


def lesson_of(number):
    with open(LESSONS[number], encoding="utf-8") as file:
        return json.load(file)["lesson"]


def questions_of(number):
    lesson = lesson_of(number)
    return lesson["questions"] + lesson["switch"]["questions"]


def start(number, name):
    if os.path.exists(path_of(name)):
        os.remove(path_of(name))
    os.makedirs(os.path.dirname(path_of(name)), exist_ok=True)
    same(run("lab", "start", str(IDS.index(number) + 1), "-o", name).returncode, 0)


def answer(sheet, /, **answers):
    """Fills blanks, or replaces what stands there, as an editor would."""
    text = read(sheet)
    for key, value in answers.items():
        key = key.lstrip("_")
        text, count = re.subn(rf'^  "{key}": .*?(,?)$', lambda match, key=key, value=value:
                              f'  "{key}": {json.dumps(value)}{match.group(1)}', text, count=1, flags=re.M)
        same(count, 1)
    write(sheet, text)


def fill(name, number, wrong=()):
    """The key, but for the questions that are named."""
    answer(name, **{"_" + question["id"]: question["wrong"][0]["answer"] if question["id"] in wrong else
                    question["answer"] for question in questions_of(number)})


def check_golden(name, text):
    path = os.path.join(GOLDEN, name)
    if os.environ.get("ACCEPT") == "1":
        with open(path, "w", encoding="utf-8") as file:
            file.write(text)
        return
    with open(path, encoding="utf-8") as file:
        same(text, file.read())


def commands_in(text):
    return [line.strip() for line in text.splitlines() if re.match(r"\s+(\S*/)?fencepost (run|why) ", line)]


def test_list():
    """List shows lessons and topics with their number, time and title, and is a table for programs too"""
    result = run("lab", "list")
    same(result.returncode, 0)
    lines = [line for line in result.out.splitlines() if re.match(r" *\d+  \d+-[a-z0-9-]+ +\d+ min  \S", line)]
    listed = [int(line.split()[0]) for line in lines]
    same(sorted(listed), [*range(1, 28)])
    same(listed[listed.index(7):][:4], [7, 19, 27, 8])
    found = json.loads(run("lab", "list", "--format", "json").out)
    same((found["version"], [lesson["id"] for lesson in found["lessons"]]), (1, IDS))
    same([lesson["number"] for lesson in found["lessons"] if lesson["course"]], [*range(1, 14)])


@pytest.mark.long
def test_sheets():
    """Every sheet is one page with a blank for each question, and what it says hangs on no answer"""
    for number, path in LESSONS.items():
        name = f"page-{number}.json"
        start(number, name)
        text = read(name)
        # Elsewhere than in the checkout, commands name lessons by their whole path, however long that is.
        lines = text.replace(os.path.dirname(path), "scenarios/lessons").splitlines()
        # The terms are the back of the page.
        front = lines.index("  // TERMS")
        if max(front, len(lines) - front) > LINES or max(map(len, lines)) > COLUMNS:
            raise AssertionError(f"{path}: {len(lines)} lines of up to {max(map(len, lines))} columns")
        blanks = json.loads(without_comments(text))
        same({key for key, value in blanks.items() if value is None}, {q["id"] for q in questions_of(number)})
        same((blanks["name"], blanks["sentence"]), ("", ""))
        for box in ["1  STORY", "2  PREDICT", "3  RUN", "4  REFUTE", "5  MOVE ONE SWITCH", "6  HAND IN"]:
            has(text, "// " + box)
        told = [lesson_of(number)["teacher"], lesson_of(number)["switch"].get("detail", ""),
                *lesson_of(number).get("course", {}).values()]
        for question in questions_of(number):
            told += [question.get("because", "")] + [wrong["because"] for wrong in question["wrong"]]
        flat = " ".join(re.sub(r"^ *//", "", text, flags=re.M).split())
        same([words for words in told if words and words in flat], [])
        page = run("lab", "start", str(IDS.index(number) + 1), "--page")
        same((page.returncode, page.out.count("____: ") + page.out.count(": ____") >= len(blanks) - 1), (0, True))
        same([line for line in page.out.splitlines() if "//" in line and "://" not in line], [])


def sentences_in(value, key=""):
    if isinstance(value, dict):
        return [each for name, inner in value.items() for each in sentences_in(inner, name)]
    if isinstance(value, list):
        return [each for inner in value for each in sentences_in(inner)]
    keys = ("story", "goal", "ask", "because", "teacher", "detail", "usually", "precisely", "conclusion", "kafka4")
    is_text = isinstance(value, str) and key in keys
    return re.split(r"(?<=[.!?])\s+", value) if is_text else []


def test_sentences():
    """A sentence of a lesson has at most 24 words, so that it is read once"""
    for path in LESSONS.values():
        with open(path, encoding="utf-8") as file:
            sentences = sentences_in(json.load(file))
        if len(sentences) < 20:
            raise AssertionError(f"{path} has only {len(sentences)} sentences")
        same([each for each in sentences if len(each.split()) > 24], [])


@pytest.mark.parametrize("step", [7, pytest.param(1, marks=pytest.mark.long)])
def test_no_answer_on_a_sheet(step):
    """A sheet is the same whatever the answers of its lesson are"""
    place = path_of("elsewhere/scenarios/lessons")
    shutil.copytree(os.path.join(ROOT, "scenarios", "lessons"), place, dirs_exist_ok=True)
    for number, path in list(LESSONS.items())[::step]:
        with open(path, encoding="utf-8") as file:
            scenario = json.load(file)
        for question in scenario["lesson"]["questions"] + scenario["lesson"]["switch"]["questions"]:
            question["answer"] = question["wrong"][0]["answer"]
            question["because"] = "b"
        scenario["lesson"]["teacher"] = "t"
        with open(os.path.join(place, os.path.basename(path)), "w", encoding="utf-8") as file:
            json.dump(scenario, file)
        pages = [run("lab", "start", str(IDS.index(number) + 1), "--page", cwd=cwd).out.replace(os.path.dirname(path), "LESSONS")
                 .replace("scenarios/lessons", "LESSONS") for cwd in (PLACE.name, path_of("elsewhere"))]
        same(pages[1], pages[0])


def test_ids():
    """A sheet names its lesson by its id, and the command line still takes an id that is no lesson's number"""
    has(run("lab", "start", "103", "--page").out, "LESSON 6: What happens when the leader dies?")
    write("by-id.json", '{"lesson": "1", "1a": 50}')
    has(run("lab", "check", "by-id.json").out, "01-a-log-and-its-leader")


def test_renamed_choice():
    """A stored answer keeps its grade after its choice has got other words"""
    write("renamed.json", '{"lesson": "109-reading-nearby", "1a": "near", "1b": "about 3 s", "2a": "near"}')
    has(run("lab", "check", "renamed.json").out, "Part 1: 2 of 2 right. Part 2: 0 of 1 right.")


def test_start():
    """Start names a sheet after its lesson, overwrites nothing, and knows lessons by number and name"""
    result = run("lab", "start", "18")
    same(result.returncode, 0)
    name = "lab-05-the-price-of-an-unclean-election.json"
    has(result.out, "wrote " + name)
    has(result.out, "fencepost lab check " + name)
    write(name, "precious")
    result = run("lab", "start", "the-price-of-an-unclean-election")
    same((result.returncode, read(name)), (64, "precious"))
    has(result.err, name + " exists already and stays as it is")
    for words, part in [(["start"], "start takes one lesson"), (["start", "28"], 'there is no lesson "28"'),
                        (["start", "two-logs-that-prat"], 'did you mean "two-logs-that-part"?'),
                        (["strat", "1"], 'did you mean "start"?'), (["check"], "check takes one SHEET or more"),
                        (["grade"], "grade takes one SHEET or more"), (["list", "1"], "there is no file or folder 1"),
                        (["check", "x.json", "--page"], "belong to start"), ([], "ACTION is required")]:
        wrong = run("lab", *words)
        same((wrong.returncode, wrong.out), (64, ""))
        has(wrong.err, part)


def test_check():
    """Check keeps the first predictions, names the event that contradicts a wrong one, and leaves comments alone"""
    name = "five.json"
    start(5, name)
    blank = read(name)
    result = run("lab", "check", name)
    same(result.returncode, 11)
    same(result.out.count("not answered\n"), 7)
    answer(name, _1a=["b2", "b3"], _2a="b3")
    result = run("lab", "check", name)
    same(result.returncode, 11)
    has(result.out, "waits until every question of part 1 is answered")
    same((member(name, "checked")["first"], list(member(name, "checked")["runs"])), ({"1a": ["b2", "b3"]}, ["1"]))
    fill(name, 5, wrong=["1a", "1c"])
    result = run("lab", "check", name)
    same(result.returncode, 11)
    same(re.findall(r"^Part 1: .*", result.out, re.M), ["Part 1: 2 of 4 right. Part 2: 3 of 3 right."])
    has(" ".join(result.out.split()), "At 20 s the ISR of t-0 is b2. That has been so since 16.2")
    has(" ".join(result.out.split()), "See event ")
    same("later" in result.out, False)
    fill(name, 5)
    result = run("lab", "check", name)
    same(result.returncode, 0)
    has(result.out, "All correct.")
    checked = member(name, "checked")
    same((checked["first"]["1a"], checked["first"]["1c"], checked["first"]["2a"]), (["b2", "b3"], "no", "none"))
    same((checked["last"]["1a"], sorted(checked["runs"])), (["b2"], ["1", "2"]))
    comments = re.findall(r"//.*", blank)
    same([line for line in comments if line not in read(name)], [])
    once = read(name)
    same((run("lab", "check", name).returncode, read(name)), (0, once))
    result = run("run", LESSONS[5], "--seed", "1")
    has(result.out, checked["runs"]["1"])


def test_no_prediction():
    """An answer that no run can refute is not right, and the first one that says something is the first prediction"""
    name = "wide.json"
    start(1, name)
    fill(name, 1)
    answer(name, _1a={"at_least": 0})
    result = run("lab", "check", name)
    same(result.returncode, 11)
    has(result.out, '{"at_least": 0}  NO PREDICTION')
    has(result.out, "Write the one number")
    has(result.out, "Part 1: 2 of 3 right, 1 not answered. Part 2: 2 of 2 right.")
    same("1a" in member(name, "checked")["first"], False)
    answer(name, _1a=49)
    same(run("lab", "check", name).returncode, 11)
    same(member(name, "checked")["first"]["1a"], 49)
    answer(name, _1a="many")
    result = run("lab", "check", name)
    same(result.returncode, 65)
    has(result.err, 'the answer to 1a is a number, not "many"; write 5\n')


def test_unreadable_answer():
    """An empty ISR is judged, and an answer that cannot be read stops neither the check nor the grade of the others"""
    name = "natural.json"
    start(5, name)
    fill(name, 5)
    answer(name, _2b=[])
    result = run("lab", "check", name)
    same((result.returncode, result.err), (11, ""))
    has(result.out, "[]  WRONG\n      The ISR never becomes empty.")
    start(5, name)
    fill(name, 5)
    answer(name, _1c="perhaps")
    result = run("lab", "check", name)
    same(result.returncode, 65)
    has(result.err, '"perhaps" is not an answer to 1c')
    has(result.out, '"perhaps"  CANNOT BE READ')
    has(result.out, "Part 1: 3 of 4 right, 1 not answered. Part 2: 3 of 3 right.")
    same("1c" in member(name, "checked")["first"], False)
    result = run("lab", "grade", name, "--format", "json")
    graded = json.loads(result.out)["sheets"][0]
    same((result.returncode, graded["now"], graded["unreadable"]), (65, 6, 1))


def test_what_a_sheet_explains():
    """A sheet dates its table and explains its own terms, and a check adds what would have given answers away"""
    name = "fourteen.json"
    start(14, name)
    has(read(name), "The cluster at 0 s, before any fault:")
    has(read(name), "//     epoch: A number that grows")
    same("//     unclean election: " in read(name), False)
    same("KAFKA-6082" in run("lab", "check", name).out, False)
    fill(name, 14)
    has(run("lab", "check", name).out, "KAFKA-6082")
    start(110, name)
    has(read(name), "//     acks: ")
    same("No crash is needed" in run("lab", "check", name).out, False)
    fill(name, 110)
    has(run("lab", "check", name).out, "In fact     No crash is needed")


def test_bad_sheets():
    """Every mistake of a sheet is told with its place, and the sheet stays as it is"""
    name = "bad.json"
    start(5, name)
    answer(name, _1a=["b2", "b9"], _1b=4, _1c="perhaps", name=3)
    text = read(name)
    result = run("lab", "check", name)
    same((result.returncode, result.out, read(name)), (65, "", text))
    places = re.findall(r"^bad\.json:(\d+):\d+: error\[([a-z-]+)\]", result.err, re.M)
    same([code for _, code in places], ["unknown-node", "wrong-type", "bad-value", "wrong-type"])
    same(len(set(places)), 4)
    has(result.err, 'did you mean "b3"?')
    write("none.json", '{"lesson": "two-logs-that-prat"}')
    result = run("lab", "check", "none.json")
    same(result.returncode, 65)
    has(result.err, 'none.json:1:12: error[unknown-lesson]: there is no lesson "two-logs-that-prat"; did you mean')
    same(run("lab", "check", "missing.json").returncode, 65)
    write("broken.json", '{"lesson": "5",')
    has(run("lab", "check", "broken.json").err, "broken.json:1:16: error[syntax]")


@pytest.mark.long
def test_commands():
    """Every command that a check prints works, and runs what the check has run"""
    for number in LESSONS:
        name = f"commands/{number}.json"
        start(number, name)
        fill(name, number, wrong=[question["id"] for question in questions_of(number)])
        result = run("lab", "check", name)
        same(result.returncode, 11)
        # The explanations are sentences. They have no names of facts or states, and no lists of fields.
        prose = re.sub(r".*(  WRONG$|fencepost (run|why) ).*", "", result.out, flags=re.M)
        same(re.findall(r"\w+_\w+|\w\(t-0|\(t-0, ", prose), [])
        commands = commands_in(result.out)
        if len(commands) < len(questions_of(number)) + 1:
            raise AssertionError(result.out)
        fingerprints = set()
        for command in commands:
            words = shlex.split(command)
            shown = run(*words[1:])
            if words[1] == "why":
                same((shown.returncode, shown.err), (0, ""))
                has(shown.out, "why ")
            elif not re.search(r"^(PASS|PASS WITH LOSS|LOST|FAIL|UNDECIDED)  ", shown.out, re.M):
                raise AssertionError(command + "\n" + shown.out + shown.err)
            fingerprints.update(re.findall(r"^fingerprint (\w+)", shown.out, re.M))
        same(fingerprints, set(member(name, "checked")["runs"].values()))


def test_own_files():
    """A check writes no scenario over a file that is not its own"""
    name = "own/nine.json"
    start(9, name)
    fill(name, 9)
    write("own/nine-run-2.json", "precious")
    result = run("lab", "check", name)
    same((result.returncode, read("own/nine-run-2.json")), (0, "precious"))
    has(result.err, "kept own/nine-run-2.json")
    has(result.out, "run own/nine-run-2-2.json")
    os.remove(path_of("own/nine-run-2.json"))
    same(run("lab", "check", name).returncode, 0)
    same(run("validate", "own/nine-run-2.json").returncode, 0)
    written = read("own/nine-run-2.json")
    has(json.loads(written)["note"], "written by fencepost lab check")
    write("own/nine-run-2.json", written + "// my notes\n")
    same((run("lab", "check", name).returncode, read("own/nine-run-2.json")), (0, written + "// my notes\n"))


@pytest.mark.parametrize("step", [7, pytest.param(1, marks=pytest.mark.long)])
def test_lessons_run(step):
    """Each lesson is a scenario that passes"""
    for path in list(LESSONS.values())[::step]:
        result = run("run", path)
        if result.returncode != 0:
            raise AssertionError(result.out + result.err)
        same(run("validate", path).returncode, 0)


def prepare_class():
    shutil.rmtree(path_of("class"), ignore_errors=True)
    start(5, "class/ada.json")
    fill("class/ada.json", 5, wrong=["1a", "1c"])
    answer("class/ada.json", name="Ada", sentence="I took acks=all for a copy everywhere.")
    same(run("lab", "check", "class/ada.json").returncode, 11)
    fill("class/ada.json", 5)
    same(run("lab", "check", "class/ada.json").returncode, 0)
    start(5, "class/ben.json")
    fill("class/ben.json", 5, wrong=["1a"])
    answer("class/ben.json", name="Ben")
    same(run("lab", "check", "class/ben.json").returncode, 11)
    text = read("class/ben.json")
    write("class/ben.json", re.sub(r'"1": "\w{16}"', '"1": "0123456789abcdef"', text))
    start(9, "class/cleo.json")
    fill("class/cleo.json", 9, wrong=["1b"])
    answer("class/cleo.json", name="Cleo")
    same(run("lab", "check", "class/cleo.json").returncode, 11)
    start(9, "class/dan.json")
    answer("class/dan.json", name="Dan")
    write("class/old.json", re.sub(r'"version": "[^"]+"', '"version": "0.0.1"', read("class/ben.json"))
          .replace('"Ben"', '"Eve"'))


def test_grade():
    """Grade runs a class again: first try, score now, what the fingerprint proves, and which question misled whom"""
    prepare_class()
    result = run("lab", "grade", "class")
    same((result.returncode, result.err), (0, ""))
    rows = {line.split("  ")[0]: line for line in result.out.splitlines()}
    for name, parts in {"Ada": ["5/7", "7/7", "proved", "I took acks=all for a copy everywhere."],
                        "Ben": ["6/7", "invented or edited"], "Cleo": ["4/5", "proved"],
                        "Dan": ["-", "0/5", "never checked"], "Eve": ["of version 0.0.1"]}.items():
        for part in parts:
            has(rows[name], part)
    has(result.out, '05-the-price-of-an-unclean-election  1a  0 of 3  instead: ["b2", "b3"] (3 times)')
    has(result.out, "5 sheets, 0 broken, 3 not proved")
    write("other-ben.json", read("class/ben.json"))
    has(run("lab", "grade", "class", "other-ben.json").out, "Ben (class/ben.json)", "Ben (other-ben.json)")
    found = json.loads(run("lab", "grade", "class", "--format", "json").out)
    same([(sheet["name"], sheet["first"], sheet["now"], sheet["of"], sheet["proved"]) for sheet in found["sheets"]],
         [("Ada", 5, 7, 7, True), ("Ben", 6, 6, 7, False), ("Cleo", 4, 4, 5, True), ("Dan", None, 0, 5, False),
          ("Eve", 6, 6, 7, False)])
    same([question["right"] for question in found["questions"] if question["id"] == "1a"], [0, 1])
    same(run("lab", "grade", "class").out, result.out)


@pytest.mark.long
def test_grade_goes_on():
    """A broken sheet is told with its place and stops no other"""
    prepare_class()
    write("class/broken.json", '{"lesson": "5",\n "1a": ["b8"]}')
    result = run("lab", "grade", "class")
    same(result.returncode, 65)
    has(result.err, "class/broken.json:2:9: error[unknown-node]")
    has(result.out, "Ada")
    has(result.out, "5 sheets, 1 broken")
    write("class/scenario.json", '{"cluster": {}}')
    has(run("lab", "grade", "class").out, "5 sheets, 1 broken")
    result = run("lab", "grade", "class/scenario.json")
    same(result.returncode, 65)
    has(result.err, "this is a scenario, not the sheet of a lesson")


def test_changed_after_the_check():
    """A score is that of the answers as they stand; what was never checked proves nothing about them"""
    name = "class2/fay.json"
    start(12, name)
    fill(name, 12)
    same(run("lab", "check", name).returncode, 0)
    same(json.loads(run("lab", "grade", name, "--format", "json").out)["sheets"][0]["proved"], True)
    write("class2/part.json", re.sub(r', "2a": "\w{16}"', "", read(name)))
    sheet = json.loads(run("lab", "grade", "class2/part.json", "--format", "json").out)["sheets"][0]
    same((sheet["now"], sheet["proved"], sheet["run"]), (3, False, "not all of it was checked"))
    answer(name, _1a=[{"at": "10s", "crash": "b1"}])
    sheet = json.loads(run("lab", "grade", name, "--format", "json").out)["sheets"][0]
    same((sheet["first"], sheet["now"], sheet["proved"], sheet["run"]),
         (3, 2, False, "answers changed since the check"))


def test_golden():
    """The sheet of lesson 15 and a check of it look as they did"""
    place = path_of("golden")
    os.makedirs(place, exist_ok=True)
    os.symlink(os.path.join(ROOT, "scenarios"), os.path.join(place, "scenarios"))
    same(run("lab", "start", "15", cwd=place).returncode, 0)
    name = "lab-02-the-fetch-loop.json"
    with open(os.path.join(place, name), encoding="utf-8") as file:
        sheet = file.read()
    program = shlex.quote("./fencepost" if PLACE.program.endswith("/cli/fencepost") else PLACE.program)
    check_golden("lab_sheet.json", "// What a learner gets from \"lab start 15\": six boxes as comments, and blanks.\n" +
                 sheet.replace(program, "fencepost"))
    fill("golden/" + name, 2, wrong=["1c", "2b"])
    result = run("lab", "check", name, cwd=place)
    check_golden("lab_check.txt", "What a learner is told by \"lab check\" whose answers 1c and 2b are wrong: the "
                 "belief behind each,\nwhat the run shows instead, and commands that show more.\n\n" +
                 result.out.replace(program, "fencepost"))
