"""A folder of a virtual disk can fail or fill up by itself."""

from pathlib import Path

from small_programs import new_machine, start

from assertions import same


def test_failed_folder():
    """A failed folder refuses its open files and keeps their data, while its neighbour works"""
    with new_machine(tears_writes=False) as machine:
        process = start(machine, "Storage split")
        machine.impair_folder("a", Path("a/data"), True, False)
        same(machine.has_refused("a", Path("a/data")), False)
        process.give_input(b"")
        same((process.wait(), process.lines()), (0, ["IOException", "false true"]))
        machine.disk.lose_power()
        same([Path("a", name, "file").read_text() for name in ("data", "data2")], ["old", ""])


def test_full_folder():
    """A full folder refuses only new blocks, and gives out those that a deletion or a truncation has freed"""
    with new_machine() as machine:
        process = start(machine, "Storage fill")
        machine.impair_folder("a", Path("a"), False, True)
        process.give_input(b"")
        expected = [
            "last block: done",
            "append: IOException",
            "overwrite: done",
            "folder: FileSystemException",
            "empty file: done",
            "preallocation: done",
            "hole: IOException",
            "deleted hole: done",
            "append: IOException",
            "deletion: done",
            "append: done",
            "append: IOException",
            "truncation: done",
        ]
        same((process.wait(), process.lines()), (0, expected))


def test_renamed_folder():
    """A write to an open file of a renamed folder is a change of the new path"""
    with new_machine() as machine:
        process = start(machine, "Storage rename")
        machine.changed_paths()
        process.give_input(b"")
        same((process.wait(), machine.changed_paths()), (0, {"a/new", "a/new/file"}))
