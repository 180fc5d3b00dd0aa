"""The sources follow the house rules, and each check notices planted offences."""

import pytest
from scripts import passes


def test_layers():
    """No include points against the direction of the folders"""
    passes("checks/check_layers.py")


@pytest.mark.long
def test_planted_includes():
    """The check of the layers refuses planted includes"""
    passes("checks/check_layers.py", "--self-test")


def test_sources():
    """The sources follow the house style"""
    passes("checks/check_sources.py")


@pytest.mark.long
def test_planted_offences():
    """The check of the sources refuses planted offences"""
    passes("checks/check_sources.py", "--self-test")


def test_exempt_mutations():
    """The exempt mutations name existing lines"""
    passes("mutations", "--draw", "0", "--seed", "1", "--list")


@pytest.mark.parametrize(
    "options", [pytest.param(["--quick"], id="quick"), pytest.param([], id="all", marks=pytest.mark.long)]
)
def test_schema(options):
    """The schema agrees with the loader"""
    passes("checks/check_schema.py", *options)


@pytest.mark.long
def test_damaged_schema():
    """A schema that disagrees with the loader is noticed"""
    passes("checks/check_schema.py", "--self-test")
