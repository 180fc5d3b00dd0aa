#!/usr/bin/env python3
"""Fails on what the house style forbids and a compiler lets pass: files and functions that are too long,
sources that no meson.build lists, functions that a header places in the wrong file, containers and words that
make a run depend on more than its plan, leftovers. With --self-test: plants each offence in a copy and fails
unless it is found."""

import functools
import os
import re
import shutil
import sys
import tempfile

MAX_FILE_LINES = 500
MAX_FUNCTION_LINES = 70
MAX_COLUMNS = 130

CODE = (".h", ".cpp")
SCRIPTS = (".py", ".sh", ".build")
TEXT = CODE + SCRIPTS + (".md", ".txt", ".yml", ".json", ".html", ".css", ".js", ".jsx")
SCRIPT_NAMES = {"fencepost", "fetch", "run", "install-packages", "set-up-build", "set-up-python", "ccache", "lint"}
SKIP = re.compile(r"^(\.git|build[^/]*|\.cache|subprojects)(/|$)|(^|/)(__pycache__|node_modules)(/|$)"
                  r"|^tests/released/[^/]+/collected/"
                  r"|^(reports/page|playground)/dist(/|$)"  # built
                  r"|^tests/(recordings|zookeeper)/.*\.(json|txt)$")

# Written in two halves, so that this file does not find itself.
LEFTOVERS = re.compile(r"\b(" + "|".join(a + b for a, b in [("TO", "DO"), ("FIX", "ME"), ("XX", "X"), ("HA", "CK")]) +
                       r")\b")
MACHINE_PATHS = re.compile(r"/(?<![\w.]/)(" + "|".join(["wo" + "rk", "ho" + "me", "ro" + "ot", "tm" + "p"]) + r")/")

SIMULATING = ("model/", "sim/", "tools/audit/search/", "tools/rehearse/compare/", "kafka/recording/")

# The one file in which copies share memory, without anybody seeing it.
SHARED_VALUE = "model/base/shared.h"

# What makes a run depend on more than its plan.
UNSTABLE = [
    (re.compile(r"\bunordered_\w+"), "iterates in an order of its own"),
    (re.compile(r"\bstd::hash\b"), "differs between standard libraries"),
    (re.compile(r"\bshared_ptr\b|\bmake_shared\b"), "hides who owns a value; model/base/shared.h is a value"),
    (re.compile(r"\bthread_local\b"), "is a global"),
    (re.compile(r"\b(std::)?(rand|srand|getenv|time|clock)\s*\(\s*(NULL|nullptr|0)?\s*\)|\bgetenv\s*\("),
     "reads the environment"),
    (re.compile(r"\bstd::(shuffle|mt19937\w*|random_device|uniform_\w+)"), "differs between standard libraries"),
]
FLOATS = re.compile(r"\b(float|double)\b")
# How people save texts is known in one place: what is read elsewhere is read without it.
READS = re.compile(r"\b(std::)?(ifstream|istreambuf_iterator|getline|fread|fgetc|fgets|getc|getchar|scanf|fscanf)\b")
READER = "scenarios/json/text_file.cpp"
# Only rules/ knows versions; a literal or a look-up elsewhere would be a hidden decision.
VERSION_LITERAL = re.compile(r'"\d+\.\d+(\.\d+)?"')
VERSION_LOOKUP = re.compile(r"\bfind_profile\s*\(|\bprofiles\s*\(\s*\)")


def blank(text):
    return "\n".join(" " * len(line) for line in text.split("\n"))


RAW_STRING = re.compile(r'R"([^()\\\s]{0,16})\(.*?\)\1"', re.S)
TOKEN = re.compile(r'//[^\n]*|/\*.*?\*/|"(?:\\.|[^"\\\n])*"|\'(?:\\.|[^\'\\\n])+\'', re.S)


@functools.lru_cache(maxsize=2)
def strip(code, keep_strings=False):
    """Comments and literals become blanks; lines stay where they are."""
    code = re.sub(r"(?<=\d)'(?=\d)", " ", code)  # 15'000
    if not keep_strings:
        code = RAW_STRING.sub(lambda m: blank(m.group(0)), code)
    return TOKEN.sub(lambda m: m.group(0) if keep_strings and m.group(0)[0] == '"' else blank(m.group(0)), code)


SCOPE = re.compile(r"\b(namespace|struct|class|enum|union|extern)\b")


def functions(code):
    """(first line, last line) of every function body, found by counting braces."""
    code = re.sub(r"(?m)^[ \t]*#(?:.*\\\n)*.*$", lambda m: blank(m.group(0)), strip(code))
    scopes = []  # of each open brace: "scope", "function" or "other"
    line = 1
    for header, c in re.findall(r"([^{};]*)([{};]|\Z)", code):
        line += header.count("\n")
        if c == "{":
            inside = any(s[0] != "scope" for s in scopes)
            if inside:
                kind = "other"
            elif SCOPE.search(header.split("(")[0]) and not re.search(r"\)\s*(const|noexcept|override)*\s*$", header):
                kind = "scope"
            elif "(" in header and "=" not in header.split("(")[0].replace("operator=", "").replace("==", ""):
                kind = "function"
            else:
                kind = "other"
            scopes.append((kind, line - header.lstrip().count("\n")))
        elif c == "}":
            if scopes:
                kind, first = scopes.pop()
                if kind == "function":
                    yield first, line


def files(root):
    for where, folders, names in os.walk(root):
        relative = os.path.relpath(where, root)
        relative = "" if relative == "." else relative + "/"
        folders[:] = sorted(f for f in folders if not SKIP.search(relative + f))
        for name in sorted(names):
            path = relative + name
            if not SKIP.search(path) and (name.endswith(TEXT) or name in SCRIPT_NAMES):
                yield path


def read(root, path):
    with open(os.path.join(root, path), encoding="utf-8", newline="") as file:
        return file.read()


def lines_of(path, text):
    name = os.path.basename(path)
    is_code = path.endswith(CODE + SCRIPTS) or name in SCRIPT_NAMES
    lines = text.split("\n")
    if text and not text.endswith("\n"):
        yield len(lines), "the last line has no end"
    if "\r" in text:
        yield 1, "carriage returns"
    if is_code and len(lines) - 1 > MAX_FILE_LINES:
        yield MAX_FILE_LINES + 1, f"{len(lines) - 1} lines; at most {MAX_FILE_LINES}"
    present = [row for row in [(LEFTOVERS, "a leftover"), (MACHINE_PATHS, "a path of one machine")] if row[0].search(text)]
    for number, line in enumerate(lines, 1):
        if is_code and len(line) > MAX_COLUMNS:
            yield number, f"{len(line)} columns; at most {MAX_COLUMNS}"
        if "\t" in line and not re.fullmatch(r"examples/cluster/\w+\.txt", path):  # the output of Kafka's tools
            yield number, "a tab"
        if line != line.rstrip():
            yield number, "blanks at the end of the line"
        for pattern, what in present:
            match = pattern.search(line)
            if match and not (pattern is MACHINE_PATHS and line.startswith("#!")):
                yield number, f"{what}: {match.group(0)}"


def number_of(text, index):
    return text.count("\n", 0, index) + 1


def code_of(root, path, text):
    bare = strip(text)
    if path.endswith(".h"):
        # Compilers warn of it in a header that they compile as a file of its own.
        if "#pragma once" not in text and "/precompiled/" not in path:
            yield 1, "no #pragma once"
        for match in re.finditer(r"(?m)^using\s+namespace\b", bare):
            yield number_of(bare, match.start()), "using namespace in a header"
    else:
        own = path[:-4] + ".h"
        first = re.search(r'#\s*include\s*[<"]([^>"]+)[>"]', text)
        if os.path.exists(os.path.join(root, own)) and (first is None or first.group(1) != own):
            yield number_of(text, first.start()) if first else 1, f'the first include is not "{own}"'
    for first_line, last_line in functions(text):
        if last_line - first_line + 1 > MAX_FUNCTION_LINES:
            yield first_line, f"a function of {last_line - first_line + 1} lines; at most {MAX_FUNCTION_LINES}"
    if path.startswith(SIMULATING) and path != SHARED_VALUE:
        for pattern, why in UNSTABLE:
            for match in pattern.finditer(bare):
                yield number_of(bare, match.start()), f"{match.group(0).strip()} {why}"
    if not path.startswith("tests/") and path != READER:
        for match in READS.finditer(bare):
            yield number_of(bare, match.start()), f"{match.group(0)}: only {READER} reads files"
    if path.startswith(("model/", "sim/kernel/")):
        for match in FLOATS.finditer(bare):
            yield number_of(bare, match.start()), f"{match.group(0)}: decisions are made of integers"
    # The conditions of sim/run/fidelity name the releases that the model does not tell apart, and change no event.
    if path.startswith(SIMULATING) and not path.startswith(("model/rules", "sim/run/fidelity")):
        quoted = strip(text, keep_strings=True)
        for pattern in [VERSION_LITERAL, VERSION_LOOKUP]:
            for match in pattern.finditer(quoted):
                if path != "sim/kernel/plan.h":  # where the default version stands
                    yield number_of(quoted, match.start()), f"{match.group(0)}: only model/rules knows versions"


def listed(root, paths):
    """Every source is in a meson.build, and the lists are sorted."""
    builds = {p: read(root, p) for p in paths if os.path.basename(p) == "meson.build"}
    for path in paths:
        if path.endswith(".cpp"):
            folder = os.path.dirname(path)
            while folder and folder + "/meson.build" not in builds:
                folder = os.path.dirname(folder)
            name = os.path.relpath(path, folder or ".")
            build = builds.get(folder + "/meson.build", "")
            is_area = folder == "tests" and name.endswith("_test.cpp")
            area = os.path.basename(name)[:-len("_test.cpp")] if is_area else name
            if f"'{name}'" not in build and f"'{area}'" not in build:
                yield path, 1, f"not listed in {folder}/meson.build"
            elif "with_rules" in build and '#include "model/rules/rules.h"' in read(root, path):
                if f"'{name}'" not in "".join(re.findall(r"with_(?:rules|nodes) = files\([^)]*", build)):
                    yield path, 1, f"includes model/rules/rules.h, but is not among with_rules in {folder}/meson.build"
    for path, text in builds.items():
        for match in re.finditer(r"(?:files\(|\w+ = \[|'\w+': \[)\n((?:\s*'[^'\n]+',\n)+)\s*[)\]]", text):
            names = re.findall(r"'([^']+)'", match.group(1))
            if names != sorted(names):
                yield path, number_of(text, match.start()), "the list is not sorted"


SECTION = re.compile(r"// --- (\S+\.cpp)?")
DECLARED = re.compile(r"(?!inline |using |struct |template)[\w:][\w:<>,*& ]*[ *&](\w+)\(")


def misplaced(root, paths):
    """Below `// --- x.cpp ---` a header declares what x.cpp defines."""
    for path in paths:
        if not path.endswith(".h"):
            continue
        source, text = None, None
        for number, line in enumerate(read(root, path).split("\n"), 1):
            if section := SECTION.match(line):
                source = section.group(1) and os.path.join(os.path.dirname(path), section.group(1))
                text = read(root, source) if source in paths else ""
            elif source and not line.endswith("{") and (declared := DECLARED.match(line)):
                if not re.search(rf"(?m)^(?! )[\w:<>,*& \[\]]+[ *&]{declared.group(1)}\(", text):
                    yield path, number, f"{declared.group(1)} is not in {source}"


@functools.cache  # the self-test looks at the same files thirty times
def problems_in(root, path, text):
    found = [(path, n, what) for n, what in lines_of(path, text)]
    return found + [(path, n, what) for n, what in (code_of(root, path, text) if path.endswith(CODE) else ())]


def check(root):
    paths = list(files(root))
    problems = list(listed(root, paths)) + list(misplaced(root, set(paths)))
    for path in paths:
        problems += problems_in(root, path, read(root, path))
    return problems, len(paths)


def long_function(lines):
    return "namespace a {\nint f(int x) {\n" + "  x += 1;\n" * (lines - 3) + "  return x;\n}\n}  // namespace a\n"


PLANTED = [
    ("model/planted.cpp", "int a;\n" * 501, "501 lines"),
    ("model/planted.cpp", long_function(71), "a function of 71 lines"),
    ("model/planted.cpp", "struct A {\n  void f() const {\n" + "    ++a;\n" * 80 + "  }\n};\n", "a function of 82 lines"),
    ("model/planted.cpp", "int a = " + "1 + " * 40 + "1;\n", "columns"),
    ("model/planted.cpp", "int a;\n", "not listed"),
    ("model/planted.cpp", "std::unordered_map<int, int> m;\n", "order of its own"),
    ("sim/kernel/planted.cpp", "auto h = std::hash<int>{}(1);\n", "std::hash"),
    ("sim/run/planted.cpp", "std::shared_ptr<int> p;\n", "shared_ptr"),
    ("sim/kernel/planted.cpp", "double d = 0;\n", "integers"),
    ("sim/kernel/planted.cpp", 'auto e = getenv("SEED");\n', "environment"),
    ("model/planted.cpp", 'bool b = version == "2.6";\n', "knows versions"),
    ("sim/run/planted.cpp", "auto p = find_profile(version);\n", "knows versions"),
    ("cli/planted.cpp", "std::ifstream file(path);\n", "reads files"),
    ("scenarios/planted.cpp", "int c = std::fgetc(file);\n", "reads files"),
    ("model/planted.h", "int a;\n", "no #pragma once"),
    ("model/data/planted.h",
     "#pragma once\n// --- log.cpp ---\nvoid append(int a);\nint planted(int a);\n", "planted is not in"),
    ("reports/planted.h", "#pragma once\nusing namespace std;\n", "using namespace"),
    ("model/planted.cpp", "int a;  // TO" + "DO: later\n", "a leftover"),
    ("tests/planted.py", "a = 1  # FIX" + "ME\n", "a leftover"),
    ("planted.md", "See /ho" + "me/me/notes.\n", "a path of one machine"),
    ("model/planted.cpp", "\tint a;\n", "a tab"),
    ("planted.md", "words \n", "blanks at the end"),
    ("planted.md", "words", "the last line has no end"),
    ("planted/meson.build", "x = files(\n  'b.cpp',\n  'a.cpp',\n)\n", "not sorted"),
]
FINE = [
    ("model/planted.h", "#pragma once\n// std::unordered_map is not for us; double neither.\n"),
    ("reports/planted.h", '#pragma once\ninline const char* s = "{{{{";\n'),
    ("model/rules/planted.h", '#pragma once\ninline bool b(const char* v) { return v == "2.6"; }\n'),
    ("tests/planted.h", "#pragma once\ninline int f() {\n  using namespace model;\n  return 1;\n}\n"),
    ("reports/planted.h", "#pragma once\n" + long_function(70)),
    ("model/precompiled/planted.h", "int a;\n"),
    ("model/data/planted.h",
     "#pragma once\n// --- log.cpp ---\nvoid append(int a);\n// --- others ---\nint planted(int a);\n"),
    ("model/planted.h", "#pragma once\ninline int table[] = {\n" + "  1,\n" * 100 + "};\n"),
    ("model/planted.h", "#pragma once\nstruct S {\n" + "  int f();\n" * 100 + "};\n"),
]


def self_test(root):
    failures = []
    with tempfile.TemporaryDirectory() as copy:
        for path in files(root):
            os.makedirs(os.path.dirname(os.path.join(copy, path)), exist_ok=True)
            shutil.copy(os.path.join(root, path), os.path.join(copy, path))
        before = set(check(copy)[0])
        for path, text, expected in PLANTED + [(p, t, None) for p, t in FINE]:
            full = os.path.join(copy, path)
            os.makedirs(os.path.dirname(full), exist_ok=True)
            with open(full, "w", encoding="utf-8") as file:
                file.write(text)
            found = [what for where, _, what in set(check(copy)[0]) - before if where == path]
            if expected is None and found:
                failures.append(f"{path}: refused: {found}")
            if expected is not None and not any(expected in what for what in found):
                failures.append(f"{path}: {expected!r} not found, only {found}")
            os.remove(full)
    for failure in failures:
        print(failure)
    print(f"{len(PLANTED)} planted offences and {len(FINE)} good files: {len(failures)} judged wrongly")
    return 1 if failures else 0


def main():
    root = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
    if sys.argv[1:] == ["--self-test"]:
        return self_test(root)
    if sys.argv[1:]:
        print("usage: check_sources.py [--self-test]", file=sys.stderr)
        return 64
    problems, count = check(root)
    for path, number, what in sorted(problems):
        print(f"{path}:{number}: {what}")
    print(f"{count} files: {len(problems)} problems")
    return 1 if problems or count == 0 else 0


if __name__ == "__main__":
    sys.exit(main())
