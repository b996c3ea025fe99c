"""The type of an array that both CPython and compiled code work on."""

from typing import Protocol


class Numbers(Protocol):
    """A list for the interpreter, which does not wait for NumPy; `Array[Word]` in compiled code."""

    def __getitem__(self, i: int, /) -> int: ...

    def __setitem__(self, i: int, value: int, /) -> None: ...
