"""Every input has an effect, or is refused."""

import re

import pytest

from asking import ask, ask_json
from assertions import has, same
from place import Place, commands_in

PLACE = Place()
QUESTION = "--rate 2/s --fault 'restart b1 at 5s' --expect 'records_lost == 0'"


@pytest.mark.parametrize("step", [7, pytest.param(1, marks=pytest.mark.long)])
def test_empty_values(step):
    """Each declared option of each command refuses an empty value, and names itself"""
    script = PLACE.run("completion", "fish").out
    options = re.findall(r"subcommand_from (\w+)' -l ([\w-]+)(?: -s \w)?( -r)?", script)
    options = [row for row in options if row[1] not in ("help", "junit", "summary")]
    assert len(options) > 500, len(options)
    for number, (command, name, takes_value) in enumerate(options[::step]):
        forms = [[f"--{name}=", "word"], [f"--{name}", ""], [f"--{name}", " \t"], [f"--{name}= "]]
        words = forms[number % len(forms) if takes_value else 0]
        ended = PLACE.run(command, *words)
        same((command, words, ended.returncode), (command, words, 64))
        has(ended.err, f"--{name} has an empty value")


def test_empty_reports():
    """An empty name of an additional report changes no test, so a script with an unset variable keeps working"""
    same(ask(PLACE, f"test {QUESTION} --summary '' --junit ''"), ask(PLACE, f"test {QUESTION}"))
    has(ask(PLACE, f"test --junit= {QUESTION}", 64), "--junit has an empty value")


def test_empty_arguments():
    """No command takes an empty argument, but the user's own command does"""
    for command in commands_in(PLACE.run("--help").out):
        has(ask(PLACE, f"{command} ''", 64), "an argument is empty")
    has(ask(PLACE, "test '' --fault 'crash b1'", 64), "an argument is empty")
    has(ask(PLACE, "test --on-kafka --rate 2/s --classpath .:", 64), '--classpath: "" does not exist')
    assert "empty" not in PLACE.run("serve", "--", "true", "").err


def test_schema_file():
    """A glob may include the schema that `new` has written, but the schema alone is no test"""
    PLACE.write("ours/.keep", "")
    ask(PLACE, "new ours/a --rate 2/s --until 2s")
    for command in ("test", "run", "validate", "twice"):
        same(ask(PLACE, f"{command} ours/a.json ours/fencepost.schema.json"), ask(PLACE, f"{command} ours/a.json"))
        ask(PLACE, f"{command} ours/fencepost.schema.json", 65)
    PLACE.write("other/fencepost.schema.json", '{"cluster": 1}')
    ask(PLACE, "test ours/a.json other/fencepost.schema.json", 65)


def broker_file(plug_in_keys):
    keys = "".join(f"ldap.key{i}.name=a\n" for i in range(plug_in_keys))
    return f"broker.id=1\nzookeeper.connect=zk:2181\n{keys}"


@pytest.mark.long
def test_many_warnings():
    """The number of a plug-in's keys changes neither a test nor an audit"""
    answers = set()
    for count in (0, 7, 300):
        PLACE.write("vendor/server.properties", broker_file(count))
        ask(PLACE, f"test --from vendor {QUESTION}")
        audit = ask_json(PLACE, "audit --from vendor --kafka-version 3.9 --jobs 1")
        answers.add((audit["verdict"], *audit["not_understood"]))
    same(len(answers), 1)


def test_warning_behind_many():
    """A warning that prevents a pass counts behind any number of harmless ones"""
    for count in (0, 300):
        name = PLACE.write("late.properties", broker_file(count) + "process.roles=broker\n")
        has(ask(PLACE, f"test --from {name} {QUESTION}", 12), "Not understood: late.properties: a migration")


def test_fine_rate():
    """A rate may have more than three decimals"""
    result = ask_json(PLACE, "run --rate 0.0625/s --until 160s --partitions 1")
    assert 9 <= result["producers"][0]["acknowledged"] <= 11, result["producers"]
