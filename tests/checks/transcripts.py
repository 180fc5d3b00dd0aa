"""Compares the transcripts of the manual with what the program prints, for manual_test.py.

A block of the kind `console` is a transcript. A line that begins with "$ " is a shell command, which a backslash can
continue, and the lines below it are its output. They must appear in this order among the lines of standard output and
standard error. "..." stands for any text, or alone in its line for omitted lines. A command must exit with 0, or with
the code of a verdict. "$ echo $?" shows that code.

The commands of a page run in one shell, in a new folder that has a copy of examples/ and scenarios/. A code block after
the comment <!-- file: NAME --> is saved under that name first.

A block needs Kafka or a real client if it has --on-kafka, `rehearse`, `serve` or `mvn`, or if it follows the comment
<!-- slow -->. Such blocks run only in tests/real_kafka/manual_test.py, so no other block may depend on them.
"""

import os
import re
import shlex
import shutil
import subprocess
import tempfile
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]

BLOCK = re.compile(r"^(?:<!-- (?P<note>file: \S+|slow) -->\n+)?```(?P<kind>\w*)\n(?P<text>.*?)^```$", re.M | re.S)
COMMAND = re.compile(r"^\$ (?P<command>(?:.*\\\n)*.*)\n(?P<output>(?:(?!\$ ).*\n)*)", re.M)
SLOW = re.compile(r"--on-kafka|fencepost (rehearse|serve)\b|\bmvn\b")
VERDICTS = {0, 10, 11, 12, 14}
END = "\x1e"  # follows each command's output, before its exit code


@dataclass(frozen=True)
class Command:
    line: int  # in the page
    text: str
    shown: list[str]


def words_in(page: str) -> int:
    """Counts prose and commands, but no output."""
    return len(re.sub(r"^(\$ (?:.*\\\n)*.*\n)(?:(?!\$ |```).*\n)*", r"\1", page, flags=re.M).split())


def commands_in(page: str, has_slow: bool) -> Iterator[Command]:
    for block in BLOCK.finditer(page):
        first, note = page.count("\n", 0, block.start("text")) + 1, block["note"] or ""
        if note.startswith("file: "):
            name = shlex.quote(note.removeprefix("file: "))
            yield Command(first, f'mkdir -p "$(dirname {name})" && printf %s {shlex.quote(block["text"])} > {name}', [])
        elif block["kind"] == "console":
            found = list(COMMAND.finditer(block["text"]))
            if has_slow or not (note or any(SLOW.search(each["command"]) for each in found)):
                for each in found:
                    line = first + block["text"].count("\n", 0, each.start())
                    yield Command(line, each["command"], each["output"].splitlines())


def first_missing(shown: list[str], printed: str) -> str | None:
    remaining = iter(printed.expandtabs(4).splitlines())
    for line in (each.rstrip() for each in shown if each.strip() not in ("", "...")):
        pattern = re.compile(".*".join(map(re.escape, line.split("..."))))
        if not any(pattern.fullmatch(each.rstrip()) for each in remaining):  # consumes the output, so the order counts
            return line
    return None


def outputs_of(commands: list[Command], program: Path) -> list[tuple[str, int]]:
    """The program prints the name by which it was called, so the folder has both `fencepost` and `./fencepost`."""
    keep_code = f'code=$?; printf "{END}%d{END}" $code; (exit $code)'
    script = "".join(f"{{ {each.text}\n}} 2>&1 </dev/null; {keep_code}\n" for each in commands)
    with tempfile.TemporaryDirectory() as temporary:
        folder, programs = Path(temporary, "work"), Path(temporary, "bin")
        for name in ("examples", "scenarios"):
            shutil.copytree(ROOT / name, folder / name, ignore=shutil.ignore_patterns("*.cpp", "*.h", "target"))
        programs.mkdir()
        for link in (folder / "fencepost", programs / "fencepost"):
            link.symlink_to(program)
        environment = {key: value for key, value in os.environ.items() if key != "COLUMNS"}
        environment["PATH"] = f"{programs}{os.pathsep}{environment['PATH']}"
        done = subprocess.run(["bash", "-c", script], cwd=folder, env=environment, stdout=subprocess.PIPE, check=False)
    parts = done.stdout.decode(errors="replace").split(END)
    return [(printed, int(code)) for printed, code in zip(parts[::2], parts[1::2], strict=False)]


def problems_of(page: str, program: Path, has_slow: bool) -> Iterator[str]:
    commands = list(commands_in(page, has_slow))
    outputs = outputs_of(commands, program)
    for command, (printed, code) in zip(commands, outputs, strict=False):
        if (missing := first_missing(command.shown, printed)) is not None:
            yield f"line {command.line}: the command does not print this line here:\n{missing}\nIt prints:\n{printed}"
        elif code not in VERDICTS and not (code == 1 and SLOW.search(command.text) and command.shown):  # as mvn fails
            yield f"line {command.line}: the command exits with {code}:\n{printed}"
    if len(outputs) < len(commands):
        yield f"line {commands[len(outputs)].line}: the shell has ended"


def check_page(page: str, program: Path, has_slow: bool) -> None:
    problems = list(problems_of((ROOT / page).read_text(encoding="utf-8"), program, has_slow))
    assert not problems, "\n".join(problems)


def pages_with_commands(has_slow: bool) -> list[str]:
    paths = [ROOT / "README.md", *sorted((ROOT / "docs").rglob("*.md"))]
    return [str(path.relative_to(ROOT)) for path in paths if any(commands_in(path.read_text("utf-8"), has_slow))]
