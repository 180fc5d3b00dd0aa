"""GitHub Actions and GitLab CI, as far as their jobs are shell: inputs are filled in and the lines of a job are run as
the services do, in a folder that is the checkout. What a job uses and this does not know raises."""

import hashlib
import os
import re
import shlex
import subprocess
import tarfile
import tempfile
from pathlib import Path

import yaml
from place import ROOT, source

VERSION = re.search(r"version: '(.*)'", source("meson.build")).group(1)
TARBALL = f"fencepost-{VERSION}-{os.uname().machine}-linux.tar.gz"
OWN_ACTION = re.compile(r"[\w-]+/fencepost@v\w+")


def clean_environment():
    """Of a machine of its own: no proxy stands between it and a server here, and the calling job is not there."""
    return {key: value for key, value in os.environ.items()
            if not key.lower().endswith("_proxy") and not key.startswith(("GITHUB_", "CI", "FENCEPOST_"))}


def sha256(path):
    with open(path, "rb") as file:
        return hashlib.sha256(file.read()).hexdigest()


class Release:
    """A folder with a release, as it is published: where the action looks for it, with its checksums.

    A release that is not whole has one scenario and a script that starts the program, so a job unpacks it at once."""

    def __init__(self, program, is_whole=True):
        self.folder = tempfile.TemporaryDirectory()
        self.root = self.folder.name
        place = os.path.join(self.root, "owner", "fencepost", "releases", "download", "v" + VERSION)
        os.makedirs(place)
        self.path = os.path.join(place, TARBALL)
        with tarfile.open(self.path, "w:gz", compresslevel=1) as archive:
            top = TARBALL.removesuffix(".tar.gz")
            if is_whole:
                archive.add(program, top + "/bin/fencepost")
                archive.add(os.path.join(ROOT, "scenarios"), top + "/share/fencepost/scenarios")
            else:
                script = Path(self.root, "script")
                script.write_text(f'#!/bin/sh\nexec {shlex.quote(program)} "$@"\n', encoding="utf-8")
                script.chmod(0o755)
                archive.add(script, top + "/bin/fencepost")
                one = "scenarios/library/leader-crash.json"
                archive.add(os.path.join(ROOT, one), f"{top}/share/fencepost/{one}")
        self.url = "file://" + self.path
        self.sha256 = sha256(self.path)
        with open(os.path.join(place, "SHA256SUMS"), "w", encoding="utf-8") as file:
            file.write(f"{'0' * 64}  another.deb\n{self.sha256}  {TARBALL}\n")


def run(arguments, folder, environment):
    result = subprocess.run(arguments, cwd=folder, env=environment, stdin=subprocess.DEVNULL, capture_output=True,
                            text=True, check=False, timeout=300)
    return result.returncode, result.stdout, result.stderr


def step_runs(condition, known, has_failed):
    """Evaluates an `if`. GitHub adds success() to a condition that calls no status function."""
    terms = condition.removeprefix("${{ ").removesuffix(" }}").split(" && ")
    statuses = {"success()": not has_failed, "!cancelled()": True}

    def holds(term):
        if term in statuses:
            return statuses[term]
        name, operator, text = re.fullmatch(r"(\S+) ([!=]=) '(.*)'", term).groups()
        return (known[name] == text) == (operator == "==")

    return all(map(holds, terms if statuses.keys() & terms else ["success()", *terms]))


class GitHub:
    """One job on a runner. Steps end with (exit code, standard output, standard error)."""

    def __init__(self, checkout, server, environment=None):
        self.checkout = checkout
        self.temp = tempfile.TemporaryDirectory()
        self.summary = os.path.join(self.temp.name, "summary.md")
        self.path_file = os.path.join(self.temp.name, "path")
        self.environment = {**clean_environment(), **(environment or {}), "GITHUB_ACTIONS": "true",
                            "GITHUB_SERVER_URL": server, "GITHUB_STEP_SUMMARY": self.summary,
                            "GITHUB_PATH": self.path_file, "RUNNER_TEMP": self.temp.name}
        for path in [self.summary, self.path_file]:
            with open(path, "w", encoding="utf-8"):
                pass

    def step(self, command, shell, environment):
        """A step of shell lines. What earlier steps wrote to GITHUB_PATH comes first on the path."""
        if "${{" in command:
            raise ValueError("an expression in shell lines is code that whoever fills it in may write")
        script = os.path.join(self.temp.name, "script.sh")
        with open(script, "w", encoding="utf-8") as file:
            file.write(command)
        with open(self.path_file, encoding="utf-8") as file:
            path = ":".join([*reversed(file.read().split()), self.environment["PATH"]])
        return run([shell, "-e", script], self.checkout, {**self.environment, "PATH": path, **environment})

    def uses(self, given, repository="owner/fencepost"):
        """The steps of action.yml with these inputs. The first step that fails gives the exit code."""
        action = yaml.load(source("action.yml"), yaml.BaseLoader)
        if not set(given) <= set(action["inputs"]):
            raise ValueError(f"no inputs of the action: {set(given) - set(action['inputs'])}")
        known = {"github.action_repository": repository}
        for name, row in action["inputs"].items():
            known["inputs." + name] = given.get(name, row["default"])
        out = err = ""
        first_code = 0
        for step in action["runs"]["steps"]:
            if not step_runs(step.get("if", "success()"), known, first_code != 0):
                continue
            environment = {name: re.sub(r"\$\{\{ (\S+) \}\}", lambda match: known[match.group(1)], text)
                           for name, text in step["env"].items()}
            code, more_out, more_err = self.step(step["run"], step["shell"],
                                                 {**environment, "GITHUB_ACTION_PATH": ROOT})
            out, err = out + more_out, err + more_err
            if "id" in step:
                known[f"steps.{step['id']}.outcome"] = "failure" if code else "success"
            first_code = first_code or code
        return first_code, out, err

    def job(self, steps):
        """The steps of a workflow's job, up to the first that fails."""
        out = err = ""
        for step in steps:
            if step.get("uses", "").startswith("actions/checkout@"):
                continue
            if "uses" in step:
                if not OWN_ACTION.fullmatch(step["uses"]):
                    raise ValueError(f"another action: {step['uses']}")
                code, more_out, more_err = self.uses(step.get("with", {}))
            else:
                code, more_out, more_err = self.step(step["run"], "bash", {})
            out, err = out + more_out, err + more_err
            if code != 0:
                return code, out, err
        return 0, out, err


def merged(base, own):
    """As `extends` does it: maps are merged, everything else is replaced."""
    if not isinstance(base, dict) or not isinstance(own, dict):
        return own
    return {key: merged(base[key], own[key]) if key in base and key in own else own.get(key, base.get(key))
            for key in [*base, *(key for key in own if key not in base)]}


def gitlab_job(pipeline, name):
    """A job of a pipeline that includes the template. Values are those of YAML 1.1, where 1:20 is a number."""
    jobs = {**yaml.safe_load(source("packaging", "gitlab", "fencepost.yml")), **yaml.safe_load(pipeline)}
    job = jobs[name]
    return merged(jobs[job["extends"]], job) if "extends" in job else job


def run_gitlab_job(job, checkout, shell="sh", environment=None):
    """All lines in one shell, up to the first that fails."""
    variables = {key: str(value) for key, value in job.get("variables", {}).items()}
    lines = ["set -eo pipefail" if shell == "bash" else "set -e", *job.get("before_script", []), *job["script"]]
    return run([shell, "-c", "\n".join(lines)], checkout,
               {**clean_environment(), "CI_PROJECT_DIR": checkout, **(environment or {}), **variables})
