"""Finds the guards that more messages can never make false.

Such a guard asks for messages, and never for their absence: `any(... for m in self.votes)`,
`Vote(n) in self.votes`, or a quorum of senders. Covering allows these guards on sets of messages.
"""

from __future__ import annotations

from dataclasses import replace

from ionian.spec.language import ir
from ionian.spec.language.ir import reads
from ionian.spec.language.types import SetType


def growing_sets(spec: ir.ProtocolIR) -> frozenset[str]:
    """The set variables to which steps only add."""
    nodes = ir.walk_all(spec.actions)
    changed = {node.variable for node in nodes if isinstance(node, ir.Store | ir.Remove)}
    return frozenset(v.name for v in spec.variables if isinstance(v.type, SetType)) - changed


def other_reads(statements: tuple[ir.Statement, ...]) -> set[str]:
    """The variables that some statements read in another way than by asking for members."""
    found: set[str] = set()
    for statement in statements:
        if isinstance(statement, ir.Require) and _total(statement):
            found |= _unless_rising(statement.condition)
        else:
            found |= reads(statement)
    return found


def _total(node: object) -> bool:
    """Whether evaluation always gives a value. If not, a further message could cause an error."""
    return not ir.may_lack_value(node) and not ir.may_leave_scope(node)


def _unless_rising(*parts: ir.Expr) -> set[str]:
    """The variables whose growth may make a condition false, or a set smaller."""
    found: set[str] = set()
    for part in parts:
        match part:
            case ir.Read(keys=()):
                pass
            case ir.Junction(operands=operands):
                found |= _unless_rising(*operands)
            case ir.Member(element=element, set=members):
                found |= reads(element) | _unless_rising(members)
            case ir.Quantifier(operator="any", binders=binders, body=body):
                found |= _unless_more(binders) | _unless_rising(body)
            case ir.Quantifier(operator="all", binders=binders, body=body):
                found |= reads(*binders) | _unless_rising(body)
            case ir.SetComprehension(element=element, binders=binders):
                found |= reads(element) | _unless_more(binders)
            case ir.IsQuorum(members=members):
                found |= _unless_rising(members)
            case ir.Call(helper=helper, arguments=arguments):
                found |= reads(*arguments) | _unless_rising(helper.body)
            case _:
                found |= reads(part)
    return found


def _unless_more(binders: tuple[ir.Binder, ...]) -> set[str]:
    """The variables whose growth may take a choice from these binders."""
    found: set[str] = set()
    for binder in binders:
        domain = binder.domain
        found |= _unless_rising(domain.set) if isinstance(domain, ir.SetDomain) else reads(domain)
        found |= _unless_rising(*binder.filters)
    return found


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
