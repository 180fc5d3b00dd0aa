"""Only sim/verdict chooses among the exit codes 0 and 10 to 14."""

import re
from pathlib import Path

import pytest
from check_sources import strip

from place import ROOT

LAYERS = ("model", "sim", "scenarios", "reports", "playground", "kafka", "tools", "cli")
COMMANDS_WITH_VERDICT = ("audit", "conform", "find", "merge", "rehearse", "run", "serve", "test", "twice")

COMPARED = r"(?<![=!<>]= )(?<![<>] )"
OFFENCES = {
    "makes a pass without checks": re.compile(rf"{COMPARED}(?<!sim::)\b(sim::)?Verdict::passed\b"),
    "makes an exit code without checks": re.compile(r"exit_code\(\s*(sim::)?Verdict::|<(sim::)?Verdict>\("),
    "names the number of a verdict": re.compile(r"(exit\w*|CommandResult)\b[^;{},]*?(?<![\w.])1[0-4](?![\w.,])"),
}
RETURNED_NUMBER = re.compile(r"(\breturn|[?:]) 1[0-4]( :|;)")


def offences_in(path, code):
    found = [what for what, pattern in OFFENCES.items() if pattern.search(strip(code))]
    if path.startswith("cli/") and RETURNED_NUMBER.search(strip(code)):
        found.append("returns the number of a verdict")
    return found


def test_other_folders_choose_no_verdict():
    paths = [path for layer in LAYERS for kind in ("*.cpp", "*.h") for path in Path(ROOT, layer).rglob(kind)]
    sources = {
        path.relative_to(ROOT).as_posix(): path.read_text() for path in paths if "node_modules" not in path.parts
    }
    offenders = {path for path, code in sources.items() if offences_in(path, code)}
    assert "sim/verdict/check.cpp" in offenders
    assert [path for path in offenders if not path.startswith("sim/verdict/")] == []


@pytest.mark.parametrize("name", COMMANDS_WITH_VERDICT)
def test_command_returns_checks_or_an_error(name):
    assert f"\nCommandResult {name}_command(" in Path(ROOT, f"cli/commands/cmd_{name}.cpp").read_text()


@pytest.mark.parametrize(
    "code",
    [
        "return sim::Verdict::passed;",
        "run.verdict = is_known ? Verdict::passed : worst;",
        "return exit_code(sim::Verdict::not_met);",
        "return static_cast<sim::Verdict>(0);",
        "exit = is_stale ? 12 : kUsage;",
        "if (has_loss) return 11;",
    ],
)
def test_planted_offence_is_found(code):
    assert offences_in("cli/planted.cpp", code)


def test_comparison_is_no_offence():
    assert not offences_in("cli/planted.cpp", "return a == sim::Verdict::passed || b > Verdict::passed;")
