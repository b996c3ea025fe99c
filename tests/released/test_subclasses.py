"""A subclass keeps working if its base class gains a member or a field."""

import inspect
import pickle
import pkgutil
import re
from dataclasses import dataclass, is_dataclass, replace

import pytest

from ionian import Scope, SpecError, check
from ionian.former.names.positions import ADDED_FIELDS
from ionian.impl.paxos import Config, ConfigError
from ionian.model_check.shared.explaining.columns import Columns, diagram
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.model_check.shared.running.trace import Origin, Trace
from ionian.model_check.symbolic.code.allowed_classes import fault_of_class
from tests.released import surface
from tests.released.records import entries_of
from tests.released.spec_members import members_of
from tests.released.test_surface import RECORDS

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


def new_names():
    """Each shipped spec, with each name that it has gained since some release."""
    found = {}
    for entry in entries_of("spec_members"):
        name, *known = entry.text.split()
        spec = find_protocol(name)
        found |= {(spec, new): None for new in sorted(members_of(spec) - set(known))}
    return list(found)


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
def test_a_subclass_may_reuse_any_name_that_its_release_did_not_have(use, form, load_spec):
    cases = new_names() if form == "subclass" else [(find_protocol("paxos"), "leader_summary")]
    assert (find_protocol("paxos"), "leader_summary") in cases
    for base, name in cases:
        protocol = subclass(load_spec, base, class_text(form, use, name))()
        (claim,) = [p for p in protocol.ir.properties if p.name in (name, "own_claim")]
        state = protocol.initial_states()[0]
        assert protocol.holds(claim, state) is False
        assert diagram(protocol, Trace(Origin.of(protocol), state)).is_summary or not base.ir.lane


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


@dataclass(frozen=True)
class Named(Config):
    name: object = ""
    port: int = 0


@dataclass(frozen=True)
class Labelled(Trace):
    label: str = ""


SEVEN = (1, (1,), (1, 2, 3), (1,), None, 10, 10)


@pytest.mark.parametrize(
    ("rest", "keywords", "fields"),
    [
        (("a",), {}, (None, None, "a", 0)),
        ((2,), {"port": 80}, (None, None, 2, 80)),
        ((7, 80), {}, (None, None, 7, 80)),
        ((3, 1), {}, (3, 1, "", 0)),
        ((3,), {"phase_2_quorum": 1}, (3, 1, "", 0)),
        ((3, 1, "a", 80), {}, (3, 1, "a", 80)),
        ((None, None, "a"), {}, (None, None, "a", 0)),
    ],
)
def test_a_config_takes_the_positions_of_both_releases(rest, keywords, fields):
    config = Named(*SEVEN, *rest, **keywords)
    assert (config.phase_1_quorum, config.phase_2_quorum, config.name, config.port) == fields
    assert replace(config) == config
    assert "port" in inspect.signature(Named).parameters


OWN_CONSTRUCTOR = """
class Own(Config):
    def __init__(self, phase_1_quorum=2, retry_ticks=10):
        super().__init__(*SEVEN[:5], retry_ticks, 10, phase_1_quorum, 4 - phase_1_quorum)
"""


@pytest.mark.parametrize("file", ["own.py", "<string>"])
def test_a_written_constructor_keeps_its_parameters(file):
    names = {"Config": Config, "SEVEN": SEVEN}
    exec(compile(OWN_CONSTRUCTOR, file, "exec"), names)
    config = names["Own"](3)
    assert (config.phase_1_quorum, config.phase_2_quorum, config.retry_ticks) == (3, 1, 10)


@dataclass(frozen=True)
class WithDefault(Named):
    phase_2_quorum: int = 1


class Derived(Named):
    def __post_init__(self):
        object.__setattr__(self, "phase_2_quorum", 4 - (self.phase_1_quorum or 2))
        super().__post_init__()


@pytest.mark.parametrize("cls", [WithDefault, Derived])
def test_a_subclass_may_supply_the_second_size(cls):
    config = cls(*SEVEN, 3)
    assert (config.phase_1_quorum, config.phase_2_quorum, config.name) == (3, 1, "")


def test_the_proof_of_the_code_refuses_a_class_that_translates_positions():
    assert (fault_of_class(Config), fault_of_class(Named)) == ("", "`__new__`")


def test_unsafe_sizes_are_still_refused():
    for make in (
        lambda: Config(*SEVEN, 1, 1),
        lambda: Named(*SEVEN, 1, 1, "a"),
        lambda: Named(*SEVEN, phase_1_quorum=1, phase_2_quorum=1),
    ):
        with pytest.raises(ConfigError, match="must exceed"):
            make()


def test_a_trace_takes_the_positions_of_both_releases():
    six = (None, None, (), "", None, ())
    old, new = Labelled(*six, "a"), Labelled(*six, frozenset("x"), "a")
    assert (old.label, old.abridged, new.label, new.abridged) == ("a", set(), "a", {"x"})
    assert pickle.loads(pickle.dumps(old)) == old


def test_any_other_new_field_of_a_public_dataclass_is_keyword_only():
    def positions(signature):
        return re.findall(r"\w+", signature.partition("*")[0])

    moved = []
    for name, recorded in RECORDS["0.7.0"]["names"].items():
        if recorded[""] and is_dataclass(cls := pkgutil.resolve_name(name)):
            new = positions(surface.signature(cls))[len(positions(recorded[""])) :]
            added = ADDED_FIELDS.get(cls.__module__)
            moved += [f"{name}.{field}" for field in new if not added or field not in added.names]
    assert moved == []
