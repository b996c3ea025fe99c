"""Records and lists mean the same in machine code and under CPython, and kinds are checked."""

import inspect
import random
import subprocess
import sys

import numpy as np
import pytest

from ionian.model_check.explore.certify.checker.kernel.records import StoredBox
from ionian.model_check.explore.common.certificate import BoxEntry
from ionian.model_check.explore.native import kernel_types, records
from ionian.model_check.explore.native.compiling.compiler import Entry
from ionian.model_check.explore.native.compiling.identity import identity
from ionian.model_check.explore.native.compiling.lowering import lower
from ionian.model_check.explore.search.boxes.kernel.records import BoxRow, Link
from tests.model_check.explore.native.test_compiler import either  # noqa: F401

DECLARATIONS = """
from collections.abc import Iterator
from typing import Any, Self
from ionian.model_check.explore.native.kernel_types import Array, Word
from ionian.model_check.explore.native.records import (
    NULL, Container, Heap, Items, List, Packed, PackedList, Record, T, array_of, copy_items, inline
)

class Pair(Record):
    left: Word
    right: Word

class Node(List[Word]):
    mark: Word
    pair: Pair = inline()
    next: Node

    def bump(self, by: Word) -> Self:
        Memory(self).total += 1
        self.mark += by
        return self

    def odd_words(self) -> Iterator[Word]:
        for word in self:
            if word & 1:
                yield word

class Cell(Container[T]):
    value: T

    def swap(self, value: T) -> T:
        old, self.value = self.value, value
        return old

    def at(self, address: Word) -> T:
        return self.element_at(address)

class Memory(Heap):
    total: Word
    first: Node = inline(4)
    second: Node = inline(4)
    nodes: List[Node] = inline(4)
    pairs: PackedList[Pair] = inline(8)
    more: Packed[Pair] = inline(8)
    words: Items[Word] = inline(8)
    cell: Cell[Node] = inline()

def same(item: T) -> T:
    return item

def put(items: List[T], item: T) -> None:
    items[items.count - 1] = item

def both(H: Memory, node: Node) -> tuple[Pair, Node]:
    H.total += 1
    return node.pair, node.next

def neighbours(node: Node) -> Iterator[Node]:
    yield node
    for word in node.odd_words():
        node = node.next.bump(word)
        yield node

def early(node: Node) -> Iterator[Node]:
    return
    yield node

def foreign(words: Array[Word]) -> Node:
    return Memory(words).first

def foreign_any(words: Array[Word]) -> Any:
    return Memory(words).first

def foreign_nodes(words: Array[Word]) -> Iterator[Node]:
    H = Memory(words)
    yield H.first

def mixed(words: Array[Word], others: Array[Word]) -> Word:
    for node in foreign_nodes(others):
        pass
    H = Memory(words)
    return node.mark

def f(words: Array[Word]) -> Word:
    H = Memory(words)
    node, pair = H.first, H.pairs[0]
"""
RULES = {
    "NUMBER": [
        *("3", "H.total", "NODE.mark", "NODE[INDEX]", "PAIR.left", "PAIR.right", "NODE.address"),
        *("H.words[INDEX:][INDEX]", "int(NODE == NODE)", "int(not NODE)", "NODE.count"),
        *("array_of(NODE, 4)[INDEX]", "(NUMBER + NUMBER & 255)", "Pair.SIZE", "Node.HEADER"),
    ],
    "INDEX": ["0", "1", "3", "(NUMBER & 3)"],
    "NODE": [
        *("node", "H.first", "H.second", "NODE.next", "H.nodes[INDEX]", "H.cell.value"),
        *("same(NODE)", "(NODE if NUMBER & 1 else NODE)", "Node(H, NODE.address)"),
        *("NODE.bump(NUMBER)", "H.cell.swap(NODE)", "H.cell.at(NODE.address)"),
    ],
    "PAIR": ["pair", "NODE.pair", "H.pairs[INDEX]", "H.more[INDEX]", "H.pairs[1:][INDEX // 2]"],
    "STATEMENT": [
        *("NODE.mark = NUMBER", "PAIR.right ^= NUMBER", "NODE[INDEX] += NUMBER", "node = NODE"),
        *("NODE.next = NODE", "H.nodes[INDEX] = NODE", "H.cell.value = NODE", "put(H.nodes, NODE)"),
        *("put(NODE, NUMBER)", "pair, node = both(H, NODE)", "copy_items(H.words, NODE, INDEX)"),
        "NODE.count = INDEX + 1",
        "for x in NODE.odd_words(): H.total += x; NODE[INDEX] = NUMBER",
        "for node in neighbours(NODE):\n        if NUMBER & 1: continue\n        H.total += NUMBER",
        "for node in neighbours(NODE):\n        if NUMBER & 1: break\n        H.total += NUMBER",
        "for node in H.nodes: H.total += NUMBER; H.nodes[INDEX] = NODE",
        "for x in NODE: H.total += x; NODE.count = INDEX + 1",
        "for x in NODE[INDEX:]: H.total += x",
        "for x in H.words[INDEX:INDEX + 2]: H.total ^= x",
        "for pair in H.pairs: PAIR.left += NUMBER",
        "for pair in H.more[INDEX:INDEX]: pair.left += 1",
    ],
}
START = [
    "H.first.count = H.second.count = H.nodes.count = 4",
    "H.pairs.count = 8",
    "H.first.next, H.second.next, H.cell.value = H.second, H.first, H.second",
    "for i in range(4): H.nodes[i] = H.first",
]


def _expanded(text, chance):
    while symbols := [symbol for symbol in RULES if symbol in text]:
        rules = RULES[symbols[0]]
        text = text.replace(symbols[0], chance.choice(rules[:2] if len(text) > 150 else rules), 1)
    return text


def _source(lines, declarations=DECLARATIONS):
    return declarations + "".join(f"    {line}\n" for line in [*lines, "return H.total"])


@pytest.fixture
def load(tmp_path, monkeypatch):
    """Imports a module with the function `f`, and returns that."""
    monkeypatch.syspath_prepend(tmp_path)
    names = []

    def function(source):
        names.append(f"with_records_{len(names)}")
        (tmp_path / f"{names[-1]}.py").write_text(source)
        sys.path_importer_cache.pop(str(tmp_path), None)
        return __import__(names[-1]).f

    yield function
    for name in names:
        sys.modules.pop(name, None)


@pytest.mark.slow
@pytest.mark.usefixtures("either")
@pytest.mark.parametrize("seed", range(3))
def test_generated_programs_agree_with_cpython(seed, load):
    chance = random.Random(seed)
    f = load(_source(START + [_expanded("STATEMENT", chance) for _ in range(60)]))
    entry = Entry(f)
    for _ in range(5):
        ours = np.array([chance.randrange(256) for _ in range(60)], np.int64)
        theirs = ours.copy()
        assert entry(ours) == f(theirs)
        assert ours.tolist() == theirs.tolist()


def test_null_has_an_address(load):
    f = load(_source(["node = NULL", "H.total = node.address + 1"]))
    assert Entry(f)(np.zeros(60, np.int64)) == f(np.zeros(60, np.int64)) == 1


def test_a_heap_holds_only_signed_words():
    with pytest.raises(TypeError, match="cannot hold"):
        records.Items[kernel_types.Hash]


@pytest.mark.parametrize(
    ("text", "words"),
    [
        ("(Node):\n    def bump(self): pass", "override `bump`"),
        ("(Node):\n    def _end(self): pass", "override `_end`"),
        ("(Node):\n    def __bool__(self): pass", "override `__bool__`"),
        ("(Node):\n    def mark(self): pass", "override `mark`"),
        ("(Node):\n    mark: Word", "override `mark`"),
        ("(Node):\n    bump: Word", "override `bump`"),
        ("(Node, Pair): pass", "several base classes"),
    ],
)
def test_nothing_is_overridden(text, words, load):
    with pytest.raises(TypeError, match=words):
        load(f"{_source([])}class Other{text}\n")


def test_the_cache_key_follows_a_static_method(load):
    f = load(_source([]))
    keys = set()
    for name in ("same", "put"):
        f.__globals__["Pair"].helper = staticmethod(f.__globals__[name])
        keys.add(identity(f))
    assert len(keys) == 2


def test_the_cache_key_follows_the_calls_of_a_method(load, monkeypatch):
    f = load(_source([], DECLARATIONS.replace("self.mark += by", "self.mark += same(by)")))
    before = identity(f)
    monkeypatch.setitem(f.__globals__, "same", f.__globals__["put"])
    assert identity(f) != before


def test_a_field_costs_what_an_index_costs(load):
    def instructions(line):
        return lower(load(_source([line])), (("int64", True),))[0]

    assert instructions("H.total = pair.right") == instructions(
        "words[0] = words[pair.address + 1]"
    )


WRONG_KINDS = [
    "H.first.next = pair",
    "H.first.next = 5",
    "H.total = node",
    "H.nodes[0] = pair",
    "H.total = pair.mark",
    "H.total = node + 1",
    "H.total = H.words[node]",
    "node = pair",
    "both(H, pair)",
    "pair = H.cell.swap(node)",
    "for pair in neighbours(node): pass",
    "both(H, pair.left)",
    "for pair in H.nodes: pass",
]
NOT_COMPILED = [
    "H.first = node",
    "H.pairs[0] = pair",
    "for x in H.words: pass",
    "for x in node[::2]: pass",
    "x = node[:2]",
    "x = node[-1]",
    "node.missing()",
    "x = node.odd_words()",
    "for node in early(node): pass",
    "other = Memory(words)",
    "node = foreign(words)",
    "node = foreign_any(words)",
    "mixed(words, words)",
    "x = H.nodes[0:] if H.total else H.more",
    "x = node < H.first",
    "x = min(node, H.first)",
    "NULL = 2\n    for x in range(0, 4, NULL + 1): pass",
]


@pytest.mark.parametrize("line", WRONG_KINDS + NOT_COMPILED)
def test_the_compiler_refuses(line, load):
    with pytest.raises(TypeError, match="cannot compile"):
        lower(load(_source([line])), (("int64", True),))


@pytest.mark.slow
def test_mypy_rejects_an_address_of_the_wrong_kind(tmp_path):
    pytest.importorskip("mypy")
    wrong = [*WRONG_KINDS, "put(H.nodes, pair)", "H.cell.value = pair", "H.total = node == pair"]
    wrong += ["H.cell.swap(pair)"]
    # Copies of the two modules keep mypy from reading the whole package, and NumPy.
    texts = {"records": inspect.getsource(records), "kernel_types": inspect.getsource(kernel_types)}
    for name, text in (texts | {"kinds": _source([*wrong, *START])}).items():
        (tmp_path / f"{name}.py").write_text(text.replace(f"{records.__package__}.", ""))
    options = ["--strict", "--no-site-packages", "--follow-imports=silent", "--config-file="]
    command = [sys.executable, "-m", "mypy", *options, "kinds.py"]
    output = subprocess.run(
        command, cwd=tmp_path, capture_output=True, text=True, check=False
    ).stdout
    rejected = {int(line.split(":")[1]) for line in output.splitlines() if ": error:" in line}
    first = DECLARATIONS.count("\n") + 1
    assert rejected == set(range(first, first + len(wrong))), output


def test_the_cache_key_has_each_layout_and_no_address(load, monkeypatch):
    # The digest of a file would hide whether the layouts count.
    monkeypatch.setattr(sys.modules[identity.__module__], "_digest", lambda text: "")
    changes = [
        ("", ""),
        ("left: Word\n    right: Word", "right: Word\n    left: Word"),
        ("second: Node = inline(4)", "second: Node = inline(5)"),
        ("more: Packed[Pair]", "more: Items[Pair]"),
        ("Cell[Node]", "Cell[Pair]"),
        ("    left: Word", "    TABLE = __import__('numpy').arange(2)\n    left: Word"),
        ("    left: Word", "    TABLE = __import__('numpy').arange(3)\n    left: Word"),
    ]
    keys = [identity(load(_source([], DECLARATIONS.replace(*change)))) for change in changes]
    assert len(set(keys)) == len(changes)
    assert identity(load(_source([]))) == keys[0]


@pytest.mark.parametrize(
    ("kind", "columns"), [(BoxRow, BoxRow), (Link, Link), (StoredBox, BoxEntry)]
)
def test_the_columns_of_a_table_are_the_fields_of_its_record(kind, columns):
    fields = {name: field.offset for name, field in kind.LAYOUT.items() if name != "words"}
    assert {name: getattr(columns, name.upper()) for name in fields} == fields
