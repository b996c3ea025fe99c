"""Each argument of a Config or a constructor is varied by the runs, or named in the verdict."""

from collections import defaultdict
from dataclasses import InitVar, field, make_dataclass
from functools import wraps
from inspect import signature

import pytest

from ionian.conformance.campaign import IMPLEMENTATIONS, Campaign
from ionian.conformance.scenarios.arguments import VARIED_BY_HOSTS, constructors_of
from ionian.conformance.scenarios.random_runs.generator import Schedule
from ionian.impl import paxos
from ionian.impl.simulation.cluster import CONFIGS

pytestmark = [pytest.mark.inside, pytest.mark.slow]


def not_covered(campaign):
    return [name for each in campaign.caveats if each.what == "not covered" for name in each.names]


def after_one_run(core, **settings):
    campaign = Campaign(IMPLEMENTATIONS[core], 3)
    campaign.count(campaign.system.generated(Schedule(3, 0, settings), lambda c: c.tick(1)), 0)
    return not_covered(campaign)


def observed(cls, monkeypatch):
    """The result gets the name of each argument that has had two values, including its default."""
    start = cls.__init__
    declared = signature(cls)
    values = defaultdict(list)
    varied = set()

    @wraps(start)
    def noting(self, *given, **named):
        call = declared.bind(*given, **named)
        call.apply_defaults()
        for name, parameter in declared.parameters.items():
            seen = values[name]
            if name not in varied and call.arguments[name] not in seen:
                seen.append(call.arguments[name])
            if seen[1:] and parameter.default in (parameter.empty, *seen):
                varied.add(name)
        start(self, *given, **named)

    monkeypatch.setattr(cls, "__init__", noting)
    return varied


@pytest.mark.parametrize("core", IMPLEMENTATIONS)
def test_each_argument_of_a_constructor_is_varied_or_named(core, monkeypatch):
    campaign = Campaign(IMPLEMENTATIONS[core], quick=True)
    runs = campaign.tolerant_runs
    classes = constructors_of(runs.cluster.package())
    assert VARIED_BY_HOSTS.keys() & {cls.__name__ for cls in classes}
    named = after_one_run(core)
    varied = {cls: observed(cls, monkeypatch) for cls in classes}

    def neither():
        unvaried = [
            f"the argument {name} of {cls.__name__}"
            for cls in classes
            for name in signature(cls).parameters.keys() - varied[cls]
        ]
        return [words for words in unvaried if words not in named]

    for seed in runs.quick_runs:
        for _ in runs.outcomes(seed, campaign.nodes_of(seed), runs.make):
            if not neither():
                return
    pytest.fail(f"vary these in the short test, or take them out of VARIED_BY_HOSTS: {neither()}")


@pytest.mark.parametrize("core", IMPLEMENTATIONS)
def test_a_new_argument_of_a_constructor_is_named(core, monkeypatch):
    before = after_one_run(core)
    cls = constructors_of(f"ionian.impl.{core}")[-1]
    start = cls.__init__

    def extended(self, *given, eager=False, **named):
        start(self, *given, **named)

    declared = signature(start)
    added = signature(extended).parameters["eager"]
    extended.__signature__ = declared.replace(parameters=[*declared.parameters.values(), added])
    monkeypatch.setattr(cls, "__init__", extended)
    assert {*after_one_run(core)} - {*before} == {f"the argument eager of {cls.__name__}"}


def test_an_argument_of_config_that_is_no_field_is_named(monkeypatch):
    more = [("zone", InitVar[str], field(default="east"))]
    extended = make_dataclass("Config", more, bases=(paxos.Config,), frozen=True)
    monkeypatch.setitem(CONFIGS, "paxos", extended)
    assert "other values of zone" in after_one_run("paxos")


@pytest.mark.parametrize(("core", "name"), [("raft", "voters"), ("multi_paxos", "members")])
def test_the_nodes_of_one_run_are_not_varied(core, name):
    assert f"other values of {name}" in after_one_run(core)


def test_arguments_that_were_always_equal_are_named():
    named = [words for words in after_one_run("paxos", learners=(3,)) if "other than" in words]
    assert named == ["acceptors other than the proposers"]


def test_the_short_test_of_paxos_leaves_out_no_argument_and_no_size_of_the_full_one():
    campaign = Campaign(IMPLEMENTATIONS["paxos"], quick=True)
    campaign.go([*campaign.system.quick_runs])
    assert campaign
    assert campaign.never_varied == campaign.invariant_failures == []
    assert not_covered(campaign)[1:3] == ["6 nodes", "malformed messages"]
