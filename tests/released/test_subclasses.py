"""What happens to a subclass if its base class gains a member."""

import pkgutil
import re

import pytest

from ionian import Scope, SpecError, check
from ionian.language.introspection.added_properties import ADDED_PROPERTIES
from ionian.model_check.shared.explaining.columns import Columns, diagram
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.model_check.shared.running.trace import Origin, Trace

pytestmark = pytest.mark.slow

READS = "\n    @invariant\n    def own_claim(self) -> bool: return "
INIT = "\n    def init(self) -> None: super().init(); self.NAME = False"
USES = {
    "helper": f"def NAME(self, x: bool) -> bool: return x{READS}self.NAME(False)",
    "predicate": f"def NAME(self) -> bool: return False{READS}self.NAME()",
    "property": f"@property\n    def NAME(self) -> bool: return False{READS}self.NAME",
    "static": f"@staticmethod\n    def NAME(x: bool) -> bool: return x{READS}self.NAME(False)",
    "inline": f"@inline\n    def NAME(self) -> bool: return False{READS}self.NAME()",
    "number": f"NAME = 1{READS}self.NAME == 2",
    "invariant": "@invariant\n    def NAME(self) -> bool: return False",
    "action": f"@action\n    def NAME(self) -> None: require(False){READS}False",
    "variable": f"NAME: bool{INIT}{READS}self.NAME",
}
"""Each has an invariant that is false from the start."""
FORMS = {
    "subclass": "class Mine(Base):\n    BODY",
    "mixin": "class Mixin:\n    BODY\nclass Mine(Mixin, Base): pass",
    "mixin behind": "class Mixin:\n    BODY\nclass Mine(Base, Mixin): pass",
}


def class_text(form, use, name):
    text = FORMS[form].replace("BODY", USES[use])
    if INIT in text and form != "subclass":
        text = text.replace(INIT, "").replace(" pass", INIT)
    return text.replace("NAME", name)


def subclass(load_spec, base, text):
    imports = f"from {base.__module__} import *\nfrom ionian import *\n"
    if base.__name__ == "EtcdRaft":  # its `init` has parameters
        text = text.replace("init(self)", "init(self, v: Set[Node], w: Set[Node], f: bool)")
        text = text.replace("super().init()", "super().init(v, w, f)")
    return load_spec(f"{imports}Base = {base.__name__}\n{text}\n").Mine


@pytest.mark.parametrize("form", FORMS)
@pytest.mark.parametrize("use", USES)
def test_a_subclass_may_reuse_the_name_of_a_column(use, form, load_spec):
    name = "leader_summary"
    protocol = subclass(load_spec, find_protocol("paxos"), class_text(form, use, name))()
    (claim,) = [p for p in protocol.ir.properties if p.name in (name, "own_claim")]
    state = protocol.initial_states()[0]
    assert protocol.holds(claim, state) is False
    assert diagram(protocol, Trace(Origin.of(protocol), state)).is_summary


@pytest.mark.parametrize("use", USES)
def test_a_subclass_must_rename_a_member_with_the_name_of_an_added_property(use, load_spec):
    for owner, names in ADDED_PROPERTIES.items():
        for name in names:
            with pytest.raises(SpecError, match=f"`{name}`.*; rename yours"):
                subclass(load_spec, pkgutil.resolve_name(owner), class_text("subclass", use, name))


def violation_of(load_spec, body):
    text = f"class Mine(Base, variant=True):\n    {body}"
    spec = subclass(load_spec, find_protocol("paxos"), text)
    protocol = spec(Scope(acceptor=2, ballot=1, value=2), without=("one value per ballot",))
    return protocol, check(protocol, engine="interpreter").trace


def test_a_constant_may_have_the_name_of_a_column(load_spec):
    body = f"leader_summary: Constant{READS}self.leader_summary == 1"
    spec = subclass(load_spec, find_protocol("paxos"), f"class Mine(Base):\n    {body}")
    scope = Scope(acceptor=1, ballot=1, value=1, leader_summary=2)
    assert check(spec(scope), engine="interpreter").property == "own_claim"


@pytest.mark.parametrize("result", [" -> str", ""])
def test_an_override_of_a_column_needs_no_decorator(result, load_spec):
    body = f"def leader_summary(self, b: Ballot){result}: return 'mine'"
    assert diagram(*violation_of(load_spec, body)).rows[0].cells[-1] == "mine"


OTHER_SIGNATURE = """dropped_refinements = ("voting",)
    def chosen_in(self) -> bool: return len(self.accepts) > 1
    def agreement(self) -> bool: return not self.chosen_in()
    def stability(self, after: Paxos) -> bool: return True
    def a_value_is_chosen(self) -> bool: return True
"""


def test_an_inherited_column_that_fails_is_left_out(load_spec):
    protocol, run = violation_of(load_spec, OTHER_SIGNATURE)
    table = diagram(protocol, run)
    assert (table.columns, table.is_summary) == (("a1", "a2"), True)
    assert "leader" not in table.legend
    assert Columns(protocol).cells(run.initial, run.states[-1])[-1] == ""


def test_the_author_of_such_a_column_is_told(load_spec):
    body = "@column\n    def summary(self, a: Acceptor) -> str: return str(1 // 0)"
    with pytest.raises(SpecError, match="the column `summary` of a1 fails"):
        diagram(*violation_of(load_spec, body))
    table = diagram(*violation_of(load_spec, f"{body}\nclass Own(Mine): pass\nMine = Own"))
    assert (table.columns, table.is_summary) == (("a1", "a2"), False)
    assert re.match("left out: .* the column `summary` of a1 fails", table.legend)
