"""One-line changes of C++ sources, made mechanically: a comparison is turned, a part of a condition left out, a
condition always or never met, a statement dropped, a number off by one.

Text, assertions (ENSURE), facts that are told, and the bounds of loops stay as they are: they decide nothing.
The sources have to be laid out by clang-format, which tells `a < b` from `Vec<A>` by its spaces.
"""

import re
from bisect import bisect_right
from collections.abc import Iterator
from dataclasses import dataclass

TURNED = {"<": "<=", "<=": "<", ">": ">=", ">=": ">", "==": "!=", "!=": "=="}
COMPARISON = re.compile(r"(?<= )(<=|>=|<|>|==|!=)(?=\s)")
LOGIC = re.compile(r"(?<= )(&&|\|\|)(?=\s)")
# What an operand of && and || cannot go beyond, at its own depth of brackets.
EDGE = re.compile(r"(?<= )(&&|\|\||\?|:|=)(?=\s)|[,;]|\breturn\b")
NUMBER = re.compile(r"(?<![\w.'])(\d[\d']*)(?![\w.'])")
IF = re.compile(r"\bif \(")
UNTOUCHED = re.compile(r"\b(ENSURE|static_assert|tell|for) ?\(")
TEXT = re.compile(
    r'//[^\n]*|/\*.*?\*/|^#[^\n]*|"(?:\\.|[^"\\\n])*"|(?<![0-9a-fA-F])\'(?:\\.|[^\'\\\n])+\'', re.S | re.M
)
STATEMENT = re.compile(r"^( {2,})(\S[^\0]*;)$")
HEAD = re.compile(r"\(| [-+|&]?= |;|\+\+|--")
BLANK = "\0"  # stands where nothing may be changed
OPENING, CLOSING = "([{", ")]}"


@dataclass(frozen=True, order=True)
class Change:
    """Of the characters from `start` to `end` of a file, which stand on one line."""

    line: int
    start: int
    end: int
    text: str
    before: str  # the line, without its indentation
    after: str

    def apply(self, source: str) -> str:
        return source[: self.start] + self.text + source[self.end :]


def closing(code: str, opening: int) -> int:
    """Where the bracket at `opening` is closed."""
    depth = 0
    for at in range(opening, len(code)):
        if code[at] in OPENING:
            depth += 1
        elif code[at] in CLOSING:
            depth -= 1
            if depth == 0:
                return at
    raise ValueError("a bracket stays open")


def masked(source: str) -> str:
    """The source with everything blanked that is to stay as it is; each character keeps its place."""

    def blank(part: str) -> str:
        return "".join("\n" if each == "\n" else BLANK for each in part)

    code = TEXT.sub(lambda match: blank(match[0]) if match[0][0] in "\"'" else re.sub(r"[^\n]", " ", match[0]), source)
    for match in UNTOUCHED.finditer(code):
        end = closing(code, match.end() - 1)
        code = code[: match.start()] + blank(code[match.start() : end + 1]) + code[end + 1 :]
    return code


def operand(code: str, operator: re.Match[str], left: bool) -> tuple[int, int]:
    """The text on one side of && or ||, without the spaces around it."""
    depth = 0
    if left:
        at = operator.start() - 1
        edges = {match.end(): match for match in EDGE.finditer(code, max(0, at - 2000), at)}
        while at > 0 and not (depth == 0 and (code[at - 1] in OPENING or at in edges)):
            depth += (code[at - 1] in CLOSING) - (code[at - 1] in OPENING)
            at -= 1
        begin, end = at, operator.start()
    else:
        at = operator.end()
        edges = {match.start(): match for match in EDGE.finditer(code, at, at + 2000)}
        while at < len(code) and not (depth == 0 and (code[at] in CLOSING or at in edges)):
            depth += (code[at] in OPENING) - (code[at] in CLOSING)
            at += 1
        begin, end = operator.end(), at
    part = code[begin:end]
    return begin + len(part) - len(part.lstrip()), end - len(part) + len(part.rstrip())


def conditions(code: str) -> Iterator[tuple[int, int, str]]:
    """Parts of conditions left out, and whole ones that are always or never met."""
    for operator in LOGIC.finditer(code):
        first, second = operand(code, operator, True), operand(code, operator, False)
        yield first[0], second[0], ""
        yield first[1], second[1], ""
        neutral = "true" if operator[0] == "&&" else "false"
        for begin, end in (first, second):  # where the other one stands on another line
            if "\n" in code[first[0] : second[1]]:
                yield begin, end, neutral
    for match in IF.finditer(code):
        end = closing(code, match.end() - 1)
        begin = match.end()
        if ";" in code[begin:end]:
            begin = code.rindex(";", begin, end) + 2
        if " = " in code[begin:end]:
            continue
        if re.match(r" *\0+;", code[end + 1 : end + 400]):
            continue  # only whether something is told
        yield begin, end, "true"
        yield begin, end, "false"


def statements(code: str) -> Iterator[tuple[int, int, str]]:
    """Statements of one line that are no declarations and return no value."""
    at = 0
    before = ""  # the last line with code
    for line in code.split("\n"):
        match = STATEMENT.match(line)
        if match and before[-1:] in ("{", "}", ";", ":", ")") and " " not in HEAD.split(match[2])[0]:
            yield at + len(match[1]), at + len(line), ";"
        if line.strip():
            before = line.rstrip()
        at += len(line) + 1


def numbers(code: str) -> Iterator[tuple[int, int, str]]:
    for match in NUMBER.finditer(code):
        is_argument_of_template = re.search(r"<[\w:, ]*$", code[max(0, match.start() - 60) : match.start()])
        if not is_argument_of_template:
            yield match.start(), match.end(), str(int(match[0].replace("'", "")) + 1)


def changes(source: str) -> list[Change]:
    """All of them, in the order of the lines. Some do not compile."""
    code = masked(source)
    found = [(match.start(), match.end(), TURNED[match[0]]) for match in COMPARISON.finditer(code)]
    found += [*conditions(code), *statements(code), *numbers(code)]
    starts = [0, *(match.end() for match in re.finditer("\n", source))]
    made = {}
    for start, end, text in found:
        if start >= end or "\n" in source[start:end] or BLANK in code[start:end] or source[start:end] == text:
            continue
        line = bisect_right(starts, start)
        begin, stop = starts[line - 1], source.find("\n", end)
        after = source[begin:start] + text + source[end:stop]
        made[line, after] = Change(line, start, end, text, source[begin:stop].strip(), after.strip())
    return sorted(made.values())
