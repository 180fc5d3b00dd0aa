"""Compiles one source file as `java File.java` does, which runs the file's first class under any file name."""

import re
import tempfile
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from fencepost_player.errors import RehearsalError
from fencepost_player.machines.virtual.runtime import Runtime, compiled

_NOT_CODE = re.compile(r'//[^\n]*|/\*.*?\*/|"""(?:\\.|[^\\])*?"""|"(?:\\.|[^"\\\n])*"|\'(?:\\.|[^\'\\\n])*\'', re.S)
_TYPE = re.compile(r"(?<![\w$])(?:class|interface|enum|record)\s+([\w$]+)")
_PACKAGE = re.compile(r"(?<![\w$.])package\s+([\w$.\s]+);")
_MAY_HAVE_MAIN = re.compile(r"\bvoid\s+main\s*\(|^[^{]*\b(extends|implements)\b")
_FIRST_WITH_COMPACT_FILES = 25


@dataclass(frozen=True)
class _Type:
    name: str
    is_public: bool
    start: int  # of its declaration in the text, with the comments and annotations
    end: int


def _blank(text: str) -> str:
    return re.sub(r"[^\n]", " ", text)


def _top_level(text: str) -> str:
    """Blanks the comments, the literals and everything between brackets, and keeps all positions."""
    kept, depth = [], 0
    for char in _NOT_CODE.sub(lambda found: _blank(found[0]), text):
        depth -= char in ")}"
        kept.append(char if depth == 0 else " ")
        depth += char in "({"
    return "".join(kept)


def _types_in(top_level: str) -> list[_Type]:
    return [
        _Type(found[1], "public" in re.findall(r"[\w$]+", declaration[0]), *declaration.span())
        for declaration in re.finditer(r"[^;}]*[;}]", top_level)
        if (found := _TYPE.search(declaration[0]))
    ]


def _files_for_javac(text: str, types: list[_Type]) -> dict[str, str]:
    """javac wants each public type in a file of its own name. Every copy keeps the imports and the line numbers."""
    public = [each.name for each in types if each.is_public]
    files = dict.fromkeys(public, text)
    for each in types:
        for name in files.keys() - {each.name if each.is_public else public[0]}:
            copy = files[name]
            files[name] = copy[: each.start] + _blank(copy[each.start : each.end]) + copy[each.end :]
    return files


def _is_compact(top_level: str) -> bool:
    """Whether the file has a method outside any class, and so is itself a class."""
    return not all(map(_TYPE.search, re.findall(r"[^;}]*}", top_level)))


def _main_class(stem: str, text: str, top_level: str, feature: int) -> str:
    """If the first class has no main method, a later JDK takes the class with the file's name."""
    types, package = _types_in(top_level), _PACKAGE.search(top_level)
    names = [each.name for each in types]
    may_start = bool(types) and _MAY_HAVE_MAIN.search(_NOT_CODE.sub("", text[types[0].start : types[0].end]))
    is_by_name = feature >= _FIRST_WITH_COMPACT_FILES and (_is_compact(top_level) or (stem in names and not may_start))
    return ".".join(
        [*(["".join(package[1].split())] if package else []), names[0] if names and not is_by_name else stem]
    )


def compile_source(path: Path, runtime: Runtime, class_path: Sequence[Path]) -> tuple[Path, str]:
    """Returns the folder of the classes, and the main class. A RehearsalError quotes the compiler."""
    text = path.read_text("utf-8", "surrogateescape")
    top_level = _top_level(text)
    types, main = _types_in(top_level), _main_class(path.stem, text, top_level, runtime.jdk.feature)
    if _is_compact(top_level) or all(each.name == path.stem for each in types if each.is_public):
        return compiled(runtime, [path], class_path), main
    with tempfile.TemporaryDirectory() as folder:
        files = {Path(folder, f"{name}.java"): copy for name, copy in _files_for_javac(text, types).items()}
        for file, copy in files.items():
            file.write_text(copy, "utf-8", "surrogateescape")
        try:
            return compiled(runtime, [*files], class_path), main
        except RehearsalError as error:
            message = re.sub("|".join(re.escape(str(file)) for file in files), lambda _: str(path), str(error))
            raise RehearsalError(message) from error
