"""Fairness conditions: the actions that a protocol names in `weakly_fair` and `strongly_fair`, for each choice of the arguments named there."""

from __future__ import annotations

import itertools
import re
from dataclasses import dataclass

from spec.language import Protocol, SpecError, Step, ir
from spec.language.errors import nearest_or
from spec.language.types import elements_of
from spec.language.values import show, sort_key


@dataclass(frozen=True)
class Declaration:
    """An action that is fair, the parameters for which it is fair one by one, and the number of its first condition."""

    action: str
    parameters: tuple[tuple[str, int], ...]
    """Each with the number of its values."""
    strong: bool
    first: int


class Fairness:
    """The fairness conditions of a protocol at its scope, numbered from 0. `without` names actions whose fairness is ignored."""

    def __init__(self, protocol: Protocol, without: tuple[str, ...] = ()) -> None:
        self.protocol = protocol
        self.declared: dict[str, Declaration] = {}
        self.names: list[str] = []
        self.strong: list[bool] = []
        for strong, texts in ((False, protocol.weakly_fair), (True, protocol.strongly_fair)):
            if not isinstance(texts, (tuple, list)) or not all(isinstance(text, str) for text in texts):
                place, name = protocol.ir.place, "strongly_fair" if strong else "weakly_fair"
                raise SpecError(f'`{name}` is not a tuple of texts; write {name} = ("action",) with the comma', place.file, place.line, place.column)
            for text in texts:
                self._declare(text, strong)
        for name in without:
            if name not in self.declared:
                raise SpecError(f"{protocol.ir.name} has no fairness for `{name}`; it has some for {', '.join(self.declared) or 'no action'}")
        self.ignored = frozenset(number for number, name in enumerate(self.names) if name.partition("(")[0] in without)
        """The numbers of the conditions that do not count."""

    def _declare(self, text: str, strong: bool) -> None:
        """Read an entry such as `send` or `send(n, m)`."""
        place = self.protocol.ir.place
        found = re.fullmatch(r"(\w+)(?:\(([\w, ]+)\))?", text)
        actions = {a.name: a for a in self.protocol.ir.actions}
        if found is None or found[1] not in actions or found[1] in self.declared:
            instead = nearest_or(text, actions, 'write "action", or "action(parameter)"')
            fault = "is there twice; remove one" if found is not None and found[1] in self.declared else f"names no action; {instead}"
            raise SpecError(f"fairness: `{text}` {fault}", place.file, place.line, place.column)
        wanted = [name.strip() for name in (found[2] or "").split(",") if name.strip()]
        binders = {b.name: b for b in actions[found[1]].parameters}
        for name in wanted:
            if name not in binders or not isinstance(binders[name].domain, ir.SortDomain):
                message = f"fairness: `{text}`: `{name}` is not a parameter of `{found[1]}` that goes through a sort; leave it out"
                raise SpecError(message, place.file, place.line, place.column)
        values = [(name, elements_of(binders[name].type, self.protocol.context.sizes)) for name in wanted]
        self.declared[found[1]] = Declaration(found[1], tuple((name, len(of)) for name, of in values), strong, len(self.names))
        for chosen in itertools.product(*(of for _, of in values)):
            arguments = ", ".join(f"{name}={show(value)}" for (name, _), value in zip(values, chosen, strict=True))
            self.names.append(f"{found[1]}({arguments})" if arguments else found[1])
            self.strong.append(strong)

    def of(self, step: Step) -> int:
        """The number of the condition that a step belongs to; -1 if there is none."""
        declared = self.declared.get(step.action)
        if declared is None:
            return -1
        chosen, number = dict(step.arguments), 0
        for name, size in declared.parameters:
            number = number * size + int(sort_key(chosen[name]))
        return declared.first + number
