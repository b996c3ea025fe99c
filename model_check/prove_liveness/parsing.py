"""Reads the theorems of a class, with their assumptions and stages, from its marked methods."""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace

from ionian.language import ir
from ionian.language.declarations.liveness_decorators import (
    Rises,
    StageMark,
    StepsMark,
    TheoremMark,
)
from ionian.language.errors import nearest_or
from ionian.language.introspection.parse_record import reading_of
from ionian.language.introspection.replacements import ActionCall, dropped_action, replacements
from ionian.language.protocol import refresh
from ionian.language.types import BOOL
from ionian.model_check.prove_liveness.theorems import (
    Applied,
    Assumption,
    Help,
    RankPart,
    Stage,
    Steps,
    Theorem,
    of_step,
)
from ionian.model_check.shared.running.fairness import read_entries
from ionian.page_paths import with_paths
from ionian.spec.language import Protocol, SpecError

_PROVABLE = ("leads_to", "eventually", "infinitely_often")
_A_THEOREM = "name a method with @leads_to, @eventually, @infinitely_often or @liveness"
type Binders = tuple[ir.Binder, ...]


def theorems_of(spec: type[Protocol]) -> dict[str, Theorem]:
    """All theorems of a class, by name. Raises SpecError for an invalid one."""
    refresh(spec)
    reader = _Reader(spec)
    return {name: reader.theorem(name) for name in reader.stated}


def statements_of(spec: type[Protocol]) -> dict[str, Theorem]:
    """The theorems of a class without their proofs."""
    reader = _Reader(spec)
    return {name: reader.statement(name) for name in reader.stated}


def fairness_of_class(spec: type[Protocol]) -> list[Assumption]:
    """What `weakly_fair` and `strongly_fair` of a class assume."""
    return list(_Reader(spec).fairness_of_class())


def selected(
    spec: type[Protocol],
    names: Sequence[str] = (),
    read: Callable[[type[Protocol]], dict[str, Theorem]] = theorems_of,
) -> list[Theorem]:
    """The named theorems, or all. Raises SpecError if there are none."""
    known = read(spec)
    if not known:
        raise spec.ir.place.error(
            f"{spec.ir.name} has no liveness theorem; "
            "add a method with @leads_to or @liveness "
            f"({with_paths('docs/how-to/prove-a-spec.md')})"
        )
    for name in names:
        if name not in known:
            instead = nearest_or(name, known, f"write one of {', '.join(known)}")
            raise SpecError(f"{spec.ir.name} has no theorem `{name}`; {instead}")
    return [theorem for name, theorem in known.items() if not names or name in names]


def _several(given: object) -> tuple[object, ...]:
    if given is None:
        return ()
    return tuple(given) if isinstance(given, tuple | list | Mapping) else (given,)


class _Reader:
    def __init__(self, spec: type[Protocol]) -> None:
        self.spec, self.reading = spec, reading_of(spec)
        self.actions = {action.name: action for action in spec.ir.actions}
        temporal = [p for p in spec.ir.properties if p.kind in _PROVABLE]
        self.stated = {p.name: p for p in (*temporal, *self.reading.theorems)}

    def statement(self, name: str) -> Theorem:
        stated, mark = self.stated[name], self._theorem_mark(name)
        fair = list(self._assumptions(mark.weakly_fair, stated))
        fair += [replace(a, strong=True) for a in self._assumptions(mark.strongly_fair, stated)]
        if mark.weakly_fair is None and mark.strongly_fair is None:
            fair = list(self.fairness_of_class())
        never = tuple(self._assumptions(mark.never, stated))
        start = _side(stated, "the start", stated.premise or ir.Const(type=BOOL, value=True))
        return Theorem(stated, never, tuple(fair), start, _side(stated, "the goal", stated.body))

    def theorem(self, name: str, within: tuple[str, ...] = ()) -> Theorem:
        found = self.statement(name)
        place, given = found.stated.place, found.stated.parameters
        if name in within:
            raise place.error(f"the proof of `{name}` goes through itself; remove one `through`")
        stages = dict(self._parts_of(name, "stage"))
        others = [self._theorem_name(t, place) for t in _several(self._theorem_mark(name).through)]
        return replace(
            found,
            meanwhile=tuple(
                self._condition(kept, place, given) for kept, _ in self._parts_of(name, "meanwhile")
            ),
            stages=tuple(self._stage(stage, mark, found) for stage, mark in stages.items()),
            through=tuple(self.theorem(other, (*within, name)) for other in others),
            uses=tuple(dict.fromkeys(u for each in (name, *stages) for u in self._uses(each))),
        )

    # --- Names

    def _name(self, method: object, place: ir.Place) -> str:
        """The name under which a class holds a method. A subclass may have replaced it since."""
        for owner in self.spec.__mro__:
            for name, member in vars(owner).items():
                if member is method and name in self.reading.methods:
                    return name
        shown = getattr(method, "__qualname__", None) or repr(method)
        raise place.error(
            f"{shown} is not a method of {self.spec.ir.name}; "
            "write the method itself, without quotes: `name` or `BaseClass.name`"
        )

    def _theorem_name(self, method: object, place: ir.Place) -> str:
        name = self._name(method, place)
        if name not in self.stated:
            raise place.error(f"`{name}` is not a theorem; {_A_THEOREM}")
        return name

    def _argument(self, name: str) -> object:
        mark = self.reading.methods[name].mark
        return None if mark is None else mark.argument

    def _theorem_mark(self, name: str) -> TheoremMark:
        mark = self._argument(name)
        return mark if isinstance(mark, TheoremMark) else TheoremMark()

    def _parts_of(self, theorem: str, kind: str) -> Iterator[tuple[str, StageMark]]:
        for name, method in self.reading.methods.items():
            mark = self._argument(name)
            if method.kind != kind or not isinstance(mark, StageMark):
                continue
            if self._theorem_name(mark.theorem, method.place) == theorem:
                yield name, mark

    def _uses(self, name: str) -> Iterator[str]:
        method = self.reading.methods[name]
        known = [p.name for p in self.spec.ir.of_kind("invariant")]
        known += [fact.name for fact in self.spec.ir.counting_facts]
        for used in map(str, _several(method.mark.uses if method.mark else ())):
            if used in known:
                yield used
            elif used not in self.spec.dropped_lemmas:
                instead = nearest_or(used, known, "name an invariant or a lemma, in quotes")
                found = f"`uses` of `{name}` names `{used}`, which is not a lemma"
                raise method.place.error(f"{found}; {instead}")

    # --- Assumptions

    def fairness_of_class(self) -> Iterator[Assumption]:
        for entry in read_entries(self.spec):
            parts = [Steps(p.action, p.parameters) for p in entry.parts if p.action in self.actions]
            if parts:
                yield Assumption(" or ".join(p.action for p in parts), tuple(parts), entry.strong)

    def _assumptions(self, methods: object, stated: ir.Property) -> Iterator[Assumption]:
        for method in _several(methods):
            if self._is_dropped(method):
                yield from self._of_replacements(getattr(method, "__name__", ""))
                continue
            name = self._name(method, stated.place)
            mark = self._argument(name)
            if isinstance(mark, StepsMark):
                if self._is_dropped(mark.action):
                    yield from self._with_condition_of_replacements(name, mark, stated.parameters)
                    continue
                yield Assumption(name, (self._steps(name, mark, stated.parameters),))
            elif name in self.actions:
                yield Assumption(name, (Steps(name),))
            else:
                found = f"`{stated.name}` assumes something about `{name}`, which has no steps"
                raise stated.place.error(f"{found}; name an action, or a method with @steps_of")

    def _is_dropped(self, action: object) -> bool:
        """An action that a variant lacks is never possible, so it needs no assumption."""
        name = getattr(action, "__name__", "")
        is_declared = any(each.name == name for each in self.reading.whole.actions)
        return name not in self.actions and (is_declared or name in self.spec.dropped_actions)

    def _of_replacements(self, dropped: str) -> Iterator[Assumption]:
        """The actions that replace a dropped one take its place in an assumption."""
        if parts := tuple(Steps(heir.caller) for heir in replacements(self.spec, dropped)):
            yield Assumption(dropped, parts)

    def _with_condition_of_replacements(
        self, name: str, mark: StepsMark, given: Binders
    ) -> Iterator[Assumption]:
        """The same for `@steps_of`. Each parameter that it needs must be passed on unchanged."""
        dropped = getattr(mark.action, "__name__", "")
        if heirs := replacements(self.spec, dropped):
            steps = self._steps(name, mark, given, dropped_action(self.spec, dropped))
            if parts := tuple(filter(None, (_passed_on(steps, heir) for heir in heirs))):
                yield Assumption(name, parts)

    def _steps(
        self, name: str, mark: StepsMark, given: Binders, action: ir.Action | None = None
    ) -> Steps:
        place = self.reading.methods[name].place
        action = action or self.actions.get(self._name(mark.action, place))
        if action is None:
            raise place.error(f"`@steps_of` of `{name}` names no action; name one with @action")
        offered = [binder.name for binder in action.parameters]
        each = tuple(map(str, _several(mark.each)))
        for wrong in (parameter for parameter in each if parameter not in offered):
            found = f"`each` names `{wrong}`, which is not a parameter of `{action.name}`"
            raise place.error(f"{found}; it has {', '.join(offered) or 'none'}")
        where = self._condition(name, place, given, action.parameters)
        for both in (argument for argument in where.arguments if argument in offered):
            found = f"`{both}` is a parameter of both the theorem and `{action.name}`"
            raise place.error(f"{found}; rename the theorem's")
        return Steps(action.name, tuple(p for p in offered if p in each), where)

    # --- Stages

    def _stage(self, name: str, mark: StageMark, theorem: Theorem) -> Stage:
        place, given = self.reading.methods[name].place, theorem.stated.parameters
        own = tuple(
            ir.Binder(parameter, type_, ir.SortDomain(type_))
            for parameter, type_ in self._helper(name, place).parameters
            if all(parameter != binder.name for binder in given)
        )
        known, helps = (*given, *own), []
        for steps in _several(mark.by):
            found = self._help(steps, theorem, place)
            when = mark.by[steps] if isinstance(mark.by, dict) else None
            if when is not None:
                binders = self.actions[found.named.action].parameters
                condition = self._condition(self._name(when, place), place, known, binders)
                found = replace(found, when=condition)
            helps.append(found)
        rank = tuple(self._rank_part(part, place, known) for part in _several(mark.rank))
        unless = None if mark.unless is None else self._help(mark.unless, theorem, place)
        return Stage(self._condition(name, place, known), own, tuple(helps), rank, unless)

    def _help(self, steps: object, theorem: Theorem, place: ir.Place) -> Help:
        name = self._name(steps, place)
        found = [
            Help(fair, part)
            for fair in theorem.fair
            for part in fair.parts
            if name == (part.where.name if part.where else part.action)
        ]
        if not found:
            fair = ", ".join(each.name for each in theorem.fair) or "none"
            raise place.error(
                f"`{name}` is not fair in `{theorem.name}`, so it may never happen; "
                f"add it to `weakly_fair`, or name one of the fair steps: {fair}"
            )
        # If an action appears in several entries, take the one that promises most about it.
        return max(found, key=lambda h: (-len(h.fair.parts), len(h.named.each), h.fair.strong))

    def _rank_part(self, part: object, place: ir.Place, known: Binders) -> RankPart:
        methods = (part.value, part.to) if isinstance(part, Rises) else (part,)
        helpers = [self._helper(self._name(method, place), place) for method in methods]
        return RankPart(*(_applied(helper, known) for helper in helpers))

    # --- Helpers

    def _helper(self, name: str, place: ir.Place) -> ir.Helper:
        if name not in self.reading.helpers:
            raise place.error(f"`{name}` is not a helper; name a plain method that returns a value")
        helper = self.reading.helpers[name]
        for node in ir.leaving_scope(helper.body):
            found = f"`{name}` is a part of a theorem, so it cannot use `x + 1` or `append`"
            raise node.place.error(f"{found}; compare with `<` instead")
        return helper

    def _condition(self, name: str, place: ir.Place, known: Binders, step: Binders = ()) -> Applied:
        helper = self._helper(name, place)
        if helper.body.type != BOOL:
            raise helper.place.error(f"`{name}` must be true or false; write `-> bool`")
        return _applied(helper, known, step)


def _passed_on(steps: Steps, heir: ActionCall) -> Steps | None:
    assert steps.where is not None
    renamed = {of_step(old): of_step(new) for old, new in heir.passed.items()}
    needed = (*steps.where.arguments, *map(of_step, steps.each))
    if any(name.startswith(of_step("")) and name not in renamed for name in needed):
        return None
    arguments = tuple(renamed.get(name, name) for name in steps.where.arguments)
    each = tuple(heir.passed[name] for name in steps.each)
    return Steps(heir.caller, each, replace(steps.where, arguments=arguments))


def _side(stated: ir.Property, name: str, body: ir.Expr) -> Applied:
    parameters = tuple((binder.name, binder.type) for binder in stated.parameters)
    return _applied(ir.Helper(name, parameters, body, "", stated.place), stated.parameters)


def _applied(helper: ir.Helper, known: Binders, step: Binders = ()) -> Applied:
    """Match parameters by name. A step's parameter whose name is taken goes by any new name."""
    types = {b.name: b.type for b in known} | {of_step(b.name): b.type for b in step}
    hidden = [of_step(binder.name) for binder in step if binder.name in types]
    arguments: list[str] = []
    for name, type_ in helper.parameters:
        fitting = [each for each in (name, of_step(name)) if each in types]
        fitting += [each for each in hidden if types[each] == type_ and each not in arguments]
        if not fitting or types[fitting[0]] != type_:
            offered = ", ".join(dict.fromkeys(f"{b.name}: {b.type}" for b in (*known, *step)))
            found = f"the parameter `{name}: {type_}` of `{helper.name}` gets no value"
            raise helper.place.error(f"{found}; it may take {offered or 'no parameter'}")
        arguments.append(fitting[0])
    return Applied(helper, tuple(arguments))
