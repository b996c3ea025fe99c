"""Fills a skeleton with variables, fields and parameters of random types, but no property."""

import inspect
import re
import textwrap
from dataclasses import dataclass
from enum import StrEnum
from random import Random

from ionian.language.types import (
    BOOL,
    MapType,
    OptionType,
    RecordType,
    SeqType,
    SetType,
    TupleType,
    Type,
    WindowType,
    closure,
)
from tests.model_check.all_methods.expressions import Names, changed, tests, value
from tests.model_check.all_methods.kinds import (
    NODE,
    SHAPES,
    TERM,
    VOTERS,
    Types,
    bits,
    may_be_part,
)
from tests.model_check.all_methods.skeletons import Action, Message, Skeleton

MAX_BITS, MAX_BITS_IN_MESSAGE, MAX_BITS_TO_CHOOSE = 40, 9, 8
_IMPORTS = "from __future__ import annotations\nimport enum\nfrom ionian.spec.language import *\n"
_SHAPES = [inspect.getsource(cls) for cls in SHAPES]
_CHANNELS = ("{}", "{}", "Lossy[{}]", "Duplicating[{}]", "Reordering[{}]")


class Place(StrEnum):
    LOCAL = "local"
    SHARED = "shared"
    HISTORY = "history"


@dataclass(frozen=True)
class Variable:
    name: str
    type: Type
    place: Place
    is_volatile: bool = False

    @property
    def is_of_node(self) -> bool:
        return isinstance(self.type, MapType) and self.type.keys[0] == NODE

    @property
    def names_peers(self) -> bool:
        return self.is_of_node and NODE in closure([*self.type.keys[1:], self.type.value])

    @property
    def declaration(self) -> str:
        written = f"History[{self.type}]" if self.place is Place.HISTORY else self.type
        return f"{self.name}: {f'Volatile[{written}]' if self.is_volatile else written}"

    def seen_by(self, node: str) -> tuple[str, Type]:
        """The node's entry if there is just one, and else the whole variable."""
        if self.is_of_node and len(self.type.keys) == 1:
            return f"self.{self.name}[{node}]", self.type.value
        return f"self.{self.name}", self.type

    def tests(self, node: str, names: Names) -> list[str]:
        """Conditions that read no other node."""
        if not self.is_of_node or len(self.type.keys) == 1:
            text, type_ = self.seen_by(node)
            return list(tests(type_, text, names))
        # Test the node's row as if it were a map of its own, and then put the first key back.
        row = tests(MapType(self.type.keys[1:], self.type.value), "ROW", names)
        return [test.replace("ROW[", f"self.{self.name}[{node}, ") for test in row]


class Draft:
    """The text of a protocol, and the variables that properties may read."""

    def __init__(
        self,
        skeleton: Skeleton,
        sizes: dict[type, int],
        chance: Random,
        has_constants: bool,
        has_headroom: bool,
    ):
        self.skeleton, self.sizes, self.chance = skeleton, sizes, chance
        self.constants: dict[str, int] = {}
        """The values of the switch `restarts` and of the constant `limit`, if it has these."""
        if has_constants:
            self.constants = {"restarts": chance.choice([0, 1, 1]), "limit": chance.randrange(3)}
        self._types, self._helpers = Types(chance), []
        self._first = Names(chance, {}, self._helpers)
        self._assignments: list[str] = []
        self.fixed = [
            Variable(name, MapType((NODE,), each.type), Place.LOCAL)
            for name, each in skeleton.variables.items()
        ]
        # Few, small values make states that are renamings of each other, which some faults need.
        self._is_lean = chance.random() < 0.35
        places = [Place.LOCAL, *chance.sample([*Place], chance.choice([1, 2, 2]))]
        if self._is_lean:
            places = [chance.choice([Place.LOCAL, Place.SHARED, Place.SHARED])]
        self.drawn = [self._variable(f"{place}{i}", place) for i, place in enumerate(places)]
        self._messages = {each.name: self._message(each) for each in skeleton.messages}
        # Boxes need an action that changes no shared variable.
        self._sharing = chance.choice([each for each in skeleton.actions if each.shares])
        self.text = _with_headroom(self._text()) if has_headroom else self._text()

    @property
    def variables(self) -> list[Variable]:
        return [*self.fixed, *self.drawn]

    @property
    def variable_names(self) -> list[str]:
        messages = [each.variable for each in self.skeleton.messages]
        return [*(each.name for each in self.variables), *messages]

    def init_with(self, line: str) -> str:
        """The `init` of a subclass."""
        given = self._first.parameters
        return method("init", given, [f"super().init({', '.join(n for n, _ in given)})", line])

    def _variable(self, name: str, place: Place) -> Variable:
        """Rounds need one initial state, so `init` then has no parameter."""
        while True:
            is_volatile = bool(self.constants) and place is Place.LOCAL
            variable = Variable(name, self._type_at(place), place, is_volatile)
            _, own = variable.seen_by("n")
            if bits(own, self.sizes) > MAX_BITS:
                continue
            names = Names(self.chance, {}, self._helpers)
            names.parameters = list(self._first.parameters)
            small = list(filter(self._may_be_chosen, closure([variable.type])))
            if small and not self.skeleton.has_rank and names.odds(0.3):
                names.parameter(max(small, key=lambda part: len(closure([part]))))
            initial = value(variable.type, names, empty=0.8)
            if len(names.parameters) <= (0 if self.skeleton.has_rank else 1):
                self._first = names
                self._assignments.append(f"self.{name} = {initial}")
                return variable

    def _may_be_chosen(self, type_: Type) -> bool:
        """Whether `init` may take the value as a parameter."""
        parts = closure([type_])
        has_list = any(isinstance(part, SeqType | WindowType) for part in parts)
        is_small = bits(type_, self.sizes) <= MAX_BITS_TO_CHOOSE
        return is_small and not has_list and all(map(may_be_part, parts))

    def _type_at(self, place: Place) -> Type:
        types, odds = self._types, self._first.odds
        depth = self.chance.choice([0, 0, 1] if self._is_lean else [0, 1, 1, 2, 2, 3])
        if place is Place.LOCAL or (place is Place.HISTORY and odds(0.2)):
            keys = (NODE, types.key()) if odds(0.2) else (NODE,)
            return MapType(keys, types.draw(depth))
        if self.skeleton.has_rank and odds(0.7):  # so the steps of different terms commute
            keys = (TERM, types.key()) if odds(0.6) else (TERM,)
            return MapType(keys, types.draw(depth))
        if self._is_lean and odds(0.6):
            return OptionType(NODE if odds(0.5) else types.content(depth))
        return types.draw(depth, lambda t: not isinstance(t, MapType) or t.keys[0] != NODE)

    def _message(self, message: Message) -> RecordType:
        """The type of a message. Its last field is drawn, and is often that of a variable."""
        fields = dict(message.fields)

        def fits(type_: Type) -> bool:
            return may_be_part(type_) and bits(type_, self.sizes) <= MAX_BITS_IN_MESSAGE

        if self._first.odds(0.2 if self._is_lean else 0.8):
            known = [type_ for type_ in closure(v.type for v in self.drawn) if fits(type_)]
            other = self._types.draw(self.chance.choice([1, 2]), fits)
            fields["body"] = self.chance.choice(known) if self._first.odds(0.6) else other
        if self._first.odds(0.25):
            return TupleType.of(fields.values())
        return RecordType(message.name, tuple(fields.items()), object)

    def _text(self) -> str:
        actions = [self._action(action) for action in self.skeleton.actions]
        declared = [each.declaration for each in self.variables]
        first = [
            f"self.{name} = {{n: {each.initial} for n in Node}}"
            for name, each in self.skeleton.variables.items()
        ]
        if self.constants:
            declared += ["restarts: Switch", "limit: Constant"]
            actions.append(self._restart())
        for each in self.skeleton.messages:
            type_ = self._messages[each.name]
            if self.skeleton.has_channels:
                channels = self.chance.choice(_CHANNELS).format(f"Channels[Node, {type_}]")
                declared.append(f"{each.variable}: {channels}")
            else:
                declared.append(f"{each.variable}: Set[{type_}]")
                first.append(f"self.{each.variable} = Set()")
        init = method("init", self._first.parameters, [*first, *self._assignments])
        types = [*(each.type for each in self.drawn), *self._messages.values()]
        spec = class_text("Draft(Protocol)", ["\n".join(declared) + "\n", init, *actions])
        return "\n".join([*definitions(types), *self._used_helpers(spec), spec])

    def _used_helpers(self, spec: str) -> list[str]:
        """Those of the types that were drawn and not taken may name records that do not exist."""
        called = {*re.findall(r"helper(\d+)", spec)}
        return [text for number, text in enumerate(self._helpers) if str(number) in called]

    def _action(self, action: Action) -> str:
        names = self._names_in(action)
        parameters = [("n", NODE), *([("p", NODE)] if action.peer else [])]
        lines = []
        if action.receives and self.skeleton.has_channels:
            lines.append(f"m = self.{action.receives.variable}.receive(n)")
        elif action.receives:
            parameters.append(("m", self._messages[action.receives.name]))
            lines.append(f"require(m in self.{action.receives.variable})")
        if names.odds(0.15):
            lines += self._guard(names)
        for line in action.lines:
            choices = (line,) if isinstance(line, str) else line
            lines.append(self.chance.choice(choices) if names.odds(0.25) else choices[0])
        for variable in self.drawn:
            if self._changes(action, variable):
                lines += self._changing(variable, names)
        if action.sends:
            lines.append(self._sending(action, names))
        lines = [self._with_selectors(line, action) for line in lines]
        for name, type_ in names.parameters:
            is_quorum = type_ == SetType(NODE) and names.odds(0.7)
            parameters.append((name, "Quorum[Node]" if is_quorum else type_))
        return "@action\n" + method(action.name, parameters, lines)

    def _restart(self) -> str:
        """An action that exists only if the switch is on, and resets the volatile variables."""
        names = Names(self.chance, {NODE: ["n"]}, self._helpers)
        lines = ["require(self.restarts)", f"require({self._about_limit()})"]
        for variable in self.drawn:
            if variable.is_volatile:
                keys = ", ".join(["n", *(value(key, names) for key in variable.type.keys[1:])])
                cleared = value(variable.type.value, names, empty=0.8)
                lines.append(f"self.{variable.name}[{keys}] = {cleared}")
        return "@action\n" + method("restart", [("n", NODE), *names.parameters], lines)

    def _about_limit(self) -> str:
        flag = next(each.name for each in self.fixed if each.type.value == BOOL)
        count = f"len({{k for k in Node if k == n and self.{flag}[k]}})"
        if self.chance.random() < 0.3:
            count = f"len({{k for k in Node if self.{flag}[k]}})"
        return self.chance.choice(
            [f"{count} < self.limit", f"{count} >= self.limit", "len(Node) > 2 * self.limit"]
        )

    def _changing(self, variable: Variable, names: Names) -> list[str]:
        """The switch or the constant may choose between two changes."""
        change = self._change(variable, names)
        if not self.constants or names.odds(0.5):
            return [change]
        test = self.chance.choice(["self.restarts", "self.limit > 0", "len(Node) > 2 * self.limit"])
        return [f"if {test}:", f"    {change}", "else:", f"    {self._change(variable, names)}"]

    def _names_in(self, action: Action) -> Names:
        names = Names(self.chance, {NODE: ["n", "p"] if action.peer else ["n"]}, self._helpers)
        if self.skeleton.has_rank:
            names.learn("self.term[n]", TERM)
        if action.receives:
            type_ = self._messages[action.receives.name]
            for name, part in type_.fields:
                names.learn(f"m{type_.selector(name)}", part)
            names.known[NODE] += names.known[NODE][1:]  # a peer says more than `n` does
        for variable in self.drawn:
            text, type_ = variable.seen_by("p" if action.peer else "n")
            if (variable.place is Place.LOCAL and type_ != variable.type and names.odds(0.5)) or (
                variable.place is Place.SHARED and not self.skeleton.has_rank and names.odds(0.3)
            ):
                names.learn(text, type_)
        if names.odds(0.12):
            names.parameter(self._types.draw(0) if names.odds(0.75) else SetType(NODE))
        return names

    def _guard(self, names: Names) -> list[str]:
        variable = self.chance.choice([v for v in self.drawn if v.place is not Place.HISTORY])
        found = variable.tests("n", names)
        negation = self.chance.choice(["", "not "])
        return [f"require({negation}({self.chance.choice(found)}))"] if found else []

    def _changes(self, action: Action, variable: Variable) -> bool:
        if not variable.is_of_node:
            return action is self._sharing or (action.shares and self._first.odds(0.1))
        receiving = [each for each in self.skeleton.actions if each.receives]
        return action is receiving[0] or self._first.odds(0.45)

    def _change(self, variable: Variable, names: Names) -> str:
        target, type_ = f"self.{variable.name}", variable.type
        if isinstance(type_, MapType):
            keys = [value(key, names) for key in type_.keys]
            if variable.is_of_node:
                keys[0] = "n"
            elif self.skeleton.has_rank and type_.keys[0] == TERM:
                keys[0] = "self.term[n]"
            target, type_ = f"{target}[{', '.join(keys)}]", type_.value
        # Without this, most changes would copy the old value.
        others = names.plus()
        others.known[type_] = [text for text in names.known[type_] if text != target]
        if isinstance(type_, SetType) and names.odds(0.6):
            return f"{target} |= {{{value(type_.of, names)}}}"
        if names.odds(0.5 if self._is_lean else 0.1):
            return f"{target} = {value(type_, others, empty=0)}"
        return f"{target} = {changed(type_, target, others)}"

    def _sending(self, action: Action, names: Names) -> str:
        type_ = self._messages[action.sends.name]
        drawn = type_.fields[len(action.fields) :]
        fields = ", ".join([*action.fields, *(value(part, names) for _, part in drawn)])
        message = f"({fields},)" if isinstance(type_, TupleType) else f"{type_}({fields})"
        if self.skeleton.has_channels:
            return f"self.{action.sends.variable}.send(p, {message})"
        return f"self.{action.sends.variable} |= {{{message}}}"

    def _with_selectors(self, line: str, action: Action) -> str:
        """A skeleton writes `m.src` even if the message is a tuple."""
        read = [each for each in self.skeleton.messages if f"m in self.{each.variable}" in line]
        message = action.receives or next(iter(read), None)
        if message and isinstance(self._messages[message.name], TupleType):
            for number, name in enumerate(message.fields):
                line = re.sub(rf"\bm\.{name}\b", f"m[{number}]", line)
        return line


def _with_headroom(text: str) -> str:
    """Lets steps look at values beyond the scope. Codes then have gaps."""
    step = "self.term[n] = self.term[n] + 1"
    detour = ["old = self.term[n]", step, "if self.term[n] > old:", "    self.term[n] = old", step]
    text = text.replace(step, "\n        ".join(detour))
    return re.sub(r"else (s|\[x\]|s\.tail\.append\(x\))\n", "else s.append(x).tail\n", text)


def method(name: str, parameters: list[tuple[str, object]], lines: list[str], result="None") -> str:
    declared = "".join(f", {each}: {type_}" for each, type_ in parameters)
    body = "".join(f"    {line}\n" for line in lines if line != "pass")
    return f"def {name}(self{declared}) -> {result}:\n{body}"


def class_text(head: str, members: list[str]) -> str:
    return f"class {head}:\n" + textwrap.indent("\n".join(members), "    ")


def definitions(types: list[Type]) -> list[str]:
    """The beginning of a file whose spec has these types."""
    records = [
        ("@configuration\n" if each == VOTERS else "@record\n")
        + class_text(each.name, [f"{name}: {part}" for name, part in each.fields])
        + "\n"
        for each in closure(types)
        if type(each) is RecordType
    ]
    return [_IMPORTS, *_SHAPES, *records]
