"""The walks of the IR see every part, and a cached result ends with its node."""

import dataclasses

import pytest

from ionian.language import ir
from ionian.language.scope_bounds.steps import explicit
from ionian.language.types import BOOL
from ionian.spec.paxos import Paxos
from ionian.spec.raft import Raft

PARTS = (ir.Expr, ir.Statement, ir.Domain, ir.Binder)


def plain_children(node):
    values = [getattr(node, field.name) for field in dataclasses.fields(node)]
    items = [item for value in values for item in (value if type(value) is tuple else [value])]
    return tuple(item for item in items if isinstance(item, PARTS))


@pytest.mark.parametrize("spec", [Paxos, Raft])
def test_children_are_the_parts_in_all_fields(spec):
    for node in ir.walk_once((*spec.ir.actions, *spec.ir.properties)):
        assert ir.children(node) == plain_children(node)


def test_an_action_is_rewritten_once_and_keeps_only_its_fields():
    for action in Raft.ir.actions:
        cached, fresh = explicit(Raft.ir, action), explicit(Raft.ir, dataclasses.replace(action))
        assert cached is explicit(Raft.ir, action) is not fresh
        assert cached.body == fresh.body
        assert list(vars(action)) == [field.name for field in dataclasses.fields(action)]


def test_a_new_node_at_the_address_of_an_old_one_has_no_results():
    for _ in range(100):
        node = ir.Const(type=BOOL, value=True)
        assert ir.results_for(node) == {}
        ir.results_for(node)["seen"] = True
