"""./fencepost never runs a program that is older than its sources.

The script runs in a copy of the sources, with a stand-in for ninja that only notes that it was called.
"""

import glob
import json
import os
import re
import shutil
import subprocess
import time

import pytest

from assertions import has, same
from place import BUILD, ROOT, Place, source

PLACE = Place()
FOLDERS = ["cli", "kafka", "model", "playground", "reports", "scenarios", "sim", "tools"]
READ_AT_RUN_TIME = ("kafka/jvm/", "kafka/junit/", "kafka/player/")
READ_AT_RUN_TIME += ("scenarios/history/", "scenarios/lessons/", "scenarios/library/")


@pytest.fixture(scope="module", autouse=True)
def _copy_of_sources():
    for folder in FOLDERS:
        shutil.copytree(os.path.join(ROOT, folder), PLACE.path(folder), ignore=shutil.ignore_patterns("node_modules"))
    for name in ("fencepost", "meson.build", "meson_options.txt", ".python-version"):
        shutil.copy2(os.path.join(ROOT, name), PLACE.name)
    PLACE.write("tests/toolchain.sh", source("tests/toolchain.sh"))
    stand_ins = dict.fromkeys(["tests/install-packages", "tests/set-up-build", "build/cli/fencepost"], "")
    for name, line in {**stand_ins, "bin/ninja": "touch build/built"}.items():
        os.chmod(PLACE.path(PLACE.write(name, f"#!/bin/sh\n{line}\n")), 0o755)


def builds():
    """Runs the script, and returns whether it called ninja."""
    environment = {**os.environ, "PATH": PLACE.path("bin") + ":" + os.environ["PATH"], "FENCEPOST_NO_BUILD": ""}
    subprocess.run(["./fencepost"], cwd=PLACE.name, env=environment, check=True, capture_output=True)
    has_built = PLACE.exists("build/built")
    if has_built:
        os.remove(PLACE.path("build/built"))
    return has_built


def builds_after_edit(name):
    """An edit in place changes the time of the file, and not that of its folder."""
    builds()
    os.utime(PLACE.path(name), (time.time() + 60,) * 2)
    has_built = builds()
    os.utime(PLACE.path(name), (0, 0))
    return has_built


@pytest.mark.long
def test_every_kind_of_source():
    """An edit of any kind of file in any source folder starts a build"""
    files = [name for folder in FOLDERS for name in glob.glob(f"{folder}/**/*.*", root_dir=PLACE.name, recursive=True)]
    sources = sorted(name for name in files if not name.startswith(READ_AT_RUN_TIME))
    kinds = {(name.split("/")[0], os.path.splitext(name)[1]): name for name in sources}
    same({("model", ".inc"), ("scenarios", ".json"), ("cli", ".cpp")} - set(kinds), set())
    edited = [*kinds.values(), "reports/page/dist/page.js", "meson.build", "meson_options.txt"]
    same([name for name in edited if not builds_after_edit(name)], [])


def test_progress():
    """Without a terminal, the first build mentions the playground, and reports each tenth on standard error"""
    os.chmod(PLACE.path(PLACE.write("counting/ninja", "#!/bin/sh\nseq -f '[%g/50] Compiling' 50\n")), 0o755)
    builds()
    os.remove(PLACE.path("build/fencepost.stamp"))
    environment = {**os.environ, "PATH": PLACE.path("counting") + ":" + os.environ["PATH"], "FENCEPOST_NO_BUILD": ""}
    done = subprocess.run(["./fencepost"], cwd=PLACE.name, env=environment, check=True, capture_output=True, text=True)
    has(done.stderr, "playground/index.html", "built 5 of 50", "built 50 of 50")
    same((done.stdout, done.stderr.count(" of 50")), ("", 10))


def test_time_left():
    """The remaining time follows from the pace of the steps so far"""
    function = re.search(r"^time_left\(\).*?^}", source("fencepost"), re.M | re.S)[0]
    cases = {"20 60 100": ", about 3 minutes left", "20 60 400": ", about 13 minutes left"}
    cases |= {"58 60 500": ", about a minute left", "2 60 30": "", "20 60 3": "", "60 60 500": ""}
    for arguments, wanted in cases.items():
        same(subprocess.check_output(["bash", "-c", f"{function}\ntime_left {arguments}"], text=True), wanted)


def test_no_needless_build():
    """No build starts without an edit, or after an edit of a scenario"""
    builds()
    same(builds(), False)
    same(builds_after_edit("scenarios/library/leader-crash.json"), False)


def test_generated_sources_stand_alone():
    """No unity group includes a generated source, because Ninja would compile that group one build too late"""
    groups = [row["file"] for row in json.loads(source(BUILD, "compile_commands.json")) if "-unity" in row["file"]]
    assert groups
    same([group for group in groups if os.path.realpath(BUILD) + "/" in source(BUILD, group)], [])


def test_one_build_at_a_time():
    """No other process can take the lock during a build"""
    ninja = PLACE.read("bin/ninja")
    PLACE.write("bin/ninja", "#!/bin/sh\nflock --nonblock build/fencepost.lock true || touch build/built\n")
    was_locked = builds_after_edit("meson.build")
    PLACE.write("bin/ninja", ninja)
    same(was_locked, True)


def test_python_of_the_player():
    """The player gets the Python of the build, unless the user names another"""
    for name, line in {"build/cli/fencepost": "echo $FENCEPOST_PYTHON", "build/venv/bin/python3": ""}.items():
        os.chmod(PLACE.path(PLACE.write(name, f"#!/bin/sh\n{line}\n")), 0o755)
    for named, wanted in {"": os.path.realpath(PLACE.path("build/venv/bin")) + "/python3", "mine": "mine"}.items():
        done = Place(PLACE.path("fencepost")).run(env={"FENCEPOST_NO_BUILD": "1", "FENCEPOST_PYTHON": named})
        same(done.out, wanted + "\n")
