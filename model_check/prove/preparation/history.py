"""Keeps the variables that a proof adds from disabling a step at the bound of a sort.

The parser checks that an extended action first performs the original one, then assigns only to
history variables, and that no guard or other variable reads them. But history that grows, with
`x + 1` or `append`, might not fit a sort with a greatest element.

The obligation `defined` shows that history fits. A counter in a sort of its own needs no such
proof: the proof covers every size of that sort, and each run of the spec fits one of them. Nor
does history that no claim reads: the proof leaves it out, as a search does.
"""

from ionian.language import ir
from ionian.language.parsing.parser import with_sorts
from ionian.model_check.shared.running.history import ir_without_history, unread_history
from ionian.model_check.shared.running.scope_bounds import growing_history
from ionian.model_check.shared.running.sort_ends import sorts_with_an_end
from ionian.model_check.shared.verdicts.redefined import specs_of
from ionian.model_check.shared.verdicts.same_spec import bounding_variables
from ionian.spec.language import Protocol


def counters_of_their_own(protocol: ir.ProtocolIR) -> list[str]:
    """The history variables that exceed only sorts which nothing but history uses."""
    growing = growing_history(protocol)
    if not growing:
        return []
    used = with_sorts(ir_without_history(protocol, unread_history(protocol))).sorts
    # A count that begins at the last element fits no size.
    ending = {*used, *sorts_with_an_end(protocol)}
    return [name for name, sorts in growing.items() if sorts.isdisjoint(ending)]


def idle_history(protocol: ir.ProtocolIR, *also_read: ir.Expr) -> tuple[str, ...]:
    """The history that a proof does not read, if some of it would have to be shown to fit."""
    claims = (p for p in protocol.properties if p.kind not in ("witness", "constraint", "may_end"))
    unread = unread_history(protocol, *claims, *protocol.refinements, *also_read)
    growing = set(unread).intersection(growing_history(protocol))
    return unread if growing and growing.difference(counters_of_their_own(protocol)) else ()


def refuse_added_bounds(proof: type[Protocol]) -> None:
    """Raise SpecError if a plain variable of a proof may stop a step of its spec."""
    specs = specs_of(proof)
    if any(vars(cls).get("is_variant") for cls in proof.__mro__ if cls not in specs):
        return
    known = {variable.name for spec in specs for variable in spec.ir.variables}
    for spec in specs:
        for variable, sort in bounding_variables(spec.ir, proof.ir):
            if variable.name not in known:
                raise variable.place.error(
                    f"at the last {sort}, `{variable.name}` could hide a step of "
                    f"{spec.ir.name} from the proof; declare it as History[{variable.type}], "
                    "or declare the class with `variant=True`"
                )
