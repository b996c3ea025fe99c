"""Follows a stored run as closely as a spec allows, although the spec or its scope may differ.

A variant may rename an action or add a field to a message, and a scope may lack a value that the
run uses. So each stored step is replaced by the most similar step that is enabled. That choice is
a heuristic, and nothing relies on it: CPython takes every step, so the result is a run of the spec.

A quorum of a larger scope needs more nodes than the stored run has. So the other nodes may join in:
they repeat the steps of a stored one, under their own names.
"""

from __future__ import annotations

import itertools
import re
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from functools import partial

from ionian.model_check.explore.interpreted.permutations import permute
from ionian.model_check.shared.running.evaluation import guarded, outcome
from ionian.model_check.shared.running.trace import Origin, Trace
from ionian.spec.language import Protocol, Sort, State, Step, ir
from ionian.spec.language.values import elements

_ARGUMENT = re.compile(r"(?:\w+=)?\w+")
"""An argument, a field or a member in the text of a step, such as `term=2`."""
_WORD = re.compile(r"\w+")
_NUMBER = re.compile(r"\w+=\d+")


_Substitutions = Callable[[list[Sort]], Iterable[tuple[Sort, Sort]]]
"""For the nodes that a step names: pairs of one of them, and another that repeats its part."""


def with_more_nodes(
    protocol: Protocol, stored: Sequence[str], familiar: Collection[str] = ()
) -> Iterator[Trace]:
    """Similar runs in which further nodes join in, the most promising first."""
    nodes, words = _nodes(protocol), set(_WORD.findall(" ".join(stored)))
    spare = [node for node in nodes if str(node) not in words]

    def in_exchanges(named: list[Sort]) -> Iterable[tuple[Sort, Sort]]:
        """They vote and acknowledge with everybody, but start nothing."""
        others = [node for node in spare or nodes if node not in named and len(named) > 1]
        return itertools.product(named, others)

    def like(model: Sort, named: list[Sort]) -> Iterable[tuple[Sort, Sort]]:
        return itertools.product([model] * (model in named), spare)

    yield similar_run(protocol, stored, familiar, in_exchanges)
    for model in (node for node in nodes if spare and node not in spare):
        yield similar_run(protocol, stored, familiar, partial(like, model))


def similar_run(
    protocol: Protocol,
    stored: Sequence[str],
    familiar: Collection[str] = (),
    joining: _Substitutions | None = None,
) -> Trace:
    """A run within the scope whose steps resemble the stored ones. Impossible steps are skipped.

    An action that the spec lacks is replaced by a new one: one that is neither in this run nor
    `familiar`. Raises SpecError if an expression of the spec is undefined.
    """
    by_name = {action.name: action for action in protocol.ir.actions}
    old = {*familiar, *map(action_of, stored)}
    new = [action for action in protocol.ir.actions if action.name not in old]
    with guarded(protocol, "init", None):
        initial = protocol.initial_states()[0]
    state, steps, shifted = initial, list[tuple[Step, State]](), dict[str, str]()
    for text in stored:
        name = action_of(text)
        actions = [by_name[name]] if name in by_name else new
        wanted = _with_shifts(text, shifted)
        found = _most_similar(protocol, state, actions, wanted)
        if not found and new and familiar and name in by_name:
            *before, found = _after_new_steps(protocol, state, by_name[name], wanted, new)
            steps += filter(None, before)
        if found:
            steps.append(found)
            if joining is not None:
                steps += _repeated(protocol, *found, joining)
            state = steps[-1][1]
            shifted = _shifts(text, str(found[0])) | shifted
    return Trace(Origin.of(protocol), initial, tuple(steps))


def _after_new_steps(
    protocol: Protocol, state: State, action: ir.Action, text: str, new: Sequence[ir.Action]
) -> Sequence[tuple[Step, State] | None]:
    """A step after those of new actions that it needs, as an election needs pre-votes."""
    from ionian.model_check.explore.search.rounds import data_flow, hidden_steps  # noqa: PLC0415  # a small check need not wait for them

    spec, named = protocol.ir, {str(node): node for node in _nodes(protocol)}
    filled = (data_flow.filled_by(each, spec) for each in spec.actions if each not in new)
    only_new = frozenset(v.name for v in spec.variables).difference(*filled)
    taken = []
    for node in [named[word] for word in _WORD.findall(text) if word in named][:1]:
        for each in hidden_steps.HiddenSteps(protocol, only_new).towards(state, action.name, node):
            taken.append(each)
            if found := _most_similar(protocol, each[1], [action], text):
                return [*taken, found]
    return [None]


def texts_of(run: Trace) -> list[str]:
    """The form in which a run is stored."""
    return [str(step) for step, _ in run.steps]


def _nodes(protocol: Protocol) -> list[Sort]:
    """The elements of the unordered sorts that are keys of maps."""
    keys = {key for variable in protocol.ir.variables for key in variable.keys}
    sorts = [sort.cls for sort in protocol.ir.sorts if sort in keys]
    every = (node for sort in sorts for node in elements(sort, protocol.context.sizes[sort]))
    return [node for node in every if isinstance(node, Sort)]


def _repeated(
    protocol: Protocol, step: Step, state: State, joining: _Substitutions
) -> Iterator[tuple[Step, State]]:
    """Take a step again with other nodes, wherever that is possible and changes something."""
    words, action = _WORD.findall(str(step)), protocol.ir.action(step.action)
    for old, new in joining([node for node in _nodes(protocol) if str(node) in words]):
        if type(old) is not type(new):
            continue
        exchange = {old: new, new: old}  # a map in an argument needs an entry for both
        arguments = tuple((name, permute(value, exchange)) for name, value in step.arguments)
        with guarded(protocol, "a parameter of an action", state):
            offered = protocol.choices(action, state)
        if (again := Step(step.action, arguments)) in offered:
            after = outcome(protocol, state, again)
            if type(after) is State and after != state:
                yield again, (state := after)


def action_of(text: str) -> str:
    """The action in the text of a step."""
    return text.partition("(")[0]


def _shifts(stored: str, taken: str) -> dict[str, str]:
    """The numeric fields of a stored step, each with what the step that was taken has there."""
    old, new = _NUMBER.findall(stored), _NUMBER.findall(taken)
    if [field.partition("=")[0] for field in old] != [field.partition("=")[0] for field in new]:
        return {}
    return dict(zip(old, new, strict=True))


def _with_shifts(text: str, shifted: dict[str, str]) -> str:
    """A stored step with the numbers of this run, as in a variant whose terms begin later.

    A number that has not occurred yet is left open, if another one has already become it.
    """

    def replaced(field: re.Match[str]) -> str:
        return shifted.get(field[0], "" if field[0] in shifted.values() else field[0])

    return _NUMBER.sub(replaced, text)


def _most_similar(
    protocol: Protocol, state: State, actions: Iterable[ir.Action], text: str
) -> tuple[Step, State] | None:
    wanted = _ARGUMENT.findall(text)[1:]
    with guarded(protocol, "a parameter of an action", state):
        offered = [step for action in actions for step in protocol.choices(action, state)]

    def distance(step: Step) -> tuple[bool, int]:
        written = str(step)
        return written != text, len(set(_ARGUMENT.findall(written)).symmetric_difference(wanted))

    for step in sorted(offered, key=distance):
        after = outcome(protocol, state, step)
        # A subclass of State has history that exceeds the scope.
        if type(after) is State and after != state:
            return step, after
    return None
