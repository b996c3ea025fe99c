"""Says which of the user's own functions a failed check involves, and where they are."""

from collections.abc import Collection, Sequence

from ionian.language import ir
from ionian.language.errors import shown_place
from ionian.language.introspection.functions import Definition
from ionian.language.introspection.own_code import has_part_of, own_functions
from ionian.model_check.shared.running.trace import Trace
from ionian.model_check.shared.words.wording import abridged
from ionian.spec.language import Protocol

_MAX_FUNCTIONS = 3


def own_code_in_run(run: Trace, faulty_step: int, variables: Collection[str]) -> str:
    """The line for the last step up to the faulty one that runs such code. Empty if none does.

    Without one, it names the violated property, if that is the user's. A line that changes one of
    the variables is named instead of the first line of its function.
    """
    protocol = run.origin.protocol
    assert protocol is not None
    spec = protocol.ir
    own = own_functions(type(protocol))
    steps = [spec.init, *(spec.action(step.action) for step, _ in run.steps[:faulty_step])]
    for number, action in reversed([*enumerate(steps)]):
        if places := _places(action, own, variables):
            where = f"step {number}" if number else "the initial state"
            return f"your code in {where}: {_in_short(places)}"
    violated = (each for each in spec.properties if each.name == run.violates)
    places = [place for each in violated for place in _places(each, own)]
    return f"your code in that property: {_in_short(places)}" if places else ""


def own_code_in_obligation(proof: type[Protocol], label: str) -> str:
    """The line for an obligation such as `timeout/election_safety`. Empty if it has none."""
    action, _, lemma = label.partition("/")
    spec = proof.ir
    own = own_functions(proof)
    steps = [each for each in (spec.init, *spec.actions) if each.name == action]
    claims = [each for each in spec.properties if each.name == lemma]
    both: list[ir.Action | ir.Property] = [*steps, *claims]
    places = [place for each in both for place in _places(each, own)]
    return f"your code in that obligation: {_in_short(places)}" if places else ""


def _places(
    definition: ir.Action | ir.Property, own: Sequence[Definition], variables: Collection[str] = ()
) -> list[str]:
    parts = ir.walk_once(definition.body) if isinstance(definition, ir.Action) else ()
    changes = (part for part in parts if isinstance(part, ir.Store | ir.Insert | ir.Remove))
    writing = [change.place for change in changes if change.variable in variables]
    first: list[str] = []
    others: list[str] = []
    for function in (each for each in own if has_part_of(definition, [each])):
        file = function.source.file
        tree = function.tree
        span = range(tree.lineno, (tree.end_lineno or tree.lineno) + 1)
        lines = [place.line for place in writing if place.file == file and place.line in span]
        text = f"{tree.name} ({shown_place(file, min(lines, default=tree.lineno))})"
        (first if lines or tree.name == definition.name else others).append(text)
    return [*first, *others]


def _in_short(places: Sequence[str]) -> str:
    return ", ".join(abridged(list(dict.fromkeys(places)), _MAX_FUNCTIONS))
