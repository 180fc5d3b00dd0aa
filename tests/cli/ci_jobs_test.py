"""action.yml, packaging/gitlab/fencepost.yml and packaging/fetch, which both run.
The jobs take a release that is made here. ACCEPT=1 copies the shared scripts into the template of GitLab."""

import functools
import http.server
import json
import os
import re
import shutil
import subprocess
import tarfile
import threading

import junit_schema
import pytest
import yaml
from ci_services import TARBALL, VERSION, GitHub, Release, clean_environment, gitlab_job, run_gitlab_job, sha256
from place import PROGRAM, ROOT, Place, source
from assertions import has, need, same

FETCH = os.path.join(ROOT, "packaging", "fetch")
GREEN = source("scenarios", "library", "leader-crash.json")
EXPECTED, RED = '{"at": "64s", "controller": "b1"}', '{"at": "64s", "controller": "b2"}'
# name: (scenarios, exit code, last line)
CHECKOUTS = {
    "green": ({"green.json": GREEN}, 0, "1 passed, 0 failed"),
    "red": ({"green.json": GREEN, "red.json": GREEN.replace(EXPECTED, RED)}, 11, "1 passed, 1 failed"),
    "mistake": ({"green.json": GREEN, "bad.json": GREEN.replace('"crash"', '"crsh"')}, 65, "1 passed, 1 failed"),
}


@functools.cache
def version_line():
    return subprocess.check_output([PROGRAM, "--version"], text=True)


@functools.cache
def published():
    """ci_docs_test.py runs the jobs with a whole release."""
    return Release(PROGRAM, is_whole=False)


def checkout(name):
    place = Place(PROGRAM)
    for file, text in CHECKOUTS[name][0].items():
        place.write("scenarios/" + file, text)
    return place


def line_of(text, words):
    return text[:text.index(words)].count("\n") + 1


def check_report(place, totals):
    """The report is valid, and its figures are those that the command prints"""
    report = place.read("junit.xml")
    same(junit_schema.errors_of(report), [])
    root = junit_schema.ElementTree.fromstring(report)
    failed = int(root.get("failures")) + int(root.get("errors"))
    same(f"{int(root.get('tests')) - failed} passed, {failed} failed", totals)


def check_copy(name):
    begin, end = f"      # packaging/{name}, word for word:\n", f"      # The end of packaging/{name}.\n"
    script = source("packaging", name).split("\n", 1)[1]
    wanted = "".join("      " + line if line.strip() else line for line in script.splitlines(keepends=True))
    text = source("packaging", "gitlab", "fencepost.yml")
    before, rest = text.split(begin)
    found, after = rest.split(end)
    if found != wanted and os.environ.get("ACCEPT") == "1":
        with open(os.path.join(ROOT, "packaging", "gitlab", "fencepost.yml"), "w", encoding="utf-8") as file:
            file.write(before + begin + wanted + end + after)
        return
    same(found, wanted)


def test_template_has_scripts():
    """The template of GitLab holds the shared scripts word for word, since GitLab includes nothing but YAML"""
    check_copy("fetch")
    check_copy("words.sh")


def test_splitting():
    """An input is split at white space outside quotes, and only its unquoted globs expand"""
    place = Place(PROGRAM)
    for name in ["a.json", "b c.json", "my files/d.json"]:
        place.write(name, "")
    script = source("packaging", "words.sh") + r"""with_words "$1" printf '%s\0' first"""
    for shell in ["sh", "bash"]:
        for text, words in [
                (" \n", []),
                (" a\tb\n\nc=d\n", ["a", "b", "c=d"]),
                ("*.json '*.json' none* [a].json", ["a.json", "b c.json", "*.json", "none*", "a.json"]),
                ("'my files'/*.json", ["my files/d.json"]),
                ("""'a  <= b' "it's" '' --x='a\nb' 'a'"b" """, ["a  <= b", "it's", "", "--x=a\nb", "ab"]),
                ("""{"a":"b"} --x={"a":1} bob's a\\b""", ['{"a":"b"}', '--x={"a":1}', "bob's", "a\\b"]),
                ('"$(echo a)" "`echo a`" $HOME ~ ; >a', ["$(echo a)", "`echo a`", "$HOME", "~", ";", ">a"])]:
            out = subprocess.check_output([shell, "-euc", script, shell, text], cwd=place.name, text=True, timeout=60)
            same((shell, out.split("\0")[1:-1]), (shell, words))


@pytest.mark.long
def test_quoted_inputs():
    """Both jobs pass quoted words on, and refuse a quote that is not closed"""
    place = Place(PROGRAM)
    place.write("my files/green.json", GREEN)
    job = gitlab_job("j: {extends: .fencepost}", "j")
    for limit, wanted, words in [("60s'", 0, "1 passed"), ("1ms'", 11, "1 failed"), ("60s", 64, "closing quote")]:
        inputs = {"scenarios": '"my files"/*.json\n', "seeds": "1:1", "arguments": f"--expect\n'writes_stopped <= {limit}"}
        variables = {f"FENCEPOST_{name.upper()}": text for name, text in {**inputs, "url": published().url}.items()}
        for code, out, err in [GitHub(place.name, "file://" + published().root).uses(inputs),
                               run_gitlab_job(job, place.name, environment=variables)]:
            has(out + err, words)
            same(code, wanted)


@pytest.mark.long
def test_quoted_audit():
    """The audit takes quoted words, and a topic's glob never names a file"""
    place = Place(PROGRAM)
    place.write("the cluster.json", '{"cluster": {"brokers": 3, "topics": {"t": {"partitions": [[1]]}}}}')
    inputs = {"scenarios": "", "audit": "'the cluster.json' --pairs 1 --repair 40s\n--format 'markdown'"}
    for accept, wanted in [("", 10), ("t*", 0), ("'t*'", 0), ("'t*", 64)]:
        code, out, _ = GitHub(place.name, "file://" + published().root).uses({**inputs, "accept": accept})
        same((accept, code, "## Kafka audit" in out), (accept, wanted, wanted != 64))
    same(GitHub(place.name, "file://" + published().root).uses({**inputs, "tolerate": "0"})[0], 0)


@pytest.mark.long
def test_gitlab_audit():
    """The template's audit fails on avoidable harm, alone and beside scenarios that pass"""
    place = checkout("green")
    job = gitlab_job("j: {extends: .fencepost}", "j")
    for minimum, scenarios, wanted in [(2, "", 0), (1, "", 10), (1, "scenarios", 10)]:
        topic = {"partitions": [[1, 2, 3]], "config": {"min.insync.replicas": minimum}}
        place.write("the cluster.json", json.dumps({"cluster": {"topics": {"t": topic}}}))
        variables = {"FENCEPOST_URL": published().url, "FENCEPOST_SCENARIOS": scenarios, "FENCEPOST_SEEDS": "1:1",
                     "FENCEPOST_AUDIT": "'the cluster.json' --pairs 1 --repair 1m"}
        code, out, _ = run_gitlab_job(job, place.name, environment=variables)
        same((minimum, code, "Survives" in out, " passed, 0 failed" in out), (minimum, wanted, True, bool(scenarios)))


def test_github():
    """The action ends as the scenarios do, marks the line of what failed, and leaves summary and report"""
    for name, (_, exit_code, totals) in CHECKOUTS.items():
        place = checkout(name)
        github = GitHub(place.name, "file://" + published().root)
        code, out, err = github.uses({})
        same((name, code, out.splitlines()[0], out.splitlines()[-1]), (name, exit_code, version_line().strip(), totals))
        same(err, "")
        check_report(place, totals)
        with open(github.summary, encoding="utf-8") as file:
            has(file.read(), f"## Fencepost: {totals}\n")
        if name == "red":
            line = line_of(place.read("scenarios/red.json"), RED)
            has(out, f"::error file=scenarios/red.json,line={line},col=5,title=red%3A expectation not met::")
        if name == "mistake":
            has(out, '"crsh" is not a fault')


def test_inputs():
    """The action runs the scenarios, seeds and arguments that it is given; none at all only bring the program"""
    place = checkout("red")
    place.write("other/one.json", GREEN)
    github = GitHub(place.name, "file://" + published().root)
    code, out, _ = github.uses({"scenarios": "other scenarios/green.json", "seeds": "3:4", "junit": "",
                                "arguments": "--never controller_elected --set min.insync.replicas=1"})
    same((code, out.splitlines()[-1], place.exists("junit.xml")), (11, "0 passed, 2 failed", False))
    has(out, "--seed 3 --set min.insync.replicas=1 --never controller_elected\n")
    github = GitHub(place.name, "file://" + published().root)
    same(github.uses({"scenarios": ""}), (0, version_line(), ""))
    same(github.step("fencepost run other/one.json --seeds 1:2", "bash", {})[0], 0)


def test_audit_after_failure():
    """The action audits the cluster after a scenario has failed, but not after the download has failed"""
    place = checkout("red")
    place.write("cluster.json", '{"cluster": {"brokers": 1, "topics": {"t": {"partitions": [[1]]}}}}')
    inputs = {"seeds": "1:1", "audit": "cluster.json --pairs 1 --repair 40s", "accept": "*"}
    code, out, _ = GitHub(place.name, "file://" + published().root).uses(inputs)
    same(code, 11)
    has(out, "1 passed, 1 failed", "## Kafka audit")
    github = GitHub(place.name, "file://" + place.path("no-release"))
    same(github.uses(inputs)[0], 69)
    same(os.path.exists(os.path.join(github.temp.name, "audit.txt")), False)


def test_release_tag():
    """The release workflow accepts only the tag under which the action looks for its download"""
    steps = yaml.safe_load(source(".github", "workflows", "release.yml"))["jobs"]["build"]["steps"]
    [command] = [step["run"] for step in steps if step.get("name") == "Compare the tag with the version"]
    for tag, code in [(f"v{VERSION}", 0), (f"v{VERSION}1", 1)]:
        same((tag, GitHub(ROOT, "").step(command, "sh", {"GITHUB_REF_NAME": tag})[0]), (tag, code))


def test_scheduled_checks():
    """The scheduled workflow has a job for each long check of .ci/run, and keeps a given seed"""
    step = yaml.safe_load(source(".github", "workflows", "long-checks.yml"))["jobs"]["plan"]["steps"][-1]
    checks = re.findall(r"^check_([\w-]+)\(\)", source(".ci", "long-checks"), re.M)
    for seed in ["", "7"]:
        place = Place(PROGRAM)
        same(GitHub(ROOT, "").step(step["run"], "bash", {"SEED": seed, "GITHUB_OUTPUT": place.path("output")})[0], 0)
        outputs = dict(line.split("=") for line in place.read("output").splitlines())
        same(json.loads(outputs["checks"]), sorted(checks))
        assert outputs["seed"] == seed if seed else int(outputs["seed"]) > 100, outputs


def test_notices():
    """The notices of a release contain the whole text of glibc's licence, and a missing notice is an error"""
    need("dpkg-query")
    notices = os.path.join(ROOT, "packaging", "notices")
    with open("/usr/share/common-licenses/LGPL-2.1", "rb") as file:
        same(subprocess.check_output([notices, "libc6-dev", "libc6"]).count(file.read()), 1)
    same(subprocess.run([notices, "not-installed", "libc6"], capture_output=True, check=False).returncode, 1)


def test_own_address():
    """A given address and checksum come before the release of the action, which a local copy does not have"""
    place = checkout("green")
    for inputs, words in [({}, "which release?"), ({"url": published().url, "sha256": "1" * 64}, "it is another file")]:
        code, out, err = GitHub(place.name, "file://" + published().root).uses(inputs, repository="")
        same((code, out), (69 if inputs else 64, ""))
        has(err, words)
    given = {"url": published().url, "sha256": "sha256:" + published().sha256.upper()}
    same(GitHub(place.name, "file:///nowhere").uses(given)[0], 0)
    code, _, err = GitHub(place.name, "file:///nowhere").uses({})
    same(code, 69)
    has(err, f"cannot download file:///nowhere/owner/fencepost/releases/download/v{VERSION}/{TARBALL}\n")


@pytest.mark.long
def test_gitlab():
    """The job of GitLab ends as the scenarios do and leaves the report that it names, in either shell"""
    for shell in ["sh", "bash"]:
        for name, (_, exit_code, totals) in CHECKOUTS.items():
            place = checkout(name)
            job = gitlab_job(f"scenarios:\n  extends: .fencepost\n  variables: {{FENCEPOST_URL: '{published().url}'}}\n",
                             "scenarios")
            code, out, err = run_gitlab_job(job, place.name, shell)
            same((name, code, out.splitlines()[-1], err), (name, exit_code, totals, ""))
            same(job["artifacts"], {"when": "always", "reports": {"junit": "junit.xml"}})
            check_report(place, totals)


def test_gitlab_variables():
    """The job of GitLab takes scenarios, seeds, arguments and a checksum from variables, wherever they are set"""
    place = checkout("red")
    job = gitlab_job("scenarios: {extends: .fencepost}", "scenarios")
    code, _, err = run_gitlab_job(job, place.name)
    same(code, 64)
    has(err, "which release?")
    variables = {"FENCEPOST_URL": published().url, "FENCEPOST_SHA256": published().sha256, "FENCEPOST_SEEDS": "3:4",
                 "FENCEPOST_SCENARIOS": "scenarios/green.json", "FENCEPOST_ARGUMENTS": "--never controller_elected"}
    code, out, _ = run_gitlab_job(job, place.name, environment=variables)
    same(code, 11)
    has(out, "--seed 3 --never controller_elected\n0 passed, 1 failed\n")
    code, out, err = run_gitlab_job(job, place.name, environment={**variables, "FENCEPOST_SHA256": "1" * 64})
    same((code, out), (69, ""))
    has(err, f"has the SHA-256 {published().sha256}, not {'1' * 64}: it is another file")


def fetch(place, url, digits="", environment=None, shell="sh"):
    return subprocess.run([shell, FETCH, url, digits, place.path("program")], capture_output=True, text=True, check=False,
                          env={**clean_environment(), **(environment or {})}, cwd=place.name, timeout=60)


def archive(place, name, files):
    """A tarball with these texts, beside which SHA256SUMS names it"""
    with tarfile.open(place.path(name), "w:gz") as tarball:
        for member, text in files.items():
            os.chmod(place.path(place.write("member", text)), 0o755)
            tarball.add(place.path("member"), member)
    os.remove(place.path("member"))
    place.write("SHA256SUMS", f"{sha256(place.path(name))} *{name}\n")
    return "file://" + place.path(name)


def test_refusals():
    """What is wrong with an address, a checksum or an archive is said, and nothing is left behind"""
    place = Place(PROGRAM)
    place.write("page.tar.gz", "<html>Please sign in</html>")
    page = "file://" + place.path("page.tar.gz")
    empty = archive(place, "empty.tar.gz", {"readme": "nothing"})
    broken = archive(place, "broken.tar.gz", {"x/bin/fencepost": "#!/bin/sh\nexit 3\n"})
    before = sorted(os.listdir(place.name))
    for url, digits, code, words in [
            ("", "", 64, "which release?"),
            ("fencepost.tar.gz", "", 64, '"fencepost.tar.gz" is no address'),
            ("ftp://x/fencepost.tar.gz", "", 64, "is no address"),
            (published().url, "4ab123", 64, '"4ab123" is no SHA-256'),
            (published().url, "g" * 64, 64, "is no SHA-256"),
            (published().url, published().sha256 + "\n" + published().sha256, 64, "is no SHA-256"),
            (published().url + ".gone", "", 69, "cannot download " + published().url + ".gone"),
            (published().url, "0" * 64, 69, f"has the SHA-256 {published().sha256}, not 0000"),
            (page, "", 69, f"the SHA256SUMS beside {page} does not name it"),
            (page, sha256(place.path("page.tar.gz")), 69, f"{page} is no archive (tar.gz)"),
            (empty, sha256(place.path("empty.tar.gz")), 69, f"{empty} holds no bin/fencepost"),
            (broken, "", 69, f"{broken} holds a program that does not run here")]:
        result = fetch(place, url, digits)
        same((url, result.returncode, result.stdout), (url, code, ""))
        has(result.stderr, "fencepost: ")
        has(result.stderr, words)
        same(sorted(os.listdir(place.name)), before)
    os.remove(place.path("SHA256SUMS"))
    has(fetch(place, broken).stderr, f"no SHA256SUMS beside {broken}; give its SHA-256 yourself")


def test_other_machine():
    """A machine of another kind is told so before anything is downloaded"""
    place = Place(PROGRAM)
    os.chmod(place.path(place.write("bin/uname", "#!/bin/sh\n[ $1 = -s ] && echo Darwin || echo arm64\n")), 0o755)
    result = fetch(place, "file:///nowhere/" + TARBALL, environment={"PATH": place.path("bin") + ":" + os.environ["PATH"]})
    same((result.returncode, result.stdout), (69, ""))
    same(result.stderr, f"fencepost: {TARBALL} is for another machine: this one is arm64-darwin\n")


def test_folder():
    """An earlier program is replaced, a folder with something else stays as it is"""
    place = Place(PROGRAM)
    url = archive(place, "one.tar.gz", {"fencepost-1/bin/fencepost": "#!/bin/sh\necho one\n", "fencepost-1/share/x": ""})
    same(fetch(place, url).stdout, "one\n")
    same(sorted(os.listdir(place.path("program"))), ["bin", "share"])
    same(fetch(place, published().url).stdout, version_line())
    same(place.exists("program/share/fencepost/scenarios/library"), True)
    # A failure leaves the earlier one in its place.
    same(fetch(place, url, "0" * 64).returncode, 69)
    program = place.path("program", "bin", "fencepost")
    same(subprocess.run([program, "--version"], capture_output=True, text=True, check=True).stdout, version_line())
    shutil.rmtree(place.path("program"))
    place.write("program/precious", "")
    result = fetch(place, url)
    same((result.returncode, os.listdir(place.path("program"))), (64, ["precious"]))
    has(result.stderr, "is no folder to unpack into")


class Handler(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):  # its base prints each request
        pass


def check_download(client):
    need(client)
    handler = functools.partial(Handler, directory=os.path.dirname(published().path))
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    base = f"http://127.0.0.1:{server.server_port}/"
    tools = ["cp", "cut", "dirname", "grep", "gzip", "mkdir", "mktemp", "mv", "rm", "sh", "sha256sum", "tar", "tr", "uname"]
    try:
        place = Place(PROGRAM)
        os.makedirs(place.path("tools"))
        for tool in [*tools, client]:
            os.symlink(shutil.which(tool), place.path("tools", tool))
        path = {"PATH": place.path("tools")}
        good = fetch(place, base + TARBALL + "?download=1", environment=path)
        same((client, good.returncode, good.stdout), (client, 0, version_line()))
        bad = fetch(place, base + "none.tar.gz", environment=path)
        same((client, bad.returncode), (client, 69))
        has(bad.stderr, f"fencepost: cannot download {base}none.tar.gz\n")
        os.remove(place.path("tools", client))
        has(fetch(place, base + TARBALL, environment=path).stderr, "needs curl or wget")
    finally:
        server.shutdown()
        server.server_close()


def test_curl():
    """curl downloads from a server, and a missing file is an error"""
    check_download("curl")


def test_wget():
    """wget downloads from a server, and a missing file is an error"""
    check_download("wget")


def test_words_stay_words():
    """What stands in an input is an argument, never a command"""
    place = checkout("green")
    hostile = "scenarios $(touch${IFS}made) `touch${IFS}made`;touch${IFS}made"
    for name in ["scenarios", "arguments"]:
        same(GitHub(place.name, "file://" + published().root).uses({name: hostile})[0] != 0, True)
    variables = {"FENCEPOST_URL": published().url, "FENCEPOST_SCENARIOS": hostile, "FENCEPOST_ARGUMENTS": hostile}
    same(run_gitlab_job(gitlab_job("j: {extends: .fencepost}", "j"), place.name, environment=variables)[0] != 0, True)
    same([name for name in os.listdir(place.name) if "made" in name], [])


def test_shellcheck():
    """shellcheck finds nothing in packaging/fetch"""
    need("shellcheck")
    result = subprocess.run(["shellcheck", FETCH], capture_output=True, text=True, check=False)
    same((result.returncode, result.stdout), (0, ""))
