"""Takes the steps of a stored run again, in a spec or a scope that may differ.

A run is stored as the text of its steps. Nothing relies on that text: CPython takes every step, so
the result is a run of the spec.

A quorum of a larger scope needs more nodes than the stored run has. So the other nodes may join in:
they repeat the steps of a stored one, under their own names.
"""

import itertools
import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import partial

from ionian.language.element_names import with_initials
from ionian.language.values import elements
from ionian.model_check.explore.interpreted.permutations import permute
from ionian.model_check.shared.running.evaluation import guarded, outcome
from ionian.model_check.shared.running.trace import Origin, Trace
from ionian.spec.language import Protocol, Sort, State, Step

_WORD = re.compile(r"\w+")
_SET_OR_MAP = re.compile(r"\{[^{}]*\}")

type _Substitutions = Callable[[list[Sort]], Iterable[tuple[Sort, Sort]]]
"""For the nodes that a step names: pairs of one of them, and another that repeats its part."""


def replay(protocol: Protocol, stored: Sequence[str], initial: State | None = None) -> Trace:
    """Take exactly the stored steps, and skip those that are impossible or change nothing.

    By default, the run begins at the first initial state. Raises SpecError if an expression of the
    spec is undefined.
    """
    initial = _initial_state(protocol) if initial is None else initial
    state = initial
    steps = []
    for text in stored:
        same = [
            step for step in _offered(protocol, state, action_of(text)) if _text_of(step) == text
        ]
        if taken := _take_first(protocol, state, same):
            steps.append(taken)
            _, state = taken
    return Trace(Origin.of(protocol), initial, tuple(steps))


def with_more_nodes(
    protocol: Protocol, stored: Sequence[str], initial: State | None = None
) -> Iterator[Trace]:
    """The runs in which further nodes join a stored one, the most promising first."""
    initial = _initial_state(protocol) if initial is None else initial
    nodes, words = _nodes(protocol), set(_WORD.findall(" ".join(stored)))
    spare = [node for node in nodes if str(node) not in words]

    def in_exchanges(named: list[Sort]) -> Iterable[tuple[Sort, Sort]]:
        """They vote and acknowledge with everybody, but start nothing."""
        others = [node for node in spare or nodes if node not in named and len(named) > 1]
        return itertools.product(named, others)

    def like(model: Sort, named: list[Sort]) -> Iterable[tuple[Sort, Sort]]:
        return [(model, node) for node in spare] if model in named else []

    yield _joined(protocol, stored, initial, in_exchanges)
    for model in (node for node in nodes if spare and node not in spare):
        yield _joined(protocol, stored, initial, partial(like, model))


def _joined(
    protocol: Protocol, stored: Sequence[str], initial: State, joining: _Substitutions
) -> Trace:
    """The further nodes appear in quorums and in maps, so these may differ from the stored ones."""
    state = initial
    steps = []
    for text in stored:
        offered = _offered(protocol, state, action_of(text))
        outline = _SET_OR_MAP.sub("", text)
        alike = [step for step in offered if _SET_OR_MAP.sub("", _text_of(step)) == outline]
        same = [step for step in alike if _text_of(step) == text]
        if taken := _take_first(protocol, state, [*same, *alike]):
            steps += [taken, *_repeated(protocol, *taken, joining)]
            _, state = steps[-1]
    return Trace(Origin.of(protocol), initial, tuple(steps))


def texts_of(run: Trace) -> list[str]:
    """The form in which a run is stored."""
    return [_text_of(step) for step, _ in run.steps]


def _text_of(step: Step) -> str:
    return with_initials(str(step))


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
    words = _WORD.findall(_text_of(step))
    for old, new in joining([node for node in _nodes(protocol) if str(node) in words]):
        if type(old) is not type(new):
            continue
        exchange = {old: new, new: old}  # a map in an argument needs an entry for both
        arguments = tuple((name, permute(value, exchange)) for name, value in step.arguments)
        again = Step(step.action, arguments)
        is_offered = again in _offered(protocol, state, step.action)
        if is_offered and (taken := _take_first(protocol, state, [again])):
            yield taken
            _, state = taken


def action_of(text: str) -> str:
    """The action in the text of a step."""
    return text.partition("(")[0]


def _initial_state(protocol: Protocol) -> State:
    with guarded(protocol, "init", None):
        return protocol.initial_states()[0]


def _offered(protocol: Protocol, state: State, name: str) -> list[Step]:
    """The steps of an action whose arguments are in their domains. A variant may lack it."""
    actions = [action for action in protocol.ir.actions if action.name == name]
    with guarded(protocol, "a parameter of an action", state):
        return [step for action in actions for step in protocol.choices(action, state)]


def _take_first(
    protocol: Protocol, state: State, steps: Iterable[Step]
) -> tuple[Step, State] | None:
    """The first of some steps that is enabled and changes something, with its next state."""
    for step in steps:
        after = outcome(protocol, state, step)
        # A subclass of State has history that exceeds the scope.
        if type(after) is State and after != state:
            return step, after
    return None
