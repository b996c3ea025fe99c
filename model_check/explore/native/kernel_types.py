"""The types of the functions that the native engine compiles.

Each machine type has one name. Positions, counts and addresses are stored among the other
words, so they are words too.

mypy checks that no annotation is missing, and tells numbers, truth values and arrays apart. The
compiler checks signs and widths at each call and result (`native/compiling/signatures.py`).
"""

from typing import TYPE_CHECKING, NoReturn, Protocol

import numpy as np

if TYPE_CHECKING:
    # Compiled code mixes its numbers with constants, which NumPy's types would not allow.
    Word = int
    """A signed number of 64 bits. `Word(x)` has the bits of a hash."""
    Hash = int
    """An unsigned number of 64 bits. `Hash(x)` has the bits of a word."""
    # Only arrays hold narrow numbers. An element that is read becomes a word.
    Int32 = int
    UInt32 = int
    UInt16 = int
    UInt8 = int
else:
    Word, Hash = np.int64, np.uint64
    Int32, UInt32, UInt16, UInt8 = np.int32, np.uint32, np.uint16, np.uint8


class Array[Element: int](Protocol):
    """What compiled code can do with a flat array of NumPy."""

    @property
    def size(self) -> int:
        """The number of elements."""

    def __getitem__(self, i: int, /) -> Element: ...

    def __setitem__(self, i: int, value: Element, /) -> None: ...


FingerprintArray = Array[Hash] | Array[UInt32]
"""Fingerprints. Each is one hash, or three numbers if it is wide."""


def generated(*arguments: object) -> NoReturn:
    """A placeholder for a function that each generated program defines."""
    raise NotImplementedError("only a generated program has this function")
