"""The monotone guards of version 0.4, which excluded counts. Its saved searches need them.

These guards decide which sets are sets of messages, and so what the saved boxes mean.
"""

from ionian.language import ir
from ionian.language.ir import reads


def unless_rising(*parts: ir.Expr) -> set[str]:
    """The variables whose growth may make a condition false, or a set smaller."""
    found: set[str] = set()
    for part in parts:
        match part:
            case ir.Read(keys=()):
                pass
            case ir.Junction(operands=operands):
                found |= unless_rising(*operands)
            case ir.Member(element=element, set=members):
                found |= reads(element) | unless_rising(members)
            case ir.Quantifier(operator="any", binders=binders, body=body):
                found |= _unless_more(binders) | unless_rising(body)
            case ir.Quantifier(operator="all", binders=binders, body=body):
                found |= reads(*binders) | unless_rising(body)
            case ir.SetComprehension(element=element, binders=binders):
                found |= reads(element) | _unless_more(binders)
            case ir.IsQuorum(members=members):
                found |= unless_rising(members)
            case ir.Call(helper=helper, arguments=arguments):
                found |= reads(*arguments) | unless_rising(helper.body)
            case _:
                found |= reads(part)
    return found


def _unless_more(binders: tuple[ir.Binder, ...]) -> set[str]:
    """The variables whose growth may take a choice from these binders."""
    found: set[str] = set()
    for binder in binders:
        domain = binder.domain
        found |= unless_rising(domain.set) if isinstance(domain, ir.SetDomain) else reads(domain)
        found |= unless_rising(*binder.filters)
    return found
