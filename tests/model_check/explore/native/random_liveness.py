"""Random protocols with temporal properties and fairness."""

import random

from random_protocols import Generator
from random_types import BOOL

from ionian.language import ir
from ionian.spec.language import Protocol


class Temporal(Generator):
    """All properties are temporal ones, some for each node. The protocol may end anywhere."""

    def property(self, i: int) -> list[str]:
        kind = self.pick(list(ir.TEMPORAL))
        parameters = [("each", ("sort", "Node"))] if self.odds(50) else []
        with self.within(locals=parameters, calls=True):
            tests = [self.expr(BOOL, self.width) for _ in range(2 if kind == "leads_to" else 1)]
        return self.method(
            f"{kind}_{i}",
            parameters,
            [f"return {', '.join(tests)}"],
            kind,
            "tuple[bool, bool]" if kind == "leads_to" else "bool",
        )

    def protocol(self) -> str:
        text = (
            super()
            .protocol()
            .replace(
                "ionian.spec.language import (",
                f"ionian.spec.language import (may_end, {', '.join(ir.TEMPORAL)},",
            )
        )
        return "\n".join([text, *self.method("anywhere", [], ["return True"], "may_end", "bool")])


def together(actions: list[ir.Action], chance: random.Random) -> str:
    """An entry for several actions. If each has a parameter of one sort, it may name these."""
    by_type = [
        {b.type: b.name for b in action.parameters if isinstance(b.domain, ir.SortDomain)}
        for action in actions
    ]
    shared = [type_ for type_ in by_type[0] if all(type_ in names for names in by_type)]
    if not shared or chance.random() < 0.3:
        return " or ".join(action.name for action in actions)
    type_ = chance.choice(shared)
    return " or ".join(
        f"{a.name}({names[type_]})" for a, names in zip(actions, by_type, strict=True)
    )


def make_fair(cls: type[Protocol], chance: random.Random) -> None:
    """Make most actions weakly or strongly fair, for some of their parameters one by one.

    Often two actions are also fair together.
    """
    weak, strong = list[str](), list[str]()
    for act in cls.ir.actions:
        names = [
            b.name
            for b in act.parameters
            if isinstance(b.domain, ir.SortDomain) and chance.random() < 0.6
        ]
        chance.choice([weak, weak, strong, strong, []]).append(
            f"{act.name}({', '.join(names)})" if names else act.name
        )
    if len(cls.ir.actions) > 1 and chance.random() < 0.6:
        chance.choice([weak, strong]).append(together(chance.sample(cls.ir.actions, 2), chance))
    cls.weakly_fair, cls.strongly_fair = tuple(weak), tuple(strong)
