"""Holds the files that lint_test.py plants. In each text, OLD names an old file that has the mistake."""

from dataclasses import dataclass


@dataclass(frozen=True)
class Sample:
    tool: str
    path: str  # {} is replaced by a name
    clean: str
    mistake: tuple[str, str]  # this replacement in the clean text plants the mistake
    finding: str  # a part of the tool's message
    uses_old: str = ""  # a clean file that imports or includes the old file

    @property
    def faulty(self) -> str:
        return self.clean.replace(*self.mistake)


HEADER = """\
#pragma once
inline double half(int count) { return count / 2.0; }
"""
DOCTEST = """\
#include <doctest/doctest.h>

#include <compare>

#include "model/base/value.h"

struct Pair {
  int first = 0;
  int second = 0;
  FIELDS(first, second);
  auto operator<=>(const Pair&) const = default;
};

TEST_CASE("halves") {
  const Pair pair;
  const double half = pair.first / 2.0;
  SUBCASE("of zero") { CHECK(half == 0); }
  REQUIRE(pair <= Pair{});
}
"""
PYTHON = """\
#!/usr/bin/env python3
def double(count: int) -> int:
    return count * 2
"""
SHELL = """\
#!/bin/sh
cat "$1"
"""
COMPONENT = """\
import { useState } from 'preact/hooks';

export function Counter({ start }: { start: number }) {
  const [count, setCount] = useState(start);
  return <button onClick={() => setCount(count + 1)}>{count}</button>;
}
"""
SCRIPT = """\
/** @param {number} count */
export function double(count) {
  return count * 2;
}
"""
JAVA = '''\
import java.util.List;

/** Uses records, patterns, switch expressions and text blocks. */
final class Names {
  int calls;

  record Group(List<String> members) {}

  String describe(Object value) {
    calls++;
    if (value instanceof Group group) return group.members().get(0);
    String text = switch (calls) {
      case 1 -> "first";
      default -> """
          later
          """;
    };
    return text.equals("first") ? text : text.strip();
  }
}
'''
JAVA_MISTAKES = {
    "AvoidStarImport": ("util.List", "util.*"),
    "FileLength": ("  int calls;", "  int calls;" + "\n" * 500),
    "Indentation": ("  int calls", "    int calls"),
    "LineLength": ("calls++;", "calls++; // " + "x" * 120),
    "MethodLength": ("calls++;", "calls++;" + "\n" * 70),
    "MethodName": ("describe", "Describe"),
    "MissingJavadocType": ("/**", "/*"),
    "NeedBraces": (") return", ")\n      return"),
    "OneStatementPerLine": ("calls++;", "calls++; calls++;"),
    "StringLiteralEquality": ('.equals("first")', ' == "first"'),
    "UnusedImports": ("List<String>", "Members"),
}
# The first file compiles only inside java.base, and each other file needs the file before it.
JAVA_ROOTS = {
    "kafka/jvm/runtime/fencepost/time/Clock.java": (
        "package fencepost.time;\npublic class Clock { jdk.internal.misc.VM machine; java.util.List<String> names; }\n"
    ),
    "kafka/jvm/launcher/Launcher.java": (
        "class Launcher extends fencepost.time.Clock {\n"
        "  org.objectweb.asm.ClassVisitor visitor = new org.objectweb.asm.tree.ClassNode();\n"
        "  java.util.List<String> names;\n"
        "}\n"
    ),
    "tests/jvm/LauncherTest.java": "class LauncherTest extends Launcher { java.util.List<String> names; }\n",
}
USES_COMPONENT = "import { Counter } from './OLD';\n\nexport const counter = <Counter start={1} />;\n"
USES_SCRIPT = "import { double } from './OLD';\n\nexport const four = double(2);\n"
USES_PYTHON = "from old import double\n\nprint(double(2))\n"
DIVISION = "bugprone-integer-division"

SAMPLES = (
    Sample("clang-format", "model/{}.h", HEADER, (" / ", "/"), "clang-format-violations"),
    Sample("clang-tidy", "model/{}.h", HEADER, ("2.0", "2"), DIVISION, '#include "OLD"\n'),
    Sample("clang-tidy", "tests/{}_test.cpp", DOCTEST, ("2.0", "2"), DIVISION),
    Sample("ruff", "tools/{}.py", PYTHON, ("count: int", "count"), "ANN001"),
    Sample("ruff", "tools/{}-script", PYTHON, ("count * 2", "amount * 2"), "F821"),
    Sample("ruff", "tools/{}_test.py", "def test_sum(count):\n    assert count\n", ("t count", "t amount"), "F821"),
    Sample("ruff", "tools/{}.py", PYTHON, (" * ", "*"), "count*2"),
    Sample("mypy", "tools/{}.py", PYTHON, ("count: int", "count"), "no-untyped-def", USES_PYTHON),
    Sample("mypy", "tools/{}-script", PYTHON, ("count * 2", "str(count)"), "return-value"),
    Sample("shellcheck", "tools/{}.sh", SHELL, ('"$1"', "$1"), "SC2086", "#!/bin/sh\n. tools/OLD\n"),
    Sample("shellcheck", "tools/{}-script", SHELL, ('"$1"', "$1"), "SC2086"),
    Sample("eslint", "reports/page/src/{}.tsx", COMPONENT, ("number", "any"), "no-explicit-any", USES_COMPONENT),
    Sample("eslint", "tools/{}.mjs", SCRIPT, ("count * 2", "count * amount"), "no-undef"),
    Sample("stylelint", "tools/{}.css", "p {\n  color: red;\n}\n", ("color", "colour"), "property-no-unknown"),
    Sample("tsc", "reports/page/src/{}.tsx", COMPONENT, ("count + 1", "'1'"), "TS2345", USES_COMPONENT),
    Sample("tsc", "tools/{}.mjs", SCRIPT, ("{number} ", ""), "TS7006", USES_SCRIPT),
    *(
        Sample("checkstyle", f"tools/{{}}/{check}/Names.java", JAVA, mistake, f"[{check}]")
        for check, mistake in JAVA_MISTAKES.items()
    ),
)
