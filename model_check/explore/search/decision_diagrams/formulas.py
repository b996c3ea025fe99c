"""Translates expressions to code that evaluates them in many states at once.

Connectives and quantifiers become operations on diagrams. All other expressions and all statements
keep their ordinary translation, which runs once for each case (`kernel/cases.py`).

A row is a *view* here: the bits that must be set, followed by those that may be set. The two agree
on the shared variables, so ordinary code can read these.
"""

import copy
from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager, ExitStack, contextmanager
from dataclasses import replace
from functools import reduce

from ionian.language import ir
from ionian.language.errors import short_path
from ionian.language.types import BOOL, MapType, SetType, Type
from ionian.model_check.explore.native.generating.actions import NEXT, ActionTranslator
from ionian.model_check.explore.native.generating.emitter import Row, Writer
from ionian.model_check.explore.native.generating.expressions import Translator
from ionian.model_check.explore.native.generating.layout import WORD_BITS
from ionian.model_check.explore.search.decision_diagrams.kernel.records import Memory
from ionian.model_check.explore.search.decision_diagrams.split import Split, Unsuited

_FAILURE = Memory.LAYOUT["failure"].offset
UNDECIDED = 0
"""The topic of the states in which an expression may be undefined."""


class Formulas(ActionTranslator):
    """Translates expressions.

    `given` has the source of each diagram that a state must be in to get to the current line.
    `trail` names the trail of the current case, if plain values may depend on nodes here.
    """

    def __init__(self, writer: Writer, split: Split) -> None:
        super().__init__(writer, 0, None)
        self.after, self.local = NEXT, split.local
        self.given: tuple[str, ...] = ()
        self.trail = ""

    def varies(self, *parts: object) -> bool:
        """Whether some parts of the IR may depend on a node."""
        return not self.local.isdisjoint(ir.reads(*parts))

    def states(self, since: int = 0) -> str:
        """Source of the states that get here, without the first conditions."""
        return reduce(lambda x, y: f"meet(H, {x}, {y})", reversed(self.given[since:] or ("FULL",)))

    @contextmanager
    def assuming(self, *conditions: str, trail: str = "") -> Iterator[None]:
        """Restrict the enclosed code to the states in the given diagrams."""
        before = self.given, self.trail
        self.given, self.trail = (*self.given, *conditions), trail
        yield
        self.given, self.trail = before

    @contextmanager
    def within(self, diagram: str) -> Iterator[None]:
        """Like `assuming`, but the enclosed code is skipped if there are no such states."""
        name = self.writer.local(diagram, "d")
        with self.writer.block(f"if {name} != EMPTY:"), self.assuming(name):
            yield

    @contextmanager
    def cases(self, needed: bool = True, states: str = "FULL") -> Iterator[None]:
        """The body runs once for each combination of what it reads of the nodes."""
        if not needed:
            yield
            return
        trail = self.writer.local(f"H.trails[{self.writer.depth}]", "trail")
        self.writer.line(f"first_case({trail}, {states})")
        loop = self.writer.block(f"while next_case(H, {trail}):")
        with loop, self.assuming(f"{trail}.states", trail=trail):
            yield

    # --- conditions as diagrams

    def diagram(self, e: ir.Expr, truth: bool = True) -> str:
        """Source of the states in which a condition has a truth value."""
        with self.assuming():
            if not self.varies(e):
                return f"int({'' if truth else 'not '}{self.value(e)})"
            match e:
                case ir.Not():
                    return self.diagram(e.operand, not truth)
                case ir.Call() if not self.varies(*e.arguments):
                    return self._inside(e).diagram(e.helper.body, truth)
                case ir.Junction():
                    result, means = self._all(e.operands, e.operator == "and"), e.operator == "and"
                case ir.Quantifier():
                    result, means = self._any(e), e.operator == "any"
                case ir.Member(set=ir.Read() as read) if not self.varies(e.element, *read.keys):
                    result, means = self._having(read, self._named(e.element)), True
                case _:
                    result, means = self._by_cases(e), True
        return result if means == truth else f"minus(H, FULL, {result})"

    def _inside(self, e: ir.Call) -> Formulas:
        inner = copy.copy(self)
        inner.now = NEXT if e.primed else self.now
        pairs = zip(e.helper.parameters, e.arguments, strict=True)
        inner.names = {name: self.atom(argument) for (name, _), argument in pairs}
        return inner

    def _all(self, operands: Sequence[ir.Expr], truth: bool) -> str:
        result = self.writer.local(self.diagram(operands[0], truth), "d")
        for operand in operands[1:]:
            with self.within(result):
                self.writer.line(f"{result} = meet(H, {result}, {self.diagram(operand, truth)})")
        return result

    def _any(self, e: ir.Quantifier) -> str:
        """The states with an example of `any`, or with a counterexample of `all`."""
        result, since = self.writer.local("EMPTY", "d"), len(self.given) + 1
        with self.assuming(f"minus(H, FULL, {result})"), self.bound(e.binders, f"{result} == FULL"):
            body = self.diagram(e.body, e.operator == "any")
            with self.within(body):
                self.writer.line(f"{result} = join(H, {result}, {self.states(since)})")
        return result

    def _by_cases(self, e: ir.Expr) -> str:
        result = self.writer.local("EMPTY", "d")
        with self.cases():
            self.writer.when(self.value(e), f"{result} = join(H, {result}, {self.given[-1]})")
        return result

    def _having(self, read: ir.Read, element: str) -> str:
        """Source of the states in which a set variable has an element."""
        assert isinstance(read.type, SetType)
        slot, view = self.layout.slots[read.variable], super().row(read).offset
        rank = self.writer.local(self.rank(read.type.of, element))
        if slot.form == "bits":
            return f"with_bit(H, {view}, {slot.word} + {rank} // {WORD_BITS}, {rank} % {WORD_BITS})"
        word, shift = self.place_of([self.atom(key) for key in read.keys], slot)
        return f"with_bit(H, {view}, {word}, {shift} + {rank})"

    @contextmanager
    def bound(self, binders: Sequence[ir.Binder], stop: str = "False") -> Iterator[None]:
        """Loops over binders. The body is for the states in which they take the current values."""
        with ExitStack() as stack:
            enter = stack.enter_context
            for binder in binders:
                match binder.domain:
                    case ir.SetDomain(set=ir.Read() as read) if read.variable in self.local:
                        enter(self.cases(self.varies(*read.keys)))
                        read = self._with_plain_keys(read)
                        possible = replace(binder, domain=ir.SetDomain(read))
                        enter(self._of_possible_bits().each(possible, self.writer.block))
                        # Most members fail a plain test, so this is evaluated only when needed.
                        enter(self.assuming(self._having(read, f"int({self.names[binder.name]})")))
                    case domain:
                        enter(self.cases(self.varies(domain)))
                        enter(self.each(binder, self.writer.block))
                self.writer.when(f"{stop} or volatile_read(S, {_FAILURE}) != 0", "break")
                for test in binder.filters:
                    enter(self.within(self.diagram(test)))
            yield

    def _with_plain_keys(self, read: ir.Read) -> ir.Read:
        keys = tuple(ir.Name(type=key.type, name=self.writer.fresh("_key")) for key in read.keys)
        for name, key in zip(keys, read.keys, strict=True):
            self.let(name.name, key)
        return replace(read, keys=keys)

    def _of_possible_bits(self) -> Translator:
        rows = self.before, self.now, NEXT
        before, now, after = (replace(row, offset=f"{row.offset} + WORDS") for row in rows)
        plain = Translator(self.writer, now, after)
        plain.before, plain.names = before, self.names
        return plain

    def ask_where(self, e: ir.Expr, truth: bool, topic: int) -> None:
        """Ask for the states in which a property has a truth value.

        Each disjunct gets its own query. One diagram for all could be far larger.
        """
        both, some = ("and", "any") if truth else ("or", "all")
        match e if self.varies(e) else None:
            case ir.Not(operand=operand):
                self.ask_where(operand, not truth, topic)
            case ir.Call(arguments=()) as call:
                self._inside(call).ask_where(call.helper.body, truth, topic)
            case ir.Quantifier() as over if over.operator == some:
                with self.bound(over.binders):
                    self.ask_where(over.body, truth, topic)
            case ir.Junction(operands=(_, _, *_) as parts) as whole if whole.operator == both:
                with self.within(self._all(parts[:-1], truth)):
                    self.ask_where(parts[-1], truth, topic)
            case ir.Junction(operands=parts) if not ir.may_lack_value(*parts[1:]):
                for part in parts:
                    self.ask_where(part, truth, topic)
            case _:
                with self.within(self.diagram(e, truth)):
                    self.ask(topic)

    def ask(self, topic: int) -> None:
        """Ask for the states that get to the current line."""
        self.writer.line(f"ask(H, {topic}, {self.states()}, 0)")

    def _undefined_if(self, condition: str, place: ir.Place, instead: str) -> None:
        with self.writer.block(f"if {condition}:"):
            self.ask(UNDECIDED)
            self.writer.line(instead)

    # --- plain values, in the current case

    def _decided(self, diagram: str) -> str:
        assert self.trail
        return self.writer.local(f"decide(H, {self.trail}, {diagram}) != 0", "b")

    def value(self, e: ir.Expr) -> str:
        """Source of an expression's value in the current case."""
        if isinstance(e, ir.Junction | ir.Quantifier) and self.varies(e):
            return self._decided(self.diagram(e))
        return super().value(e)

    def row(self, e: ir.Read) -> Row:
        """The row of a shared variable. Ordinary code must never read another one."""
        if e.variable in self.local:
            place = short_path(str(e.place))
            raise Unsuited(f"{place}: they do not support this use of `{e.variable}`")
        return super().row(e)

    def _Read(self, e: ir.Read) -> str:
        slot = self.layout.slots[e.variable]
        if e.variable not in self.local or slot.form != "fields":
            return super()._Read(e)
        if slot.variable.keys and not e.keys:
            assert isinstance(e.type, MapType)
            self.layout.width(e.type)
            entries = (
                f"{self._field(e, *self.layout.position(slot, number))} << {shift}"
                for number, (shift, _) in enumerate(self.layout.parts(e.type))
            )
            return f"({' | '.join(entries)})"
        code = self._field(e, *self.place_of([self.atom(key) for key in e.keys], slot))
        return f"({code} != 0)" if e.type == BOOL else code

    _ReadBefore = _Read

    def _field(self, e: ir.Read, word: int | str, shift: int | str) -> str:
        assert self.trail
        view, width = super().row(e).offset, self.layout.slots[e.variable].width
        return self.writer.local(f"read_field(H, {self.trail}, {view}, {word}, {shift}, {width})")

    def _is_local_set(self, e: ir.Expr) -> bool:
        return isinstance(e, ir.Read) and e.variable in self.local and isinstance(e.type, SetType)

    def contains(self, members: ir.Expr, element: str) -> str:
        """Source of the test for one member. It reads no other member."""
        match members:
            case ir.Read() if members.variable in self.local:
                return self._decided(self._having(members, element))
            case ir.SetOperation(left=left, right=right) if self.varies(members):
                joint = {"|": "or", "&": "and", "-": "and not"}[members.operator]
                return f"({self.contains(left, element)} {joint} {self.contains(right, element)})"
        return super().contains(members, element)

    def _each_member(
        self,
        local: str,
        of: Type,
        members: ir.Expr,
        loop: Callable[[str], AbstractContextManager[None]],
    ) -> Iterator[None]:
        if not (isinstance(members, ir.Read) and self._is_large(members)):
            yield from super()._each_member(local, of, members, loop)
            return
        for _ in self._of_possible_bits()._each_member(local, of, members, loop):
            self.writer.when(f"not {self.contains(members, local)}", "continue")
            yield

    def _is_large(self, read: ir.Read) -> bool:
        return read.variable in self.local and self.layout.slots[read.variable].form == "bits"

    def _Compare(self, e: ir.Compare) -> str:
        smaller, larger = e.ascending.left, e.ascending.right
        has_set = self._is_local_set(smaller) or self._is_local_set(larger)
        if not has_set or e.operator in ("<", ">") or ir.may_lack_value(e):
            return super()._Compare(e)
        if e.operator in ("<=", ">="):
            return self._subset(smaller, larger)
        both = f"{self._subset(smaller, larger)} and {self._subset(larger, smaller)}"
        return f"(({both}) {e.operator} True)"

    def _Size(self, e: ir.Size) -> str:
        if not self._is_local_set(e.of):
            return super()._Size(e)
        assert isinstance(e.of.type, SetType)
        binder = ir.Binder(self.writer.fresh("_member"), e.of.type.of, ir.SetDomain(e.of))
        one = ir.Const(type=e.type, value=1)
        return self.value(ir.Total(type=e.type, binders=(binder,), body=one))

    # --- aggregates. A case for each result is far less than one for each subset of a set.

    @contextmanager
    def _tallied(self, binders: Sequence[ir.Binder], body: ir.Expr, sums: bool) -> Iterator[str]:
        """A loop over the values that a body takes in the current case, or over its one sum."""
        tally = self.writer.local("tallied(H, 0, 0, FULL)" if sums else "Tally(H, 0)", "tally")
        since, add = len(self.given), "summed" if sums else "tallied"
        with self.assuming(), self.bound(binders), self.cases(self.varies(body)):
            code = self._named(body)
            self.writer.line(f"{tally} = {add}(H, {tally}, {code}, {self.states(since)})")
        with self.writer.block(f"while {tally}:"):
            with self.writer.block(f"if {self._decided(f'{tally}.states')}:"):
                yield self.writer.local(f"{tally}.value")
            self.writer.line(f"{tally} = {tally}.next")

    def _Total(self, e: ir.Total) -> str:
        if not self.varies(e):
            return super()._Total(e)
        result = self.writer.local("0", "total")
        with self._tallied(e.binders, e.body, sums=True) as total:
            self.writer.line(f"{result} = {total}")
        return result

    def _SetComprehension(self, e: ir.SetComprehension) -> str:
        if not self.varies(e):
            return super()._SetComprehension(e)
        assert isinstance(e.type, SetType)
        self.layout.width(e.type)
        result = self.writer.local("0", "set")
        with self._tallied(e.binders, e.element, sums=False) as member:
            self.writer.line(f"{result} |= 1 << {self.rank(e.type.of, member)}")
        return result

    def _ExtremumOver(self, e: ir.ExtremumOver) -> str:
        if not self.varies(e):
            return super()._ExtremumOver(e)
        best, there = self.writer.local("0", "best"), self.writer.local("False", "b")
        with self._tallied(e.binders, e.body, sums=False) as result:
            self.writer.line(f"{best} = {e.operator}({best}, {result}) if {there} else {result}")
            self.writer.line(f"{there} = True")
        self._undefined_if(f"not {there}", e.place, "pass")
        return best
