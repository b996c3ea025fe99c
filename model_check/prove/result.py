"""The result of the prover: its verdict, and what the proof assumes and leaves out."""

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from enum import Enum, auto
from typing import Any

from ionian.language import ir
from ionian.language.types import SeqType
from ionian.model_check.bounded.bmc import beyond_solvers, temporal_names
from ionian.model_check.cross_check import CrossCheck, Refutation
from ionian.model_check.prove.counterexamples.finite_models import LARGER_SLOTS, bounded_sets
from ionian.model_check.prove.encoding.thresholds.inventory import inventory_of
from ionian.model_check.prove.encoding.thresholds.other_guards import other_guards
from ionian.model_check.prove.encoding.thresholds.terms import text_of
from ionian.model_check.prove.hints.proof_hints import entry_of, solver_version
from ionian.model_check.prove.preparation.inheritance import Inheritance
from ionian.model_check.prove.preparation.optional_parts import (
    left_off,
    whole_of,
)
from ionian.model_check.prove.proof_obligations.arithmetic import arithmetic_of
from ionian.model_check.prove.proof_obligations.definedness import DEFINED
from ionian.model_check.prove.proof_obligations.obligations import (
    IMPLICATION,
    INITIATION,
    Obligation,
    obligations_of,
)
from ionian.model_check.prove.proof_obligations.selection import Selection
from ionian.model_check.prove.solving.prover import Discharge, Limits
from ionian.model_check.shared.running.trace import scope_option
from ionian.model_check.shared.verdicts.gate import Grounds, caveats_of, objection
from ionian.model_check.shared.verdicts.quorum_notes import quorum_axioms
from ionian.model_check.shared.verdicts.redefined import redefinitions
from ionian.model_check.shared.verdicts.spec_caveats import class_caveats, removed_rules, unasked
from ionian.model_check.shared.verdicts.verdict import BaseResult, as_json
from ionian.model_check.shared.words.caveats import NOT_COVERED, Caveat, naming
from ionian.spec.language import Protocol


@dataclass(frozen=True)
class Proof(BaseResult):
    """The result of a run of the prover."""

    protocol: type[Protocol]
    outcomes: tuple[Discharge, ...]
    selection: Selection
    without: frozenset[str]
    limits: Limits
    seconds: float
    stopped: str = ""
    cross_check: CrossCheck | None = None
    """CPython's search of small scopes. An open proof has it only if it found a violation."""
    inherited: Inheritance | None = None
    without_lemmas: tuple[str, ...] = ()
    """The lemmas that the user has removed. `protocol` lacks them."""
    false_lemma: Refutation | None = None
    """A run after which a lemma is false. It says nothing about the spec's own properties."""
    searched: Mapping[Obligation, Sequence[dict[str, int]]] = field(default_factory=dict)
    """For an open obligation without a counterexample, the scopes that have none."""

    @property
    def caveats(self) -> tuple[Caveat, ...]:
        """All that the verdict does not cover. An open proof claims nothing, so it has few."""
        found = [*removed_rules(self.protocol, self.without), *left_off(self.protocol)]
        found += naming("skipped", "removed lemmas", self.without_lemmas, routine=True)
        found += self.inherited.caveats() if self.inherited else ()
        if (grounds := self._grounds()) is not None:
            found += [*caveats_of(grounds), *extent_of(self.protocol, self.selection, self.without)]
        elif self.verdict == "partly_proved":
            found += self._of_a_part()
        return tuple(found)

    def _of_a_part(self) -> Iterator[Caveat]:
        if any(f.obligation.action not in (INITIATION, IMPLICATION) for f in self.outcomes):
            yield Caveat("assumed", "assumed", ("all lemmas hold before the step",), routine=True)

    def _grounds(self) -> Grounds | None:
        if self.cross_check is None or self.cross_check.refutation is not None:
            return None
        return grounds_of(self.protocol, self.outcomes, self.cross_check, self.selection)

    @property
    def objection(self) -> str:
        """Why the discharged obligations are not a proof. Empty if they are one."""
        grounds = self._grounds()
        return "" if grounds is None else objection(grounds)

    @property
    def open(self) -> list[Discharge]:
        """The obligations that are not discharged."""
        return [f for f in self.outcomes if not f.discharged]

    @property
    def reused(self) -> int:
        """The number of obligations whose answer comes from the cache."""
        return sum(f.is_reused for f in self.outcomes)

    @property
    def verdict(self) -> str:
        """`proved`: the selected lemmas hold in every reachable state.

        `partly_proved`: only the selected actions were checked.

        `not_proved`: a lemma is false, or some obligation has a counterexample to induction.
        `violated`: CPython has found a run that violates a property.
        """
        if self.cross_check is not None and self.cross_check.refutation is not None:
            return "violated"
        if self.false_lemma is not None:
            return "not_proved"
        if not self.open and not self.stopped and not self.objection:
            return "partly_proved" if self.selection.actions else "proved"
        return "not_proved" if any(f.result == "sat" for f in self.open) else "inconclusive"

    def to_json(self) -> dict[str, Any]:
        """The whole result as JSON data."""
        return {
            "spec": self.protocol.ir.name,
            "verdict": self.verdict,
            "scope": scope_of(self.protocol, self.without),
            "assumed": assumptions(self.protocol, self.without),
            "switches": [name for name, _ in self.protocol.ir.switches],
            "without": sorted(self.without),
            **({"without_lemmas": list(self.without_lemmas)} if self.without_lemmas else {}),
            "selected": {
                "lemmas": list(self.selection.lemmas),
                "actions": list(self.selection.actions),
            },
            "solver": solver_version(),
            "seed": self.limits.seed,
            "timeout": self.limits.timeout,
            "obligations": [_entry(self, f) for f in self.outcomes],
            "reused": self.reused,
            "stopped": self.stopped,
            "objection": self.objection,
            "caveats": as_json(self.caveats),
            "not_checked": list(temporal_names(self.protocol.ir)),
            "cross_check": None if self.cross_check is None else self.cross_check.to_json(),
            "seconds": round(self.seconds, 2),
            "false_lemma": _false_lemma(self.false_lemma) if self.false_lemma else None,
            **({"inherited": self.inherited.to_json(self.protocol)} if self.inherited else {}),
        }


def grounds_of(
    protocol: type[Protocol],
    outcomes: Collection[Discharge],
    searched: CrossCheck,
    selection: Selection = Selection(),
) -> Grounds:
    """What some discharged obligations show, and what they only assume."""
    done = {outcome.obligation for outcome in outcomes}
    shown = {obligation.lemma for obligation in done}
    used = {name for outcome in outcomes for support in outcome.support for name in support}
    needed = {DEFINED, *shown, *used, *arithmetic_of(protocol)}
    missing = dict.fromkeys(
        o.lemma for o in obligations_of(protocol) if o.lemma in needed and o not in done
    )
    stated = (
        *(p.name for p in protocol.ir.safety_properties),
        *(r.name for r in protocol.ir.refinements),
    )
    asked = selection.lemmas or stated
    checked = tuple(name for name in asked if name in shown)
    temporal = () if selection.lemmas else temporal_names(protocol.ir)
    return Grounds(
        judged=len(done),
        unit="obligation",
        checked=checked,
        skipped=tuple(name for name in asked if name not in shown),
        assumed=tuple(missing),
        caveats=(
            *_obstacles(protocol, searched),
            *beyond_solvers(checked, temporal, "use `ionian check`, or add --liveness"),
            *searched.obstacles(),
            *_unseen(protocol, searched),
        ),
    )


def _obstacles(protocol: type[Protocol], searched: CrossCheck) -> Iterator[Caveat]:
    if not searched.states:
        fix = "weaken the guards of `init`, or give the spec a `default_scope` that has one"
        yield Caveat("never_reached", "no initial state was found", (), fix, "not_green")
    yield from replaced_members(protocol)


def _unseen(protocol: type[Protocol], searched: CrossCheck) -> Iterator[Caveat]:
    """A protocol that does nothing is safe, so the verdict says what was never seen.

    A short search misses what lies deep. So this is a warning only if it has seen no witness.
    """
    routine = len(searched.unreached) < len(protocol.ir.of_kind("witness"))
    fix = "" if routine else "`ionian check` searches further"
    for what, names in (("reached", searched.unreached), ("taken", searched.untaken)):
        found = f"never {what} in the cross-check"
        yield from naming("never_reached", found, names, fix, routine=routine)


def replaced_members(protocol: type[Protocol]) -> Iterator[Caveat]:
    """The obstacle for a proof that changes its spec, and is not declared a variant."""
    changed = redefinitions(protocol)
    if changed is not None and not changed.is_meant:
        spec, these = changed.spec.__name__, "these" if changed.names[1:] else "it"
        variant = f"class {protocol.ir.name}({spec}, variant=True)"
        fix = f"rename {these}, or declare a variant: `{variant}`"
        yield Caveat(
            "replaced",
            f"not a proof of {spec}, whose members it replaces",
            changed.names,
            fix,
            "not_green",
        )


def extent_of(
    protocol: type[Protocol], selection: Selection = Selection(), without: Collection[str] = ()
) -> Iterator[Caveat]:
    """What a complete proof assumes and leaves out."""
    changed = redefinitions(protocol)
    if changed is not None and changed.is_meant:
        yield changed.caveat(f"not a proof of {changed.spec.__name__}")
    if selection.lemmas:
        yield from unasked(protocol.ir, selection.lemmas)
    if assumed := assumptions(protocol, without):
        yield Caveat("assumed", f"assumed: {'; '.join(assumed)}", routine=True)
    yield from class_caveats(whole_of(protocol), protocol.ir)
    yield Caveat("skipped", NOT_COVERED, ("liveness", "implementations"), routine=True)


def _false_lemma(found: Refutation) -> dict[str, Any]:
    where = {"lemma": found.trace.violates, "scope": dict(found.trace.origin.scope.sizes)}
    return where | {"trace": as_json(found.trace), "explanation": as_json(found.explanation)}


def _entry(proof: Proof, found: Discharge) -> dict[str, Any]:
    """An outcome as JSON data. An open one has its reason or its counterexample."""
    entry = entry_of(found)
    if found.parts:
        entry["is_cut"] = True
    if found.reason:
        entry["reason"] = str(found.reason)
    if found.counterexample is not None:
        entry["counterexample_to_induction"] = found.counterexample.to_json()
    if found.tried is not None:
        entry["tried_supports"] = [list(support) for support in found.tried]
    if (searched := proof.searched.get(found.obligation)) is not None:
        entry["searched_scopes"] = list(searched)
        entry["bounded"] = dict.fromkeys(bounded_sets(proof.protocol, searched), LARGER_SLOTS)
    return entry


def scope_of(protocol: type[Protocol], without: Collection[str] = ()) -> str:
    """The sizes for which a proof holds, as text.

    For Raft, these are any cluster size, log length, and number of terms, values and messages.
    """
    voters = ir.sorts_with_quorums(protocol.ir)
    logs = {
        t.index
        for t in ir.walk_all(tuple(v.value_type for v in protocol.ir.variables))
        if isinstance(t, SeqType)
    }
    counted = [
        scope_option(name)[2:].replace("-", " ").replace("index", "indices")
        for name, sort in protocol.sort_names().items()
        if sort.name not in voters and sort not in logs
    ]
    if any(
        isinstance(parameter.domain, ir.SetDomain)
        for action in protocol.ir.actions
        for parameter in action.parameters
    ):
        counted.append("messages")
    found = ["cluster size"] * bool(voters) + ["log length"] * bool(logs)
    if counted:
        found.append(
            "number of "
            f"{' and '.join([', '.join(counted[:-1]), counted[-1]] if counted[1:] else counted)}"
        )
    extent = f"any {(' and ' if len(found) == 2 else ', ').join(found)}"
    conditions = _about_sizes(protocol, without)
    if other_guards(protocol.ir, without):
        conditions.append("the guards of `init` hold")
    sizes = " and ".join(conditions)
    return (extent if found else "all reachable states") + (f", if {sizes}" if sizes else "")


def _about_sizes(protocol: type[Protocol], without: Collection[str]) -> list[str]:
    """The guards of `init` about sizes and constants."""
    tests = dict.fromkeys(inventory_of(protocol.ir).assumed(without))
    return [f"({text_of(t)})" if isinstance(t, ir.Junction) else text_of(t) for t in tests]


class Origin(Enum):
    """The part of a protocol that an assumption comes from."""

    INIT = auto()
    QUORUMS = auto()
    ORDERED_SORTS = auto()
    RESTS_ON = auto()


@dataclass(frozen=True)
class Axiom:
    """An assumption of a proof. Whoever builds on the proof must discharge it, or repeat it."""

    origin: Origin
    text: str


def _of_sizes_and_quorums(
    protocol: type[Protocol], without: Collection[str], called: str
) -> Iterator[Axiom]:
    for text in (*_about_sizes(protocol, without), *other_guards(protocol.ir, without)):
        yield Axiom(Origin.INIT, text)
    majorities = [sort.name for sort in inventory_of(protocol.ir).majorities]
    for text in quorum_axioms(protocol.ir, called, majorities):
        yield Axiom(Origin.QUORUMS, text)


def about_sizes_and_quorums(
    protocol: type[Protocol], without: Collection[str], called: str = "quorums"
) -> list[str]:
    """The assumptions that proofs of safety and of liveness share."""
    return [each.text for each in _of_sizes_and_quorums(protocol, without, called)]


def assumptions(protocol: type[Protocol], without: Collection[str] = ()) -> list[str]:
    """The axioms of a proof, as text."""
    return [each.text for each in axioms_of(protocol, without)]


def axioms_of(protocol: type[Protocol], without: Collection[str] = ()) -> list[Axiom]:
    """All that a proof assumes."""
    ordered = [s.name for s in protocol.ir.sorts if s.ordered]
    orders = (
        [
            f"{' and '.join(ordered)} {'are' if ordered[1:] else 'is'} totally ordered, "
            "with a least element"
        ]
        if ordered
        else []
    )
    # The quorums of configurations are proved to intersect. This leaves the system of `--quorums`.
    which = "fixed quorums" if protocol.ir.counting_facts else "quorums"
    stated = getattr(protocol, "rests_on", ())
    return [
        *_of_sizes_and_quorums(protocol, without, which),
        *[Axiom(Origin.ORDERED_SORTS, text) for text in orders],
        *[Axiom(Origin.RESTS_ON, text) for text in (stated if isinstance(stated, tuple) else ())],
    ]
