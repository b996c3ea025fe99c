"""The former names of methods, fields and constructor arguments."""

from __future__ import annotations

from collections.abc import Mapping
from functools import wraps
from operator import attrgetter
from types import ModuleType
from typing import Any

_CHECK = "ionian.conformance.refactor_check"
MEMBERS: dict[str, dict[str, str]] = {
    "ionian.conformance.campaign": {"Campaign": "subject=system"},
    "ionian.conformance.own_raft.harness.loop": {"NodeLoop": "settle=run_until_idle"},
    "ionian.conformance.raft.cluster": {"RaftCluster": "hand_over=transfer_to_next stand=campaign"},
    f"{_CHECK}.coverage.probes": {"Probes": "sightings=hits"},
    f"{_CHECK}.differential.behaviour": {"Behaviour": "has_twins=is_paired twins=pair"},
    f"{_CHECK}.recordings.recorder": {"Recording": "make_judge=make_checker"},
    f"{_CHECK}.refactor": {"Refactor": "ladder=pipeline on_rung=on_stage"},
    f"{_CHECK}.source_diff.conditions": {"Cases": "spelled_out=expanded"},
    f"{_CHECK}.stages": {"Pipeline": "climb=run is_unjudged=is_skipped rungs=stages ways=origins"},
    f"{_CHECK}.versions": {"Versions": "judge=checker_files judge_reads=checker_reads"},
    "ionian.conformance.scenarios.outcome": {"Failure": "duty=scenario"},
    "ionian.conformance.scenarios.runs": {"Runs": "rivalry=diverge_logs strained_runs=outage_runs"},
}
"""For each module and class: `former=present`."""


def add_former_members(module: ModuleType) -> None:
    """Let the classes of a module accept their former names, as attributes and as keywords."""
    for name, words in MEMBERS.get(module.__name__, {}).items():
        owner, names = getattr(module, name), dict(word.split("=") for word in words.split())
        _translate_keywords(owner, names)
        for former, present in names.items():
            setattr(owner, former, _alias(present))


def _alias(present: str) -> property:
    return property(attrgetter(present), lambda self, value: setattr(self, present, value))


def _translate_keywords(owner: type[Any], names: Mapping[str, str]) -> None:
    initialize = owner.__init__

    @wraps(initialize)
    def translating(self: object, *arguments: object, **keywords: object) -> None:
        # `dataclasses.replace` passes the present name too, so the former one takes precedence.
        for former in names.keys() & keywords.keys():
            keywords[names[former]] = keywords.pop(former)
        initialize(self, *arguments, **keywords)

    owner.__init__ = translating
