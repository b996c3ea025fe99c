"""Adds to random specs what TLA+ users write: fixed tables, literal and chosen maps, `enabled`."""

import re

from random_protocols import Generator
from random_types import BOOL, COLOUR, ITEM, MEMBERS, NODE, RULES, TERM, set_of

COLOURS = [f"Colour.{member}" for member in MEMBERS]
EMPTINESS = ("(not {})", "bool({})", "(len({}) == 0)", "(0 < len({}))", "(len({}) >= 1)")


class Idioms(Generator):
    """A mixin for the other generators.

    Its tables have a row for each term of the largest scope.
    """

    lists_terms = True
    """Whether fixed values may list terms, and maps colours. `prove` refuses both."""

    def __init__(self, *arguments, **options):
        super().__init__(*arguments, **options)
        self.asked = []
        """The actions that `enabled` may ask about, each with its parameters."""

    def some(self, choices, least=1):
        return self.chance.sample(choices, self.chance.randint(least, len(choices)))

    def classes(self):
        def table(keys, value):
            rows = [f"{key}: {value()}" for key in self.chance.sample(keys, len(keys))]
            return f"{{{', '.join(rows)}}}"

        def colours():
            return f"frozenset([{', '.join(self.some(COLOURS, 0))}])"

        pairs = self.some([f"({a}, {b})" for a in COLOURS for b in COLOURS])
        links = self.some([(a, b) for a in range(3) for b in range(3)])
        return [
            *super().classes(),
            f"FAVOURITE = {self.pick(COLOURS)}",
            f"WARM = ({', '.join(self.some(COLOURS))},)",
            f"MATCHES = {{{', '.join(pairs)}}}",
            f"MIXED = {table(COLOURS, lambda: self.pick(COLOURS))}",
            f"BESIDE = {table(COLOURS, colours)} | {{Colour.RED: frozenset(WARM)}}",
            f"RARE = {table(self.some(COLOURS), lambda: self.pick(COLOURS))}",
            f"LINKS = {links}",
            f"PAINTS = [{', '.join(self.pick(COLOURS) for _ in range(3))}]",
            f"JUMPS = {table([0, 1, 2], lambda: self.pick(['Term(0)', 'Term(1)']))}",
        ]

    def protocol(self):
        text = super().protocol()
        return text.replace("def init(self, ", "def init(self, m0: Map[Item, bool], ", 1)

    def declarations(self):
        self.variables += [("chosen", ("map", (ITEM,), BOOL)), ("colour", COLOUR)]
        if self.lists_terms:
            self.variables.append(("listed", ("map", (COLOUR,), BOOL)))
        return super().declarations() + self.guarded_action()

    def init_body(self):
        lines = super().init_body()
        lines = ["self.chosen = m0" if line.startswith("self.chosen") else line for line in lines]
        return [*(["require(not m0[b])"] if self.odds(70) else []), *lines]

    def whole_map(self, variable, kind):
        if kind[1] != (COLOUR,) or not self.lists_terms:
            return super().whole_map(variable, kind)
        # Keys out of order are refused if the order of evaluation matters.
        keys = COLOURS if self.loose else self.chance.sample(COLOURS, 3)
        return (
            f"self.{variable} = Map({{{', '.join(f'{k}: {self.expr(kind[2], 1)}' for k in keys)}}})"
        )

    def guarded_action(self):
        """An action with guards in branches and loops, before all of its changes."""
        parameters = [(self.name("a"), kind) for kind in self.some([NODE, COLOUR, set_of(NODE)], 0)]
        annotations = {
            name: self.pick(["Quorum[Node]", "Set[Node]"])
            for name, kind in parameters
            if kind[0] == "set"
        }
        with self.within(locals=list(parameters)):
            lines = [*self.let(), *self.guard()]
            if self.odds(50):
                rule = f'rule="{self.pick(RULES)}"'
                lines += [f"if {self.expr(BOOL, 1)}:", f"    require({self.expr(BOOL, 1)}, {rule})"]
            lines += [
                f"self.colour = {self.expr(COLOUR, 1)}",
                *(["self.term += 1"] * self.odds(50)),
            ]
        self.asked.append(("act_6", parameters))
        return self.method("act_6", parameters, lines, "action", annotations=annotations)

    def _bool(self, kind, depth, named):
        if depth <= 0 or self.odds(45):
            return super()._bool(kind, depth, named)
        ways = [self.emptiness, self.fixed_member, self.fixed_member, self.through_fixed]
        if self.asked and self.scene.reads and self.scene.calls and not self.scene.avoid:
            ways += [self.enabled] * 3
        return self.pick(ways)(depth - 1)

    def emptiness(self, depth):
        kinds = [
            kind for _, kind in self.variables if kind[0] in ("set", "seq") and self.readable(kind)
        ]
        kind = self.pick([*kinds, set_of(NODE)])
        return self.pick(EMPTINESS).format(self.expr(kind, depth, named=True))

    def fixed_member(self, depth):
        ways = [
            ("{} in WARM", COLOUR),
            ("({}, {}) not in MATCHES", COLOUR),
            ("{} in BESIDE[{}]", COLOUR),
        ]
        ways += [("({}, {}) in LINKS", TERM)] * 2 * self.lists_terms
        text, kind = self.pick(ways)
        parts = [self.expr(kind, depth, named=True) for _ in range(text.count("{}"))]
        return f"({text.format(*parts)})"

    def through_fixed(self, depth):
        one, other = self.name("x"), self.name("x")
        loops = [
            f"{one}, {other} in MATCHES",
            f"{one} in WARM",
            f"{one} in BESIDE[{self.expr(COLOUR, 0)}]",
        ]
        with self.within(loose=False, leaving=False) as scene:
            loop = self.pick(loops)
            scene.locals += [
                (name, COLOUR) for name in (one, other) if re.search(rf"\b{name}\b", loop)
            ]
            return f"{self.pick(['all', 'any'])}({self.expr(BOOL, depth)} for {loop})"

    def enabled(self, depth):
        name, parameters = self.pick(self.asked)
        given = parameters[: self.chance.randint(0, len(parameters))]
        arguments = [self.expr(kind, depth, named=True) for _, kind in given]
        return f"enabled({', '.join([f'{self.scene.reads}.{name}', *arguments])})"

    def action(self, i):
        """`enabled` also asks about other actions.

        The language refuses some, and so their specs.
        """
        lines = super().action(i)
        if not self.loose and self.odds(30):
            self.asked.append((f"act_{i}", []))
        return lines

    def _enum(self, kind, depth, named):
        if depth <= 0 or self.odds(35):
            return self.pick(["FAVOURITE", super()._enum(kind, depth, named)])
        key, name = self.expr(COLOUR, depth - 1, named=True), self.name("x")
        ways = [f"MIXED[{key}]", f"RARE.get({key}, {self.expr(COLOUR, 0)})"]
        ways += [f"PAINTS[{self.expr(TERM, depth - 1, named=True)}]"] * self.lists_terms
        with self.within(loose=False, leaving=False):
            test = f"({name}, {self.expr(COLOUR, 0)}) in MATCHES"
            least = f"first({name} for {name} in {self.pick(['Colour', 'WARM'])} if {test})"
            ways.append(f"(Colour.RED if {least} == {self.expr(COLOUR, 0)} else Colour.BLUE)")
        return self.pick(ways)

    def _sort(self, kind, depth, named):
        if kind == TERM and depth > 0 and self.lists_terms and self.odds(30):
            return f"JUMPS[{self.expr(TERM, depth - 1, named=True)}]"
        return super()._sort(kind, depth, named)


_ABOUT_MESSAGES = (
    "not self.replies",
    "self.calls",
    "not {x1.sender for x1 in self.replies if x1.to == n}",
    "len(self.known[n]) == 0",
    "self.clock[n] in LATE",
    "enabled(self.act_2, n)",
    "not enabled(self.act_3, n)",
    "not enabled(self.act_0)",
)


def with_tables(text: str, chance) -> str:
    """A spec of messengers whose receipts consult fixed tables, and that has one more action."""
    pairs = [
        (a, b) for a in range(3) for b in range(3) if chance.random() < (0.9 if a >= b else 0.3)
    ]
    jumps = [f"Clock({chance.randrange(2)})" for _ in range(3)]
    fixed = (
        f"HEEDED = set({pairs})\nLATE = {{1, {chance.choice([0, 2])}}}\n"
        f"JUMPS = [{', '.join(jumps)}]\n"
    )
    text = text.replace("class P(", f"{fixed}\nclass P(")
    text = re.sub(r"m\.at >=? self\.clock\[n\]", "(m.at, self.clock[n]) in HEEDED", text)
    if chance.random() < 0.4:
        text = text.replace("self.clock[n] = m.at", "self.clock[n] = JUMPS[m.at]")
    change = chance.choice(["self.office[n] = True", "self.clock[n] = JUMPS[self.clock[n]]"])
    body = f"require({chance.choice(_ABOUT_MESSAGES)}); {change}"
    return f"{text}\n    @action\n    def act_7(self, n: Node) -> None:\n        {body}\n"
