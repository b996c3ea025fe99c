"""The former names of methods, fields and parameters."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from functools import wraps
from importlib import import_module
from inspect import getattr_static, unwrap
from operator import attrgetter
from types import FunctionType, ModuleType
from typing import Any, cast

_CHECK = "ionian.conformance.refactor_check"
_SEARCH = "ionian.model_check.explore.search"
_EXPLAIN = "ionian.model_check.explain_proofs"
_RAFT_CODE = "ionian.proofs.code.raft"
_JUDGE, _SCENE = "judge=refinement", "scene=pre_state"
MEMBERS: dict[str, dict[str, str]] = {
    "ionian.cli.shared.output": {"Output": "dominoes=broken_lemmas"},
    "ionian.conformance.campaign": {
        "Campaign": "subject=system",
        "find_implementation": "progress=liveness",
    },
    "ionian.conformance.mappings.variants": {"Variant": "deployed=tested durable=proved"},
    "ionian.conformance.oracles.checker": {"RefinementChecker": "abstract_state=checkers:"},
    "ionian.conformance.own_raft.harness.loop": {"NodeLoop": "settle=run_until_idle"},
    "ionian.conformance.own_raft.runs": {"runs_of": "progress=liveness"},
    "ionian.conformance.raft.cluster": {"RaftCluster": "hand_over=transfer_to_next stand=campaign"},
    f"{_CHECK}.coverage.probes": {"Probes": "sightings=hits"},
    f"{_CHECK}.differential.behaviour": {"Behaviour": "has_twins=is_paired twins=pair"},
    f"{_CHECK}.refactor": {"Refactor": "ladder=pipeline on_rung=on_stage"},
    f"{_CHECK}.source_diff.conditions": {"Cases": "spelled_out=expanded"},
    f"{_CHECK}.stages": {"Pipeline": "climb=run is_unjudged=is_skipped rungs=stages ways=origins"},
    "ionian.conformance.scenarios.outcome": {"Failure": "duty=scenario"},
    "ionian.conformance.scenarios.runs": {
        "Runs": (
            "rivalry=diverge_logs strained_runs=outage_runs chaos=runs: featured=runs: "
            "guided=runs: interruptions=runs: rivalries=runs: situation=runs: strained=runs: "
            "successions=runs: simulation=simulated_runs: watch=simulated_runs:"
        )
    },
    "ionian.explorer.cluster": {"draw_cluster": "lanes=columns"},
    "ionian.explorer.steps": {
        "Impossible": "lane=column",
        "Possible": "lane=column",
        "steps_from": "lanes=columns",
    },
    "ionian.explorer.witness_paths": {"WitnessPath": "way=steps"},
    "ionian.impl.liveness_oracle.membership_changes": {"Operator": "judge=oracle"},
    "ionian.impl.liveness_oracle.oracle": {
        "LivenessOracle": "hand_over=request_transfer subject=adapter"
    },
    "ionian.impl.runtime.close_hooks": {"CloseHooks": "say=run"},
    "ionian.impl.runtime.network.admission": {"Admission": "greeting=handshake"},
    "ionian.impl.runtime.objects.access": {"Access": "farewells=close_hooks"},
    "ionian.impl.runtime.replica.node.driver": {"Driver": "hearing=peer_health"},
    "ionian.impl.runtime.replica.node.unavailability": {
        "explain_unavailability": "hearing=peer_health"
    },
    "ionian.impl.runtime.replica.rolling_upgrades.after_restart": {
        "Upgrade": "hearing=peer_health"
    },
    "ionian.impl.runtime.testing.virtual.objects.workers": {"Workers": "judge=oracle"},
    "ionian.model_check.checking.thorough": {"ThoroughResult": "green=passed ladder=scope_list"},
    "ionian.model_check.explore.common.scope_lists": {
        "ScopeList": "on_no_rung=rules_without_scope rungs=entries"
    },
    "ionian.model_check.explore.native.generating.symmetry": {
        "Orbit": "write_prints=write_fingerprints"
    },
    "ionian.model_check.explore.prepare.reduction.dead_messages": {
        "Tabulation": "courses=executions fates=statuses"
    },
    "ionian.model_check.explore.prepare.reduction.locality": {
        "Owned": "may_be_loose=may_be_relaxed"
    },
    "ionian.model_check.explore.certify.checker.rounds.invariants": {
        "Invariants": "suspect_in=violation_in"
    },
    f"{_SEARCH}.boxes.abstraction_choice": {"choose_relaxations": "pilot=small_engine"},
    f"{_SEARCH}.boxes.kernel.commands": {"Command": "LOOSEN=RELAX"},
    f"{_SEARCH}.boxes.kernel.records": {"Question": "FATE=STATUS"},
    f"{_SEARCH}.boxes.program": {"BoxProgram": "fates=statuses"},
    f"{_SEARCH}.boxes.search": {
        "BoxSearch": "crew=worker_pool hire=start_workers loose=relaxed pilot=small_engine"
    },
    f"{_SEARCH}.boxes.store": {"Heap": "dialect=catalog_id"},
    f"{_SEARCH}.boxes.sweep": {
        "Sweep": (
            "crew=worker_pool goes_on=has_work looseness=relaxation sighting=flagged "
            "sightings=flagged_boxes"
        )
    },
    f"{_SEARCH}.boxes.worker": {
        "Task": "looseness=relaxation",
        "Done": "looseness=relaxation",
        "Page": "dialect=catalog_id",
        "BoxWorker": "dialect=catalog_id looseness=relaxation",
    },
    f"{_SEARCH}.boxes.worker_pool": {"WorkerPool": "hire=start_workers"},
    f"{_SEARCH}.breadth_first.buffers": {
        "Buffers": "found_print=fingerprints found_hash=fingerprints"
    },
    f"{_SEARCH}.breadth_first.explorer": {"Explorer": "workers=worker_count"},
    f"{_SEARCH}.breadth_first.on_disk": {"Resumable": "first_prints=first_fingerprints"},
    f"{_SEARCH}.covering.comparison": {"Comparison": "shadows=cover_masks"},
    f"{_SEARCH}.covering.message_masks": {"CoverMasks": "shadow=cover_mask"},
    f"{_SEARCH}.covering.program": {"CoveringProgram": "fates=statuses shadows=cover_masks"},
    f"{_SEARCH}.covering.search": {"CoveringSearch": "waiting=frontier"},
    f"{_SEARCH}.covering.steps": {"CoveringAction": "shadows=cover_masks"},
    f"{_SEARCH}.covering.store": {"Worker": "fates=statuses"},
    f"{_SEARCH}.decision_diagrams.program": {"Kind": "DOUBT=UNDECIDED"},
    f"{_SEARCH}.decision_diagrams.search": {"DiagramSearch": "crew=worker_pool"},
    f"{_SEARCH}.decision_diagrams.sweep": {"Sweep": "crew=worker_pool leaps=saturates"},
    f"{_SEARCH}.decision_diagrams.task": {"Orders": "leaps=saturates"},
    f"{_SEARCH}.distributed.boxes": {"BoxPart": "first_dialect=first_catalog_id"},
    f"{_SEARCH}.distributed.search": {"PartsSearch": "fleet=group"},
    f"{_SEARCH}.program.codegen": {"Program": "fates=statuses"},
    f"{_SEARCH}.rounds.sweep": {
        "PossibleViolation": "suspect=state",
        "Sweep": "alarms=violations offers=generated",
    },
    f"{_SEARCH}.storing.table": {
        "Places": "prints=hashes",
        "Table": "prints=hashes",
    },
    "ionian.model_check.shared.explaining.columns": {"Diagram": "lanes=columns"},
    f"{_EXPLAIN}.broken_lemmas": {
        "BrokenLemmas": "fall_of=of_lemma falls=broken",
        "find_broken_lemmas": "ledger=hints",
        "most_informative": "ledger=hints",
    },
    f"{_EXPLAIN}.property_record": {
        "Property": "stories=scenarios",
        "Scenario": "mistake=mutant moments=phases moral=comment",
    },
    f"{_EXPLAIN}.property_summary": {
        "PropertyCard": "ledger=hints story=scenario",
        "ScenarioRun": "dominoes=broken_lemmas lanes=columns scenes=phase_ends story=scenario",
    },
    f"{_EXPLAIN}.stored_runs": {"run_of": "story=scenario"},
    "ionian.model_check.prove.lemma_dependencies.minimal": {"Minimizer": "ladder=scopes"},
    "ionian.model_check.prove.lemma_dependencies.why": {
        "Why": "from_ledger=from_hints ledger=hints"
    },
    "ionian.model_check.prove_liveness.semantics": {"Instance": "duties=fairness_of"},
    "ionian.model_check.symbolic.proving.cache": {"Cache": "subject=target"},
    "ionian.model_check.symbolic.proving.prover": {"prove": "subject=target"},
    "ionian.model_check.traces.etcd.checker": {"TraceChecker": "go_on=accept_invalid_line"},
    "ionian.model_check.traces.ionian.steps": {"Steps": "news=propagation"},
    "ionian.model_check.traces.log_shortening": {"Shortening": "twin=longer"},
    "ionian.proofs.code.paxos.pre_state": {
        "PreState": "judge_chosen=check_chosen judge_output=check_output"
    },
    f"{_RAFT_CODE}.incoming_messages": {"from_a_peer": _SCENE, "from_outside": _SCENE},
    f"{_RAFT_CODE}.loop_invariants": {"Answering": _JUDGE},
    f"{_RAFT_CODE}.membership.obligations": dict.fromkeys(
        ("change_members", "out_of_turn", "ready"), _JUDGE
    ),
    f"{_RAFT_CODE}.membership.refinement": {"MembershipRefinement": _SCENE},
    f"{_RAFT_CODE}.obligations": {
        **dict.fromkeys(("out_of_turn", "propose", "read", "report_snapshot"), _JUDGE),
        **dict.fromkeys(("step", "tick", "transfer_leadership"), _JUDGE),
    },
    f"{_RAFT_CODE}.ownership": {"Ownership": f"judge=check {_SCENE}"},
    f"{_RAFT_CODE}.refinement": {
        "Refinement": f"judge_members=check_members judge_output=check_output {_SCENE}"
    },
    f"{_RAFT_CODE}.world": {"World": "stands_for=represents"},
    f"{_RAFT_CODE}.writes": {
        **dict.fromkeys(("advance", "compact", "ready", "write_goes_on"), _JUDGE),
        **dict.fromkeys(("new_storage", "start"), _SCENE),
    },
    "ionian.report.explanations.rule": {"print_card": "fallen=broken"},
    "ionian.report.model_checking.thorough": {
        "print_scope_row": "climb=thorough rung=entry",
        "print_thorough_result": "climb=thorough",
    },
    "ionian.report.notebook.cell": {"Cell": "draw_lanes=draw_columns"},
}
"""For each module, and each class or function: `former=present`.

`former=module:` is a method that now exists only as a function in that module of `ionian.former`.
Compiled functions take only positional arguments, so their parameters are not listed.
"""


def add_former_members(module: ModuleType) -> None:
    """Let the classes and functions of a module accept their former attributes and keywords."""
    for name, words in MEMBERS.get(module.__name__, {}).items():
        owner, names = getattr(module, name), dict(word.split("=") for word in words.split())
        if isinstance(owner, type):
            _add_to_class(owner, names)
        else:
            setattr(module, name, _with_former_keywords(owner, names))


def _add_to_class(owner: type[Any], names: Mapping[str, str]) -> None:
    owner.__init__ = _with_former_keywords(owner.__init__, names)
    for name, method in list(vars(owner).items()):
        if isinstance(method, FunctionType) and not name.startswith("_"):
            code = unwrap(method).__code__
            parameters = code.co_varnames[: code.co_argcount + code.co_kwonlyargcount]
            if any(present in parameters for present in names.values()):
                setattr(owner, name, _with_former_keywords(method, names))
    for former, present in names.items():
        if present.endswith(":"):
            setattr(owner, former, _method(present.removesuffix(":"), former))
            continue
        # Constants and methods may be read from the class, where a property would have no value.
        value = getattr(owner, present, None)
        if isinstance(getattr_static(owner, present, None), FunctionType):
            setattr(owner, former, _forwarding(owner, former, present))
            _follow_overrides(owner, former, present)
        else:
            setattr(owner, former, value if former.isupper() else _alias(present))


def _alias(present: str) -> property:
    return property(attrgetter(present), lambda self, value: setattr(self, present, value))


def _forwarding(owner: type[Any], former: str, present: str) -> Callable[..., object]:
    @wraps(getattr(owner, present))
    def forwarding(self: object, *arguments: object, **keywords: object) -> object:
        # An override of the former name gets here through `super()`, and must not be called again.
        classes = type(self).__mro__
        overriding = [cls for cls in classes[: classes.index(owner)] if former in vars(cls)]
        target = super(overriding[-1], self) if overriding else self
        return getattr(target, present)(*arguments, **keywords)

    return forwarding


def _follow_overrides(owner: type[Any], former: str, present: str) -> None:
    """Ionian calls only the present name, so let that lead to an override of the former one."""
    earlier = vars(owner).get("__init_subclass__")

    def init_subclass(cls: type[Any], /, **keywords: object) -> None:
        hook = earlier.__get__(None, cls) if earlier else super(owner, cls).__init_subclass__
        hook(**keywords)
        nearest = next(vars(c) for c in cls.__mro__ if vars(c).keys() & {former, present})
        if present not in nearest and nearest[former] is not vars(owner)[former]:
            setattr(cls, present, nearest[former])

    cast("Any", owner).__init_subclass__ = classmethod(init_subclass)


def _method(module: str, name: str) -> Callable[..., object]:
    def method(*arguments: object, **keywords: object) -> object:
        return getattr(import_module(f"ionian.former.{module}"), name)(*arguments, **keywords)

    return method


def _with_former_keywords(
    function: Callable[..., object], names: Mapping[str, str]
) -> Callable[..., object]:
    @wraps(function)
    def translating(*arguments: object, **keywords: object) -> object:
        # `dataclasses.replace` passes the present name too, so the former one takes precedence.
        for former in names.keys() & keywords.keys():
            keywords[names[former]] = keywords.pop(former)
        return function(*arguments, **keywords)

    return translating
