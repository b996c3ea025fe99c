"""The prover refuses a slice that drops the first entries, and its advice leads to a proof."""

import pytest

from ionian import SpecError, prove

pytestmark = [pytest.mark.slow, pytest.mark.filterwarnings("ignore:.*begins after")]

SPEC = """
from ionian import *

class Index(Position): pass

class Log(Protocol):
    default_scope = Scope(index=2)
    log: Seq[Index, bool]
    is_good: bool

    def init(self) -> None:
        self.log = []
        self.is_good = True

    @action
    def write(self) -> None:
        self.log.append(True)

    @action
    def read(self, n: Index) -> None:
        require(n <= self.log.last)
        READ

    @invariant
    def all_is_good(self) -> bool:
        return self.is_good and all(self.log[i] for i in self.log.indices())
"""


@pytest.mark.parametrize("bounds", ["n:", "1:n", "-1:"])
def test_the_refusal_names_the_line(bounds, load_spec):
    text = SPEC.replace("READ", f"self.is_good = all(e for e in self.log[{bounds}])")
    with pytest.raises(SpecError, match=r"if i > n.*s\.window") as refusal:
        prove(load_spec(text).Log)
    assert refusal.value.line == SPEC.splitlines().index("        READ") + 1


@pytest.mark.parametrize(
    "line",
    [
        "self.is_good = all(self.log[i] for i in self.log.indices() if i > n)",
        "w = self.log.window(n, self.log.last); self.is_good = all(w[i] for i in w.indices())",
    ],
)
def test_each_rewrite_is_proved(line, load_spec):
    assert prove(load_spec(SPEC.replace("READ", line)).Log)
