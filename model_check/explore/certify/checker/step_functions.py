"""Writes the function `steps` of a checker's program, and the actions that it chooses among.

The code generator names the parameters of an action's function; `STEP_SIGNATURE` describes them.
A checker asks about one state at a time. So where a search passes the number of its state, a
checker passes a `choice`: the node that moves, or the message that is received.
"""

from dataclasses import replace

from ionian.language import ir
from ionian.language.types import BOOL
from ionian.model_check.explore.native.generating.actions import (
    STATE_NUMBER,
    STEP_SIGNATURE,
    ActionTranslator,
    define,
)
from ionian.model_check.explore.native.generating.emitter import Row, Writer

CHOICE = STATE_NUMBER
"""The name of the choice in the code of an action."""
STATE = Row("heap", "row", "tail")
"""What `steps` calls the state."""
_ARGUMENTS = (
    f"{STATE.parameters}, tail_hash, choice, successors, offsets, hashes, origins, notes, counts"
)
"""What `steps` passes on to an action, in the order of `STEP_SIGNATURE`."""


class UncountedAction(ActionTranslator):
    """Writes one action. `number` is its position in the spec."""

    def __init__(self, writer: Writer, number: int) -> None:
        super().__init__(writer, number, fair=None)

    def write_function(self, name: str, action: ir.Action) -> str:
        """Returns the call of the new function, for the body of `steps`."""
        define(self.writer, name + STEP_SIGNATURE)
        # The action sets this flag if a guard fails within a loop; see `Writer.leave`.
        self.writer.line("leaves = False")
        self.writer.leaves = False
        self.write(action)
        return f"{name}({_ARGUMENTS})"

    def _count(self, act: ir.Action) -> None:
        """A checker reports no coverage."""


def begin_steps(writer: Writer) -> None:
    """Begin the function that lists the successors of a state by one group of actions."""
    define(writer, f"steps(group, {_ARGUMENTS})")


def taken_by(node: ir.Expr, action: ir.Action, owner: ir.Expr) -> ir.Action:
    """The steps of an action in which its owner is the given node."""
    is_owner = ir.Compare(type=BOOL, operator="==", left=owner, right=node)
    return replace(action, body=(ir.Require(condition=is_owner), *action.body))
