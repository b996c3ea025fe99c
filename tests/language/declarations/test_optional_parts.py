"""An optional part has no effect while it is off, and a subclass has it only on request."""

import pytest

from ionian import check
from ionian.explorer.address import read_address
from ionian.model_check.explore.common.scope_lists import ScopeList
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.protocols import build
from ionian.spec.language import Scope, ScopeError, SpecError
from ionian.spec.paxos_family.multi_paxos import MultiPaxos

SMALL = Scope(acceptor=1, ballot=2, slot=1, value=1)


@pytest.fixture
def subclass(tmp_path):
    def make(line):
        file = tmp_path / "mine.py"
        imports = "from ionian.spec.language import *\n"
        imports += "from ionian.spec.paxos_family.multi_paxos import MultiPaxos\n"
        file.write_text(f"{imports}class Mine(MultiPaxos):\n    {line}\n")
        return find_protocol(str(file))

    return make


def test_its_sort_and_its_rules_come_with_the_switch():
    off, on = MultiPaxos(SMALL), MultiPaxos(SMALL.replace(leases=1))
    assert (off.scope, len(off.ir.sorts), len(off.ir.rules)) == (SMALL, 4, 5)
    assert (on.scope, len(on.ir.rules)) == (SMALL.replace(leases=1, time=2), 15)


def test_its_sizes_are_the_defaults_of_commands():
    scope = build("multi-paxos", {"leases": 1, "value": 3}, [], []).scope
    assert scope == Scope(acceptor=3, ballot=2, slot=1, value=3, time=2, leases=1)


def test_a_link_may_turn_it_on():
    address = read_address(MultiPaxos(), {"leases": "1", "time": "3"}, [])
    assert {("leases", 1), ("time", 3)} <= set(address.sizes)


def test_a_subclass_lacks_it_and_says_so(subclass):
    mine = subclass("pass")
    assert "leases" in str(check(mine(SMALL), engine="interpreter").caveats)
    assert ScopeList.of(mine).entries == ScopeList.of(MultiPaxos).entries[:4]
    assert mine(SMALL.replace(leases=0)).scope == SMALL
    with pytest.raises(ScopeError, match="optional_parts = MultiPaxos.optional_parts"):
        mine(SMALL.replace(leases=1))


def test_a_subclass_inherits_it_on_request(subclass):
    mine = subclass("optional_parts = MultiPaxos.optional_parts")
    assert mine.ir.actions == MultiPaxos.ir.actions


@pytest.mark.parametrize(
    ("line", "message"),
    [
        ("optional_parts = ('leases',)", "must be a tuple of scopes"),
        ("optional_parts = (Scope(time=2, leases=1),)", "put the switch first"),
    ],
)
def test_refused(subclass, line, message):
    with pytest.raises(SpecError, match=message):
        subclass(line)


@pytest.mark.parametrize(
    ("name", "line"),
    [
        ("leases", "leases: Switch"),
        ("leases", "leases = 1"),
        ("lease_lasts", "def lease_lasts(self): pass"),
    ],
)
def test_a_subclass_that_lacks_it_cannot_use_its_names(subclass, name, line):
    message = f"mine.py:4.*an optional part of MultiPaxos has `{name}`; rename yours"
    with pytest.raises(SpecError, match=message):
        subclass(line)


ENTANGLED = """
from ionian.spec.language import *

class Base(Protocol):
    optional_parts = (Scope(again=1),)
    again: Switch
    done: bool

    def init(self) -> None:
        self.done = False

    @action
    def finish(self) -> None:
        require(self.again or not self.done)
        self.done = True

class Mine(Base):
    again: Switch
"""


def test_the_renamed_member_is_accepted(tmp_path):
    (tmp_path / "entangled.py").write_text(ENTANGLED)
    with pytest.raises(SpecError, match="an optional part of Base has `again`"):
        find_protocol(f"{tmp_path}/entangled.py:Mine")
    (tmp_path / "renamed.py").write_text("mine".join(ENTANGLED.rsplit("again", 1)))
    assert "mine" in dict(find_protocol(f"{tmp_path}/renamed.py:Mine").ir.switches)
