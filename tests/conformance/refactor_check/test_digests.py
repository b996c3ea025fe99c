"""Which functions a change can affect. Missing one would reuse a stale recording."""

import pytest

from ionian.conformance.refactor_check.source_diff.digests import digests_of
from ionian.conformance.refactor_check.source_diff.statements import Version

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


def affected(*edits):
    text = SOURCE
    for old, new in zip(edits[::2], edits[1::2], strict=True):
        assert old in text
        text = text.replace(old, new)
    versions = [Version({"impl/x/a.py": t.encode()}, "impl.x", "") for t in (SOURCE, text)]
    before, after = map(digests_of, versions)
    found = before.affected(after, {"votes"}.__contains__)
    assert (before.whole == after.whole) == (found == set())
    return found and {name.partition(":")[2] for name in found}


@pytest.mark.parametrize(
    ("edits", "expected"),
    [
        (("low", "least", "k", "item"), set()),
        (("def count(node):", 'def count(node: Base) -> int:\n    """Why."""  # so'), set()),
        (("return high, low", "return low, high"), {"Node.step"}),
        (("low", "min"), {"Node.step"}),
        (("low", "k"), {"Node.step"}),
        (("node", "other"), {"count"}),
        (("from math", "from numpy"), {"floor", "count"}),
        (("def count", "def helper(): pass\ndef count"), {"helper"}),
        (("def count", "def min(m): pass\ndef count"), {"min", "Node.step"}),
        (("def count", "    def size(self): pass\ndef count"), {"Node.size", "Base.size", "count"}),
        (("def count", "    def __bool__(self): pass\ndef count"), None),
        (("def count", "    def votes(self): pass\ndef count"), None),
        (("def count", "@cache\ndef count"), None),
        (("LIMIT = 3", "LIMIT = 4"), None),
        (("extra=[]", "extra=[1]"), None),
        (("n: int", "n: str"), None),
        (("from cmath import exp\n", "", "def rule", "from cmath import exp\ndef rule"), None),
        (("class Base:", "class Base:\n    most = 1"), None),
        (("Node(Base)", "Node"), None),
        (("n > 1", "n > 2"), None),
    ],
)
def test_what_a_change_affects(edits, expected):
    assert affected(*edits) == expected
