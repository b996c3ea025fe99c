"""The sorts of a protocol as uninterpreted Z3 sorts, with their total orders and quorums.

The order among the sorts decides how a map is encoded. It becomes a function if its values are
strictly below all its keys, else a relation. So functions only lead downwards, and so do the Skolem
functions of most queries.
"""

import contextlib
import functools
import itertools
from collections.abc import Iterable, Iterator, Sequence
from typing import cast

import z3

from ionian.language import ir
from ionian.language.scope_bounds.capping import Sums
from ionian.language.scope_bounds.headroom import roomy_sorts
from ionian.language.types import (
    BoolType,
    EnumType,
    RecordType,
    SeqType,
    SetType,
    SortType,
    Type,
    WindowType,
)
from ionian.model_check.prove.encoding.labels import NameListener
from ionian.model_check.prove.encoding.terms import (
    Function,
    conjunction,
    disjunction,
    is_false,
    is_identical,
    is_true,
    negation,
    sort_of,
)
from ionian.spec.language import SpecError

TRUE, FALSE = z3.BoolVal(True), z3.BoolVal(False)


def fold_and(parts: Sequence[z3.BoolRef]) -> z3.BoolRef:
    """The conjunction, with constants folded."""
    kept = [p for p in parts if not is_true(p)]
    if any(map(is_false, kept)):
        return FALSE
    return TRUE if not kept else kept[0] if len(kept) == 1 else conjunction(kept)


def fold_or(parts: Sequence[z3.BoolRef]) -> z3.BoolRef:
    """The disjunction, with constants folded."""
    kept = [p for p in parts if not is_false(p)]
    if any(map(is_true, kept)):
        return TRUE
    return FALSE if not kept else kept[0] if len(kept) == 1 else disjunction(kept)


def fold_not(part: z3.BoolRef) -> z3.BoolRef:
    """The negation, with constants and double negations folded."""
    if is_true(part) or is_false(part):
        return TRUE if is_false(part) else FALSE
    return part.arg(0) if z3.is_not(part) else negation(part)


def signed(truth: bool, formula: z3.BoolRef) -> z3.BoolRef:
    """The formula if it is to be true, else its negation."""
    return formula if truth else fold_not(formula)


def fold_if(condition: z3.BoolRef, then: z3.ExprRef, otherwise: z3.ExprRef) -> z3.ExprRef:
    """`then` or `otherwise`, with constant conditions and equal branches folded."""
    if is_true(condition) or is_identical(then, otherwise):
        return then
    return otherwise if is_false(condition) else z3.If(condition, then, otherwise)


def same(a: z3.ExprRef, b: z3.ExprRef) -> z3.BoolRef:
    """Equality, folded for identical terms and for different constants of an enumeration."""
    if is_identical(a, b):
        return TRUE
    return FALSE if _is_member(a) and _is_member(b) else a == b


def _is_member(term: z3.ExprRef) -> bool:
    """Whether a term is a constant of an enumeration."""
    if not isinstance(term, z3.DatatypeRef):
        return False
    return bool(z3.is_const(term) and term.decl().kind() == z3.Z3_OP_DT_CONSTRUCTOR)


def le(a: z3.ExprRef, b: z3.ExprRef) -> z3.BoolRef:
    """`a <= b` in an ordered sort."""
    return TRUE if is_identical(a, b) else _order_of(sort_of(a))(a, b)


@functools.cache
def _order_of(sort: z3.SortRef) -> Function:
    return Function(f"le_{sort.name()}", sort, sort, z3.BoolSort())


def lt(a: z3.ExprRef, b: z3.ExprRef) -> z3.BoolRef:
    """`a < b` in an ordered sort."""
    return fold_not(le(b, a))


def forall(variables: Sequence[z3.ExprRef], body: z3.BoolRef) -> z3.BoolRef:
    """A universal quantifier; only the body if there are no variables or the body is constant."""
    return (
        body
        if not variables or is_true(body) or is_false(body)
        else z3.ForAll(list(variables), body)
    )


def exists(variables: Sequence[z3.ExprRef], body: z3.BoolRef) -> z3.BoolRef:
    """An existential quantifier, or only its body if that is constant or nothing is bound."""
    return (
        body
        if not variables or is_true(body) or is_false(body)
        else z3.Exists(list(variables), body)
    )


@functools.cache
def _enumeration(name: str, members: tuple[str, ...]) -> tuple[z3.SortRef, list[z3.ExprRef]]:
    """An enumeration and its members.

    Z3 declares a name once in a process, so protocols that agree on one share it.
    """
    try:
        return cast(tuple[z3.SortRef, list[z3.ExprRef]], z3.EnumSort(name, list(members)))
    except z3.Z3Exception:
        # Another protocol uses the name, or a member's name, for something else. No name in an
        # SMT-LIB script may contain "|".
        return cast(
            tuple[z3.SortRef, list[z3.ExprRef]],
            z3.EnumSort(f"{name}:{','.join(members)}", [f"{name}.{m}" for m in members]),
        )


def is_interned(type_: Type) -> bool:
    """Whether values of a record type get a sort of their own.

    These are records that contain sequences or windows.
    """
    return isinstance(type_, RecordType) and any(
        isinstance(t, (SeqType, WindowType, SetType)) or is_interned(t) for _, t in type_.fields
    )


class Universe:
    """The Z3 sorts for a protocol's sorts, enumerations, quorums and messages.

    `order` lists the protocol's sorts from the highest to the lowest. Records that contain windows
    are above them all. The quorums of a sort are just above that sort.
    """

    def __init__(
        self,
        protocol: ir.ProtocolIR,
        order: tuple[type, ...],
        without: frozenset[str] = frozenset(),
    ) -> None:
        missing = [s.name for s in protocol.sorts if s.cls not in order]
        if missing:
            raise SpecError(f"{protocol.name}: the order of sorts lacks {', '.join(missing)}")
        self.protocol = protocol
        self.order = order
        self.without = without
        """The removed rules. A guard of `init` among them says nothing about sizes."""
        self._sorts: dict[str, z3.SortRef] = {}
        self._counter = itertools.count()
        self._collecting: list[list[z3.ExprRef]] = []
        self.axioms: list[z3.BoolRef] = []
        self.descriptions: dict[int, str] = {}
        """Each axiom in words, by its id in Z3."""
        self.names = NameListener()
        self.roomy = {sort.name for sort in roomy_sorts(protocol, Sums.ORDERED)}
        """The sorts whose Z3 sort continues beyond their elements (`sort_bounds.py`)."""
        for sort in protocol.sorts:
            self._declare(sort)
        alone = ((ir.QuorumDomain(kind.sort, kind.cls),) for kind in protocol.quorum_kinds)
        for group in (*protocol.meetings, *alone):
            kinds = ", ".join(one.cls.__name__ for one in group)
            says = f"any quorums, one for each of ({kinds}), have a member in common"
            self.assume(self._meeting(group), says)

    def described(self, axiom: z3.BoolRef, says: str) -> z3.BoolRef:
        """Note what an axiom says, and return it."""
        self.descriptions[axiom.get_id()] = says
        return axiom

    def assume(self, axiom: z3.BoolRef, says: str) -> None:
        """Add an axiom."""
        self.axioms.append(self.described(axiom, says))

    def _meeting(self, group: ir.Meeting) -> z3.BoolRef:
        """Any quorums, one of each of some kinds, have a member in common."""
        sort = group[0].sort
        x = z3.Const("x", self.sort(sort))
        each = [z3.Const(f"q{i}", self.quorum_sort(sort, one.kind)) for i, one in enumerate(group)]
        return z3.ForAll(each, z3.Exists([x], fold_and([self.in_quorum(sort, q, x) for q in each])))

    def _declare(self, sort: SortType) -> None:
        declared = z3.DeclareSort(sort.name)
        self._sorts[sort.name] = declared
        if sort.ordered:
            x, y, w = (z3.Const(f"{sort.name.lower()}{i}", declared) for i in range(3))
            at_most = z3.Function(f"le_{sort.name}", declared, declared, z3.BoolSort())
            laws = {
                "is reflexive": z3.ForAll([x], at_most(x, x)),
                "is total": z3.ForAll([x, y], z3.Or(le(x, y), le(y, x))),
                "is antisymmetric": z3.ForAll(
                    [x, y], z3.Implies(z3.And(le(x, y), le(y, x)), x == y)
                ),
                "is transitive": z3.ForAll(
                    [x, y, w], z3.Implies(z3.And(le(x, y), le(y, w)), le(x, w))
                ),
                "has a least element": z3.ForAll([x], le(self.zero(sort), x)),
            }
            for says, law in laws.items():
                self.assume(law, f"the order of {sort.name} {says}")
            if sort.name in self.roomy:
                downwards = z3.Implies(z3.And(le(x, y), self.inside(y)), self.inside(x))
                self.assume(self.inside(self.zero(sort)), f"the least {sort.name} is in bounds")
                says = f"below a {sort.name} that is in bounds, all are in bounds"
                self.assume(z3.ForAll([x, y], downwards), says)

    def inside(self, x: z3.ExprRef) -> z3.BoolRef:
        """Whether a term is an element of its sort, and not beyond its bounds."""
        name = x.sort().name()
        return (
            z3.Function(f"inside!{name}", x.sort(), z3.BoolSort())(x)
            if name in self.roomy
            else TRUE
        )

    def quorum_sort(self, sort: SortType, kind: type | None = None) -> z3.SortRef:
        """The sort of the quorums of an unordered sort.

        The only assumption is that any two of them intersect. Kinds of quorum intersect only as
        `meeting_quorums` declares.
        """
        if kind is not None:
            return z3.DeclareSort(f"{kind.__name__}!kind")
        name = self._beside_sorts(f"Quorum_{sort.name}")
        if name not in self._sorts:
            self._sorts[name] = z3.DeclareSort(name)
            q, r = (z3.Const(n, self._sorts[name]) for n in "qr")
            x = z3.Const("x", self.sort(sort))
            self.assume(
                z3.ForAll(
                    [q, r],
                    z3.Exists([x], z3.And(self.in_quorum(sort, q, x), self.in_quorum(sort, r, x))),
                ),
                f"any two quorums of {sort.name} have a member in common",
            )
        return self._sorts[name]

    def _beside_sorts(self, name: str) -> str:
        """A name for a sort of the encoding.

        Z3 would confuse it with a sort of the spec that has the same name.
        """
        return f"{name}!" if any(sort.name == name for sort in self.protocol.sorts) else name

    def in_quorum(self, sort: SortType, quorum: z3.ExprRef, element: z3.ExprRef) -> z3.BoolRef:
        """Whether an element belongs to a quorum."""
        own = quorum.sort().name()
        name = f"in_quorum_{own if own.endswith('!kind') else sort.name}"
        return z3.Function(name, quorum.sort(), self.sort(sort), z3.BoolSort())(quorum, element)

    def sort(self, type_: Type) -> z3.SortRef:
        """The Z3 sort for a type's scalars, or for the names of interned records."""
        match type_:
            case BoolType():
                return z3.BoolSort()
            case SortType(name=name):
                return self._sorts[name]
            case EnumType(name=name, members=members):
                return _enumeration(name, members)[0]
            case RecordType(name=name) if is_interned(type_):
                return z3.DeclareSort(
                    f"{name}!record" if name.startswith("Quorum_") else self._beside_sorts(name)
                )
            case _:
                raise AssertionError(type_)

    def member(self, type_: EnumType, position: int) -> z3.ExprRef:
        """A member of an enumeration."""
        return _enumeration(type_.name, type_.members)[1][position]

    def zero(self, sort: SortType) -> z3.ExprRef:
        """The least element of an ordered sort."""
        return z3.Const(f"{sort.name}_0", self._sorts[sort.name])

    def height(self, type_: Type) -> int:
        """The position of a type's scalars in the order of sorts.

        Enumerations and truth values are at the bottom.
        """
        match type_:
            case SortType(cls=cls):
                return len(self.order) - self.order.index(cls)
            case RecordType() if is_interned(type_):
                return len(self.order) + 1
            case _:
                return 0

    @contextlib.contextmanager
    def names_from(self, first: int) -> Iterator[Iterator[int]]:
        """Number new constants from `first` on within the body, and as before after it.

        The formulas built in the body must share no names with those built outside, or only names
        with numbers below `first`.
        """
        outer, self._counter = self._counter, itertools.count(first)
        try:
            yield self._counter
        finally:
            self._counter = outer

    def fresh(self, sort: z3.SortRef, hint: str) -> z3.ExprRef:
        """A new constant."""
        made = z3.Const(f"{hint}!{next(self._counter)}", sort)
        for constants in self._collecting:
            constants.append(made)
        return made

    @contextlib.contextmanager
    def new_constants(self) -> Iterator[list[z3.ExprRef]]:
        """Collect the constants that the body makes."""
        self._collecting.append([])
        try:
            yield self._collecting[-1]
        finally:
            self._collecting.pop()


def subterms(formulas: Iterable[z3.ExprRef]) -> Iterator[z3.ExprRef]:
    """The formulas and all their subterms, each once."""
    seen: set[int] = set()
    stack = list(formulas)
    while stack:
        item = stack.pop()
        if item.get_id() not in seen:
            seen.add(item.get_id())
            yield item
            stack.extend([item.body()] if z3.is_quantifier(item) else item.children())


def assert_all(solver: z3.Solver, formulas: Iterable[z3.BoolRef]) -> None:
    """Give formulas to a solver that has a context of its own.

    The type checks of `translate` and `add` would take longer than most queries.
    """
    target = solver.ctx.ref()
    for formula in formulas:
        copy = z3.BoolRef(z3.Z3_translate(formula.ctx.ref(), formula.ast, target), solver.ctx)
        z3.Z3_solver_assert(target, solver.solver, copy.ast)
