"""An audit's verdict rests on its input, and on nothing else.

FENCEPOST_CLUSTERS=FIRST:LAST chooses the seeds. Each seed draws one cluster in each format."""

import functools
import os
import random
import re
import shlex
import subprocess
from pathlib import Path

import pytest

from assertions import has, same
from audited import audit, write_topics
from drawn_deployments import FORMATS, HEALTHY, SECRET, drawn_files
from place import Place

pytestmark = pytest.mark.slow

FIRST, LAST = map(int, os.environ.get("FENCEPOST_CLUSTERS", "1:3").split(":"))
DRAWN = [(form, seed) for seed in range(FIRST, LAST + 1) for form in FORMATS]
GATE = ["--tolerate", "1", "--repair", "1m", "--pairs", "4", "--kafka-version", "3.9"]
FAILURES = ["", "Error while executing topic command : timed out\n", "bash: kubectl: command not found\n"]
FAILURES += ["the input device is not a TTY\n", "status: 503\n", "{}\n", "# failed\n"]
STEMS = ["README", "changes", "notes", ".topics", "meta", "alerts", "log4j", "Makefile", "docs/old", ".cache/export"]
ENDINGS = ["", ".txt", ".md", ".png", ".java", ".sh", ".log", ".bak", "~", ".properties", ".yaml", ".json", ".gz"]
UNRELATED = {
    "README.md": "Topic: x\tPartitionCount: 1\tReplicationFactor: 1\n\nkafka-topics.sh --create --topic x\n",
    "docs/history.md": "We once had min.insync.replicas=1 and acks=0 in Kafka.\n",
    "docs/outage.md": "The topic looked like this:\nTopic: x\tPartitionCount: 1\nWe have fixed it.\n",
    "rest/proxy.properties": "zookeeper.connect=zk:2181\nlisteners=http://0.0.0.0:8082\n",
    "alerts.yaml": "groups:\n- name: kafka\n  rules:\n  - expr: kafka_underminisr > 0\n    labels: {min_isr: low}\n",
    "grafana/kafka.json": '{"panels": [{"title": "Kafka replication.factor: 1"}]}\n',
    "grafana/compose.yaml": "services:\n  grafana: {image: grafana/grafana}\n",
}


def files_of(case):
    return drawn_files(case[0], random.Random(str(case)))


def place_with(files, folder="ours"):
    place = Place()
    for name, text in files.items():
        Path(place.path(place.write(f"{folder}/{name}", ""))).write_bytes(text.encode())
    return place


def gist(result):
    findings = [(one["title"], one["fix"], one["commands"]) for one in result["findings"] + result["advice"]]
    return result["exit"], result["verdict"], result["not_understood"], findings


@functools.cache
def audited(case):
    place = place_with(files_of(case))
    return place, audit(place, "--from", "ours", *GATE)


def failing_cases():
    cases = [case for case in DRAWN if audited(case)[1]["exit"] == 10]
    assert cases
    return cases


def check_no_pass(place, what, given=("ours",)):
    assert place.run("audit", "--from", *given, *GATE).returncode in (10, 12, 65), what


def damage(path, dice):
    data = path.read_bytes()
    cut = data[: dice.randrange(len(data))]
    path.unlink()
    content = dice.choice([*(text.encode() for text in FAILURES), dice.randbytes(300), cut + b"\n}{ Killed\n", None])
    if content is None:
        path.symlink_to("nowhere")
    else:
        path.write_bytes(content)
    return content


def test_damage():
    """A malformed, empty or unreadable file never turns a failed gate into a pass"""
    for case in failing_cases():
        dice, files = random.Random(str(case)), files_of(case)
        for name in [*files] * 3:
            place = place_with(files)
            content = damage(Path(place.path("ours", name)), dice)
            check_no_pass(place, (case, name, content), dice.choice([["ours"], [f"ours/{one}" for one in files]]))


def test_renaming():
    """No name hides the export on which alone a failed gate rests"""
    for case in DRAWN:
        dice = random.Random(str(case))
        place = place_with(drawn_files(case[0], dice, HEALTHY))
        same((case, audit(place, "--from", "ours", *GATE)["exit"]), (case, 0))
        for _ in range(4):
            name = write_topics(place, "ours/" + dice.choice(STEMS) + dice.choice(ENDINGS), {"weak": ("", ["1"])})
            check_no_pass(place, (case, name))
            Path(place.path(name)).unlink()


def test_second_cluster():
    """A healthy cluster beside a failing one never makes the gate pass, and each printed command audits one of them"""
    for case in failing_cases():
        dice = random.Random(str(case))
        for form in FORMATS:
            prefix = dice.choice(["a-", "z-", "staging/", "../", "../staging/"])
            other = {prefix + name: text for name, text in drawn_files(form, dice, HEALTHY).items()}
            place = place_with(files_of(case) | other, "ours/prod")
            ended = place.run("audit", "--from", "ours", *GATE)
            same((case, prefix, ended.returncode), (case, prefix, 65))
            commands = [shlex.split(line)[1:] for line in ended.err.splitlines() if line.startswith("  ")]
            same((case, form, prefix, len(commands)), (case, form, prefix, 2))
            assert any(place.run(*command).returncode == 10 for command in commands), ended.err


def test_understood_command():
    """The printed command leaves out what was not understood"""
    for case in DRAWN:
        place = place_with({**files_of(case), "notes.txt": "To do\n"})
        result = audit(place, "--from", "ours", *GATE)
        again = place.run(*shlex.split(result["understood_command"])[1:])
        same((case, result["exit"] in (10, 12), again.returncode), (case, True, audited(case)[1]["exit"]))
        same(sorted(result["files"]), sorted(f"ours/{name}" for name in files_of(case)))


def test_through_new():
    """The scenario that `new` saves has the same verdict and the same commands"""
    for case in DRAWN:
        place = place_with(files_of(case))
        same(place.run("new", "cluster", "--from", "ours").returncode, 0)
        same((case, gist(audit(place, "cluster.json", *GATE))), (case, gist(audited(case)[1])))


def test_open_release():
    """The saved scenario keeps the release open too"""
    place = place_with({})
    write_topics(place, "ours/export.txt", {"t": ("", ["1,2,3"])}, "\tElr: ")
    place.run("new", "cluster", "--from", "ours")
    direct, saved = (audit(place, *given, *GATE[:-2]) for given in (["--from", "ours"], ["cluster.json"]))
    same((gist(saved), saved["assumptions"], saved["runs"]), (gist(direct), direct["assumptions"], direct["runs"]))


def test_unrelated_files():
    """Prose, monitoring and a deeper folder change nothing"""
    for case in DRAWN:
        place = place_with({**files_of(case), **UNRELATED}, "ours/deep/kafka")
        same((case, gist(audit(place, "--from", "ours", *GATE))), (case, gist(audited(case)[1])))


def causes(findings):
    return {(topic, re.sub(r"^Assumed: .*?\. ", "", one["cause"])[:25]) for one in findings for topic in one["topics"]}


def test_patch():
    """A finding names its lines, and the printed command removes it"""
    removed = 0
    for case in DRAWN:
        place, result = audited(case)
        findings = result["findings"] + result["advice"]
        for source in (source for one in findings for source in one["sources"] if source["is_set"]):
            has(place.read(source["file"]).splitlines()[source["line"] - 1], source["key"].split(".")[-1])
        for one in findings:
            if re.search("only one replica|unclean election", one["cause"]):
                assert one["sources"], (case, one["title"])
                assert one["patched"] or result["manual_steps"] or "real" in one["topics"], (case, one["title"])
        if result["patch_command"]:
            assert not re.search(f"^ |{SECRET}", place.read("cluster-audit/fix.patch"), re.M)
            subprocess.run(["sh", "-c", result["patch_command"]], cwd=place.name, check=True, capture_output=True)
            after = audit(place, "--from", "ours", *GATE)
            left, patched = (
                causes(after["findings"] + after["advice"]),
                causes(one for one in findings if one["patched"]),
            )
            same((case, patched & left), (case, set()))
            removed += len(patched)
    assert removed > 0


def slips_in(text):
    """Puts the secret's line after each line of its block, with one mistake."""
    lines = text.splitlines()
    at = next(i for i, line in enumerate(lines) if SECRET in line)
    secret = lines.pop(at)
    unseparated = [re.sub(" ?[=:] ?", other, secret, count=1) for other in ("", " ", ":", "=", "=\n", ":\n")]
    for i, line in enumerate(lines[:14]):
        joined = [line + glue + secret.strip() for glue in ("", " ", "\\\n")]
        moved = [f"{line}\n{one}" for one in [" " + secret, secret[1:], secret.replace("-", " ", 1), *unseparated]]
        quoted = [f"{one}\n{secret}" for one in (line[:-1], re.sub("([=:] ?)", '\\1"', line, count=1))]
        for slip in joined + moved + quoted:
            yield "\n".join([*lines[:i], slip, *lines[i + 1 :]]) + "\n"
    yield "\n".join([secret.strip(), *lines])


def test_secrets():
    """No slip around a password lets it into any output or saved file"""
    for case in DRAWN:
        name, text = next(iter(files_of(case).items()))
        for slip in dict.fromkeys(slips_in(text)):
            place = place_with({name: slip})
            calls = [("new", "saved", "--story", "rolling-restart", "--kafka-version", "3.9", "--from"), ("audit",)]
            shown = [ended.out + ended.err for call in calls for ended in [place.run(*call, f"ours/{name}")]]
            shown += [place.read("saved.json")] if place.exists("saved.json") else []
            assert SECRET not in " ".join(shown).lower(), (slip, re.findall(f"(?i).*{SECRET}.*", " ".join(shown)))


def with_markers(name, text, dice):
    """Puts the marker into hosts, comments, commands and the values of unused keys."""
    text = re.sub(r"zk:2181|@k", lambda found: found[0].replace("k", f"k{SECRET}"), text)
    text = text.replace("Configs:", f"Configs: our.owner={SECRET}")
    text = re.sub(r"(--replication-factor \d)", f"\\1 && curl -u admin:{SECRET} sink", text)
    text = text.replace("ssl.key.password", "our.plugin").replace("SSL_KEY_PASSWORD", "OUR_PLUGIN")
    if name.endswith(".yaml"):
        text = text.replace("{min.insync", f"{{our.owner: {SECRET}, min.insync")
        return "".join(line + dice.choice(["\n", f" # {SECRET}\n"]) for line in text.splitlines())
    return text


def check_no_marker(place, *calls):
    inputs = set(Path(place.name).rglob("*"))
    shown = [ended.out + ended.err for call in calls for ended in [place.run(*call)]]
    shown += [path.read_text() for path in set(Path(place.name).rglob("*")) - inputs if path.is_file()]
    same(re.findall(f"(?i).*{SECRET}.*", "\n".join(shown)), [])


def test_markers():
    """A marker in any unused value appears in no output and in no saved file"""
    for case in DRAWN:
        dice = random.Random(str(case))
        place = place_with({name: with_markers(name, text, dice) for name, text in files_of(case).items()})
        given = ["--from", "ours"]
        check_no_marker(place, ["audit", *given, *GATE, "-v"], ["new", "saved", *given], ["run", *given, "-v"])
        assert place.exists("saved.json"), case


def test_foreign_files():
    """No command quotes a file of another program, or a value that it could not parse"""
    texts = ['{"name": "x",\n"url": "%s"}', '{"url": %s}', "{'url': '%s'}", '{"seed": "%s"}', '["%s"]', '"%s"']
    texts += ['{"cluster": "%s"}', '{"cluster": {"user": "%s"}}', '{"url": "%s",}', "url: %s", "acks=%s"]
    keys = ["min.insync.replicas", "process.roles", "replica.selector.class", "inter.broker.protocol.version"]
    texts += [f"broker.id=1\n{key}=1 # %s" for key in keys]
    commands = ["audit", "validate", "conform", "merge", "lab check", "run leader-crash --invariants", "run --from"]
    for text in texts:
        place = place_with({"sink.json": text % SECRET, "b.properties": "broker.id=2\n"})
        calls = [[*command.split(), "ours/sink.json"] for command in commands]
        check_no_marker(place, *calls, ["run", "--from", "ours"])
