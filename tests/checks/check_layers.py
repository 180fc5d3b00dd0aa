#!/usr/bin/env python3
"""Fails on an include that points against the direction of the folders, or at a library or a standard
header that its folder may not use. With --self-test: plants such includes in a copy of the sources and
fails unless each is found."""

import os
import re
import shutil
import sys
import tempfile

# What the files of a folder may include beside their own, from the bottom up. The longest prefix of a path decides where
# it belongs; a file of its own is above its folder. `...` stands for all that was named before.
ROOMS = {
    "model": [],
    "sim/kernel": ["model"],
    "sim/verdict": ["model", "sim/kernel"],
    "sim/run": ["model", "sim/kernel", "sim/verdict"],
    "sim/replay": ["model", "sim/kernel", "sim/run"],
    "sim/search": ["model", "sim/kernel", "sim/verdict", "sim/run"],
    "sim/why": ["model", "sim/kernel", "sim/run", "sim/search"],

    "scenarios/json": ["model"],
    "scenarios/on_kafka": ["model", "sim/kernel"],  # only headers, so that the reports need not link the scenarios
    "scenarios/plan": ["model", "sim/kernel", "scenarios/json", "scenarios/on_kafka"],
    "scenarios/lab": ["model", "sim/kernel", "sim/why", "scenarios/json", "scenarios/plan"],
    "scenarios": ["model", "sim/kernel", "scenarios/json", "scenarios/plan", "scenarios/lab"],
    "scenarios/recording": ["model", "sim/replay", "scenarios/json", "scenarios/plan", "scenarios/on_kafka"],
    "scenarios/write": ["model", "sim/kernel", "sim/run", "sim/search", "scenarios/json", "scenarios/plan", "scenarios"],
    "scenarios/precompiled": ["sim/run"],

    "reports/text": ["model", "sim/kernel"],
    "reports/state": ["model", "sim/kernel", "reports/text"],
    "reports/story": ["model", "sim/kernel", "sim/run", "sim/why", "reports/text"],
    "reports/fidelity": ["model", "sim/kernel", "sim/run", "reports/text"],
    "reports/run": ["model", "sim/kernel", "sim/run", "sim/why", "reports/text", "reports/story", "reports/fidelity",
                    "scenarios/on_kafka", "sim/verdict"],
    "reports/scene": ["model", "sim/kernel", "sim/run", "sim/why", "reports/text", "reports/state", "reports/story",
                      "reports/run"],
    "reports/test": ["sim/kernel", "sim/verdict", "sim/run", "reports/text", "reports/run", "scenarios/on_kafka"],
    "reports/export": ["model", "sim/kernel", "sim/run", "sim/why", "reports/text", "reports/story"],
    "reports/why": ["model", "sim/kernel", "sim/run", "sim/why", "reports/text", "reports/state", "reports/story",
                    "reports/run", "reports/export"],
    "reports/conform": ["model", "sim/replay", "reports/text"],
    "reports/lesson": ["model", "sim/kernel", "sim/why", "reports/text", "reports/story", "reports/run"],
    "reports/describe": ["model", "sim/kernel", "sim/run", "reports/text", "reports/fidelity", "reports/run",
                         "scenarios/on_kafka"],
    "reports/page": ["model", "sim/kernel", "sim/run", "sim/why", "reports/text", "reports/state", "reports/story",
                     "reports/run", "reports/scene", "reports/export", "reports/why"],
    "reports/search": ["sim/search", "reports/text"],
    "reports/precompiled": ["sim/run"],

    "tools/remedies": ["model", "sim/kernel", "sim/run", "scenarios/json", "scenarios/plan", "scenarios/write",
                       "reports/text", "reports/story", "reports/run"],

    "playground": ["model", "sim/kernel", "sim/run", "sim/why", "scenarios/json", "scenarios/plan", "scenarios/lab", "scenarios",
                   "scenarios/write", "reports/text", "reports/run", "reports/lesson", "reports/page", "tools/remedies"],
    "playground/file": ["reports/text", "reports/page", "playground"],
    "playground/wasm": ["playground"],

    "kafka/script": ["sim/kernel", "sim/run", "sim/replay", "scenarios/json", "scenarios/plan", "scenarios/write",
                     "scenarios",
                     "scenarios/on_kafka"],
    "kafka/recording": ["model", "sim/kernel", "sim/run", "sim/replay"],
    "kafka/history": ["sim/kernel", "sim/run", "scenarios/json"],
    "kafka/verdict": ["model", "sim/kernel", "sim/run", "sim/replay", "scenarios/json", "kafka/script",
                      "kafka/recording", "kafka/history", "scenarios/on_kafka", "scenarios/plan"],
    "kafka/search": ["model", "sim/kernel", "sim/search", "scenarios/json", "scenarios/plan", "scenarios/write",
                     "kafka/script", "kafka/verdict", "scenarios/on_kafka"],
    "kafka/report": ["sim/run", "sim/replay", "reports/text", "reports/story", "reports/run", "reports/test",
                     "reports/conform", "kafka/verdict"],

    "tools/audit/search": ["model", "sim/kernel", "sim/verdict", "sim/run", "sim/search", "tools/remedies"],
    "tools/audit": ["tools/audit/search"],
    "tools/audit/findings": ["model", "sim/kernel", "sim/run", "sim/search", "scenarios/json", "scenarios/plan",
                             "scenarios/write", "tools/remedies", "tools/audit/search", "tools/audit"],
    "tools/audit/report": ["model", "reports/text", "reports/run", "tools/remedies", "tools/audit/search"],
    "tools/cluster_files/yaml": ["model", "scenarios/json"],
    "tools/cluster_files": ["model", "scenarios", "scenarios/json", "scenarios/plan", "tools/audit",
                            "scenarios/write", "sim/kernel", "sim/run", "tools/audit/findings",
                            "tools/cluster_files/yaml"],
    "tools/rehearse/compare": ["model", "sim/kernel", "sim/run", "sim/replay", "scenarios/json", "scenarios/write",
                               "kafka/script", "kafka/recording"],
    "tools/rehearse/report": ["model", "sim/kernel", "reports/text", "reports/run", "reports/conform", "sim/run",
                              "sim/replay", "tools/rehearse/compare"],
    "tools/wire/protocol": ["model"],
    "tools/wire": ["model", "sim/kernel", "sim/run", "scenarios/json", "scenarios/plan", "scenarios", "scenarios/write",
                   "tools/wire/protocol"],
    "tools/precompiled": ["sim/run"],

    "cli": ["model", "sim/kernel", "sim/verdict", "sim/run", "scenarios/json", "scenarios/plan", "scenarios/lab", "scenarios",
            "tools/cluster_files", "scenarios/write", "reports/text", "reports/test",
            "reports/describe", "reports/lesson", "tools/audit/report", "reports/run", "playground", "playground/file",
            "tools/remedies"],
    "cli/arguments": ["model", "sim/verdict", "sim/search", "scenarios", "scenarios/json", "scenarios/plan", "reports/text",
                      "cli"],
    "cli/process": ["model", "scenarios/json"],
    "cli/collect": ["model", "scenarios/json", "scenarios/plan", "tools/cluster_files", "tools/audit/report", "cli",
                    "cli/arguments", "cli/process"],
    "cli/kafka": ["model", "sim/kernel", "sim/run", "sim/replay", "sim/search", "scenarios", "scenarios/json",
                  "scenarios/plan", "scenarios/recording", "scenarios/write", "reports/text", "reports/conform",
                  "reports/run", "reports/search", "reports/test", "kafka/script", "kafka/verdict", "kafka/search",
                  "kafka/report", "tools/rehearse/compare", "tools/rehearse/report", "cli", "cli/arguments",
                  "cli/process", "scenarios/on_kafka"],
    "cli/serve": ["model", "scenarios/json", "scenarios/plan", "scenarios", "scenarios/write",
                  "reports/text", "reports/run", "tools/wire", "cli", "cli/process"],
    "cli/commands": ...,
    "cli/main.cpp": ["cli", "cli/process", "cli/commands"],
    "cli/precompiled": ["sim/run"],
    "tests": ...,
}
MAY_INCLUDE = {room: list(ROOMS)[:list(ROOMS).index(room)] if below is ... else below for room, below in ROOMS.items()}
# Third-party headers, by their first folder or their name: the folders or files that may include them.
LIBRARIES = {
    "fmt": ["model", "sim", "scenarios", "reports", "playground", "kafka", "tools", "cli", "tests"],
    "nlohmann": ["scenarios", "tests"],
    "CLI": ["cli/arguments/parser.cpp"],
    "doctest": ["tests"],
    "utf8proc.h": ["reports/text/wrap.cpp"],
    "yaml.h": ["tools/cluster_files/yaml/yaml_documents.cpp"],
    "asio": ["cli/serve/sockets.cpp"],
    "asio.hpp": ["cli/serve/sockets.cpp"],
    "lz4frame.h": ["tools/wire/protocol/compression.cpp"],
    "snappy-c.h": ["tools/wire/protocol/compression.cpp"],
    "zlib.h": ["tools/wire/protocol/compression.cpp"],
    "zstd.h": ["tools/wire/protocol/compression.cpp"],
}
# A protocol step can reach no clock, no dice, no file, no thread.
CLOCKS_AND_DICE = {
    "atomic", "chrono", "condition_variable", "ctime", "filesystem", "fstream", "future", "iostream", "mutex",
    "random", "regex", "semaphore", "shared_mutex", "stop_token", "thread", "time.h", "sys/time.h", "unistd.h",
}
# The kernel owns virtual time and its own dice; real ones would make runs differ.
BANNED = {
    "model": CLOCKS_AND_DICE | {"unordered_map", "unordered_set"},
    "sim/kernel": CLOCKS_AND_DICE | {"unordered_map", "unordered_set"},
    "sim": {"chrono", "ctime", "filesystem", "fstream", "iostream", "random", "regex", "time.h", "unordered_map",
            "unordered_set"},
    "scenarios": {"chrono", "ctime", "random", "regex", "thread"},
    "reports": {"chrono", "ctime", "random", "regex", "thread"},
    "playground": CLOCKS_AND_DICE,
    "cli": {"random", "regex"},
    "tools": {"chrono", "ctime", "random", "regex", "thread"},
    "tests": set(),
}
BANNED["tools/audit/search"] = BANNED["tools/rehearse/compare"] = BANNED["kafka/recording"] = BANNED["sim"]
BANNED["kafka"] = BANNED["tools"]
# Slow to compile or to instantiate: not in a header, where everybody pays.
BANNED_IN_HEADERS = {"iostream", "regex", "random", "chrono", "filesystem", "ranges"}

INCLUDE = re.compile(r'^\s*#\s*include\s*([<"])([^>"]+)[>"]')


def longest(path, prefixes):
    return max((p for p in prefixes if path == p or path.startswith(p + "/")), key=len, default=None)


def room_of(path):
    return longest(path, MAY_INCLUDE)


def sources(root):
    for folder in sorted({f.split("/")[0] for f in MAY_INCLUDE}):
        for where, folders, files in os.walk(os.path.join(root, folder)):
            folders.sort()
            for name in sorted(files):
                if name.endswith((".h", ".cpp")):
                    yield os.path.relpath(os.path.join(where, name), root)


def problem(root, path, folder, quoted, header):
    if quoted:
        if not os.path.exists(os.path.join(root, header)):
            return f'"{header}" is not a path from the root of the sources'
        target = room_of(header)
        if target is None:
            return f'"{header}" lies in no known folder'
        gives_advice = (folder, target) == ("playground", "tools/remedies")  # the page has the remedies of `why`
        above_core = ("kafka/", "tools/", "cli", "tests")
        if target.startswith(("kafka/", "tools/")) and not folder.startswith(above_core) and not gives_advice:
            return f"the core may not include {target}, whatever ROOMS says"
        if target != folder and target not in MAY_INCLUDE[folder]:
            return f"{folder} may not include {target}"
        return None
    library = header.split("/")[0]
    if library in LIBRARIES:
        if not any(path == allowed or path.startswith(allowed + "/") for allowed in LIBRARIES[library]):
            return f"<{header}> belongs to {' and '.join(LIBRARIES[library])} only"
        if library == "fmt" and path.endswith(".h") and "/precompiled/" not in path:
            return f"<{header}> in a header makes everybody compile it"
        return None
    if "/" in header and library not in ("sys", "mach-o", "editline", "utf8", "utf8cpp"):
        return f"<{header}> belongs to no library that LIBRARIES lists"
    if header in BANNED[longest(path, BANNED)]:
        return f"{folder} may not include <{header}>"
    if path.endswith(".h") and header in BANNED_IN_HEADERS:
        return f"<{header}> in a header makes everybody compile it"
    return None


def check(root, only=None):
    problems, files, includes, arrows = [], 0, 0, set()
    for path in only or sources(root):
        files += 1
        folder = room_of(path)
        if folder is None:
            problems.append(f"{path}:1: lies in none of {', '.join(MAY_INCLUDE)}")
            continue
        with open(os.path.join(root, path), encoding="utf-8") as file:
            for number, line in enumerate(file, 1):
                match = INCLUDE.match(line)
                if match is None:
                    continue
                includes += 1
                arrows.add((folder, room_of(match.group(2))))
                text = problem(root, path, folder, match.group(1) == '"', match.group(2))
                if text is not None:
                    problems.append(f"{path}:{number}: {text}")
    for room, below in ROOMS.items():
        for target in [] if below is ... else below:
            if (room, target) not in arrows:
                problems.append(f"{room} may include {target}, and no file does: take it out of ROOMS")
    return problems, files, includes


PLANTED = [
    ("model/planted.cpp", '#include "sim/kernel/plan.h"'),
    ("model/planted.cpp", '#include "tests/planted.h"'),
    ("model/broker/planted.h", '#include <random>'),
    ("model/broker/planted.cpp", '#include <thread>'),
    ("model/planted.cpp", '#  include <fstream>'),
    ("model/planted.cpp", "#include <chrono>"),
    ("model/planted.cpp", "#include <iostream>"),
    ("model/planted.cpp", "#include <unordered_map>"),
    ("model/planted.cpp", "#include <nlohmann/json.hpp>"),
    ("model/planted.cpp", '#include "no_such_file.h"'),
    ("model/planted.h", "#include <fmt/format.h>"),
    ("sim/kernel/planted.cpp", '#include "sim/run/run.h"'),
    ("sim/kernel/planted.cpp", "#include <chrono>"),
    ("sim/run/planted.cpp", '#include "sim/why/causes.h"'),
    ("sim/run/planted.cpp", "#include <nlohmann/json.hpp>"),
    ("scenarios/planted.cpp", '#include "cli/commands/commands.h"'),
    ("scenarios/plan/planted.cpp", '#include "scenarios/loader.h"'),
    ("scenarios/json/planted.cpp", '#include "scenarios/plan/names.h"'),
    ("scenarios/planted.h", "#include <iostream>"),
    ("tools/cluster_files/yaml/planted.cpp", "#include <yaml.h>"),
    ("reports/story/planted.cpp", '#include "reports/run/text_run.h"'),
    ("reports/run/planted.cpp", '#include "cli/output.h"'),
    ("reports/run/planted.cpp", "#include <nlohmann/json.hpp>"),
    ("reports/planted.cpp", '#include "model/ids.h"'),
    ("cli/arguments/planted.cpp", '#include "cli/commands/commands.h"'),
    ("cli/planted.cpp", "#include <CLI/CLI.hpp>"),
    ("cli/planted.cpp", "#include <doctest/doctest.h>"),
    ("sim/planted.cpp", '#include "model/ids.h"'),
    ("model/planted.cpp", '#include "tools/wire/protocol/bytes.h"'),
    ("sim/run/planted.cpp", '#include "tools/audit/search/worst.h"'),
    ("scenarios/planted.cpp", '#include "tools/cluster_files/from_cluster.h"'),
    ("reports/run/planted.cpp", '#include "tools/rehearse/compare/rehearsal.h"'),
    ("tools/wire/planted.cpp", '#include "cli/output.h"'),
    ("tools/wire/planted.cpp", "#include <boost/crc.hpp>"),
]
FINE = [
    ("sim/kernel/planted.cpp", '#include "model/ids.h"'),
    ("cli/arguments/parser.cpp", "#include <CLI/CLI.hpp>"),
    ("scenarios/planted.cpp", "#include <nlohmann/json.hpp>"),
    ("tests/planted.cpp", '#include "cli/commands/commands.h"'),
    ("model/planted.cpp", "#include <fmt/format.h>"),
    ("model/precompiled/planted.h", "#include <fmt/format.h>"),
    ("model/planted.cpp", "// #include <random> is banned here"),
]


def self_test(root):
    failures = []
    with tempfile.TemporaryDirectory() as copy:
        for folder in sorted({f.split("/")[0] for f in MAY_INCLUDE}):
            if os.path.isdir(os.path.join(root, folder)):
                shutil.copytree(os.path.join(root, folder), os.path.join(copy, folder),
                                ignore=shutil.ignore_patterns("node_modules"))
        with open(os.path.join(copy, "tests", "planted.h"), "w", encoding="utf-8") as file:
            file.write("#pragma once\n")
        before = set(check(copy)[0])
        for expected, planted in [(True, p) for p in PLANTED] + [(False, p) for p in FINE]:
            path = os.path.join(copy, planted[0])
            os.makedirs(os.path.dirname(path), exist_ok=True)
            old = None
            if os.path.exists(path):
                with open(path, encoding="utf-8") as file:
                    old = file.read()
            # After what is there, so that the line numbers of known problems stay.
            with open(path, "w", encoding="utf-8") as file:
                file.write((old or "") + planted[1] + "\n")
            found = planted[0] in sources(copy) and any(
                p.startswith(planted[0] + ":") for p in set(check(copy, [planted[0]])[0]) - before)
            if found != expected:
                failures.append(f"{planted[0]}: {planted[1]}: {'not found' if expected else 'refused'}")
            if old is None:
                os.remove(path)
            else:
                with open(path, "w", encoding="utf-8") as file:
                    file.write(old)
    for failure in failures:
        print(failure)
    print(f"{len(PLANTED)} planted includes and {len(FINE)} good ones: {len(failures)} judged wrongly")
    return 1 if failures else 0


def main():
    root = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
    if sys.argv[1:] == ["--self-test"]:
        return self_test(root)
    if sys.argv[1:]:
        print("usage: check_layers.py [--self-test]", file=sys.stderr)
        return 64
    problems, files, includes = check(root)
    for text in problems:
        print(text)
    print(f"{files} files, {includes} includes: {len(problems)} problems")
    return 1 if problems or includes == 0 else 0


if __name__ == "__main__":
    sys.exit(main())
