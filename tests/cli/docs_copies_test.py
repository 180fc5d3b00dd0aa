"""The code in the README and the tutorial is the code that other tests run."""

import re

from assertions import has, same
from place import source


def blocks_of(page: str, kind: str) -> list[str]:
    return re.findall(rf"^```{kind}\n(.*?)^```$", source(page), re.M | re.S)


def test_java() -> None:
    """The README's JUnit method is one that junit_test.py runs"""
    (shown,) = blocks_of("README.md", "java")
    method = shown.partition("@Test\n")[2]
    has(method, "cluster.fault(")
    has(source("tests/jvm/junit/project/src/test/java/played/FailoverTest.java"), method)


def test_compose_file() -> None:
    """The tutorial's Compose file is the example that the README audits"""
    same(blocks_of("docs/tutorial.md", "yaml")[0], source("examples/payments/compose.yaml"))


def test_ci_line() -> None:
    """The tutorial's line for CI is a command of its transcripts"""
    line = blocks_of("docs/tutorial.md", "sh")[0]
    wanted = f"$ {line}PASS  Survives the loss of any one broker. No setting"
    has("".join(blocks_of("docs/tutorial.md", "console")), wanted)
