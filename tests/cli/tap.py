"""Test cases as functions, told to meson one by one (Test Anything Protocol). A case's name is its docstring."""

import ast
import os
import shutil
import signal
import sys
import traceback


class Skip(Exception):
    """Ends a case that cannot run on this machine. The argument is the reason."""


def need(tool):
    """Skips the case if the tool is not on the PATH. With CI=true the case fails instead, because CI installs its tools."""
    if shutil.which(tool) is not None:
        return
    reason = f"{tool} is not installed; tests/install-packages ci installs it"
    raise AssertionError(reason) if os.environ.get("CI") == "true" else Skip(reason)


def long(case):
    """Marks a case that takes several seconds of CPU time. It must not share its files with an unmarked case."""
    case.length = "long"
    return case


def main(cases):
    """Runs the functions in order; returns 1 if one raised, or if there are none. FENCEPOST_CASES=quick|long selects."""
    chosen = os.environ.get("FENCEPOST_CASES", "all")
    cases = [case for case in cases if chosen in ("all", getattr(case, "length", "quick"))]
    # A background job inherits ignored signals, which the program under test would ignore too.
    signal.signal(signal.SIGINT, signal.default_int_handler)
    signal.signal(signal.SIGHUP, signal.SIG_DFL)
    print(f"1..{len(cases)}")
    is_good = bool(cases)
    for number, case in enumerate(cases, 1):
        name = " ".join(case.__doc__.split()).rstrip(".")
        try:
            case()
            print(f"ok {number} - {name}", flush=True)
        except Skip as reason:
            print(f"ok {number} - {name} # SKIP {reason}", flush=True)
        except Exception:  # a case that cannot run has failed
            is_good = False
            print(f"not ok {number} - {name}")
            print("".join("# " + line + "\n" for line in traceback.format_exc().splitlines()), end="", flush=True)
    return 0 if is_good else 1


def repeated_tests(path):
    """Returns the names of the test functions that the file defines more than once."""
    with open(path, encoding="utf-8") as file:
        names = [node.name for node in ast.parse(file.read()).body if isinstance(node, ast.FunctionDef)]
    return sorted({name for name in names if name.startswith("test_") and names.count(name) > 1})


def cases_of(module_globals):
    """Returns the module's test functions. Adds a failing case if a later definition hides an earlier one."""
    cases = [value for name, value in module_globals.items() if name.startswith("test_") and callable(value)]
    repeated = repeated_tests(module_globals["__file__"])

    def fail():
        """Each test function is defined once"""
        raise AssertionError(f"defined more than once, so only the last definition runs: {', '.join(repeated)}")

    return [*cases, fail] if repeated else cases


def same(found, wanted):
    if found != wanted:
        raise AssertionError(f"found {found!r}, wanted {wanted!r}")


def has(text, part, *more):
    for one in (part, *more):
        if one not in text:
            raise AssertionError(f"{one!r} is not in:\n{text}")


if __name__ == "__main__":
    sys.exit("a module for tests, nothing to run")
