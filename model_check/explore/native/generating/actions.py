"""Writes the actions of a protocol as functions that write the rows of successors."""

from collections.abc import Callable, Iterable
from dataclasses import replace

from ionian.language import ir
from ionian.language.errors import short_path
from ionian.language.scope_bounds.flow import sort_of_sum
from ionian.language.scope_bounds.steps import explicit, history_checks
from ionian.language.types import BOOL, INT, MapType, SetType, Type
from ionian.model_check.explore.common.contract import NotCompilable
from ionian.model_check.explore.native.compiling.kernel import FULL, POSITION, ROWS, WORDS
from ionian.model_check.explore.native.generating.emitter import Row, Writer
from ionian.model_check.explore.native.generating.expressions import Translator
from ionian.model_check.explore.native.generating.layout import WORD_BITS, Slot
from ionian.model_check.explore.native.generating.ranges import check_ranges
from ionian.model_check.shared.running.fairness import Declaration, Fairness

BEFORE = Row("S", "o", "n")
NEXT = Row("C", "c", "m")
SLACK = 64
STEP_SIGNATURE = "(S, o, n, h, p, C, CO, TH, CM, notes, EV)"
"""The parameters of each function that lists successors.

- `S`, `o`, `n`: the state, as in `BEFORE`.
- `h`: the hash of its tail.
- `p`: its number, which becomes a part of each origin.
- `C`: the rows of the successors, end to end.
- `CO`, `TH`, `CM`: for each successor, its offset in `C`, the hash of its tail, and its origin.
- `notes`: the `Notes` of `../compiling/kernel.py`.
- `EV`: the counts of the actions, which that file calls `evaluated`.
"""
STATE_NUMBER = "p"


def define(writer: Writer, head: str) -> None:
    """Begin a function that only compiled code calls."""
    writer.depth = 0
    writer.lines += ["", "", f"def {head}:"]
    writer.depth = 1


def write_actions(
    writer: Writer,
    prefix: str,
    fairness: Fairness | None = None,
    translator: Callable[..., ActionTranslator] | None = None,
) -> None:
    """Write one function for each action, and `successors`, which calls them in order.

    The names begin with `prefix`.

    With `fairness`, they also write what the graph for liveness needs (`kernel.py`).
    """
    actions = writer.layout.protocol.ir.actions
    for number, act in enumerate(actions):
        define(writer, f"{prefix}act_{number}_{act.name}{STEP_SIGNATURE}")
        mark = len(writer.lines)
        writer.leaves = False
        (translator or ActionTranslator)(
            writer, number, fairness.declared.get(act.name) if fairness else None
        ).write(act)
        if writer.leaves:
            writer.lines.insert(mark, "    leaves = False")
    define(writer, f"{prefix}successors{STEP_SIGNATURE}")
    for number, act in enumerate(actions):
        writer.line(f"{prefix}act_{number}_{act.name}{STEP_SIGNATURE}")


class ActionTranslator(Translator):
    """Writes one action: the loops over its parameters, its guards, then its effects.

    A guard is hoisted to the outermost loop that binds what it reads.
    """

    def __init__(self, writer: Writer, number: int, fair: Declaration | None) -> None:
        super().__init__(writer, BEFORE)
        self.number, self.copied, self.fair = number, False, fair
        self.arguments: dict[str, str] = {}
        """The code for each parameter. A procedure has names of its own."""
        self.tight: set[Type] = set()
        """The sorts in which the action may need more room than the layout has."""

    def value(self, e: ir.Expr) -> str:
        """Source of an expression's value."""
        if self.tight and ir.is_sum(e) and sort_of_sum(e) in self.tight:
            self._undefined_if(f"not {self.value(ir.Fits(type=BOOL, of=e))}", e.place, "pass")
        return super().value(e)

    def _Within(self, s: ir.Within) -> None:
        """End the action if it leaves the scope, and record the state.

        EV has a word for this after the counts of all actions.
        """
        condition = f"not {self.value(s.condition)}"
        if s.of_history:
            self.writer.when(condition, "overflows = True")
            return
        with self.writer.block(f"if {condition}:"):
            self.writer.line(f"EV[{len(self.layout.protocol.ir.actions) + self.number}] = p + 1")
            if self.fair is not None:
                self._emit_nothing()
            self.writer.leave()

    def _emit_nothing(self) -> None:
        """Add a row without words: here, the step would leave the scope."""
        self.writer.when(f"notes[{ROWS}] + 2 >= CO.size", f"notes[{FULL}] = 1", "return")
        self.writer.line(f"CM[notes[{ROWS}]] = {self._origin()}")
        self.writer.line(f"CO[notes[{ROWS}] + 1] = notes[{WORDS}]")
        self.writer.line(f"notes[{ROWS}] += 1")

    def _origin(self) -> str:
        """The code for a row's origin: the state, and the step's position, label and action."""
        label = "0"
        if self.fair is not None:
            for name, size in self.fair.parameters:
                label = f"({label} * {size} + {self.arguments[name]})"
            label = f"({label} + {self.fair.first + 1})"
        return f"(p << 40) | (notes[{POSITION}] << 24) | ({label} << 8) | {self.number}"

    def write(self, act: ir.Action) -> None:
        """Write the body of the action's function."""
        bounded = explicit(self.layout.protocol.ir, act)
        self.tight = {sort for sort in bounded.roomy if sort.cls in self.layout.tight}
        act = replace(act, body=bounded.body)
        check_ranges(self.layout, [act])
        self._count(act)
        guards, effects = _split(act)
        with self.writer.block("for once in range(1):"):
            self._level(act, guards, effects, 0)

    def _count(self, act: ir.Action) -> None:
        """Count the argument tuples that are tried: the product of the domains' sizes."""
        domains = tuple(b.domain for b in act.parameters)
        if any(isinstance(x, ir.Name) for x in ir.walk_all(domains)):
            # A set depends on an earlier parameter, so tuples are counted one by one.
            with self.over(act.parameters):
                self.writer.line(f"EV[{self.number}] += 1")
            return
        sizes = [
            self.value(ir.Size(type=INT, of=d.set))
            if isinstance(d, ir.SetDomain)
            else str(self.range_of(d))
            for d in domains
        ]
        self.writer.line(f"EV[{self.number}] += {' * '.join(sizes) or 1}")

    def _level(
        self,
        act: ir.Action,
        guards: list[list[ir.Statement]],
        effects: list[ir.Statement],
        level: int,
    ) -> None:
        self.arguments = dict(self.names)
        self._run(guards[level])
        if level == len(act.parameters):
            self._run_to_end(effects)
            self._emit()
            return
        with self.each(act.parameters[level], self.writer.block):
            self._level(act, guards, effects, level + 1)

    def _copy(self) -> None:
        """Copy the current row: the successor's row begins with the same contents."""
        if self.copied:
            return
        self.copied = True
        fixed = self.layout.fixed_words
        self.writer.line(f"k = notes[{ROWS}]")
        self.writer.line(f"c = notes[{WORDS}]")
        self.writer.when(
            f"k + 2 >= CO.size or c + {fixed + SLACK} + n >= C.size", f"notes[{FULL}] = 1", "return"
        )
        self.writer.line(f"copy_words(C, c, S, o, {fixed}{' + n' if self.layout.tagged else ''})")
        self.writer.line("m = n")
        self.writer.line("th = h")
        self.now = NEXT

    def _emit(self) -> None:
        """Add the finished row to the successors."""
        self._copy()
        self.writer.line(f"CO[k + 1] = c + {self.layout.fixed_words} + m")
        self.writer.line("TH[k] = np.int64(th)")
        self.writer.line(f"CM[k] = {self._origin()}")
        self.writer.line(f"notes[{ROWS}] = k + 1")
        self.writer.line(f"notes[{WORDS}] = c + {self.layout.fixed_words} + m")
        self.writer.line(f"notes[{POSITION}] += 1")

    # --- statements

    def _run(self, statements: Iterable[ir.Statement]) -> None:
        for statement in statements:
            getattr(self, f"_{type(statement).__name__}")(statement)

    def _run_to_end(self, statements: list[ir.Statement]) -> None:
        checks = history_checks(*statements)
        if checks:
            self.writer.line("overflows = False")
        self._run(statements)
        if checks:
            self._undefined_if("overflows", checks[0].place, "continue")

    def _Let(self, s: ir.Let) -> None:
        self.let(s.name, s.value)

    def _Require(self, s: ir.Require) -> None:
        # CPython evaluates the condition of a removed rule too; only its value is ignored.
        condition = f"not {self.value(s.condition)}"
        if s.rule:
            condition = f"{condition} and {self.in_force(s.rule)}"
        with self.writer.block(f"if {condition}:"):
            self.writer.leave()

    def _If(self, s: ir.If) -> None:
        condition = self.value(s.condition)
        if not self.copied and _writes(s):
            self._copy()
        with self.writer.block(f"if {condition}:"):
            self._run(s.then)
        if s.otherwise:
            with self.writer.block("else:"):
                self._run(s.otherwise)

    def _ForEach(self, s: ir.ForEach) -> None:
        if _writes(s):
            self._copy()
        with self.over((s.binder,)):
            if any(self.layout.slots[name].form == "tail" for name in ir.written(s)):
                is_full = f"c + {self.layout.fixed_words + SLACK} + m >= C.size"
                self.writer.when(is_full, f"notes[{FULL}] = 1", "return")
            self._run(s.body)

    def _Perform(self, s: ir.Perform) -> None:
        arguments = [self.atom(a) for a in s.arguments]
        saved = self.names
        self.names = {p: a for (p, _), a in zip(s.procedure.parameters, arguments, strict=True)}
        self._run(s.procedure.body)
        self.names = saved

    def _Store(self, s: ir.Store) -> None:
        slot = self.layout.slots[s.variable]
        if slot.form != "fields":
            self._store_large(slot, s)
        elif isinstance(slot.variable.type, MapType) and not s.keys:
            self._store_map(slot, s)
        else:
            value, keys = self._named(s.value), [self.atom(k) for k in s.keys]
            self._copy()
            self._put(slot, keys, value)

    def _put(self, slot: Slot, keys: list[str], value: str) -> None:
        word, shift = self.place_of(keys, slot)
        mask = (1 << slot.width) - 1
        for at in self._targets(word):
            self.writer.line(f"{at} = ({at} & ~({mask} << {shift})) | ({value} << {shift})")

    def _targets(self, word: str) -> list[str]:
        """The source of each element that a store into a fixed word of the new row changes."""
        return [f"C[c + {word}]"]

    def _change_bits(self, word: str, bits: str, adds: bool) -> None:
        for at in self._targets(word):
            self.writer.line(f"{at} {'|= ' if adds else '&= ~'}({bits})")

    def _store_map(self, slot: Slot, s: ir.Store) -> None:
        assert isinstance(s.value, ir.MapComprehension)
        self._copy()
        # The new entries may depend on the old ones, so first record them all.
        entries, binders = (
            self.writer.local(f"np.empty({slot.count}, np.int64)", "entries"),
            s.value.binders,
        )
        with self.over(binders):
            keys = [self.names[b.name] for b in binders]
            self.writer.line(
                f"{entries}[{self.index(keys, slot.variable.keys)}] = {self.code(s.value.value)}"
            )
        with self.over(binders):
            keys = [self.names[b.name] for b in binders]
            self._put(slot, keys, f"{entries}[{self.index(keys, slot.variable.keys)}]")

    # --- sets that need more than one word

    def _store_large(self, slot: Slot, s: ir.Store) -> None:
        """Assign to a large set.

        The new value may depend on the old one, so first record the members that are added or
        removed.
        """
        self._copy()
        operator, members = "", s.value
        if (
            isinstance(members, ir.SetOperation)
            and members.operator != "&"
            and isinstance(members.left, ir.Read)
            and members.left.variable == s.variable
        ):
            operator, members = members.operator, members.right
        count = self.writer.local("0", "count")
        self._collect(members, lambda member: self._keep(count, self._place_in(slot, member)))
        if not operator:
            self._clear(slot)
        with self.writer.block(f"for j in range({count}):"):
            self._change(slot, "C[C.size - 1 - j]", adds=operator != "-")

    def _keep(self, count: str, word: str) -> None:
        """Keep a word at the far end of the successors' array, if it and the row have room."""
        self.writer.when(
            f"c + {self.layout.fixed_words + SLACK + 2} + m + 2 * {count} >= C.size",
            f"notes[{FULL}] = 1",
            "return",
        )
        self.writer.line(f"C[C.size - 1 - {count}] = {word}")
        self.writer.line(f"{count} += 1")

    def _collect(self, members: ir.Expr, each: Callable[[str], None]) -> None:
        """Write code that visits all members of a set, some perhaps twice."""
        match members:
            case ir.SetExpr(elements=elements):
                for element in elements:
                    each(self.atom(element))
            case ir.SetComprehension(binders=binders, element=element):
                with self.over(binders):
                    each(self.atom(element))
            case ir.SetOperation(operator="|", left=left, right=right):
                self._collect(left, each)
                self._collect(right, each)
            case ir.SetOperation(operator=operator, left=left, right=right):
                self._collect(
                    left, lambda member: self._where(member, right, operator == "&", each)
                )
            case ir.Conditional(condition=condition, then=then, otherwise=otherwise):
                with self.writer.block(f"if {self.value(condition)}:"):
                    self._collect(then, each)
                with self.writer.block("else:"):
                    self._collect(otherwise, each)
            case ir.Read(type=SetType(of=of)):
                binder = ir.Binder(
                    name=self.writer.fresh("member"), type=of, domain=ir.SetDomain(set=members)
                )
                with self.over((binder,)):
                    each(self.names[binder.name])
            case _:
                raise NotCompilable(
                    f"{short_path(str(members.place))}: the native engine makes large sets only "
                    "from variables and comprehensions"
                )

    def _where(
        self, member: str, others: ir.Expr, among: bool, each: Callable[[str], None]
    ) -> None:
        """Visit a member if it is in another set (`among`), or if it is not."""
        with self.writer.block(f"if {'' if among else 'not '}{self.contains(others, member)}:"):
            each(member)

    def _clear(self, slot: Slot) -> None:
        if slot.form == "tail":
            self.writer.line(
                f"m, th = tail_clear(C, c + {self.layout.fixed_words}, m, {slot.tag}, th)"
            )
        else:
            for word in range(slot.words):
                for at in self._targets(str(slot.word + word)):
                    self.writer.line(f"{at} = 0")

    def _place_in(self, slot: Slot, member: str) -> str:
        """The code for a member of a large set: a word of the tail, or the number of a bit."""
        return self.tagged(slot, member) if slot.form == "tail" else self.rank(slot.member, member)

    def _change(self, slot: Slot, place: str, adds: bool) -> None:
        """Add a member to a large set, or remove it."""
        if slot.form == "tail":
            self.writer.line(
                f"m, th = tail_{'insert' if adds else 'remove'}(C, c + {self.layout.fixed_words}, "
                f"m, {place}, th)"
            )
        else:
            bit = self.writer.local(place, "bit")
            word = f"{slot.word} + {bit} // {WORD_BITS}"
            self._change_bits(word, f"1 << ({bit} % {WORD_BITS})", adds)

    # --- adding and removing one member

    def _Insert(self, s: ir.Insert | ir.Remove) -> None:
        slot, adds = self.layout.slots[s.variable], isinstance(s, ir.Insert)
        keys, element = [self.atom(k) for k in s.keys], self._named(s.element)
        self._copy()
        if slot.form != "fields":
            self._change(slot, self._place_in(slot, element), adds)
            return
        rank = self.writer.local(self.rank(s.element.type, element))
        word, shift = self.place_of(keys, slot)
        self._change_bits(word, f"1 << ({shift} + {rank})", adds)

    _Remove = _Insert


def _writes(s: ir.Statement) -> bool:
    """Whether a statement, or one within it, changes the state."""
    return any(isinstance(x, (ir.Store, ir.Insert, ir.Remove)) for x in ir.walk(s))


def _split(act: ir.Action) -> tuple[list[list[ir.Statement]], list[ir.Statement]]:
    """The leading guards and lets by loop level, then the remaining statements.

    Each is placed at the first level that binds its parameters and keeps the order of the guards.
    """
    names = [b.name for b in act.parameters]
    # CPython evaluates nothing below a set that is empty. So an expression that may be undefined
    # must not move above such a set.
    sure = max(
        (i + 1 for i, b in enumerate(act.parameters) if isinstance(b.domain, ir.SetDomain)),
        default=0,
    )
    levels: list[list[ir.Statement]] = [[] for _ in range(len(names) + 1)]
    level = 0
    at_level: dict[str, int] = {}
    body = list(act.body)
    while body and isinstance(body[0], (ir.Require, ir.Let)):
        statement = body.pop(0)
        used = {x.name for x in ir.walk(statement, into_helpers=False) if isinstance(x, ir.Name)}
        needed = [names.index(u) + 1 for u in used if u in names] + [
            at_level[u] for u in used if u in at_level
        ]
        level = max([level, *needed, sure if ir.may_lack_value(statement) else 0])
        if isinstance(statement, ir.Let):
            at_level[statement.name] = level
        levels[level].append(statement)
    return levels, body
