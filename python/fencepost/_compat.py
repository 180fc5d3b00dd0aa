"""Provides Unpack at run time, so that typing.get_type_hints() works without a dependency on typing_extensions."""

import sys
from typing import TYPE_CHECKING, Generic, TypeVar

__all__ = ["Unpack"]

if sys.version_info >= (3, 11):
    from typing import Unpack
elif TYPE_CHECKING:
    from typing_extensions import Unpack
else:
    _Keywords = TypeVar("_Keywords")

    class Unpack(Generic[_Keywords]):
        """Marks the TypedDict that describes a function's keyword arguments."""
