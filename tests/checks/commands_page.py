#!/usr/bin/env python3
"""Checks that docs/reference/commands.md matches the program's help: `commands_page.py PROGRAM`.

The page's written part is commands.md.in. In that template, a line `@METHOD` stands for the text that a method of
Parts returns. ACCEPT=1 rewrites the page.
"""

import os
import re
import subprocess
import sys
import textwrap
from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PAGE = ROOT / "docs/reference/commands.md"
TEMPLATE = Path(__file__).with_name("commands.md.in")

# Every other heading of the top-level help is a group of commands.
NOT_COMMANDS = ("Options", "Exit codes", "First steps")
NAME_WIDTH = 30  # the column at which the help begins the meaning of an option
HEADING = re.compile(r"([A-Z][A-Za-z ]*):")
# The help has no markup, so these parts of its sentences are set as code.
CODE = re.compile(
    r"""`[^`]+`
      | (?<!\w)'[^'`]+'(?!\w) | "[^"`]+"                      # a quotation
      | (?<![\w-])--?[a-z](?:[\w=-]*\w)?(?:[ ][A-Z]{3,}\b)?   # an option, and its placeholder
      | [^\s(]*[_*<>{}\[\]\\$][^\s,;:)]*(?<!\.)               # a word that Markdown would change
    """,
    re.VERBOSE,
)
MANUAL_PAGE = re.compile(r"\bdocs/([\w/.-]+\.md)")

SCENARIO_OPTIONS = "Scenario options"
NEEDS_NO_ROW = {("FILE", "a scenario"), ("FILE ...", "scenarios")}  # the page's introduction explains them

Row = tuple[str, ...]


@dataclass(frozen=True)
class Help:
    """The parts of a command's help."""

    usage: str
    sections: dict[str, list[str]]  # the lines below each heading, such as "Options"
    paragraphs: list[str]

    def rows(self, heading: str) -> list[Row]:
        """Splits a table into cells. A long first cell is followed by only one space, or by a new line."""
        lines = re.sub(r"\n {3,}", "  ", "\n".join(self.sections.get(heading, []))).splitlines()
        lines = [line if "  " in line.strip() else f"{line[:NAME_WIDTH]} {line[NAME_WIDTH:]}" for line in lines]
        return [tuple(re.split(r"\s{2,}", line.strip())) for line in lines]

    def options(self) -> list[Row]:
        """Returns the options of all headings, without --help."""
        rows = [row for heading in self.sections if heading.lower().endswith("options") for row in self.rows(heading)]
        return [row for row in rows if name_of(row) != "--help"]


def name_of(option: Row) -> str:
    """Returns the long name, such as "--jobs" for the row of "-j,--jobs N"."""
    return option[0].split()[0].split(",")[-1]


def listed(words: Sequence[str]) -> str:
    return " and ".join(filter(None, [", ".join(words[:-1]), words[-1]]))


def help_of(program: str, *command: str) -> Help:
    environment = {**os.environ, "LC_ALL": "C.UTF-8", "COLUMNS": "100"}
    text = subprocess.check_output([program, *command, "--help"], encoding="utf-8", env=environment, timeout=60)
    rest = text.partition("Usage: ")[2]
    usage, *blocks = re.split(r"\n{2,}", rest.strip())
    sections, paragraphs = {}, []
    for block in blocks:
        first, *lines = block.splitlines()
        if heading := HEADING.fullmatch(first):
            sections[heading[1]] = lines
        else:
            paragraphs.append(block)
    return Help(usage, sections, paragraphs)


def marked_up(text: str) -> str:
    text = CODE.sub(lambda found: "`" + found[0].strip('`"') + "`", text)
    return MANUAL_PAGE.sub(lambda found: f"[{found[0]}](../{found[1]})", text)


def table(header: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    head, *body = ("| " + " | ".join(row) + " |" for row in (header, *rows))
    return "\n".join([head, "|---" * len(header) + "|", *body])


def option_table(kind: str, rows: Iterable[Row]) -> str:
    def choices(names: str) -> str:
        # GitHub and Python-Markdown escape a bar in a table's code differently, so the page has none.
        return " / ".join(f"`{part}`" for part in names.replace(",-", ", -").split("|"))

    return table((kind, "meaning"), [(choices(names), marked_up(about).replace("|", ", ")) for names, about in rows])


def paragraph(text: str) -> str:
    """Keeps the layout of a paragraph with indented lines, and wraps any other paragraph again."""
    if re.search(r"^ ", text, re.MULTILINE):
        return f"```text\n{text}\n```"
    return textwrap.fill(marked_up(text.replace("\n", " ")), 120, break_long_words=False, break_on_hyphens=False)


class Parts:
    """Builds the generated parts of the page."""

    def __init__(self, program: str) -> None:
        self.top = help_of(program)
        self.groups = {name: self.top.rows(name) for name in self.top.sections if name not in NOT_COMMANDS}
        self.helps = {name: help_of(program, name) for rows in self.groups.values() for name, _ in rows}
        self.of_scenarios = self.helps["run"].rows(SCENARIO_OPTIONS)
        # Commands can give one name different meanings. Only its most common meaning is shared.
        counts = Counter(row for said in self.helps.values() for row in said.options() if row not in self.of_scenarios)
        usual = {name_of(row): row for row, count in reversed(counts.most_common()) if count > 1}
        self.shared = [row for row in counts if row in usual.values()]

    def overview(self) -> str:
        rows = [
            (f"[`{name}`](#{name})", marked_up(purpose), group.lower())
            for group, commands in self.groups.items()
            for name, purpose in commands
        ]
        return table(("command", "purpose", "group"), rows)

    def exit_codes(self) -> str:
        return table(("exit code", "name", "meaning"), self.top.rows("Exit codes"))

    def scenario_options(self) -> str:
        return option_table("option", self.of_scenarios)

    def shared_options(self) -> str:
        return option_table("option", self.shared)

    def commands(self) -> str:
        return "\n\n".join(part for name, said in self.helps.items() for part in self._command(name, said))

    def _command(self, name: str, said: Help) -> list[str]:
        parts = [f"## {name}", f"Usage: `{said.usage}`", *map(paragraph, said.paragraphs)]
        if arguments := [row for row in said.rows("Positionals") if row not in NEEDS_NO_ROW]:
            parts.append(option_table("argument", arguments))
        if own := [row for row in said.options() if row not in self.shared and row not in self.of_scenarios]:
            parts.append(option_table("option", own))
        if sentences := self._shared_by(name, said):
            parts.append(textwrap.fill(" ".join(sentences), 120, break_long_words=False, break_on_hyphens=False))
        return parts

    def _shared_by(self, name: str, said: Help) -> list[str]:
        """Returns the sentences that name the command's options whose rows are in the shared tables."""
        sentences = []
        if SCENARIO_OPTIONS in said.sections:
            names = set(map(name_of, said.options()))
            lacking = [f"`{name_of(row)}`" for row in self.of_scenarios if name_of(row) not in names]
            exceptions = f", except {listed(lacking)}" if lacking else ""
            sentences.append(f"`{name}` takes the [scenario options](#scenario-options){exceptions}.")
        if shared := [f"`{name_of(row)}`" for row in said.options() if row in self.shared]:
            subject = "It also" if sentences else f"`{name}`"
            noun = "shared options" if len(shared) > 1 else "shared option"
            sentences.append(f"{subject} takes the [{noun}](#other-shared-options) {listed(shared)}.")
        return sentences


def main() -> int:
    parts = Parts(os.path.abspath(sys.argv[1]))
    text = re.sub(r"(?m)^@(\w+)$", lambda line: getattr(parts, line[1])(), TEMPLATE.read_text(encoding="utf-8"))
    if os.environ.get("ACCEPT") == "1":
        PAGE.write_text(text, encoding="utf-8")
    elif not PAGE.exists() or PAGE.read_text(encoding="utf-8") != text:
        print(f"{PAGE.relative_to(ROOT)} does not match the program's help; ACCEPT=1 rewrites it")
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
