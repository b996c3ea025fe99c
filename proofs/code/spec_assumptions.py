"""Shows that the code meets what the proof of its spec assumes about clusters and quorums.

`ionian prove` may end with "if len(Acceptor) == 1". The code is safe only where that holds.

Such an assumption comes from a guard in the `init` of a user's variant, or from a kind of quorum.
If it were ignored, a spec that is safe for one node would give PROVED for code that runs on five.
"""

from collections.abc import Iterator, Sequence

from ionian.conformance.mappings.variants import Variant
from ionian.language import ir, types
from ionian.language.errors import short_path
from ionian.language.scope_bounds.conditions import compare
from ionian.language.source import text_at
from ionian.model_check.prove.encoding.environment import Frame, Later
from ionian.model_check.prove.encoding.thresholds.recognizer import NO_NAMES, without_state
from ionian.model_check.prove.encoding.thresholds.terms import follows, number, size_of
from ionian.model_check.prove_code.proving.obligations import ANY_SIZE
from ionian.model_check.prove_code.values.signals import Unanswered
from ionian.spec.language import SpecError


def check_quorums(variant: Variant) -> None:
    """Raise SpecError unless the code's quorums intersect wherever the spec assumes that."""
    spec = variant.proved.ir
    nodes = variant.core.nodes
    variant.core.check(spec)  # it knows which kinds of the nodes' quorums meet
    for sort in sorted(ir.sorts_with_quorums(spec) - {nodes.__name__}):
        problem = f"the code has no quorums of {sort}"
        raise spec.place.error(f"{problem}; use only quorums of {nodes.__name__}")


def demand_an_initial_state(variant: Variant, count: int) -> None:
    """Raise Undecided unless `init` is possible with this number of nodes, or with ANY_SIZE.

    A spec without an initial state is safe whatever its actions do. Any guard may exclude a size,
    also one without a number. So each must follow from the size alone.
    """
    spec = variant.proved.ir
    if spec.init.parameters:
        reason = f"the code gives the parameter `{spec.init.parameters[0].name}` of `init` no value"
        raise Unanswered(reason, "remove that parameter", _line(spec.init.place))
    size = size_of(types.SortType(variant.core.nodes))
    known = (
        compare(size, ">=", number(1)) if count == ANY_SIZE else compare(size, "==", number(count))
    )
    for guard, frame in _guards(spec.init.body, NO_NAMES):
        try:
            test = without_state(guard.condition, frame)
        except SpecError:
            test = None
        if test is None or not follows(test, known):
            condition = text_at(guard.condition.place)
            reason = f"the spec assumes {condition}, but the code may run without that"
            advice = "remove that guard, or prove one size that implies it, with --nodes"
            raise Unanswered(reason, advice, _line(guard.place))


def _guards(body: Sequence[ir.Statement], frame: Frame) -> Iterator[tuple[ir.Require, Frame]]:
    """Each guard with its local names, also if it is within a branch or a loop."""
    for statement in body:
        match statement:
            case ir.Require():
                yield statement, frame
            case ir.Let():
                frame = frame.bind(statement.name, Later(statement.value, frame))
            case ir.Perform(procedure=procedure):
                yield from _guards(procedure.body, frame.enter(procedure, statement.arguments))
            case ir.If():
                yield from _guards(statement.then, frame)
                yield from _guards(statement.otherwise, frame)
            case ir.ForEach():
                yield from _guards(statement.body, frame)


def _line(place: ir.Place) -> str:
    return f"{short_path(place.file)}:{place.line}"
