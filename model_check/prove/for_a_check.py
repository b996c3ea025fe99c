"""The proof that a check runs: some safety properties, and only the lemmas that they need.

A property is proved once the obligations of all lemmas that it uses, also indirectly, are
discharged. If an obligation stays open, its lemma may no longer be assumed, and the obligations
that have used it are tried again. That ends early if a required property cannot do without it.

Unlike `proof.py`, it explains no failure, and lets CPython search nothing. The check's own
searches are the cross-check, and they show that the spec has initial states and takes steps.
"""

from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass, field, replace
from functools import partial

from ionian.errors import InternalError
from ionian.language.errors import is_shipped
from ionian.model_check.checking.proof_outcome import ProofOutcome
from ionian.model_check.prove.hints.proof_hints import (
    hint_warnings,
    hints_of_calls,
    read_hints,
    with_supports,
)
from ionian.model_check.prove.hints.related_lemmas import related_lemmas
from ionian.model_check.prove.preparation.inheritance import replaceable_lemmas
from ionian.model_check.prove.preparation.optional_parts import provable_part
from ionian.model_check.prove.preparation.provable import check_provable
from ionian.model_check.prove.proof_obligations.arithmetic import arithmetic_of
from ionian.model_check.prove.proof_obligations.definedness import DEFINED
from ionian.model_check.prove.proof_obligations.obligations import (
    LEMMAS_ARE_DEFINED,
    Obligation,
    obligations_of,
)
from ionian.model_check.prove.proof_obligations.selection import definedness_of
from ionian.model_check.prove.result import Origin, axioms_of, scope_of
from ionian.model_check.prove.solving.cache import Caching
from ionian.model_check.prove.solving.processes import Task, first_open
from ionian.model_check.prove.solving.prover import Discharge, Limits, Support
from ionian.model_check.shared.verdicts.same_spec import check_same_spec, replaced_lemmas
from ionian.platforms.reasons import ClockLimit
from ionian.platforms.workers import lacked_memory
from ionian.spec.language import Protocol, SpecError

TIMEOUT = 2.0
"""The nominal seconds of each query, unless its hint asks for more."""
FULL_TIMEOUT = Limits.timeout
"""The same in a second attempt. It is the default of `prove`."""

type Load = Callable[[], type[Protocol]]
type Supports = Mapping[str, tuple[Support, ...]]
"""The lemmas that some discharged obligations have used, by their labels."""
type _Round = tuple[frozenset[str], frozenset[tuple[Obligation, frozenset[str] | None]]]
"""The excluded lemmas, and each missing obligation with the properties that it is about."""


@dataclass(frozen=True, kw_only=True)
class Goals:
    """The safety properties to prove."""

    required: frozenset[str]
    """If one of these fails, the whole attempt ends."""
    optional: frozenset[str] = frozenset()


@dataclass(frozen=True, kw_only=True)
class Handover:
    """Lets an attempt continue where another one with the same class and goals was ended.

    The cache of obligations has those answers too, but must encode each query to find them.
    """

    give: Callable[[Supports], None] = lambda _: None
    take: Callable[[], Supports] = dict


@dataclass(frozen=True, kw_only=True)
class Solvers:
    """Who does the work. `poll` receives the numbers of discharged and of all obligations."""

    jobs: int
    memory: int | None = None
    poll: Callable[[int, int], None] = lambda _, __: None
    handover: Handover = field(default_factory=Handover)
    has_full_effort: bool = False
    """Whether each query gets FULL_TIMEOUT instead of TIMEOUT."""
    stays_open: Callable[[str], None] = lambda _: None
    """Receives the label of an obligation at once, although the proof may do without it."""


def prove_briefly(
    spec: type[Protocol], load: Load, goals: Goals, without: Collection[str], solvers: Solvers
) -> ProofOutcome:
    """Prove some properties of a spec with the lemmas of the class that `load` returns.

    Raises SpecError if that class is another spec or the prover cannot take it, and MemoryError if
    a solver runs out of memory.
    """
    whole = load()
    check_same_spec(spec.ir, whole.ir)
    replaced = {each.name for each in replaced_lemmas(spec.ir, whole.ir)}
    goals = Goals(required=goals.required - replaced, optional=goals.optional - replaced)
    try:
        return _prove(spec, load, goals, without, solvers)
    except SpecError as error:
        if not (goals.required and goals.optional):
            raise
        refusal = in_one_line(error)
    # What the prover refuses may be only an added property.
    load = partial(_without_properties, load, goals.optional)
    solvers = replace(solvers, handover=Handover())
    found = _prove(spec, load, Goals(required=goals.required), without, solvers)
    unproved = _in_order(spec, {*found.unproved, *goals.optional})
    return replace(found, unproved=unproved, refusal=refusal)


def in_one_line(error: SpecError) -> str:
    """The first place and its problem. `ionian prove` has the others, and the fixes."""
    return str(error).partition("\n")[0].partition("; ")[0]


def _without_properties(load: Load, names: Collection[str]) -> type[Protocol]:
    proof = load()
    kept = (each for each in proof.ir.properties if each.name not in names)
    properties = (replace(p, uses=tuple(n for n in p.uses if n not in names)) for p in kept)
    attributes = {
        "__module__": proof.__module__,
        "ir": replace(proof.ir, properties=tuple(properties)),
        "theorems": tuple(name for name in proof.theorems if name not in names),
    }
    return type(proof.__name__, (proof,), attributes)


def task_for(load: Load, without: Collection[str], memory: int | None, caching: Caching) -> Task:
    """What the solvers of a check get. `load` returns a provable part."""
    proof = load()
    hints = read_hints(proof)
    removed = frozenset(rule for rule, _ in proof.ir.rules if rule in without)
    limits = Limits(TIMEOUT, memory=memory)
    related = related_lemmas(proof, hints)
    of_calls = hints_of_calls(proof)
    return Task(load, removed, hints, limits, related, caching, hints_of_calls=of_calls)


def _prove(
    spec: type[Protocol], load: Load, goals: Goals, without: Collection[str], solvers: Solvers
) -> ProofOutcome:
    load = partial(provable_part, load)
    proof = load()
    check_provable(proof)
    task = task_for(load, without, solvers.memory, Caching.for_user(fresh=False))
    if solvers.has_full_effort:
        task = replace(task, limits=replace(task.limits, timeout=FULL_TIMEOUT))
    # The proof may leave a switch off, and with it the properties of that part.
    stated = frozenset(each.name for each in proof.ir.safety_properties)
    goals = Goals(required=goals.required & stated, optional=goals.optional & stated)
    search = _Search(proof, task, goals)
    proved = search.run(solvers)
    unproved = _in_order(spec, (goals.required | goals.optional) - proved)
    found = _proved(spec, proof, task.without, proved) if proved else ProofOutcome()
    found = replace(found, warnings=hint_warnings(proof))
    if not unproved:
        return found
    culprit = search.culprit(solvers) if goals.required and not proved else search.failures[0]
    return replace(
        found,
        unproved=unproved,
        open=culprit.obligation.label,
        is_final=all(each.result == "sat" for each in search.failures),
        is_stopped=isinstance(culprit.reason, ClockLimit),
    )


@dataclass
class _Search:
    """Discharges what the goals need, as far as that is known, until nothing is missing."""

    proof: type[Protocol]
    task: Task
    goals: Goals
    discharged: dict[Obligation, Discharge] = field(default_factory=dict)
    failures: list[Discharge] = field(default_factory=list)
    needed: set[str] = field(default_factory=set)
    """The goals and all that they use. It only grows between two failures, so the search ends."""
    rounds: set[_Round] = field(default_factory=set)

    def run(self, solvers: Solvers) -> frozenset[str]:
        """The goals that are proved. There are none if a required one fails."""
        earlier = solvers.handover.take()
        while self._left() and (missing := self._missing()):
            self._begin_round(missing)
            count = len(self.discharged.keys() | missing)

            def poll(count: int = count) -> None:
                solvers.poll(len(self.discharged), count)
                if not self.failures:
                    solvers.handover.give(self._supports())

            # After a failure, an earlier support may name a lemma that is now excluded.
            for each in () if self.failures else missing:
                if (support := earlier.get(each.label)) is not None:
                    self.discharged[each] = Discharge(each, "unsat", support=support)
            # Definedness is missing again if it must cover other properties. Equality ignores that.
            queue = [o for o in missing if o.lemma == DEFINED or o not in self.discharged]
            failure = first_open(self.task, queue, solvers.jobs, self.discharged, poll)
            if failure is None:
                continue
            if lacked_memory(failure.reason):
                raise MemoryError(failure.reason)
            self.failures.append(failure)
            solvers.stays_open(failure.obligation.label)
            blamed = self._blamed_for(failure.obligation)
            if not blamed or not blamed.isdisjoint(self._indispensable()):
                return frozenset()
            self._exclude(blamed)
        return self._left()

    def culprit(self, solvers: Solvers) -> Discharge:
        """The failure that has cost a required goal its proof.

        The last one may only lack a lemma that has failed earlier. Or the earlier ones may be
        about added invariants that nothing needs. So it is tried once more with all lemmas.
        """
        *earlier, last = self.failures
        if not earlier:
            return last
        task = replace(self.task, excluded=frozenset())
        done: dict[Obligation, Discharge] = {}
        poll = partial(solvers.poll, len(self.discharged), len(self.discharged) + 1)
        if failure := first_open(task, [last.obligation], solvers.jobs, done, poll):
            return failure
        used = with_supports({last.obligation.lemma}, {**self.discharged, **done})
        return next((each for each in earlier if each.obligation.lemma in used), earlier[0])

    def _begin_round(self, missing: list[Obligation]) -> None:
        """A round that repeats an earlier one would be repeated forever, and spend no effort."""
        this = (self.task.excluded, frozenset((each, each.about) for each in missing))
        if this in self.rounds:
            raise InternalError(f"the proof makes no progress at {missing[0].label}")
        self.rounds.add(this)

    def _supports(self) -> Supports:
        """Without definedness, whose labels do not say which properties it is about."""
        return {o.label: each.support for o, each in self.discharged.items() if o.lemma != DEFINED}

    def _left(self) -> frozenset[str]:
        return (self.goals.required | self.goals.optional) - self.task.excluded

    def _missing(self) -> list[Obligation]:
        """Until an obligation is discharged, its hint says which lemmas it will use."""
        excluded = self.task.excluded
        known = {**self.task.hints, **self.discharged}
        usable = {o: each for o, each in known.items() if o.lemma not in excluded}
        roots = {*self.needed, *self._left(), *arithmetic_of(self.proof), DEFINED}
        self.needed = with_supports(roots, usable) - excluded
        needed = self.needed - {DEFINED}
        claims = [each for each in obligations_of(self.proof) if each.lemma in needed]
        done = [each.obligation for each in self.discharged.values()]
        defined = definedness_of(self.proof, [*claims, *(o for o in done if o.lemma == DEFINED)])
        missing = (each for each in claims if each not in self.discharged)
        return sorted((*defined, *missing), key=self._rank)

    def _rank(self, obligation: Obligation) -> tuple[bool, bool, float]:
        # An undefined lemma makes all else meaningless. New and cheap ones then fail soonest.
        hint = self.task.hints.get(obligation)
        seconds = hint.seconds if hint else 0.0
        return obligation != LEMMAS_ARE_DEFINED, obligation.lemma != DEFINED, seconds

    def _blamed_for(self, obligation: Obligation) -> frozenset[str]:
        """The claims to give up. The solver does not say which of several is undefined."""
        if obligation.lemma == DEFINED:
            return (obligation.about or frozenset()) & self.goals.optional
        return frozenset({obligation.lemma})

    def _indispensable(self) -> set[str]:
        """The required goals, and the shipped lemmas that their hints name.

        Shipped hints are minimal, but those for a user's action name all the user's lemmas.
        """
        own = {p.name for p in self.proof.ir.properties if not is_shipped(p.place.file)}
        spare = own | replaceable_lemmas(self.proof)
        hints = {o: each for o, each in self.task.hints.items() if o.lemma not in spare}
        named = with_supports({*self.goals.required, DEFINED}, hints) - spare
        return {*self.goals.required, *arithmetic_of(self.proof), *named}

    def _exclude(self, lemmas: frozenset[str]) -> None:
        self.task = replace(self.task, excluded=self.task.excluded | lemmas)
        self.needed = set()
        for obligation, outcome in list(self.discharged.items()):
            if obligation.lemma in lemmas or any(map(lemmas.intersection, outcome.support)):
                del self.discharged[obligation]


def _in_order(spec: type[Protocol], names: Collection[str]) -> tuple[str, ...]:
    return tuple(each.name for each in spec.ir.safety_properties if each.name in names)


def _proved(
    spec: type[Protocol], proof: type[Protocol], removed: frozenset[str], names: Collection[str]
) -> ProofOutcome:
    # The sizes already name the guards of `init`, and the order of a sort is true in every scope.
    origins = (Origin.QUORUMS, Origin.RESTS_ON)
    switches = dict(proof.ir.switches)
    return ProofOutcome(
        properties=_in_order(spec, names),
        sizes=scope_of(proof, removed),
        assumed=tuple(each.text for each in axioms_of(proof, removed) if each.origin in origins),
        switched_off=tuple(name for name, _ in spec.ir.switches if name not in switches),
    )
