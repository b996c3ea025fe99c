"""Which edits leave the code the same. A wrong answer would give UNCHANGED."""

import ast

import pytest

from ionian.conformance.refactor_check.source_diff.digests import plain_tree

SOURCE = """
from math import floor
LIMIT = 3

class Base:
    def size(self):
        return 1

class Node(Base):
    def step(self, m, extra=[]):
        low = min(m)
        high = [k for k in m if k > low]
        return high, low

def count(node):
    return floor(node.size())

@show.register
def number(n: int):
    return n

from cmath import exp
def exp(n): pass

def rule():
    return lambda n: n > 1
"""


def is_the_same(*edits):
    text = SOURCE
    for old, new in zip(edits[::2], edits[1::2], strict=True):
        assert old in text
        text = text.replace(old, new)
    before, after = (ast.dump(plain_tree(each.encode())) for each in (SOURCE, text))
    return before == after


@pytest.mark.parametrize(
    ("edits", "expected"),
    [
        (("low", "least", "k", "item"), True),
        (("def count(node):", 'def count(node: Base) -> int:\n    """Why."""  # so'), True),
        (("return high, low", "return low, high"), False),
        (("low", "min"), False),
        (("low", "k"), False),
        (("node", "other"), False),
        (("from math", "from numpy"), False),
        (("def count", "def helper(): pass\ndef count"), False),
        (("def count", "def min(m): pass\ndef count"), False),
        (("def count", "    def size(self): pass\ndef count"), False),
        (("def count", "    def __bool__(self): pass\ndef count"), False),
        (("def count", "    def votes(self): pass\ndef count"), False),
        (("def count", "@cache\ndef count"), False),
        (("LIMIT = 3", "LIMIT = 4"), False),
        (("extra=[]", "extra=[1]"), False),
        (("n: int", "n: str"), False),
        (("from cmath import exp\n", "", "def rule", "from cmath import exp\ndef rule"), False),
        (("class Base:", "class Base:\n    most = 1"), False),
        (("Node(Base)", "Node"), False),
        (("n > 1", "n > 2"), False),
    ],
)
def test_only_comments_types_and_local_names_are_ignored(edits, expected):
    assert is_the_same(*edits) == expected
