#!/usr/bin/env python3
"""Prints the manual page, which is made of the program's help: `manual.py [EMULATOR] PROGRAM`."""

import os
import re
import subprocess
import sys

# Every other heading of the top-level help is a group of commands.
NOT_COMMANDS = ["", "Options:", "Exit codes:", "First steps:"]

FILES = """.SH FILES
.TP
.I share/fencepost/scenarios/library
scenarios that come with the program; a command finds them by their bare names
.TP
.I share/fencepost/scenarios/lessons
the lessons of
.B fencepost lab
.TP
.I share/fencepost/scenarios/scenario.schema.json
the schema of a scenario, for editors
.TP
.I share/fencepost/tests/recordings
what real clusters did, for
.B fencepost conform
.PP
The program looks for them in the working directory, then in its own folder and those above it.
"""


def help_of(program: list[str], *words: str) -> list[str]:
    """The lines of a command's help."""
    environment = {**os.environ, "LC_ALL": "C.UTF-8", "COLUMNS": "100"}
    return subprocess.check_output([*program, *words, "--help"], encoding="utf-8", env=environment).splitlines()


def escaped(text: str) -> str:
    """As troff prints it: a dash is one that can be copied, a point at the beginning is no request."""
    text = text.replace("\\", "\\e").replace("-", "\\-")
    return "\\&" + text if text.startswith((".", "'")) else text


def sections(lines: list[str]) -> dict[str, list[str]]:
    """The lines below each heading ("Options:"); "" has what stands before the first one."""
    found: dict[str, list[str]] = {"": []}
    heading = ""
    for line in lines:
        if re.fullmatch(r"[A-Z][A-Za-z ]*:", line):
            heading = line
            found[heading] = []
        elif heading and not line:
            heading = "" if found[heading] else heading
        else:
            found[heading].append(line)
    return found


def table(lines: list[str]) -> list[str]:
    """Options, arguments or commands: what it is, then what it does."""
    page = []
    for line in lines:
        what, _, about = line.strip().partition("  ")
        page += [".TP", f".B {escaped(what)}", escaped(about.strip())]
    return page


def examples(lines: list[str]) -> list[str]:
    """Lines that are typed, as they are."""
    return [".PP", ".nf", *[escaped(line.strip()) for line in lines], ".fi"]


def about_command(program: list[str], name: str) -> list[str]:
    """The part of one command."""
    said = sections(help_of(program, name))
    first, usage, *prose = [line for line in said.pop("") if line]
    page = [f".SS fencepost {name}", escaped(first[0].upper() + first[1:] + "."), ".PP"]
    page += [f".B {escaped(usage.removeprefix('Usage: '))}", ".PP"]
    page += [escaped(line) for line in prose]
    for heading, lines in said.items():
        page += examples(lines) if heading.startswith("Example") else table(lines)
    return page


def page_of(program: list[str]) -> str:
    """The whole page."""
    said = sections(help_of(program))
    about = [line for line in said[""] if line and not line.startswith("Usage:")]
    names = [line.split()[0] for heading in said if heading not in NOT_COMMANDS for line in said[heading]]
    page = ['.TH FENCEPOST 1 "" "fencepost" "User Commands"']
    page += [".SH NAME", "fencepost \\- simulate a Kafka cluster and its failures, deterministically"]
    page += [".SH SYNOPSIS", ".B fencepost", ".I COMMAND", "[\\fIOPTIONS\\fR]", "[\\fIFILE\\fR...]"]
    page += [".SH DESCRIPTION", *[escaped(line) for line in about]]
    page += [".SH OPTIONS", *table(said["Options:"])]
    page += [".SH COMMANDS"]
    for name in names:
        page += about_command(program, name)
    page += [".SH EXIT STATUS"]
    for line in said["Exit codes:"]:
        code, name, meaning = re.split(r"\s{2,}", line.strip())
        page += [".TP", f".B {code}", escaped(f"{name}: {meaning}")]
    page += [FILES.rstrip()]
    page += [".SH EXAMPLES", *examples([re.split(r"\s{2,}", line.strip())[0] for line in said["First steps:"]])]
    return "\n".join(page) + "\n"


if __name__ == "__main__":
    sys.stdout.buffer.write(page_of([*sys.argv[1:-1], os.path.abspath(sys.argv[-1])]).encode())
