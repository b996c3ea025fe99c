"""Rewrites the guards of an action. Each result is enabled wherever the old action is.

It is also undefined wherever that is, since no rewriting skips an expression that may be undefined.
"""

from collections.abc import Collection, Iterable, Iterator
from dataclasses import replace

from ionian.language import ir
from ionian.model_check.explore.common.ir_copies import is_total


def with_receipt(action: ir.Action, messages: Collection[str]) -> ir.Action:
    """Turn `require(any(test(m) for m in self.sent))` into a parameter `m` and its guards.

    The steps are the same, since such a guard asks for one message.
    """
    for place, statement in enumerate(action.body):
        match statement:
            case ir.Require(
                rule="",
                condition=ir.Quantifier(
                    operator="any",
                    binders=(ir.Binder(domain=ir.SetDomain(ir.Read() as read)) as binder,),
                    body=test,
                ),
            ) if read.variable in messages:
                guards = (replace(statement, condition=each) for each in (*binder.filters, test))
                body = (*action.body[:place], *guards, *action.body[place + 1 :])
                parameters = (*action.parameters, replace(binder, filters=()))
                return replace(action, parameters=parameters, body=body)
            # Without a message, the new action would not evaluate what comes before the guard.
            case ir.Require() | ir.Let() if is_total(statement):
                continue
        break
    return action


def only_first_guards(action: ir.Action, shared: frozenset[str]) -> ir.Action | None:
    """An action that is enabled or undefined wherever the given one is, but uses nothing shared.

    None if its parameters are chosen from a shared variable.
    """
    if ir.reads(*action.parameters) & shared:
        return None
    return replace(action, body=tuple(_first_guards(action.body, shared)))


def _first_guards(body: Iterable[ir.Statement], shared: frozenset[str]) -> Iterator[ir.Statement]:
    for statement in body:
        if isinstance(statement, ir.Require | ir.Let) and not ir.reads(statement) & shared:
            yield statement
            continue
        if isinstance(statement, ir.Perform) and not ir.reads(*statement.arguments) & shared:
            guards = tuple(_first_guards(statement.procedure.body, shared))
            yield replace(statement, procedure=replace(statement.procedure, body=guards))
        return
