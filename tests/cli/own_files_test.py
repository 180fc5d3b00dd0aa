"""Commands replace only their own unchanged files."""

import fcntl
import json
import re
import shlex
import shutil
import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pytest

from assertions import has, same
from place import ROOT, Place, source

QUICK = ["--pairs", "1", "--repair", "1m", "--jobs", "1"]
LOSSY = source("examples", "payments", "compose.yaml")
FIXED = LOSSY.replace("INSYNC_REPLICAS: 1", "INSYNC_REPLICAS: 2").replace('ENABLE: "true"', 'ENABLE: "false"')
OTHER = LOSSY.replace("payments", "invoices").replace("kafka-1", "east-1")


def audit(place: Place, *arguments: str, **options: Any) -> Any:
    result = place.run("audit", *QUICK, *arguments, **options)
    assert result.returncode in (0, 10, 12), result.err
    return result


def with_compose() -> Place:
    place = Place()
    place.write("compose.yaml", LOSSY)
    place.write("other/compose.yaml", OTHER)
    return place


def files_in(place: Place, folder: str) -> dict[str, str]:
    return {path.name: path.read_text() for path in Path(place.path(folder)).glob("[!.]*") if path.is_file()}


def named_files(text: str) -> set[str]:
    return set(re.findall(r"[\w/-]+/[\w-]+\.(?:json|txt|patch)\b", text))


def patch_in(text: str) -> str:
    (path,) = re.findall(r"patch -p1 < ([\w/.-]+)", text)
    return str(path)


@pytest.mark.long
def test_foreign_files() -> None:
    """An audit keeps the files that are in its way, and names the files that it wrote instead"""
    place = Place()
    shutil.copytree(Path(ROOT, "examples", "cluster"), place.path("cluster"))
    audit(place, "--from", "cluster", "-o", "usual")
    usual = files_in(place, "usual")
    assert {"fix.patch", "findings.txt", "fix-2.txt", "fix-2.json"} <= set(usual), usual
    for name in [*usual, "fix-7.json"]:
        place.write(f"mine/{name}", "precious")
    for _ in range(2):
        result = audit(place, "--from", "cluster", "-o", "mine", "-v")
        same(len([line for line in result.err.splitlines() if ": kept mine/" in line]), 1)
        now = files_in(place, "mine")
        same({name for name, text in now.items() if text == "precious"}, {*usual, "fix-7.json"})
        same(len(now), 2 * len(usual))  # only the schema has no substitute
    more = [
        audit(place, "--from", "cluster", "-o", "mine", "--format", one).out for one in ("text", "json", "markdown")
    ]
    named = named_files("\n".join([result.out, *more, *now.values()]))
    written = {name for name in named if name.startswith("mine/")}
    assert {"mine/fix-2.patch", "mine/findings-2.txt", "mine/fix-2-2.json", "mine/fix-2-2.txt"} <= written, written
    same([name for name in written if place.read(name) == "precious"], [])
    same(place.read(patch_in(result.out)), usual["fix.patch"])


@pytest.mark.long
def test_obsolete_files() -> None:
    """After a fix, the audit removes its findings and its patch, but not a finding that somebody has edited"""
    place = with_compose()
    audit(place, "--from", "compose.yaml")
    edited, *_ = sorted(name for name in files_in(place, "cluster-audit") if name.startswith("lost-payments"))
    place.write(f"cluster-audit/{edited}", "my notes")
    place.write("compose.yaml", FIXED)
    has(audit(place, "--from", "compose.yaml").err, f"kept cluster-audit/{edited}")
    audit(place, "--from", "compose.yaml", "-o", "fresh")
    same(set(files_in(place, "cluster-audit")), {edited, *files_in(place, "fresh")})
    same(place.read(f"cluster-audit/{edited}"), "my notes")


@pytest.mark.long
def test_folder_without_record() -> None:
    """The folder of a released version keeps its files, and a fix that is left there is named"""
    place = with_compose()
    audit(place, "--from", "compose.yaml")
    for path in Path(place.path("cluster-audit")).glob(".*"):
        path.unlink()
    before = files_in(place, "cluster-audit")
    place.write("compose.yaml", FIXED)
    has(audit(place, "--from", ".", "--ignore", "other").err, "cluster-audit/fix.patch", "cluster-audit/findings-2.txt")
    assert before.items() <= files_in(place, "cluster-audit").items()


@pytest.mark.long
def test_input_is_kept() -> None:
    """An audit does not remove the finding that it reads, or the files of another command"""
    place = with_compose()
    audit(place, "--from", "compose.yaml", "-o", ".")
    finding = min(Path(place.name).glob("lost-*.json"))
    place.run("report", finding.name)
    audit(place, finding.name, "-o", ".")
    same((finding.exists(), finding.with_suffix(".html").exists(), place.exists("fix.patch")), (True, True, False))


@pytest.mark.long
def test_default_folders() -> None:
    """The first input keeps cluster-audit in any spelling and after a move, and another input gets its own folder"""
    place = with_compose()
    audit(place, "--from", "compose.yaml")
    first = files_in(place, "cluster-audit")
    second = audit(place, "--from", "other")
    same((patch_in(second.out), files_in(place, "cluster-audit")), ("cluster-audit-2/fix.patch", first))
    has(second.err, "writes to cluster-audit-2/")
    moved = Place()
    shutil.copytree(place.name, moved.name, dirs_exist_ok=True)
    moved.write("compose.yaml", "# changed\n" + LOSSY)
    for words in (["./compose.yaml"], [moved.path("compose.yaml")], [".", "--ignore", "other"]):
        result = audit(moved, "--from", *words)
        same(patch_in(result.out), "cluster-audit/fix.patch")
        same(("Not understood" in result.out, "fencepost audit:" in result.err), (False, False))
    same(patch_in(audit(moved, "--from", "other/compose.yaml").out), "cluster-audit-2/fix.patch")


def test_results_are_no_input() -> None:
    """--from skips what the other commands have left in the folder"""
    place = Place()
    place.write("compose.yaml", LOSSY)
    place.run("serve", "--", "true")
    place.run("serve", "--drill", "--", "true")
    place.run("find", "all-isr-die-unclean", "--lost", "--runs", "100", "--shard", "1/1")
    same(
        sorted(path.name for path in Path(place.name).iterdir() if path.is_dir()),
        ["all-isr-die-unclean-found", "drill"],
    )
    same(place.run("test", "--from", ".", "--seed", "1", "--expect", "records_lost == 0").returncode, 0)


@pytest.mark.long
def test_piped_inputs() -> None:
    """Clusters that come through a pipe are told apart by their topics"""
    place = Place()
    outputs = [audit(place, "--from", "-", "--format", "json", commands=text).out for text in (LOSSY, OTHER, FIXED)]
    folders = [{name.split("/")[0] for name in named_files(text) if "audit" in name} for text in outputs]
    same(folders, [{"cluster-audit"}, {"cluster-audit-2"}, {"cluster-audit"}])


@pytest.mark.long
def test_parallel_audits() -> None:
    """The commands that several-clusters prints can run at the same time"""
    place = with_compose()
    refusal = place.run("audit", *QUICK, "--from", ".").err
    commands = [shlex.split(line)[1:] for line in refusal.splitlines() if " --from " in line and line.startswith("  ")]
    same(len(commands), 2)
    with ThreadPoolExecutor(2) as pool:
        results = list(pool.map(lambda words: place.run(*words), commands))
    for words, result in zip(commands, results, strict=False):
        has(place.read(patch_in(result.out)), f"--- a/{Path(words[words.index('--from') + 1])}\t")


@pytest.mark.long
def test_shared_out() -> None:
    """An audit stays out of the --out of a running audit, and says when it replaces a finished audit"""
    place = with_compose()
    audit(place, "--from", "compose.yaml", "-o", "out")
    first = files_in(place, "out")
    with Path(place.path("out/.fencepost-lock")).open() as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        same(patch_in(audit(place, "--from", "other", "-o", "out").out), "out/audit-2/fix.patch")
    same(files_in(place, "out"), first)
    has(audit(place, "--from", "other", "-o", "out").err, "of the previous audit in out/")
    same(set(files_in(place, "out")), set(files_in(place, "out/audit-2")))


def test_pages_and_sessions() -> None:
    """A page or a session with the default name replaces only an unchanged one"""
    for words, stem, extension in [
        (["report", "leader-crash"], "leader-crash", ".html"),
        (["playground"], "playground", ".html"),
        (["serve", "--", "true"], "session", ".json"),
    ]:
        place = Place()
        place.run(*words)
        place.run(*(words if stem == "playground" else [words[0], "--seed", "7", *words[1:]]))
        same(list(files_in(place, ".")), [stem + extension])
        edited = place.read(stem + extension) + "\n"
        place.write(stem + extension, edited)
        result = place.run(*words)
        same(result.err.count(f"kept {stem}{extension}, "), 1)
        has(result.out, f"{stem}-2{extension}")
        same((place.read(stem + extension) == edited, place.exists(f"{stem}-2{extension}")), (True, True))


def test_drill() -> None:
    """A drill replaces its own log, but not one with notes"""
    place = Place()
    for word in ("first", "second"):
        place.run("serve", "--drill", "--", "echo", word)
    same(sorted(files_in(place, "drill")), ["healthy.json", "healthy.log"])
    has(place.read("drill/healthy.log"), "second")
    place.write("drill/healthy.log", "my notes")
    has(place.run("serve", "--drill", "--", "echo", "third").out, "drill/healthy-2.log")
    same(place.read("drill/healthy.log"), "my notes")
    has(place.read("drill/healthy-2.log"), "third")


def test_edited_findings() -> None:
    """find and shrink keep an edited finding, and their commands name the new file"""
    for words in (["find", "--lost", "--runs", "100"], ["shrink"]):
        place = Place()
        first = place.run(words[0], "all-isr-die-unclean", *words[1:])
        (path,) = re.findall(r"again: \S+ run (\S+)", first.out)
        text = place.read(path)
        place.write(path, "my notes")
        second = place.run(words[0], "all-isr-die-unclean", *words[1:])
        (other,) = re.findall(r"again: \S+ run (\S+)", second.out)
        same((second.returncode, place.read(path), place.read(other)), (first.returncode, "my notes", text))
        same(second.err.count(f"kept {path}, "), 1)


def test_folder_of_search() -> None:
    """A search makes its folder again if another search has removed it, and keeps a folder that it did not make"""
    place = Place()
    folder, words = Path(place.path("leader-crash-found")), ["find", "leader-crash", "-j1", "--format", "json"]
    with subprocess.Popen([place.program, *words, "--runs", "300"], cwd=place.name, stdout=subprocess.PIPE) as search:
        while search.poll() is None:
            subprocess.run(["rmdir", folder], capture_output=True, check=False)
        same((search.returncode, json.loads(search.communicate()[0])["runs"]), (14, 300))
    folder.mkdir()
    place.run(*words, "--runs", "1")
    assert folder.exists()
