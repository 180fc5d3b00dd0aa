"""Splits the text of an @argfile into words, as the `java` launcher does."""

import re

# A quotation ends with its line, unless a backslash continues it.
_QUOTED = r"""(?P<mark>["'])(?P<text>(?:\\[\r\n]\s*|\\.|(?!(?P=mark))[^\\\r\n])*)(?P=mark)?"""
_COMMENT_OR_WORD = re.compile(rf"""#[^\r\n]*|(?P<word>(?:[^\s#"']|{_QUOTED})+)""", re.ASCII)
_ESCAPES = {"n": "\n", "r": "\r", "t": "\t", "f": "\f"}


def _unescaped(quotation: re.Match[str]) -> str:
    def meaning(escape: re.Match[str]) -> str:
        return _ESCAPES.get(escape[1], escape[1]) if escape[1] else ""

    return re.sub(r"\\(?:[\r\n]\s*|(.))", meaning, quotation["text"], flags=re.ASCII)


def words_in(text: str) -> list[str]:
    words = (found["word"] for found in _COMMENT_OR_WORD.finditer(text))
    return [re.sub(_QUOTED, _unescaped, word, flags=re.ASCII) for word in words if word]
