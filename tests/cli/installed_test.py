"""What `meson install` puts on a machine works there."""

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from installed import Installed
from place import BUILD, ROOT, Place, source
from assertions import has, need, same

HOST = Place()


def installed_from(folder, tree):
    """The program below `tree`, where the build of `folder` is installed."""
    subprocess.run(["meson", "install", "-C", folder, "--no-rebuild"], env={**os.environ, "DESTDIR": tree}, check=True,
                   capture_output=True)
    for where, _, names in os.walk(tree):
        if os.path.basename(where) == "bin" and "fencepost" in names:
            return os.path.join(where, "fencepost")
    raise AssertionError(f"no bin/fencepost below {tree}")


PLACE = Place()
USER = Installed(PLACE.run, PLACE.name)


@pytest.fixture(scope="module", autouse=True)
def installation():
    PLACE.program = installed_from(BUILD, HOST.path("tree"))


def share():
    return os.path.join(os.path.dirname(os.path.dirname(PLACE.program)), "share")


def test_readme():
    """An installed program tells the README's run"""
    USER.tells_the_readme()


def test_files():
    """Every command finds the files that it needs"""
    USER.has_its_files()


def test_cluster():
    """New makes scenarios of a cluster's files, and report writes their pages"""
    USER.makes_scenarios_of_a_cluster()
    USER.writes_pages()


def test_rehearse():
    """Rehearse starts the installed player, which has all of its files and leaves no cache behind"""
    USER.starts_the_player()
    sources, installed = Path(ROOT, "kafka/player"), Path(share(), "fencepost/kafka/player")
    wanted = {path.relative_to(sources) for path in sources.rglob("*") if "__pycache__" not in path.parts}
    same(wanted ^ {path.relative_to(installed) for path in installed.rglob("*")}, set())


def test_no_arguments():
    """Without arguments, the program prints its short help"""
    result = PLACE.run()
    same((result.returncode, result.out), (0, PLACE.run("-h").out))
    assert "--fault" in result.out


def test_called_by_a_link():
    """A link from a folder of the PATH finds the files too"""
    os.symlink(PLACE.program, PLACE.path("linked"))
    told = subprocess.run([PLACE.path("linked"), "run", "zombie-controller"], cwd=PLACE.name, capture_output=True, check=True)
    has(told.stdout.decode(), "PASS")


def test_completion():
    """A shell completes the installed command"""
    lines = f"""PATH={os.path.dirname(PLACE.program)}:$PATH
source {share()}/bash-completion/completions/fencepost
COMP_WORDS=(fencepost run zombie-controller-r); COMP_CWORD=2
$(complete -p fencepost | sed 's/.*-F \\([^ ]*\\).*/\\1/'); echo "${{COMPREPLY[@]}}" """
    told = subprocess.run(["bash", "-c", lines], cwd=PLACE.name, capture_output=True, check=True).stdout.decode()
    same(told.strip(), "zombie-controller-refused")
    for path in ["zsh/site-functions/_fencepost", "fish/vendor_completions.d/fencepost.fish", "man/man1/fencepost.1"]:
        if not os.path.getsize(os.path.join(share(), path)):
            raise AssertionError(path)


@pytest.mark.long
def test_finished_program():
    """A finished program is installed without building one"""
    folder = HOST.path("packed")
    subprocess.run(["meson", "setup", folder, ROOT, f"-Dprogram={PLACE.program}"], check=True, capture_output=True)
    packed = Place(installed_from(folder, HOST.path("packed-tree")))
    Installed(packed.run, packed.name).tells_the_readme()
    has(source(os.path.dirname(packed.program), "../share/man/man1/fencepost.1"), ".SS fencepost why")


def test_version():
    """The version stands in meson.build, and is the newest release of the changelog"""
    version = re.search(r"^  version: '(.*)',$", source("meson.build"), re.M).group(1)
    same(re.sub(r" \([0-9a-f]{8}\)$", "", PLACE.run("--version").out), f"fencepost {version}\n")
    same(re.search(r"^## (?!Unreleased$)(.*)$", source("CHANGELOG.md"), re.M).group(1), version)


def test_commit():
    """The version names the commit only in a checkout, and its source file changes only with the commit"""
    need("git")
    git = Place(shutil.which("git"), env={"PATH": os.environ["PATH"]})
    out = git.path("version.cpp")

    def generated(root, env=None):
        subprocess.run([sys.executable, os.path.join(ROOT, "cli/embed_version.py"), root, "1.2.3", out], env=env, check=True)
        return git.read(out)

    git.run("init")
    for message in ("first", "second"):
        git.run("-c", "user.name=Test", "-c", "user.email=test@localhost", "commit", "--allow-empty", "-m", message)
        has(generated(git.name), f'"fencepost 1.2.3 ({git.run("rev-parse", "HEAD").out[:8]})"')
    os.utime(out, (0, 0))
    generated(git.name)
    same(os.path.getmtime(out), 0)
    os.mkdir(git.path("unpacked"))
    has(generated(git.path("unpacked")), '"fencepost 1.2.3"')
    has(generated(git.name, env={"PATH": git.path("unpacked")}), '"fencepost 1.2.3"')
