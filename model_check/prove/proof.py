"""Runs a proof for any cluster size.

It selects the obligations, discharges them, and sums up the result.

A lemma is proved only together with the lemmas that its proof assumes. So after the obligations of
a selected lemma come those of the lemmas that they used, and so on. The actions and all these
lemmas must also have a value wherever they are evaluated.

An obligation of one action alone shows less: the steps of this action preserve the lemma, if all
lemmas hold before them.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

from model_check.behaviour.caveats import NOT_COVERED, Caveat, naming
from model_check.behaviour.gate import Grounds, caveats_of, objection
from model_check.behaviour.quorum_notes import quorum_axioms
from model_check.behaviour.redefined import redefinitions
from model_check.behaviour.spec_caveats import class_caveats, removed_rules, unasked
from model_check.behaviour.trace import scope_option
from model_check.behaviour.verdict import Judged, as_json
from model_check.bounded.bmc import beyond_solvers, temporal_names
from model_check.explore.cross_check import EFFORT, Claim, CrossCheck, cross_check, small_scopes
from model_check.prove.arithmetic import arithmetic_of
from model_check.prove.definedness import DEFINED
from model_check.prove.history import refuse_added_bounds
from model_check.prove.inheritance import Inheritance
from model_check.prove.ledger import entry_of, read_ledger, solver_version
from model_check.prove.needs_scope import refuse_what_needs_a_scope
from model_check.prove.obligations import IMPLICATION, INITIATION, Obligation, obligations_of
from model_check.prove.processes import Task, discharge_all
from model_check.prove.prover import Discharge, Limits
from model_check.prove.sort_order import order_of
from model_check.prove.switched_off import (
    left_off,
    provable_part,
    refuse_left_off,
    whole_of,
    with_idle_history,
)
from spec.former_names import present_name
from spec.language import Protocol, SpecError, ir
from spec.language.errors import HistoryOverflow, nearest_or
from spec.language.protocol import refresh
from spec.language.types import SeqType


@dataclass(frozen=True)
class Selection:
    """The requested obligations, by lemma and by action. All obligations if nothing is named."""

    lemmas: tuple[str, ...] = ()
    actions: tuple[str, ...] = ()

    def of(self, protocol: type[Protocol]) -> list[Obligation]:
        """The selected obligations. Raises SpecError for a name that the proof does not have."""
        found = obligations_of(protocol)
        for kind, names, known in (
            ("lemma", self.lemmas, dict.fromkeys(o.lemma for o in found)),
            ("action", self.actions, dict.fromkeys(o.action for o in found)),
        ):
            for name in names:
                if name not in known:
                    instead = nearest_or(name, known, f"write one of {', '.join(known)}")
                    raise SpecError(
                        f"{protocol.ir.name} has no {kind} `{name}` to prove; {instead}"
                    )
        chosen = [
            o
            for o in found
            if (not self.lemmas or o.lemma in self.lemmas)
            and (not self.actions or o.action in self.actions)
        ]
        for name in self.lemmas:
            if not any(o.lemma == name for o in chosen):
                raise SpecError(
                    self._nothing_to_check(name, [o.action for o in found if o.lemma == name])
                )
        return chosen

    def _nothing_to_check(self, lemma: str, possible: Sequence[str]) -> str:
        """The message for a lemma that none of the selected actions has an obligation for."""
        actions = " and ".join(self.actions)
        if list(possible) == [IMPLICATION]:
            return (
                f"`{lemma}` follows from other lemmas, so it is not checked for {actions}; "
                "leave out --action to check the lemmas that it needs"
            )
        return (
            f"there is nothing to check about `{lemma}` for {actions}; "
            f"write --action with one of {', '.join(possible)}, or leave it out"
        )


@dataclass(frozen=True)
class Proof(Judged):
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

    @property
    def caveats(self) -> tuple[Caveat, ...]:
        """All that the verdict does not cover. An open proof claims nothing, so it has few."""
        found = [*removed_rules(self.protocol, self.without), *left_off(self.protocol)]
        found += naming("skipped", "removed lemmas", self.without_lemmas, routine=True)
        found += self.inherited.caveats() if self.inherited else ()
        if (grounds := self._grounds()) is not None:
            found += [*caveats_of(grounds), *extent_of(self.protocol, self.selection)]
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
        """Why the discharged obligations are not a proof. Empty if the gate has no objection."""
        grounds = self._grounds()
        return "" if grounds is None else objection(grounds)

    @property
    def open(self) -> list[Discharge]:
        """The obligations that are not discharged."""
        return [f for f in self.outcomes if not f.discharged]

    @property
    def verdict(self) -> str:
        """`proved`: the selected lemmas hold in every reachable state.

        `partly_proved`: only the selected actions were checked.

        `not_proved`: some obligation has a counterexample to induction. `violated`: CPython has
        found a run that violates a property.
        """
        if self.cross_check is not None and self.cross_check.refutation is not None:
            return "violated"
        if not self.open and not self.stopped and not self.objection:
            return "partly_proved" if self.selection.actions else "proved"
        return "not_proved" if any(f.result == "sat" for f in self.open) else "inconclusive"

    def to_json(self) -> dict[str, Any]:
        """The whole result as JSON data."""
        return {
            "spec": self.protocol.ir.name,
            "verdict": self.verdict,
            "scope": scope_of(self.protocol),
            "assumed": assumptions(self.protocol),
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
            "obligations": [_entry(f) for f in self.outcomes],
            "stopped": self.stopped,
            "objection": self.objection,
            "caveats": as_json(self.caveats),
            "not_checked": list(temporal_names(self.protocol.ir)),
            "cross_check": None if self.cross_check is None else self.cross_check.to_json(),
            "seconds": round(self.seconds, 2),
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
            *beyond_solvers(checked, temporal, "use `ionian check`, or add --progress"),
            *searched.obstacles(),
        ),
    )


def _obstacles(protocol: type[Protocol], searched: CrossCheck) -> Iterator[Caveat]:
    if not searched.states:
        fix = "weaken the guards of `init`, or give the spec a `default_scope` that has one"
        yield Caveat("never_reached", "no initial state was found", (), fix, "not_green")
    yield from replaced_members(protocol)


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


def extent_of(protocol: type[Protocol], selection: Selection = Selection()) -> Iterator[Caveat]:
    """What a complete proof assumes and leaves out."""
    changed = redefinitions(protocol)
    if changed is not None and changed.is_meant:
        yield changed.caveat(f"not a proof of {changed.spec.__name__}")
    if selection.lemmas:
        yield from unasked(protocol.ir, selection.lemmas)
    if assumed := assumptions(protocol):
        yield Caveat("assumed", f"assumed: {'; '.join(assumed)}", routine=True)
    yield from class_caveats(whole_of(protocol), protocol.ir)
    yield Caveat("skipped", NOT_COVERED, ("liveness", "implementations"), routine=True)


def search_small_scopes(
    protocol: type[Protocol], names: Collection[str], without: Collection[str], seed: int
) -> CrossCheck:
    """Let CPython try to refute properties and mappings that the solver has proved.

    If the proof has left switches off, it also searches with them on: a spec that is wrong there
    must not be called proved.
    """
    found = cross_check(small_scopes(protocol, without), Claim(names), seed=seed, effort=3 * EFFORT)
    whole = whole_of(protocol)
    if whole is protocol or found.refutation is not None:
        return found
    lost = {p.name for p in whole.ir.properties} - {p.name for p in protocol.ir.properties}
    own = [p.name for p in whole.ir.safety_properties if not p.topic and p.name in (*names, *lost)]
    try:
        claim = Claim(own, history_fits=False)
        beyond = cross_check(small_scopes(whole, without), claim, seed=seed)
    except HistoryOverflow:
        return found  # a map of history, which the proof leaves out, lacks a key
    return found if beyond.refutation is None else beyond


def _entry(found: Discharge) -> dict[str, Any]:
    """An outcome as JSON data. An open one has its reason or its counterexample."""
    entry = entry_of(found)
    if found.reason:
        entry["reason"] = found.reason
    if found.counterexample is not None:
        entry["counterexample_to_induction"] = found.counterexample.to_json()
    return entry


def scope_of(protocol: type[Protocol]) -> str:
    """The sizes for which a proof holds, as text.

    For Raft, these are any cluster size, log length, and number of terms, values and messages.
    """
    voters = ir.sorts_with_quorums(protocol.ir)
    logs = {
        t.index
        for t in ir.walk_all(tuple(v.type for v in protocol.ir.variables))
        if isinstance(t, SeqType)
    }
    counted = [
        scope_option(name)[2:].replace("-", " ")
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
    if not found:
        return "all reachable states"
    return f"any {(' and ' if len(found) == 2 else ', ').join(found)}"


def assumptions(protocol: type[Protocol]) -> list[str]:
    """The axioms of a proof."""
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
    quorums = quorum_axioms(protocol.ir, which)
    stated = getattr(protocol, "rests_on", ())
    return [*quorums, *orders, *(stated if isinstance(stated, tuple) else ())]


def _refuse_other_quorums(spec: ir.ProtocolIR) -> None:
    """A refinement must give the abstract spec the quorums that it relies on."""
    for mapping in spec.refinements:
        target: type[Protocol] = mapping.target
        kinds = {k.cls for k in target.ir.quorum_kinds} - {k.cls for k in spec.quorum_kinds}
        if kinds or set(target.ir.meetings) - set(spec.meetings):
            found = f"{target.ir.name} has other kinds of quorum than {spec.name}"
            raise mapping.place.error(f"{found}; list all its groups in `meeting_quorums`")


def check_provable(protocol: type[Protocol]) -> None:
    """Raise SpecError if the protocol lacks what a proof needs.

    Its formulas must count nothing, its `order` must have every sort, and the theorems that it
    names must exist.
    """
    refresh(protocol)
    refuse_what_needs_a_scope(protocol.ir)
    _refuse_other_quorums(protocol.ir)
    refuse_added_bounds(whole_of(protocol))
    name, place = protocol.ir.name, protocol.ir.place
    missing = [s.name for s in protocol.ir.sorts if s.cls not in order_of(protocol)]
    if missing:
        raise place.error(
            f"`order` of {name} lacks {', '.join(missing)}; "
            "name every sort, from the highest to the lowest, or leave `order` out"
        )
    for reserved, definitions in (
        (DEFINED, protocol.ir.properties),
        (DEFINED, protocol.ir.refinements),
        (IMPLICATION, protocol.ir.actions),
    ):
        for definition in definitions:
            if definition.name == reserved:
                raise definition.place.error(
                    f"the name `{reserved}` is reserved in proofs; rename this method"
                )
    known = [p.name for p in protocol.ir.of_kind("invariant")]
    facts = arithmetic_of(protocol)
    for prop in protocol.ir.properties:
        if prop.name in facts:
            raise prop.place.error(
                f"the name `{prop.name}` is reserved in this proof; rename this method"
            )
        for used in prop.uses:
            if present_name(used, known) not in (*known, *facts, *protocol.dropped_lemmas):
                instead = nearest_or(used, [*known, *facts], "name an invariant or a lemma")
                raise prop.place.error(
                    f"`uses` of `{prop.name}` names `{used}`, which is not a lemma; {instead}"
                )
    for theorem in protocol.theorems:
        if theorem not in known:
            instead = nearest_or(theorem, known, f"write one of {', '.join(known)}")
            raise place.error(
                f"`theorems` of {name} names `{theorem}`, which is not an invariant or a lemma; "
                f"{instead}"
            )


def prove(
    load: Callable[[], type[Protocol]],
    *,
    selection: Selection = Selection(),
    without: Sequence[str] = (),
    limits: Limits = Limits(),
    jobs: int = 2,
    progress: Callable[[Discharge, int], None] = lambda _, __: None,
) -> Proof:
    """Discharge the selected obligations, and those of the lemmas that a selected lemma needs.

    `load` returns the protocol. It is called in this process and in the workers, so it must be
    picklable. `progress` receives each outcome, and the number of obligations known so far. Ctrl-C
    ends the run in good order. The result then has the obligations discharged so far.
    """
    began = time.perf_counter()
    load = partial(provable_part, load)
    protocol = load()
    check_provable(protocol)
    refuse_left_off(protocol, (*selection.lemmas, *selection.actions))
    removed = frozenset(protocol.rule_named(name) for name in without)
    level = selection.of(protocol)
    wanted = list(level)
    found: dict[Obligation, Discharge] = {}
    stopped = ""
    hints = read_ledger(protocol)

    def note(outcome: Discharge) -> None:
        found[outcome.obligation] = outcome
        progress(outcome, len(wanted))

    while level and not stopped:
        try:
            discharge_all(
                Task(load, removed, hints, limits), _longest_first(level, hints), jobs, note
            )
        except KeyboardInterrupt:
            stopped = "interrupted"
        # Also after an interrupt: without the next level, the selected lemmas are not proved.
        level = [] if selection.actions else _next_level(protocol, wanted, found)
        wanted = [o for o in wanted if o not in level] + level
        for obligation in level:
            found.pop(obligation, None)
    outcomes = tuple(found.get(o) or Discharge(o, "not tried") for o in wanted)
    proof = Proof(
        protocol, outcomes, selection, removed, limits, time.perf_counter() - began, stopped
    )
    try:
        return replace(proof, cross_check=_cross_check(proof))
    except KeyboardInterrupt:
        return replace(proof, stopped="interrupted")


def _cross_check(proof: Proof) -> CrossCheck | None:
    """CPython's search before PROVED.

    For an open proof: a run that violates one of the spec's own properties, if CPython finds one.

    A wrong lemma, a removed rule and a single action are questions about the proof. Their answer is
    the open obligation.
    """
    protocol, seed = proof.protocol, proof.limits.seed
    names = {outcome.obligation.lemma for outcome in proof.outcomes}
    if proof.verdict == "proved":
        return search_small_scopes(protocol, names, proof.without, seed)
    own = names.intersection(p.name for p in protocol.ir.safety_properties if not p.topic)
    if not own or proof.stopped or proof.without or proof.selection.actions:
        return None
    try:
        found = cross_check(small_scopes(protocol), Claim(own, history_fits=False), seed=seed)
    except SpecError:
        return None  # an obligation `defined` reports an expression without a value
    if found.refutation is None:
        return None
    trace = with_idle_history(protocol, found.refutation.trace)
    return replace(found, refutation=replace(found.refutation, trace=trace))


def _next_level(
    protocol: type[Protocol], wanted: Sequence[Obligation], found: Mapping[Obligation, Discharge]
) -> list[Obligation]:
    """The obligations of the lemmas that were assumed so far and are not yet proved themselves.

    None if an obligation is open: that settles the verdict.
    """
    if any(o not in found or not found[o].discharged for o in wanted):
        return []
    assumed = {
        name for outcome in found.values() for support in outcome.support for name in support
    }
    assumed.update(arithmetic_of(protocol))
    lemmas = [o for o in obligations_of(protocol) if o.lemma in assumed and o not in found]
    return lemmas or _definedness(protocol, wanted)


def _definedness(protocol: type[Protocol], proved: Sequence[Obligation]) -> list[Obligation]:
    """The obligations that the actions and the proved lemmas have a value.

    One comes again if it must now cover more lemmas.
    """
    names = frozenset(o.lemma for o in proved) - {DEFINED}
    on_steps = names.intersection(p.name for p in protocol.ir.of_kind("action_property"))
    covered = {o: o.about for o in proved}
    found = []
    for obligation in obligations_of(protocol):
        about = names if obligation.action == IMPLICATION else on_steps
        is_done = obligation in covered and covered[obligation] in (None, about)
        if obligation.lemma == DEFINED and not is_done:
            found.append(replace(obligation, about=about))
    return found


def _longest_first(
    obligations: Sequence[Obligation], hints: Mapping[Obligation, Discharge]
) -> list[Obligation]:
    """The obligations by their earlier duration, the longest first.

    So no process is left alone with a long one. Those of unknown duration come before all others.
    """
    return sorted(obligations, key=lambda o: -hints[o].seconds if o in hints else float("-inf"))
