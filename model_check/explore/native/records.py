"""Records and lists with named, typed fields, for compiled code.

All records of a program are in one array of words, the *heap*. In machine code a record is only
its address in that array, and `step.target` is one load at a constant offset. Under CPython it is
an object with the array and the address, so the same source runs in a debugger.

    class Step(Record):             # words 0 and 1
        target: Word
        next: Step

    class Memory(Heap):             # the record at address 0
        first: Step
        seen: List[Word] = inline(100)

A field holds a number or the address of a record. With `inline`, it holds the record itself.
`Step(H, address)` and `step.address` convert between records and numbers. mypy checks all else, so
only allocators and hash tables should need them. Records are equal if their addresses are. Address
0 is `NULL`, and only that is false: an empty list is true. No index is checked.

A record may have methods. In their annotations, `Self` and `T` mean the class of the record that
they are called on, and its parameter. The compiler chooses a method or a field by the declared
class, so a class has one base, and overrides nothing.
"""

import functools
from annotationlib import ForwardRef
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Any, ClassVar, Generic, Self, TypeVar, overload

import numpy as np

from ionian.model_check.explore.native.kernel_types import Array, Word
from ionian.type_hints import annotation_texts

T = TypeVar("T")
"""The parameter of a generic record. Its fields must use this name."""


class _Null(int):
    address = 0


NULL: Any = _Null()


def inline(words: int = 0) -> Any:
    """Declare that a field holds a record in place, with room for this many words of elements."""
    return words


def substituted(annotation: Any, variables: Mapping[str, object]) -> Any:
    """An annotation with values for `Self` and for type variables, by their names."""
    if annotation is Self:
        return variables.get("Self", annotation)
    if isinstance(annotation, TypeVar):
        return variables.get(annotation.__name__, annotation)
    if isinstance(annotation, type) and "PARAMETER" in vars(annotation):
        return vars(annotation)["GENERIC"][substituted(vars(annotation)["PARAMETER"], variables)]
    return annotation


def kind_of(annotation: object) -> Any:
    """The class of record that an annotation names. None means a number, and T either."""
    if isinstance(annotation, TypeVar):
        return annotation.__bound__ or T
    if isinstance(annotation, type) and issubclass(annotation, Record):
        return annotation
    return T if annotation in (Any, Self) else None


def _stored_kind(annotation: object) -> Any:
    """The `kind_of` a field or an element. A heap has only signed words."""
    if kind_of(annotation) is None and annotation not in (Word, int, bool, None):
        raise TypeError(f"a record cannot hold {annotation}")
    return kind_of(annotation)


def _refuse_overrides(kind: type[Record], fields: Iterable[str]) -> None:
    """Raise TypeError if a name could mean one thing in a class and another in its base."""
    base, *others = (base for base in kind.__bases__ if base is not Generic)
    if others:
        raise TypeError(f"`{kind.__name__}` cannot have several base classes")
    methods = [name for name, value in vars(kind).items() if hasattr(value, "__get__")]
    for name in (*methods, *fields):
        if name == "__annotate_func__":
            continue  # Python adds it to each class with fields
        if hasattr(base, name) or name in kind.LAYOUT:
            raise TypeError(f"`{kind.__name__}` cannot override `{name}`")


@dataclass
class Field:
    """A field of a class of records."""

    owner: type[Record]
    annotation: ForwardRef
    is_inline: bool
    offset: int = 0

    @functools.cached_property
    def kind(self) -> Any:
        """The `kind_of` the field. It is found late, because classes refer to each other."""
        return _stored_kind(substituted(self.annotation.evaluate(), {"T": self.owner.ELEMENT}))

    def __get__(self, record: Record, _: object) -> Any:
        return record._read(record.address + self.offset, self.kind, self.is_inline)

    def __set__(self, record: Record, value: Any) -> None:
        if self.is_inline:
            raise AttributeError("an inline record cannot be replaced")
        record._words[record.address + self.offset] = value


class Record:
    """Fields at consecutive addresses, in the order of their declarations. `_x` is no field."""

    SIZE: ClassVar[int] = 0
    """The number of words from the address on, without elements."""
    HEADER: ClassVar[int] = 0
    """The number of words before the address. Only lists have any."""
    LAYOUT: ClassVar[dict[str, Field]] = {}
    ELEMENT: ClassVar[Any] = T
    """The `kind_of` the class's parameter."""
    GENERIC: ClassVar[type[Record]]
    """The class without its parameter."""
    IS_PACKED: ClassVar[bool] = False

    def __init__(self, heap: Record, address: Word) -> None:
        self._words: Any = heap._words
        self.address: Word = int(address)

    def __init_subclass__(cls) -> None:
        cls.GENERIC = vars(cls).get("GENERIC", cls)
        # Evaluated now, `List[Step]` could name a class that does not exist yet.
        texts = annotation_texts(cls).items()
        written = {name: text for name, text in texts if not name.startswith("_")}
        if cls.__module__ != __name__:  # the compiler knows the classes of this module
            _refuse_overrides(cls, written)
        cls.LAYOUT = {name: replace(field, owner=cls) for name, field in cls.LAYOUT.items()}
        for name, text in written.items():
            annotation = ForwardRef(text, module=cls.__module__)
            field = cls.LAYOUT[name] = Field(cls, annotation, name in vars(cls))
            before = field.kind.HEADER if field.is_inline else 0
            after = field.kind.SIZE + vars(cls)[name] if field.is_inline else 1
            if hasattr(cls, "__iter__"):  # its elements begin at its address
                field.offset = -cls.HEADER - after
                cls.HEADER += before + after
            else:
                field.offset = cls.SIZE + before
                cls.SIZE += before + after
        for name, field in cls.LAYOUT.items():
            setattr(cls, name, field)

    if not TYPE_CHECKING:  # so that mypy rejects conversions, and comparisons of different kinds

        @classmethod
        @functools.cache
        def __class_getitem__(cls, parameter: object) -> type[Record]:
            members = {"PARAMETER": parameter, "ELEMENT": _stored_kind(parameter), "GENERIC": cls}
            return type(cls.__name__, (cls,), members)

        def __int__(self) -> int:
            return self.address

        def __eq__(self, other: object) -> bool:
            return self.address == getattr(other, "address", other)

        def __hash__(self) -> int:
            return self.address

    def __bool__(self) -> bool:
        return self.address != 0

    def _read(self, address: Word, kind: Any, is_inline: bool) -> Any:
        if is_inline:
            return kind(self, address)
        word = self._words[address]
        return word if kind is None or kind is T else kind(self, word)


class Container(Record, Generic[T]):
    """An allocator or a hash table for records of class T."""

    def element_at(self, address: Word) -> T:
        """The record at an address."""
        element: T = self.ELEMENT(self, address)
        return element


class Heap(Record):
    """The record at address 0 of an array, or of another record's heap. A function has one heap."""

    def __init__(self, words: Array[Word] | Record) -> None:
        self._words, self.address = words._words if isinstance(words, Record) else words, 0


class Items(Record, Generic[T]):
    """Consecutive elements, whose number is known elsewhere. `items[2:]` shares their memory.

    A loop needs their end, as in `for x in items[:count]`. It reads that end once, at its start.
    """

    _whole: Items[T]
    _stop: Word | None

    @overload
    def __getitem__(self, index: Word) -> T: ...
    @overload
    def __getitem__(self, index: slice) -> Items[T]: ...

    def __getitem__(self, index: Word | slice) -> T | Items[T]:
        step = self.stride()
        if not isinstance(index, slice):
            element: T = self._read(self.address + index * step, self.ELEMENT, self.IS_PACKED)
            return element
        part: Items[T] = self.slice_kind()(self, self.address + (index.start or 0) * step)
        part._whole, part._stop = self, index.stop
        return part

    def __setitem__(self, index: Word, value: T) -> None:
        self._words[self.address + index] = value

    def __iter__(self) -> Iterator[T]:
        for address in range(self.address, self._end(), self.stride()):
            yield self._read(address, self.ELEMENT, self.IS_PACKED)

    def _end(self) -> Word:
        whole, stop = self._whole, self._stop  # only a slice has them
        return whole._end() if stop is None else whole.address + stop * self.stride()

    @classmethod
    def stride(cls) -> int:
        """The number of words of an element."""
        return int(cls.ELEMENT.SIZE) if cls.IS_PACKED else 1

    @classmethod
    def slice_kind(cls) -> Any:
        """The class of a slice."""
        generic: Any = Packed if cls.IS_PACKED else Items
        return generic[cls.ELEMENT]


class List(Items[T]):
    """Elements that fill `count` words. That field, and those of a subclass, lie before them."""

    count: Word

    def _end(self) -> Word:
        return self.address + self.count


class Packed(Items[T]):
    """Records that lie end to end, instead of their addresses."""

    IS_PACKED = True


class PackedList(List[T]):
    """A list of records that lie end to end."""

    IS_PACKED = True


class RaisingHeap(Heap):
    """A heap whose methods may `raise MemoryError`.

    Machine code cannot raise it in Python. It returns at once, with a result that means nothing.
    So its caller must test `has_raised`, and must not use the heap again.
    """

    words: Items[Word] = inline(8)
    """The first words belong to no field, so that a field of `NULL` can be read."""
    has_raised: Word


def array_of(items: Items[Word], count: Word) -> Array[Word]:
    """Some words as an array that shares their memory."""
    array: Array[Word] = items._words[items.address : items.address + count]
    return array


def copy_items(target: Items[T], source: Items[T], count: Word) -> None:
    """Copy this many words to a place that does not overlap theirs."""
    words = np.asarray(target._words)
    words[target.address : target.address + count] = words[source.address : source.address + count]
