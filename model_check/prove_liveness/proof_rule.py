"""The proof rule: turns a theorem into claims, each about one state or one step.

To see why they suffice, take a fair run in which the start is true at some time, and after which
neither the goal nor a forbidden step ever comes. The conditions of `@meanwhile` are then true for
ever.

Suppose that the earlier stages are true for ever, and one stage is never reached. Its rank never
rises and cannot fall for ever, so eventually it stays the same. Some kind of fair step is helpful
then. It stays helpful, and so it stays possible. By fairness it is taken, and the rank falls after
all. So the stage is reached, and no step leaves it. Its parameters have finitely many values, so
eventually it is true for all of them at once.

A stage with `unless` names a strongly fair step that would reach the goal. This step is never
taken, so from some time on it is never possible. The stage is true from that time on.

All stages together imply the goal, which is a contradiction. Or they imply the start of a theorem
in `through`. The run meets the assumptions of that theorem, so it reaches that theorem's goal, and
so the start of a later one. The last goal implies this theorem's.

Guards and effects come from the spec's own actions. A proof repeats none of them.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

from ionian.language import ir
from ionian.language.scope_bounds.conditions import compare
from ionian.language.types import BOOL, SetType
from ionian.model_check.prove_liveness.claims import (
    Claim,
    Disabled,
    all_of,
    any_of,
    call,
    for_all,
    is_offered,
    no,
    renamed_parameters,
    value_of,
    variables_in,
)
from ionian.model_check.prove_liveness.theorems import (
    Applied,
    Help,
    RankPart,
    Stage,
    Theorem,
    of_step,
)

type Claims = Iterator[Claim]


def claims_of(protocol: ir.ProtocolIR, theorem: Theorem) -> list[Claim]:
    """All claims of a theorem, in the order of its argument."""
    anywhere = _Situation(protocol, theorem, theorem.name, theorem.stated.parameters)
    now = anywhere.assuming(*_on_the_way(theorem))
    found = [*_beginning(anywhere), *_keeping(now), *_assumptions(now)]
    for stage in theorem.stages:
        own = replace(now, subject=stage.name).for_any(stage.parameters)
        found += _StageClaims(own, stage).all()
        now = now.assuming(for_all(stage.parameters, call(stage.condition)))
        if stage.unless is not None:
            stays = for_all(stage.parameters, call(stage.condition, after=True))
            now = replace(now, afterwards=(*now.afterwards, stays))
    return [*found, *_conclusion(now)]


def _on_the_way(theorem: Theorem) -> tuple[ir.Expr, ...]:
    return (*map(call, theorem.kept), no(call(theorem.goal)))


def _forbidden(theorem: Theorem, action: str) -> dict[str, ir.Expr]:
    return {n.name: call(p.where) for n in theorem.never for p in n.parts if p.action == action}


@dataclass(frozen=True)
class _Situation:
    """What is known at some point of the argument."""

    protocol: ir.ProtocolIR
    theorem: Theorem
    subject: str
    parameters: tuple[ir.Binder, ...]
    facts: tuple[ir.Expr, ...] = ()
    afterwards: tuple[ir.Expr, ...] = ()

    def assuming(self, *facts: ir.Expr) -> _Situation:
        return replace(self, facts=(*self.facts, *facts))

    def for_any(self, binders: Sequence[ir.Binder]) -> _Situation:
        return replace(self, parameters=(*self.parameters, *binders))

    def no_state(self, denies: str, fix: str) -> Claim:
        return Claim(self.subject, denies, fix, self.parameters, self.facts)

    def no_step(self, action: str, denies: str, fix: str) -> Claim:
        """A claim about the steps that are not forbidden, and do not reach the goal."""
        allowed = map(no, _forbidden(self.theorem, action).values())
        step = self.assuming(*allowed, no(call(self.theorem.goal, after=True)), *self.afterwards)
        return replace(step.no_state(denies, fix), action=action)

    def no_change(self, of: ir.Expr, denies: str, fix: str) -> Claims:
        """Claims about the steps of all actions.

        The facts must say that a part of `of` has changed.
        """
        watched = variables_in([of])
        for action in self.protocol.actions:
            if watched & ir.written(action):
                claim = self.no_step(action.name, f"{action.name} {denies}", fix)
                yield replace(claim, watched=watched)

    def defined(self, name: str, expr: ir.Expr) -> Claims:
        if ir.may_lack_value(expr):
            claim = self.no_state(f"{name} has no value", "test for this case first")
            yield replace(claim, undefined=expr)


def _beginning(anywhere: _Situation) -> Claims:
    theorem = anywhere.theorem
    for each in (theorem.start, theorem.goal, *theorem.meanwhile):
        yield from anywhere.defined(each.name, call(each))
    for kept in theorem.meanwhile:
        start = anywhere.assuming(call(theorem.start), no(call(theorem.goal)), no(call(kept)))
        yield start.no_state(f"{kept.name} is false at the start", f"weaken {kept.name}")


def _keeping(now: _Situation) -> Claims:
    fix = "say with @meanwhile what stays true until the goal"
    for kept in now.theorem.kept:
        lost = now.assuming(no(call(kept, after=True)))
        yield from lost.no_change(call(kept), f"does not preserve {kept.name}", fix)


def _assumptions(now: _Situation) -> Claims:
    """No fair step is forbidden. So a fair run exists from every start."""
    kept = replace(now, facts=tuple(map(call, now.theorem.kept)))
    for part in now.theorem.steps():
        if part.where is not None:
            action = now.protocol.action(part.action)
            step = renamed_parameters(action, {b.name: of_step(b.name) for b in action.parameters})
            offered = kept.for_any(step).assuming(*map(is_offered, step))
            yield from offered.defined(part.where.name, call(part.where))
    for fair in now.theorem.fair:
        for part in fair.parts:
            for name, forbidden in _forbidden(now.theorem, part.action).items():
                both = now.assuming(call(part.where), forbidden)
                denies = f"a fair step of {fair.name} is forbidden by {name}"
                claim = both.no_state(denies, "narrow one of the two assumptions")
                yield replace(claim, action=part.action)


def _conclusion(now: _Situation) -> Claims:
    chain = now.theorem.through

    def further(other: Theorem) -> tuple[ir.Binder, ...]:
        return tuple(b for b in other.stated.parameters if b not in now.parameters)

    unstarted = [for_all(further(other), no(call(other.start))) for other in chain]
    if not chain:
        denies = "the stages do not imply the goal" if now.theorem.stages else "there is no stage"
        yield now.no_state(denies, "add a @stage")
        return
    fix = "add a theorem for this case to `through`"
    # Without stages, no time has passed since the start.
    first = now if now.theorem.stages else now.assuming(call(now.theorem.start))
    yield first.assuming(*unstarted).no_state("no theorem of `through` starts", fix)
    for number, other in enumerate(chain, start=1):
        inner = now.for_any(further(other))
        ended = inner.assuming(call(other.goal), *unstarted[number:])
        yield ended.no_state(f"nothing follows on {other.name}", fix)
        for never in other.never:
            for part in never.parts:
                taken = inner.assuming(*_on_the_way(other), call(part.where))
                denies = f"{never.name} can happen, which {other.name} forbids"
                yield taken.no_step(part.action, denies, "add these steps to `never`")


class _StageClaims:
    """The claims of one stage, for any values of its parameters."""

    def __init__(self, now: _Situation, stage: Stage) -> None:
        self.now, self.stage = now, stage
        self.changes = [_change(part) for part in stage.rank]
        self.unreached = now.assuming(no(call(stage.condition)))
        self.still = self.unreached.assuming(no(call(stage.condition, after=True)))
        self.stalled = self.still.assuming(*(no(change.falls) for change in self.changes))

    def all(self) -> Claims:
        stage, fair = self.stage, self.now.theorem.fair
        yield from self.now.defined(stage.name, call(stage.condition))
        for part in stage.rank:
            for each in filter(None, (part.value, part.bound)):
                yield from self.unreached.defined(each.name, call(each))
        helps = [each for each in (*stage.by, stage.unless) if each and each.fair in fair]
        useless = [for_all(self._each(h), no(self._helpful(h))) for h in helps]
        yield self.unreached.assuming(*useless).no_state(
            f"no fair step helps {stage.name}", "name a step for this state in `by`"
        )
        for helpful in helps:
            yield from self._possibility(helpful)
            yield from self._effect(helpful)
        if stage.unless is None:
            yield from self._stability()
        # If there is only one kind of helpful step, it is helpful until the stage is reached.
        for helpful in helps:
            if stage.unless is None and (helps[1:] or helpful.named.each):
                yield from self._keeps_helping(helpful)

    def _arguments(self, helpful: Help, each: Sequence[str] = ()) -> dict[str, ir.Binder]:
        """The parameters in `each`, under these names or new ones; then the others of `when`."""
        named = helpful.named
        action = self.now.protocol.action(named.action)
        taken = [binder.name for binder in action.parameters if helpful.takes(binder.name)]
        names = {name: f"{named.action}({name})" for name in (*named.each, *taken)}
        names |= zip(named.each, each, strict=False)
        return dict(zip(names, renamed_parameters(action, names), strict=True))

    def _each(self, helpful: Help) -> tuple[ir.Binder, ...]:
        """The parameters that tell one kind of fair step from another."""
        return tuple(self._arguments(helpful)[name] for name in helpful.named.each)

    def _fits(self, helpful: Help, each: Sequence[str] = (), after: bool = False) -> ir.Expr:
        """The condition that the proof names these arguments for a helpful step."""
        renamed, parts = {}, list[ir.Expr]()
        for name, binder in self._arguments(helpful, each).items():
            renamed[of_step(name)] = binder.name
            namesake = ir.Binder(name, binder.type, ir.SortDomain(binder.type))
            if namesake in self.now.parameters and not helpful.takes(name):
                parts.append(compare(value_of(binder), "==", value_of(namesake)))
            parts.append(is_offered(binder, after=after))
        return all_of(*parts, call(helpful.when, after=after, renamed=renamed))

    def _helpful(self, helpful: Help, each: Sequence[str] = (), after: bool = False) -> ir.Expr:
        """The condition that a kind of fair step is helpful: some further arguments fit.

        These only show that a step is possible. Fairness may take it with any others.
        """
        further = tuple(self._arguments(helpful, each).values())[len(helpful.named.each) :]
        return no(for_all(further, no(self._fits(helpful, each, after))))

    def _possibility(self, helpful: Help) -> Claims:
        arguments, fits = self._arguments(helpful), self._fits(helpful)
        some = self.unreached.for_any(tuple(arguments.values()))
        if helpful.when is not None:
            yield from some.defined(helpful.when.name, fits)
        denies = f"{helpful.fair.name} should help {self.stage.name}, but is not possible"
        fix = "say when it helps: by={step: helper}" if self.stage.by else "weaken the stage"
        names, disabled = [binder.name for binder in arguments.values()], []
        for part in helpful.fair.parts:
            fixed = tuple(arguments) if part == helpful.named else part.each
            disabled.append(Disabled(part, dict(zip(fixed, names, strict=False))))
        yield replace(some.assuming(fits).no_state(denies, fix), disabled=tuple(disabled))

    def _effect(self, helpful: Help) -> Claims:
        for part in helpful.fair.parts:
            each = [of_step(name) for name in part.each]
            taken = call(part.where), self._helpful(helpful, each)
            name = part.where.name if part.where else part.action
            if self.stage.unless is None:
                denies = f"{name} neither reaches {self.stage.name} nor lowers its rank"
                fix = "add to `rank` what this step lowers"
                yield self.stalled.assuming(*taken).no_step(part.action, denies, fix)
            else:
                denies, fix = f"{name} does not reach the goal", "name another step in `unless`"
                yield self.now.assuming(*taken).no_step(part.action, denies, fix)

    def _stability(self) -> Claims:
        name, condition = self.stage.name, self.stage.condition
        lost = self.now.assuming(call(condition), no(call(condition, after=True)))
        fix = "weaken the stage, or make it a part of a rank"
        yield from lost.no_change(call(condition), f"does not preserve {name}", fix)
        cases = [
            all_of(*(no(earlier.falls) for earlier in self.changes[:number]), change.rises)
            for number, change in enumerate(self.changes)
        ]
        risen, fix = any_of(*cases), "put a part that this step lowers earlier in `rank`"
        yield from self.still.assuming(risen).no_change(risen, f"raises the rank of {name}", fix)

    def _keeps_helping(self, helpful: Help) -> Claims:
        each = self._each(helpful)
        before, after = (self._helpful(helpful, after=after) for after in (False, True))
        lost = self.stalled.for_any(each).assuming(before, no(after))
        denies = f"stops {helpful.fair.name} from helping {self.stage.name}, at the same rank"
        yield from lost.no_change(before, denies, "add to `rank` what this step lowers")


@dataclass(frozen=True)
class _Change:
    """A part of a rank represents a natural number.

    If `falls`, the number gets smaller. Unless `rises`, it does not get larger.
    """

    falls: ir.Expr
    rises: ir.Expr


def _change(part: RankPart) -> _Change:
    old, new = _both(part.value)
    if part.bound is not None:
        bound, new_bound = _both(part.bound)
        recedes = compare(bound, "<", new_bound)
        closer = all_of(compare(old, "<", new), compare(old, "<", bound), no(recedes))
        further = all_of(compare(new, "<", old), compare(new, "<", bound))
        return _Change(closer, any_of(recedes, further))
    if isinstance(old.type, SetType):
        return _Change(all_of(_within(new, old), no(_within(old, new))), no(_within(new, old)))
    if old.type == BOOL:
        return _Change(all_of(old, no(new)), all_of(no(old), new))
    return _Change(compare(new, "<", old), compare(old, "<", new))


def _both(applied: Applied) -> tuple[ir.Expr, ir.Expr]:
    return call(applied), call(applied, after=True)


def _within(part: ir.Expr, whole: ir.Expr) -> ir.Expr:
    assert isinstance(part.type, SetType)
    member = ir.Binder("rank.member", part.type.of, ir.SetDomain(part))
    return for_all((member,), ir.Member(type=BOOL, element=value_of(member), set=whole))
