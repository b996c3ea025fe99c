"""Finds the guards that more messages can never make false.

Such a guard asks for messages, and never for their absence: `any(... for m in self.votes)`,
`Vote(n) in self.votes`, a quorum of senders, or `2 * len(senders) > len(Node)`. Covering allows
these guards on sets of messages. The rules are those for properties (`directions.py`).
"""

from dataclasses import replace

from ionian.language import ir
from ionian.language.ir import reads
from ionian.language.types import SetType
from ionian.model_check.explore.prepare.reduction.directions import Cause, Rules, against, causes
from ionian.model_check.explore.prepare.reduction.earlier_guards import unless_rising
from ionian.model_check.explore.prepare.reduction.findings import inlined


def growing_sets(spec: ir.ProtocolIR) -> frozenset[str]:
    """The set variables to which steps only add."""
    nodes = ir.walk_all(spec.actions)
    changed = {node.variable for node in nodes if isinstance(node, ir.Store | ir.Remove)}
    return frozenset(v.name for v in spec.variables if isinstance(v.type, SetType)) - changed


def other_reads(
    statements: tuple[ir.Statement, ...], with_counts: bool = True, rules: Rules = Rules.ALL
) -> set[str]:
    """The variables that some statements read in another way than by asking for members."""
    found: set[str] = set()
    for statement in statements:
        if not isinstance(statement, ir.Require) or not _total(statement):
            found |= reads(statement)
        elif with_counts:
            found |= {read.variable for read in against(inlined(statement.condition), rules=rules)}
        else:
            found |= unless_rising(statement.condition)
    return found


def cause_in_guard(guard: ir.Require, variable: str) -> Cause | None:
    """Why more members of a set may disable a total guard. None if they cannot."""
    found = causes(inlined(guard.condition))
    return next((cause for cause in found if cause.read.variable == variable), None)


def _total(node: object) -> bool:
    """Whether evaluation always gives a value. If not, a further message could cause an error."""
    return not ir.may_lack_value(node) and not ir.may_leave_scope(node)


def as_receipt(action: ir.Action, variable: str) -> ir.Action:
    """An action with the same steps: a leading `any(... for m in self.variable)` is a parameter."""
    for i, guard in enumerate(action.body):
        if not isinstance(guard, ir.Require):
            break
        match guard.condition:
            case ir.Quantifier(operator="any", binders=(message,), body=body):
                fresh = all(p.name != message.name for p in action.parameters)
                if ranges_over(message, variable) and fresh and not guard.rule and _total(guard):
                    guards = (ir.Require(condition=test) for test in (*message.filters, body))
                    return replace(
                        action,
                        parameters=(*action.parameters, replace(message, filters=())),
                        body=(*action.body[:i], *guards, *action.body[i + 1 :]),
                    )
    return action


def ranges_over(binder: ir.Binder, variable: str) -> bool:
    """Whether a binder chooses a member of a set variable."""
    match binder.domain:
        case ir.SetDomain(set=ir.Read(variable=name, keys=())):
            return name == variable
    return False
