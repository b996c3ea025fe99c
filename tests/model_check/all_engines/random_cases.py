"""A case: a random spec in a file, and what the oracle says about it.

Most random properties fail at once, which tests nothing. So the oracle searches first. Then a few
more lines delete all false properties but the one that fails last, or put a needle in their place.
"""

import ast
import random
from dataclasses import dataclass, field
from pathlib import Path

from awkward_names import rename
from class_styles import PASSED, Styles
from live_oracle import UNDEFINED, Edge, Graph, NoAnswer, Oracle
from needles import Needle
from spec_families import family_of, text_of

from ionian.language import ir
from ionian.language.declarations.scope_sizes import sort_option
from ionian.language.values import ChannelSlot
from ionian.language.values.context import Context, activate
from ionian.model_check.shared.loading.spec_modules import import_file
from ionian.spec.language import Protocol, SpecError
from ionian.spec.quorums import majorities

_FUTURE = "from __future__ import annotations\n"
_SIZES = {
    "Node": (2, 2, 2, 2, 3),
    "Item": (1, 1, 2),
    "Term": (2, 2, 3),
    "Index": (1, 2, 2),
    "Clock": (2, 2, 3),
}
_SAFETY = ("invariant", "lemma", "action_property")
_EFFORT = {"messages": 2500, "liveness": 1000, "switches": 800}
"""The calls that the oracle may spend on a spec of a family; for the others, 400."""


@dataclass
class Case:
    """`refuted` is the step at which the property `claim` fails.

    All other safety properties hold in `graph`.
    """

    seed: int
    family: str
    path: Path
    styles: list[str]
    discarded: int
    """The earlier texts for this seed that the language has refused."""
    graph: Graph = field(default_factory=Graph)
    protocol: Protocol | None = None
    sorts: list[str] = field(default_factory=list)
    """The generator's names for the sorts."""
    properties: list[str] = field(default_factory=list)
    claim: str = ""
    refuted: Edge | None = None
    undefined: bool = False
    deadlock: bool = False
    not_live: bool = False
    abstract: type | None = None
    not_refined: bool = False

    def depth_of(self, edge: Edge) -> int:
        return 0 if edge.before is None else self.graph.depths[edge.before] + 1


class Draft:
    """A spec that is loaded, and still has all its properties."""

    def __init__(self, seed: int, attempt: int, folder: Path, dressed: bool = True) -> None:
        self.chance = chance = random.Random(f"{seed} {attempt}")
        family = family_of(seed)
        tree = ast.parse(text_of(seed, chance).replace(_FUTURE, ""))
        self.renamed = (
            rename(tree, chance, chance.choice([0.2, 1]))
            if dressed and chance.random() < 0.5
            else {}
        )
        methods = [
            item
            for node in tree.body
            for item in getattr(node, "body", ())
            if getattr(item, "decorator_list", ())
        ]
        self.kinds = {
            item.name: ast.unparse(item.decorator_list[0]).partition("(")[0] for item in methods
        }
        styles = Styles(tree, chance).apply(chance.choice([0, 1, 1, 2]) if dressed else 0)
        self.case = Case(
            seed, family, folder / f"spec_{seed}{'' if dressed else '_plain'}.py", styles, attempt
        )
        (folder / "shared_helper.py").write_text(PASSED)
        self.text = f"{_FUTURE}{ast.unparse(tree)}\n"
        self.case.path.write_text(self.text, encoding="utf-8")
        self.names = vars(import_file(self.case.path))

    def named(self, *kinds):
        return [name for name, kind in self.kinds.items() if kind in kinds]

    def append(self, *lines):
        """Add lines to the file, and run them."""
        more = "".join(f"{line}\n" for line in lines)
        code = compile("\n" * self.text.count("\n") + more, self.names["__file__"], "exec")
        self.text += more
        self.case.path.write_text(self.text, encoding="utf-8")
        exec(code, self.names)

    def finish(self) -> Case:
        """Ask the oracle, and make the protocol."""
        case, cls, context = self.case, self.names["P"], self._context()
        activate(context)
        oracle = Oracle(cls, self.named("action"), self.names)
        case.graph = graph = oracle.explore(_EFFORT.get(case.family, 400))
        case.undefined = graph.undefined
        self._choose_claim(oracle)
        case.deadlock = not graph.undefined and oracle.has_deadlock(graph, self.named("may_end"))
        if temporal := self.named(*ir.TEMPORAL):
            self.append(f"P.weakly_fair = {tuple(oracle.actions)}")
            case.not_live = graph.complete and any(
                oracle.refutes_temporal(graph, n, self.kinds[n]) for n in temporal
            )
        for name in self.named("refines"):
            case.abstract = self.names["Base"]
            case.not_refined = oracle.refutes_mapping(
                graph, name, Oracle(case.abstract, oracle.actions, self.names)
            )
        sizes = {sort_option(sort.__name__): size for sort, size in context.sizes.items()}
        sizes |= {name: int(value) for name, value in context.constants.items()}
        self.append(
            "P.order = "
            f"({''.join(f'{sort.__name__}, ' for sort in context.sizes if sort is not ChannelSlot)}"
            ")",
            "from ionian.language.protocol import refresh",
            "refresh(P)",
            "P.default_scope = "
            f"Scope(**{{name: {sizes}[name] for name in (*P.scope_names(), *dict(P.ir.switches))}}"
            ")",
            f"# The removed rules: {sorted(context.without)}",
        )
        case.protocol = cls(
            without=tuple(rule for rule, _ in cls.ir.rules if rule in context.without)
        )
        # A switch may take a true property out.
        left = {p.name for p in case.protocol.ir.properties} | {case.claim}
        case.properties = [
            name for name in case.properties if name in left or case.family != "switches"
        ]
        return case

    def _context(self) -> Context:
        sorts = {
            self.names.get(self.renamed.get(name, name)): sizes for name, sizes in _SIZES.items()
        }
        self.case.sorts = [name for name in _SIZES if self.renamed.get(name, name) in self.names]
        sizes = {sort: self.chance.choice(some) for sort, some in sorts.items() if sort} | {
            ChannelSlot: 2
        }
        without = frozenset(self.chance.choice([(), (), ("first-rule", "rule-2")]))
        constants = {self.renamed.get("f", "f"): self.chance.choice([0, 1])}
        if self.case.family == "switches":
            constants["on"] = self.chance.random() < 0.5
        return Context(sizes, without, dict.fromkeys(sizes, majorities), constants)

    def _choose_claim(self, oracle) -> None:
        case, false = self.case, {}
        for name in self.named(*_SAFETY):
            try:
                edge = oracle.refutation(case.graph, name, self.kinds[name] == "action_property")
            except UNDEFINED:
                case.undefined, edge = True, None
            if edge:
                false[name] = edge
            else:
                case.properties.append(name)
        last = max(false, key=lambda name: case.depth_of(false[name]), default="")
        if case.undefined or case.family in ("liveness", "refinement"):
            pass
        elif last and self.chance.random() < (0.9 if case.depth_of(false[last]) else 0.2):
            case.claim, case.refuted = last, false.pop(last)
        elif case.family == "messages" or (case.graph.depths[-1] and self.chance.random() < 0.75):
            self._add_needle(oracle)
        case.properties += [case.claim] if case.claim else []
        for name in false:
            self.append(
                "for owner_ in P.__mro__:",
                f"    if {name!r} in vars(owner_): delattr(owner_, {name!r})",
            )

    def _add_needle(self, oracle) -> None:
        # The reductions need sets of messages, and history, that no property reads.
        unread = {self.renamed.get(name, name) for name in ("calls", "replies", "trail", "met")}
        cores = dict.fromkeys(
            tuple(pair for pair in state if pair[0] not in unread)
            for state in self.case.graph.states
        )
        needle = Needle(self.chance.choice(list(cores)[-1 - len(cores) // 4 :]))
        self.append(
            "def needle(self) -> bool:",
            f"    return {needle.text()}",
            "P.needle = invariant(needle)",
        )
        self.case.claim, self.case.refuted = (
            "needle",
            oracle.refutation(self.case.graph, "needle", False),
        )
        assert self.case.refuted


def make_case(seed: int, folder: Path) -> Case:
    """The case of a seed.

    A spec that is refused only for its names or its style raises SpecError.
    """
    for attempt in range(100):
        try:
            return Draft(seed, attempt, folder).finish()
        except NoAnswer:
            continue
        except (SpecError, *UNDEFINED):
            try:
                Draft(seed, attempt, folder, dressed=False)
            except SpecError:
                continue
            raise
    raise AssertionError("the language refuses all texts of this seed")
