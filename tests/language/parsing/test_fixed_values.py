"""Fixed values and literal maps beyond single steps: scopes, later changes, reports and proofs.

`test_first_attempts.py` compares the engines on each form.
"""

import os
import subprocess
import sys

import pytest

from ionian import Map, Scope, ScopeError, SpecError, check, prove
from ionian.language.protocol import refresh
from ionian.model_check.bounded.bmc import bmc
from ionian.model_check.explore.saved.spec_digest import spec_digest
from ionian.model_check.shared.verdicts.redefined import redefinitions
from ionian.model_check.tla import export

FLOOD = """
import enum
from ionian import *

class Node(Ordered): ...
class Value(Sort): ...
class Kind(enum.Enum):
    NEAR = 1
    FAR = 2

EDGES = {(Node(0), Node(1)), (Node(1), Node(2))}
KINDS = {(Kind.NEAR, Kind.FAR), (Kind.FAR, Kind.FAR), (Kind.FAR, Kind.NEAR)}

class Flood(Protocol):
    default_scope = Scope(node=4, value=2)
    KIND = [Kind.NEAR, Kind.FAR, Kind.FAR, Kind.FAR]
    known: Map[Node, Option[Value]]

    def init(self, v: Value) -> None:
        self.known = Map({Node(3): None, Node(2): None, Node(1): None, Node(0): v})

    @action
    def tell(self, m: Node, n: Node) -> None:
        require((m, n) in EDGES and (self.KIND[m], self.KIND[n]) in KINDS)
        self.known[n] = self.known[m]

    @invariant
    def last_is_apart(self) -> bool:
        return self.known[Node(3)] is None

    @invariant
    def in_order(self) -> bool:
        return all(self.known[b] is None or self.known[a] is not None for a, b in EDGES)
"""

CLIMB = """
from ionian import *

class Floor(Ordered): ...

IS_OPEN = [True, True]

class Climb(Protocol):
    default_scope = Scope(floor=2)
    floor: Floor

    def init(self) -> None:
        self.floor = Floor(0)

    @action
    def up(self) -> None:
        require(IS_OPEN[self.floor + 1])
        self.floor += 1

    @invariant
    def on_an_open_floor(self) -> bool:
        return IS_OPEN[self.floor]
"""


def verdict(protocol, **options):
    return check(protocol, engine="interpreter", **options).verdict


def test_a_literal_map_has_its_keys_in_order(load_spec):
    spec = load_spec(FLOOD)
    known = spec.Flood().initial_states()[0].known
    assert [key for key, _ in known.items()] == [0, 1, 2, 3]
    assert hash(known) == hash(Map(dict(reversed(known.items()))))


@pytest.mark.parametrize("engine", ["interpreter", pytest.param("native", marks=pytest.mark.slow)])
def test_symmetry_permutes_only_what_no_table_names(load_spec, engine):
    flood = load_spec(FLOOD).Flood
    counts = [check(flood, engine=engine, symmetry=on).distinct_states for on in (False, True)]
    assert counts == [6, 3]


@pytest.mark.parametrize(
    ("nodes", "message"),
    [
        (5, "this map has no entry for Node(4); add one, or choose a smaller scope than node=5"),
        (3, "Node(3) is outside the scope; write node=4 or more"),
    ],
)
def test_the_scope_must_fit_a_literal_map(load_spec, nodes, message):
    with pytest.raises(ScopeError) as caught:
        load_spec(FLOOD).Flood(Scope(node=nodes, value=1))
    assert str(caught.value).endswith(message)


def test_the_scope_must_fit_a_table(load_spec):
    with pytest.raises(ScopeError, match=r"`KIND` has no entry for Node\(3\)"):
        load_spec(FLOOD.replace(", Kind.FAR]", "]")).Flood()


def test_a_change_in_place_reaches_every_engine_and_the_digest(load_spec):
    spec = load_spec(FLOOD)
    before = spec_digest(spec.Flood.ir)
    assert (verdict(spec.Flood), bmc(spec.Flood(), 3).verdict) == ("holds", "holds")
    spec.EDGES.add((spec.Node(2), spec.Node(3)))
    assert (verdict(spec.Flood), bmc(spec.Flood(), 3).verdict) == ("violated", "violated")
    assert spec_digest(spec.Flood.ir) != before
    spec.Flood.KIND[:] = [spec.Kind.NEAR] * 4
    assert check(spec.Flood, engine="interpreter", deadlock=False).distinct_states == 2
    assert bmc(spec.Flood(), 3).trace is None


@pytest.mark.slow
def test_the_digest_is_the_same_in_every_process(load_spec):
    """A saved search depends on it, and Python orders a set of enumerations by random hashes."""
    spec = load_spec(FLOOD)
    program = (
        "import sys, pathlib;"
        "from ionian.model_check.shared.loading.spec_modules import import_file;"
        "from ionian.model_check.explore.saved.spec_digest import spec_digest;"
        "print(spec_digest(import_file(pathlib.Path(sys.argv[1])).Flood.ir))"
    )
    for seed in ("1", "2"):
        command, names = (
            [sys.executable, "-c", program, spec.__file__],
            os.environ | {"PYTHONHASHSEED": seed},
        )
        done = subprocess.run(command, env=names, capture_output=True, text=True, check=True)
        assert done.stdout.strip() == spec_digest(spec.Flood.ir)


def test_a_list_need_not_reach_beyond_the_scope(load_spec):
    """Where a sum comes before a guard, CPython tries the step in a larger scope."""
    assert verdict(load_spec(CLIMB).Climb) == "holds"


def test_a_proof_that_replaces_a_table_is_about_another_spec(load_spec):
    proof = "class Proof(Flood):\n    KIND = [Kind.NEAR] * 4\n"
    proof += '    @lemma("any")\n    def true(self) -> bool:\n        return True\n'
    assert redefinitions(load_spec(FLOOD + proof).Proof).names == ("KIND",)


def test_a_table_on_one_object_is_refused(load_spec):
    flood = load_spec(FLOOD).Flood()
    flood.KIND = []
    with pytest.raises(SpecError, match="`KIND` is set on one object"):
        refresh(flood)


def test_an_explanation_names_both_ends_of_an_edge(load_spec):
    flood = load_spec(
        FLOOD.replace(
            "self.known[n] = self.known[m]", "self.known[n] = self.known[m]; self.known[m] = None"
        )
    ).Flood
    facts = check(flood, engine="interpreter").explanation.facts()
    assert facts == ["a = 0", "b = 1", "self.known[b] = v1", "self.known[a] = None"]


def test_the_export_names_a_table(load_spec):
    module, _ = export(load_spec(FLOOD).Flood())
    assert "in_EDGES(x1, x2) == (x1 = 0 /\\ x2 = 1) \\/ (x1 = 1 /\\ x2 = 2)" in module


def test_a_proof_refuses_a_table_over_a_sort_with_its_place(load_spec):
    found = (
        r":\d+:\d+: `prove` cannot translate this map, which lists the elements of Node, "
        "for clusters of any size: .*; let `init` take the map as a parameter"
    )
    with pytest.raises(SpecError, match=found):
        prove(load_spec(FLOOD).Flood)
