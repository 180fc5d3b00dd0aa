"""Runs ESLint, Stylelint and tsc, and installs their packages on first use."""

from __future__ import annotations

import json
import re
import shutil
import tempfile
from pathlib import Path

from linting.project import CONFIGURATION, Project, UnavailableError

ESLINT_CONFIGURATION = "eslint.config.js"
PACKAGE_FILES = ("package.json", "package-lock.json", ".npmrc")
TSC_LOCATION = re.compile(r"(.+?\.[cm]?[jt]sx?)\(\d+,\d+\): ")


def install(project: Project, package: Path) -> None:
    """Installs the locked dependencies of a package, unless they are current."""
    lock = (package / "package-lock.json").read_bytes()
    stamp = package / "node_modules/.installed-lock"
    if stamp.exists() and stamp.read_bytes() == lock:
        return
    if error := project.findings("npm", "ci", "--prefix", package, "--ignore-scripts", "--prefer-offline"):
        raise UnavailableError(f"cannot install the packages of {package}:\n{error}")
    stamp.parent.mkdir(exist_ok=True)
    stamp.write_bytes(lock)


def tools(project: Project) -> Path:
    """Returns the folder of the tools. ESLint's configuration is copied there so that it finds its imports."""
    folder = project.build / "javascript-checks"
    folder.mkdir(parents=True, exist_ok=True)
    for name in (*PACKAGE_FILES, ESLINT_CONFIGURATION):
        shutil.copy(CONFIGURATION / name, folder)
    install(project, folder)
    return folder


def eslint(project: Project, files: list[str]) -> str:
    folder = tools(project)
    program = folder / "node_modules/eslint/bin/eslint.js"
    return project.findings("node", program, "--config", folder / ESLINT_CONFIGURATION, "--max-warnings=0", *files)


def stylelint(project: Project, files: list[str]) -> str:
    folder = tools(project)
    options = ("--config", CONFIGURATION / "stylelint.yml", "--config-basedir", folder, "--formatter=unix")
    return project.findings("node", folder / "node_modules/stylelint/bin/stylelint.mjs", *options, *files)


def is_about_other_file(diagnostic: str, files: list[str]) -> bool:
    location = TSC_LOCATION.match(diagnostic)
    return location is not None and location[1] not in files


def tsc(project: Project, files: list[str]) -> str:
    """tsc also checks every imported file, so its diagnostics about those files are dropped."""
    folder = tools(project)
    parents = {project.root / parent for path in files for parent in Path(path).parents}
    packages = sorted(parent for parent in parents if (parent / "package-lock.json").exists())
    for package in packages:
        install(project, package)  # for the types of its dependencies, such as Preact
    settings = {
        "extends": str(CONFIGURATION / "tsconfig.json"),
        "compilerOptions": {"typeRoots": [str(package / "node_modules/@types") for package in [*packages, folder]]},
        "files": [str(project.root / path) for path in files],
    }
    with tempfile.TemporaryDirectory() as temporary:
        Path(temporary, "tsconfig.json").write_text(json.dumps(settings))
        output = project.findings(
            "node", folder / "node_modules/typescript/bin/tsc", "-p", temporary, "--pretty", "false"
        )
    diagnostics = re.split(r"(?m)^(?=\S)", output)  # a diagnostic continues on indented lines
    return "".join(text for text in diagnostics if not is_about_other_file(text, files))
