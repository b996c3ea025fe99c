"""Renamed attributes, methods and parameters still work under their former names."""

import inspect
import re
from dataclasses import replace
from importlib import import_module

import pytest

from ionian.conformance.raft import RaftCluster
from ionian.former.names.members import MEMBERS
from ionian.spec.raft import Raft


@pytest.mark.slow
def test_each_alias_of_the_engines_and_implementations_has_a_target():
    packages = ("ionian.model_check.", "ionian.impl.")
    for module in (name for name in MEMBERS if name.startswith(packages)):
        for name, pairs in MEMBERS[module].items():
            source = inspect.getsource(getattr(import_module(module), name))
            assert set(re.findall(r"=(\w+)", pairs)) <= set(re.findall(r"\w+", source)), name


def test_a_field_a_property_and_a_keyword():
    from ionian.model_check.explore.ladder import Ladder

    scopes = Ladder.of(Raft)
    assert scopes.rungs == scopes.entries != ()
    assert Ladder(Raft, rungs=()) == replace(scopes, rungs=())
    assert len(Ladder(Raft, rungs=()).on_no_rung) == len(Raft.ir.rules)


def test_a_constant():
    from ionian.model_check.explore.search.boxes.kernel.records import Question

    assert Question.FATE == Question.STATUS


@pytest.mark.parametrize("is_mixin", [False, True])
def test_an_override_under_the_former_name_is_still_called(is_mixin):
    calls = []

    class Present(RaftCluster):
        def campaign(self, n):
            calls.append("campaign")
            super().campaign(n)

    class Former(object if is_mixin else Present):
        def stand(self, n):
            calls.append("stand")
            super().stand(n)

    class Both(Former, Present):
        pass

    c = Both(3)
    c.elect(1)
    assert (calls, c.role(1)) == (["stand", "campaign"], "leader")
    c.stand(2)
    Present(3).stand(1)
    assert calls[2:] == ["stand", "campaign", "campaign"]
