"""Each family of runs draws each option and each public call of its core."""

from collections import defaultdict
from dataclasses import field, make_dataclass
from functools import wraps
from inspect import getmembers, isfunction

import pytest

from ionian.conformance.campaign import IMPLEMENTATIONS, MIX, SEEDS, Campaign
from ionian.conformance.raft import RaftCluster
from ionian.conformance.scenarios.arguments import constructors_of
from ionian.conformance.scenarios.limits import limits_restored
from ionian.impl import raft
from ionian.impl.options import options_of
from ionian.impl.raft.state import State
from ionian.impl.simulation.cluster import CONFIGS
from tests.conformance.mutants.extra_mutants import SLIPS
from tests.conformance.mutants.source_edits import edit

pytestmark = pytest.mark.inside

RAFT = IMPLEMENTATIONS["raft"]
MAX_RUNS = 100
"""Of each family. Something that fewer of its runs draw is too rare."""
SCRIPTED = ("scenario", "with_copies")
"""A script has the settings and the calls that it was written for."""
LEFT_OUT = {"disturbed": {"election_ticks", "max_batch_bytes", "Raft.change_members"}}
"""The bounds of `recovery/` have these two options as their units, and hold for all nodes."""


def families_of(runs):
    """The planned runs with extras, by family. The log alone is no cluster, and gets no calls."""
    families = defaultdict(list)
    for seed in range(3 * SEEDS):
        for planned in runs.plan(seed, 3):
            found = families[planned.func.__name__]
            found += [planned] if planned.keywords.get("extras") else []
    return {name: families[name] for name in families if name not in (*SCRIPTED, "log_alone")}


class Observer:
    """Notes what has not happened yet: a second value of an option, or a call without an error."""

    def __init__(self, runs, monkeypatch):
        config = CONFIGS[runs.cluster.protocol]
        self._options = options_of(config)
        self._values = defaultdict(list)
        self._all = {*self._options, "large ids", "large terms"}
        self.missing = set()
        monkeypatch.setattr(config, "__post_init__", self._noting_values(config.__post_init__))
        for cls in constructors_of(runs.cluster.package()):
            for name, method in getmembers(cls, isfunction) if hasattr(cls, "step") else ():
                # A caller must not use the methods of State.
                if not name.startswith("_") and not hasattr(State, name):
                    self._all.add(call := f"{cls.__name__}.{name}")
                    monkeypatch.setattr(cls, name, self._noting_call(call, method), raising=False)

    def never_drawn(self, family):
        """Make the runs of a family until nothing is missing."""
        name = family[0].func.__name__
        self._values.clear()
        self.missing = self._all - LEFT_OUT.get(name, set())
        for planned in family[:MAX_RUNS]:
            if not self.missing:
                break
            assert planned().failure is None
        return self.missing

    def _noting_values(self, check):
        def noting(config):
            check(config)
            for name in self.missing & self._options.keys():
                if getattr(config, name) not in self._values[name]:
                    self._values[name].append(getattr(config, name))
                if self._values[name][1:]:
                    self.missing.remove(name)

        return noting

    def _noting_call(self, call, method):
        @wraps(method)
        def noting(node, *arguments):
            result = method(node, *arguments)
            self.missing.discard(call)
            if call.endswith(".step"):
                self._note_numbers(*arguments)
            return result

        return noting

    def _note_numbers(self, message):
        ballot = getattr(message, "ballot", None)
        term = getattr(message, "term", 0) if ballot is None else ballot.round
        numbers = {"large ids": message.sender, "large terms": term}
        self.missing -= {name for name, number in numbers.items() if number >= 2**16}


@pytest.mark.slow
@pytest.mark.parametrize("core", IMPLEMENTATIONS)
def test_each_family_draws_each_option_and_call(core, monkeypatch):
    runs = IMPLEMENTATIONS[core]
    families = families_of(runs)
    assert [name for name, family in families.items() if not family] == []
    observer = Observer(runs, monkeypatch)
    missing = {name: observer.never_drawn(family) for name, family in families.items()}
    assert {name: each for name, each in missing.items() if each} == {}, (
        "give an option its tested values, a limit a row in `_UNDER_LOAD` (extras/settings.py), "
        "and a call a method in the cluster's `extra_weights`"
    )


@pytest.mark.slow
def test_a_new_option_or_call_that_no_run_draws_is_noticed(monkeypatch):
    runs = IMPLEMENTATIONS["paxos"]
    config = CONFIGS["paxos"]
    more = [("size", int, field(default=8))]
    extended = make_dataclass("Config", more, bases=(config,), frozen=True)
    monkeypatch.setitem(CONFIGS, "paxos", extended)
    monkeypatch.setattr("ionian.impl.paxos.Config", extended)
    monkeypatch.setattr("ionian.impl.paxos.Proposer.resign", lambda _: None, raising=False)
    family = families_of(runs)["with_any_roles"][:40]
    assert Observer(runs, monkeypatch).never_drawn(family) == {"size", "Proposer.resign"}


def test_the_runs_that_have_found_recorded_mutants_have_no_extras():
    drawn = {planned.keywords.get("extras") for planned in RAFT.plan(0, 3)}
    assert not drawn & {f"0.{position}" for position in RAFT.quick_runs[0]}
    assert drawn > {f"0.{position}" for position in RAFT.quick_extras[0]}


def test_a_saved_state_machine_restarts_behind_the_snapshot(monkeypatch):
    c = RaftCluster(3)
    c.stabilize()
    c.calm(3)
    c.save_state(1)
    c.replicate(1, c.ids, 6)
    c.compact(1)
    starts = []
    monkeypatch.setattr(
        "ionian.impl.host.raft_host.Raft",
        lambda *given, applied: starts.append(applied) or raft.Raft(*given, applied=applied),
    )
    c.reboot(1)
    assert (starts, c.hosts[1].applied_index) == ([2], 3)
    assert c.hosts[1].machine.commands == [b"command 1", b"command 2"]


def first_with_extras(check):
    """Among the runs of the short test that have extras: the first that fails a check."""
    runs = Campaign(RAFT, quick=True).tolerant_runs

    def make(planned):
        has_extras = planned.keywords.get("extras") or planned.func == runs.log_alone
        return planned() if has_extras else None

    for seed in runs.quick_extras:
        is_quick = runs._quick_filter(seed)
        for outcome in filter(None, map(make, filter(is_quick, runs.plan(seed, MIX[seed % 10])))):
            failed = [*outcome.broken, *filter(None, [outcome.failure])]
            if check in [each.check.name for each in failed]:
                return outcome
    return pytest.fail("it survives")


@pytest.mark.slow
@pytest.mark.mutants
@pytest.mark.parametrize("name", SLIPS)
def test_the_short_test_finds_a_slip_with_its_extras(name, monkeypatch):
    function, old, new, check = SLIPS[name]
    edit(monkeypatch, function, old, new)
    first_with_extras(check)


@pytest.mark.slow
@pytest.mark.mutants
def test_a_failure_with_extras_is_replayed_from_its_calls(monkeypatch):
    *change, check = SLIPS["an applied index hides a later snapshot"]
    with monkeypatch.context() as patch:
        edit(patch, *change)
        failure = first_with_extras(check).failure
        with limits_restored(), pytest.raises(type(failure.error)):
            exec(failure.as_code(), {})
    assert failure.play.replay() == (None, failure.play.moves)
