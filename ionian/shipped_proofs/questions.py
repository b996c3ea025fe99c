"""Answers a question in each state of a run. It may use the helpers and history of the proof."""

import ast
import itertools
from collections.abc import Callable
from dataclasses import dataclass
from functools import lru_cache
from typing import Any

from ionian.language.execution.action_arguments import values_in
from ionian.language.introspection.parse_record import until_read_again
from ionian.language.parsing.questions import Question, QuestionError, parse_question
from ionian.language.scope_bounds.running import UNDEFINED
from ionian.language.values import Undefined, show
from ionian.language.values.context import activate
from ionian.language.values.sorts import UNBOUNDED, Unbounded
from ionian.model_check.shared.explaining.columns import Answers
from ionian.model_check.shared.running.switches import switched_off_values
from ionian.model_check.shared.running.trace import Trace
from ionian.model_check.shared.words.wording import counted, listed, number
from ionian.platforms.engine_lock import exclusive
from ionian.spec.language import IonianError, Protocol, State

_MAX_ITERATIONS = 200_000
"""For a whole run. A link must not keep the explorer busy."""


@dataclass(frozen=True)
class _Parsed:
    question: Question
    owner: type[Protocol]
    """The spec, or its proof if the question needs that."""


def _parse(spec: type[Protocol], text: str, may_be_open: bool = True) -> _Parsed:
    try:
        return _Parsed(parse_question(spec, Protocol, text, may_be_open=may_be_open), spec)
    except QuestionError:
        from ionian.shipped_proofs.inherited import with_lemmas_beside  # noqa: PLC0415  # imports Z3

        proof = with_lemmas_beside(spec)
        if proof is spec:
            raise
    return _Parsed(parse_question(proof, Protocol, text, may_be_open=may_be_open), proof)


_parsed: Callable[..., _Parsed] = until_read_again(lru_cache(maxsize=64)(_parse))


def check_question(spec: type[Protocol], text: str, *, may_be_open: bool = True) -> None:
    """Raise IonianError unless the text is an expression of a spec or of its proof."""
    _parsed(spec, text, may_be_open)


@exclusive
def values_along(run: Trace, expression: str) -> list[Any]:
    """The value of an expression in each state of a run, as `--show` prints it.

    The expression is in the spec language, and may use the helpers of the spec's proof. If it
    leaves an argument or a key open, as in `current_term[n]`, each value is a dictionary with an
    entry for each choice. Where the expression has no value, the result has an `Undefined`.

    Raises IonianError for an expression that the language refuses.
    """
    if not isinstance(run, Trace) or run.origin.protocol is None:
        raise IonianError("`values_along` needs a run, such as the `trace` of a violated check")
    return _values_from(0, run, expression)


def value_at_end(run: Trace, expression: str) -> Any:
    """The last of `values_along`."""
    return _values_from(len(run.steps), run, expression)[0]


def compared_in(expression: str) -> list[str]:
    """The operands of the comparisons in an expression, which tell why it is false."""
    tree = ast.parse(" ".join(expression.split()), mode="eval")
    comparisons = (node for node in ast.walk(tree) if isinstance(node, ast.Compare))
    operands = (operand for node in comparisons for operand in (node.left, *node.comparators))
    return list(dict.fromkeys(map(ast.unparse, operands)))


def _values_from(first: int, run: Trace, expression: str) -> list[Any]:
    assert run.origin.protocol is not None
    parsed = _parsed(type(run.origin.protocol), expression)
    _check_recorded(parsed, run)
    taken = run if parsed.owner is type(run.origin.protocol) else _in_proof(parsed, run)
    evaluator = _Evaluator(parsed.question, taken)
    try:
        found = [evaluator.values(state) for state in taken.states[first:]]
    except Unbounded as error:
        raise QuestionError(parsed.question.text, f"{error}; name the one that you mean") from None
    lost = Undefined("the proof cannot follow the run this far")
    return found + [lost] * (len(run.states) - first - len(found))


def _check_recorded(parsed: _Parsed, run: Trace) -> None:
    """Refuse a question that the run of an implementation would answer wrongly, or never."""
    protocol, question = run.origin.protocol, parsed.question
    assert protocol is not None
    is_unbounded = any(size >= UNBOUNDED for size in protocol.context.sizes.values())
    if is_unbounded and parsed.owner is not type(protocol):
        problem = "it needs the proof, which cannot follow the run of an implementation"
        raise QuestionError(question.text, f"{problem}; use only names of the spec")
    if lacking := question.reads & run.abridged:
        problem = f"a recording may lack older members of `{min(lacking)}`"
        raise QuestionError(question.text, f"{problem}; ask about the variables of the nodes")


def _in_proof(parsed: _Parsed, run: Trace) -> Trace:
    from ionian.model_check.explain_proofs import broken_lemmas  # noqa: PLC0415  # imports Z3

    taken = broken_lemmas.with_history(parsed.owner, run)
    if taken is None:
        problem = "it needs the proof's history, but this run does not begin in an initial state"
        raise QuestionError(parsed.question.text, f"{problem}; use only names of the spec")
    return taken


class _Evaluator:
    """Evaluates one question in the states of one run."""

    def __init__(self, question: Question, run: Trace) -> None:
        assert run.origin.protocol is not None, "CPython has taken the run"
        self.question, self.protocol, self.iterations = question, run.origin.protocol, 0
        self.switched_off = switched_off_values(self.protocol, run.initial)
        for name, element in question.elements.items():
            size = self.protocol.context.sizes.get(type(element), 0)
            if element.number >= size:
                has = f"it has {counted(size, type(element).__name__.lower())}"
                raise QuestionError(question.text, f"this run has no {name}; {has}")

    def values(self, state: State) -> Any:
        """The value in a state, or one for each choice of the free names."""
        activate(self.protocol.context)
        frame, free = self.protocol.frame(state), self.question.free
        vars(frame).update(self.switched_off)
        if not free:
            return self._value(frame, {})
        found = {}
        for choice in itertools.product(*(values_in(domain, {}, {}) for domain in free.values())):
            self._count(1)
            chosen = dict(zip(free, choice, strict=True))
            found[choice if choice[1:] else choice[0]] = self._value(frame, chosen)
        return found

    def _value(self, frame: Protocol, chosen: dict[str, Any]) -> Any:
        try:
            return self.question.value(frame, chosen, self._count)
        except UNDEFINED as error:
            return error if isinstance(error, Undefined) else Undefined(str(error))

    def _count(self, iterations: int) -> bool:
        self.iterations += iterations
        if self.iterations > _MAX_ITERATIONS:
            problem = f"its loops take more than {number(_MAX_ITERATIONS)} iterations in this run"
            raise QuestionError(self.question.text, f"{problem}; use fewer loops or open names")
        return True


def answers_along(run: Trace, text: str) -> Answers:
    """The column of a question."""
    found = values_along(run, text)
    assert run.origin.protocol is not None
    question = _parsed(type(run.origin.protocol), text).question
    if not question.free:
        return Answers(question.text, tuple(map(_word, found)))
    tables = [each for each in found if isinstance(each, dict)]
    is_test = any(isinstance(value, bool) for table in tables for value in table.values())
    cell = _true_for if is_test else _each_value
    names = listed(question.free)
    return Answers(
        question.text,
        tuple(cell(each) if isinstance(each, dict) else _word(each) for each in found),
        f"the {names} for which it is true" if is_test else f"its value for each {names}",
    )


def _word(value: Any) -> str:
    if isinstance(value, Undefined):
        return "undefined"
    return str(value).lower() if isinstance(value, bool) else show(value)


def _true_for(table: dict[Any, Any]) -> str:
    """The choices that make a test true. One that leaves it undefined is marked with `?`."""
    shown = [
        show(choice).replace(", ", ",") + ("" if value is True else "?")
        for choice, value in table.items()
        if value is not False
    ]
    if all(value is True for value in table.values()):
        return "all"
    return " ".join(shown) or "none"


def _each_value(table: dict[Any, Any]) -> str:
    """Choices without a value are left out, because most positions of a sequence have none."""
    defined = {choice: value for choice, value in table.items() if not isinstance(value, Undefined)}
    shown = (f"{show(choice)}={_word(value)}" for choice, value in defined.items())
    return " ".join(shown) or "undefined"
