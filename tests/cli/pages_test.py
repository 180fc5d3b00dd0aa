#!/usr/bin/env python3
"""The pages of `report` in a real Chromium: `pages_test.py PROGRAM [--pictures DIR | --measure]`; speaks TAP. Without
a Chromium it is skipped. Pictures are for people to look at; without the option none are made. Times are measured,
never judged."""

import glob
import json
import os
import subprocess
import sys
import tempfile

import browser
import tap
from tap import has, same

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
PROGRAM = os.path.abspath(sys.argv[1])
PICTURES = os.path.abspath(sys.argv[sys.argv.index("--pictures") + 1]) if "--pictures" in sys.argv else None
PLACE = tempfile.TemporaryDirectory()
LIBRARY = sorted(glob.glob(os.path.join(ROOT, "scenarios", "library", "*.json")))
LONG_EVENTS = 100_000


def report(scenario, *options):
    page = os.path.join(PLACE.name, os.path.basename(scenario)[:-5] + ".html")
    subprocess.run([PROGRAM, "report", scenario, "-o", page, *options], check=True, capture_output=True, timeout=300)
    return page


def row():
    """Number of the event that the page looks at; None: a fault."""
    number = CHROMIUM.evaluate("document.querySelector('.details .number')?.textContent")
    return int(number.split("#")[1]) if number else None


def status():
    return CHROMIUM.evaluate("document.querySelector('[role=status]').textContent")


def painted(colour):
    """Pixels of the picture that have a colour of the page's style."""
    return CHROMIUM.evaluate(
        "(() => { const canvas = document.querySelector('.picture canvas'), c = canvas.getContext('2d');"
        " const data = new Uint32Array(c.getImageData(0, 0, canvas.width, canvas.height).data.buffer);"
        " const one = new OffscreenCanvas(1, 1).getContext('2d');"
        f" one.fillStyle = getComputedStyle(document.documentElement).getPropertyValue('--{colour}').trim();"
        " one.fillRect(0, 0, 1, 1); const wanted = new Uint32Array(one.getImageData(0, 0, 1, 1).data.buffer)[0];"
        " return data.filter((pixel) => pixel === wanted).length; })()")


def picture(name):
    if PICTURES:
        os.makedirs(PICTURES, exist_ok=True)
        CHROMIUM.screenshot(os.path.join(PICTURES, name + ".png"))


def test_library():
    """The page of every scenario of the library opens without a complaint and tells the story that `run` tells"""
    CHROMIUM.look()
    for scenario in LIBRARY:
        name = os.path.basename(scenario)[:-5]
        CHROMIUM.open(report(scenario))
        same((name, CHROMIUM.complaints()), (name, []))
        text = CHROMIUM.evaluate("document.querySelector('ol.story').innerText.replace(/\\s+/g, ' ')")
        data = json.loads(CHROMIUM.evaluate("document.getElementById('run').textContent"))
        same(len(data["story"]) > 0, True)
        for line in data["story"]:
            has(text, " ".join(line["what"].split()))
        told = subprocess.run([PROGRAM, "run", scenario], capture_output=True, text=True, check=False).stdout
        told = " ".join(told.split())  # long lines are broken
        for line in data["story"]:
            has(told, " ".join(line["what"].split()))
        painted = CHROMIUM.evaluate(
            "(() => { const c = document.querySelector('.picture canvas'); const d = c.getContext('2d')"
            ".getImageData(0, 0, c.width, c.height).data; return d.some((value) => value !== 0); })()")
        same((name, painted), (name, True))
        same((name, CHROMIUM.evaluate("document.documentElement.scrollWidth <= innerWidth")), (name, True))
        picture(name)


def test_keys():
    """Keys step, search, filter, zoom and show themselves; the address follows"""
    CHROMIUM.look()
    CHROMIUM.open(report(LIBRARY[0].replace(os.path.basename(LIBRARY[0]), "zombie-controller.json")))
    same(row(), None)  # the fault, where it begins
    same(CHROMIUM.evaluate("location.hash"), "#f2")  # the first one made the topic
    CHROMIUM.press("j")
    first = row()
    CHROMIUM.press("ArrowDown")
    second = row()
    same(second > first, True)
    same(CHROMIUM.evaluate("location.hash"), f"#e{second}")
    CHROMIUM.press("k")
    same(row(), first)
    CHROMIUM.press("n")
    CHROMIUM.press("n")
    has(CHROMIUM.evaluate("document.querySelector('.causes').innerText"), "pause b1")  # why there is another controller
    CHROMIUM.press("N")
    CHROMIUM.press("f")
    same(CHROMIUM.evaluate("document.querySelector('.tools select').selectedIndex"), 1)
    CHROMIUM.press("/", "Slash")
    same(CHROMIUM.evaluate("document.activeElement.type"), "search")
    for letter in "truncates":
        CHROMIUM.press(letter)
    CHROMIUM.press("Enter")
    has(CHROMIUM.evaluate("document.querySelector('.details').innerText"), "truncates")
    picture("keys-search")
    CHROMIUM.press("Escape")
    CHROMIUM.press("+")
    CHROMIUM.press("?")
    same(CHROMIUM.evaluate("document.querySelector('dialog').open"), True)
    picture("keys-help")
    CHROMIUM.press("Escape")
    same(CHROMIUM.evaluate("document.querySelector('dialog')"), None)
    same(CHROMIUM.complaints(), [])


def test_violation():
    """A page opens at the broken invariant, with the state before and after"""
    CHROMIUM.look()
    page = report(os.path.join(ROOT, "scenarios", "library", "leader-crash.json"), "--defect", "controller-epoch-skips")
    CHROMIUM.open(page)
    has(CHROMIUM.evaluate("document.querySelector('header').innerText"), "FAIL: safety violated")
    details = CHROMIUM.evaluate("document.querySelector('.details').innerText")
    has(details, "controller-epoch-grows is broken")
    has(details.lower(), "before")
    picture("violation")
    same(CHROMIUM.complaints(), [])
    # What an old version never kept is neither a failure nor what the scenario expects.
    CHROMIUM.open(report(os.path.join(ROOT, "scenarios", "library", "logs-part-for-ever.json")))
    CHROMIUM.evaluate("document.getElementById('tab-invariants').click()")
    CHROMIUM.press("Shift")
    CHROMIUM.evaluate("[...document.querySelectorAll('.invariants li')]"
                      ".find((one) => one.innerText.startsWith('believed-isr-complete')).querySelector('button').click()")
    CHROMIUM.press("Shift")
    has(CHROMIUM.evaluate("document.querySelector('.details').innerText").replace("\n", " "),
        "believed-isr-complete of t-0 is broken, as known of this version")


def test_partitions():
    """Every partition can be looked at, what is hidden is said, and what a step is about comes into sight"""
    brokers = 6
    assignment = [[(first + i) % brokers + 1 for i in range(3)] for first in range(18)]
    scenario = os.path.join(PLACE.name, "wide.json")
    with open(scenario, "w", encoding="utf-8") as file:
        json.dump({"title": "Eighteen partitions",
                   "cluster": {"mode": "zookeeper", "version": "3.9", "brokers": brokers,
                               "topics": {"a": {"partitions": assignment[:1]}, "t": {"partitions": assignment[1:]}}},
                   "clients": [{"producer": "p1", "topic": "t", "acks": "all", "rate": "50/s", "start": "1s"}],
                   "faults": [{"at": "10s", "crash": "leader(t-10)"}], "until": "20s"}, file)
    CHROMIUM.look()
    page = report(scenario)
    CHROMIUM.open(page)
    options = json.loads(CHROMIUM.evaluate(
        "JSON.stringify([...document.querySelectorAll('#partitions option')].map((one) => [+one.value, one.text]))"))
    same(len(options) > 1, True)
    same(options[0][1].startswith("a-0 to t-"), True)
    has(CHROMIUM.evaluate("document.querySelector('.partitions').textContent"), "of 18 partitions")
    picture("partitions")
    shown = "+document.querySelector('#partitions').value"
    # The fault is about a leader of t-4, t-10 and t-16, of which the first comes into sight.
    first = CHROMIUM.evaluate(shown)
    same(first <= 5 < first + options[1][0], True)
    CHROMIUM.press("p")
    same(CHROMIUM.evaluate("document.activeElement.id"), "partitions")
    CHROMIUM.evaluate("(() => { const one = document.querySelector('#partitions'); one.value = one.options[0].value;"
                      " one.dispatchEvent(new Event('change', { bubbles: true })); one.blur(); })()")
    same(CHROMIUM.evaluate(shown), 0)
    # The page shows the partition of a broken invariant.
    CHROMIUM.open(report(scenario, "--defect", "commits-alone"))
    data = json.loads(CHROMIUM.evaluate("document.getElementById('run').textContent"))
    broken = min((one for one in data["invariants"] if not one["held"]), key=lambda one: one["event"])
    first = CHROMIUM.evaluate(shown)
    same(first <= data["partitions"].index(broken["partition"]) < first + options[1][0], True)
    same(CHROMIUM.complaints(), [])


def test_search_in_picture():
    """The picture has the messages and dots of those events that are listed"""
    CHROMIUM.look()
    CHROMIUM.open(report(os.path.join(ROOT, "scenarios", "library", "zombie-controller.json")))
    same(painted("message") > 100, True)
    CHROMIUM.press("/", "Slash")
    for letter in "nosuch":
        CHROMIUM.press(letter)
    same(painted("message"), 0)
    has(CHROMIUM.evaluate("document.getElementById('list').innerText"), "No event fits")
    same(CHROMIUM.evaluate("document.querySelectorAll('[role=status]')[1].textContent"), "0 events found")


def test_hands():
    """Arrows step wherever the focus is but where they have work of their own"""
    CHROMIUM.look()
    CHROMIUM.open(report(os.path.join(ROOT, "scenarios", "library", "zombie-controller.json")))
    for place in (".time", "ol.story button", ".play"):
        CHROMIUM.evaluate(f"document.querySelector('{place}').focus()")
        before = CHROMIUM.evaluate("location.hash")
        CHROMIUM.press("ArrowRight")
        same((place, CHROMIUM.evaluate("location.hash") != before), (place, True))
    here = CHROMIUM.evaluate("location.hash")
    CHROMIUM.evaluate("document.querySelector('.details').focus()")  # is read, and scrolls
    CHROMIUM.press("ArrowDown")
    CHROMIUM.evaluate("document.getElementById('tab-story').focus()")
    CHROMIUM.press("ArrowRight")
    same(CHROMIUM.evaluate("document.activeElement.id"), "tab-events")
    same(CHROMIUM.evaluate("document.querySelector('[role=listbox]') !== null"), True)
    same(CHROMIUM.evaluate("location.hash"), here)
    # Behind the keys' dialog nothing moves, and the focus comes back.
    CHROMIUM.press("?")
    CHROMIUM.press("j")
    same(CHROMIUM.evaluate("location.hash"), here)
    CHROMIUM.press("Escape")
    same(CHROMIUM.evaluate("document.activeElement.id"), "tab-events")


def test_contrast():
    """Every text and every bar can be told from what it stands on, in light and dark"""
    for dark in (False, True):
        CHROMIUM.look(dark=dark)
        CHROMIUM.open(report(os.path.join(ROOT, "scenarios", "library", "leader-crash.json")))
        colours = json.loads(CHROMIUM.evaluate(
            "JSON.stringify(Object.fromEntries([...document.styleSheets[0].cssRules[0].style]"
            ".filter((name) => name.startsWith('--')).map((name) => [name.slice(2), getComputedStyle("
            "document.documentElement).getPropertyValue(name).trim()])))"))

        def light(name):
            digits = colours[name][1:]
            digits = digits if len(digits) == 6 else "".join(digit * 2 for digit in digits)
            parts = [int(digits[i:i + 2], 16) / 255 for i in (0, 2, 4)]
            parts = [part / 12.92 if part <= 0.04045 else ((part + 0.055) / 1.055) ** 2.4 for part in parts]
            return 0.2126 * parts[0] + 0.7152 * parts[1] + 0.0722 * parts[2]

        def least(inks, grounds):
            return min(((max(light(ink), light(ground)) + 0.05) / (min(light(ink), light(ground)) + 0.05), ink, ground)
                       for ink in inks for ground in grounds)

        bars = ("leader", "follower", "controller", "candidate", "paused", "leaderless", "isr", "fault", "act", "cursor")
        texts = least(("ink", "dim", "bad", "good", "fault", "act"), ("bg", "panel", "select"))
        same((texts, texts[0] >= 4.5), (texts, True))
        words = least(("onbar",), bars)
        same((words, words[0] >= 4.5), (words, True))
        shapes = least((*bars, "running", "routine", "message", "edge"), ("bg",))
        same((shapes, shapes[0] >= 3), (shapes, True))


def test_dark():
    """In the dark, and without much room, a page is as quiet"""
    CHROMIUM.look(dark=True)
    page = report(os.path.join(ROOT, "scenarios", "library", "quorum-leader-paused.json"))
    CHROMIUM.open(page)
    background = CHROMIUM.evaluate("getComputedStyle(document.body).backgroundColor")
    same(all(int(part) < 64 for part in background[4:-1].split(",")), True)
    picture("dark")
    CHROMIUM.look(width=800, height=600)
    CHROMIUM.open(page)
    same(CHROMIUM.evaluate("document.documentElement.scrollWidth <= innerWidth"), True)
    same(CHROMIUM.evaluate("scrollY"), 0)  # only the lists scroll to what is current
    same(CHROMIUM.complaints(), [])


def test_forced_colours():
    """With the system's colours alone, what is current has a frame, and the picture is there"""
    CHROMIUM.look(forced=True)
    CHROMIUM.open(report(os.path.join(ROOT, "scenarios", "library", "quorum-leader-paused.json")))
    same(CHROMIUM.evaluate("getComputedStyle(document.querySelector('[aria-current] .line')).outlineStyle"), "solid")
    same(painted("controller") > 100, True)
    picture("forced-colours")


def test_roles():
    """Whoever cannot see the picture has names for everything that can be operated"""
    CHROMIUM.look()
    CHROMIUM.open(report(os.path.join(ROOT, "scenarios", "library", "zombie-controller.json")))
    nameless = CHROMIUM.evaluate(
        "[...document.querySelectorAll('button, input, select, [role=tab], [role=toolbar], [role=img], main section')]"
        ".filter((one) => !(one.innerText || one.getAttribute('aria-label') || one.closest('label')?.innerText))"
        ".map((one) => one.outerHTML)")
    same(nameless, [])
    has(status(), "10.000 seconds, FAULT: pause b1")
    same(CHROMIUM.evaluate("document.querySelectorAll('output, [aria-live]').length"), 1)  # a step is told once
    CHROMIUM.press(" ", "Space")
    same(status(), "Playing")  # six steps in a second are not read out
    CHROMIUM.press(" ", "Space")
    CHROMIUM.evaluate("document.getElementById('tab-events').click()")
    CHROMIUM.press("j")
    same(CHROMIUM.evaluate("document.querySelectorAll('[role=option][aria-selected=true]').length"), 1)


def long_page():
    """The page of a run of more than a hundred thousand events."""
    with open(os.path.join(ROOT, "scenarios", "library", "zombie-controller.json"), encoding="utf-8") as file:
        text = file.read()
    scenario = os.path.join(PLACE.name, "long.json")
    with open(scenario, "w", encoding="utf-8") as file:
        file.write(text.replace('"20/s"', '"800/s"').replace('"count": 2000', '"count": 60000'))
    return report(scenario)


def test_long():
    """A hundred thousand events open, and can be seen all at once"""
    CHROMIUM.look()
    CHROMIUM.open(long_page())
    same(CHROMIUM.evaluate("JSON.parse(document.getElementById('run').textContent).events") >= LONG_EVENTS, True)
    picture("long")
    CHROMIUM.press("f")
    CHROMIUM.press("f")
    picture("long-everything")
    same(CHROMIUM.complaints(), [])


def test_large():
    """The page of thirty brokers with ten thousand partitions is small, and shows those that changed"""
    scenario = os.path.join(PLACE.name, "large.json")
    with open(scenario, "w", encoding="utf-8") as file:
        json.dump({"cluster": {"mode": "kraft", "brokers": 30, "topics": {"t": {"partitions": 10_000, "replicas": 3}}},
                   "faults": [{"at": "10s", "crash": "b17", "for": "20s"}], "until": "60s"}, file)
    page = report(scenario)
    same(os.path.getsize(page) < 8_000_000, True)
    CHROMIUM.look()
    CHROMIUM.open(page)
    has(CHROMIUM.evaluate("document.querySelector('ol.story').innerText"), "b17 fenced")
    picture("large")
    same(CHROMIUM.complaints(), [])


def measure():
    """How long that takes, some times: for people, since a shared machine decides with."""
    page = long_page()
    CHROMIUM.look()
    for _ in range(5):
        took = CHROMIUM.open(page)
        events = CHROMIUM.evaluate("JSON.parse(document.getElementById('run').textContent).events")
        # What the page itself says, without the start of a process and the reading of the file.
        busy = CHROMIUM.evaluate("performance.timing.loadEventEnd - performance.timing.responseStart")
        size = os.path.getsize(page) // 1024
        print(f"{events:,} events, {size:,} KB: {took:.0f} ms until drawn, {busy} ms by the page's clock")


if __name__ == "__main__":
    found = browser.find()
    if found is None:
        print("1..0 # SKIP there is no chromium; tests/install-packages pages installs it")
        sys.exit(0)
    CHROMIUM = browser.Browser(found)
    try:
        code = measure() if "--measure" in sys.argv else tap.main(tap.cases_of(globals()))
    finally:
        CHROMIUM.close()
    sys.exit(code)
