"""Compiles the check that each step is a step of the abstract protocol, or a stutter.

The program has the functions of both protocols; those of the abstract one have the prefix `abs_`.
`image(S, o, n, A)` writes the abstract row of a concrete one. A step is allowed if both images are
equal (a stutter), or if the second is an abstract successor of the first. Nothing is assumed and
nothing is cached.
"""

from ionian.language import ir
from ionian.language.errors import short_path
from ionian.model_check.explore.common.contract import NotCompilable
from ionian.model_check.explore.native.generating.actions import BEFORE, define, write_actions
from ionian.model_check.explore.native.generating.emitter import Writer
from ionian.model_check.explore.native.generating.expressions import Translator
from ionian.model_check.explore.native.generating.layout import WORD_BITS, Layout, Slot
from ionian.model_check.explore.native.generating.ranges import check_ranges

MAX_WORDS = 512

_ALLOWED = """    A = np.empty({row}, np.int64)
    B = np.empty({row}, np.int64)
    x = image(S, o, n, A, notes)
    y = image(C, c, m, B, notes)
    if same_rows(A, 0, {fixed} + x, B, 0, {fixed} + y):
        return True
    D = np.empty(1 << 16, np.int64)
    DO = np.zeros(4098, np.int64)
    DT = np.empty(4098, np.uint64)
    DM = np.empty(4098, np.int64)
    counts = np.zeros(NOTES, np.int64)
    tried = np.zeros({tries}, np.int64)
    abs_successors(A, 0, x, np.uint64(0), 0, D, DO, DT, DM, counts, tried)
    if counts[FULL] != 0 or counts[UNDEFINED] != 0:
        notes[UNDEFINED] = {place}
    for k in range(counts[ROWS]):
        if same_rows(D, DO[k], DO[k + 1] - DO[k], B, 0, {fixed} + y):
            return True
    return False"""


def write_refinement(writer: Writer, abstract: Layout, refinement: ir.Refinement) -> None:
    """Write the abstract protocol's actions, `image` and `allowed_by_mapping`."""
    inner = Writer(abstract)
    inner.places = writer.places
    inner.tables = writer.tables
    check_ranges(writer.layout, (value for _, value in refinement.assignments))
    write_actions(inner, "abs_")
    writer.lines += inner.lines
    define(writer, "image(S, o, n, A, notes)")
    writer.line(f"for j in range({abstract.fixed_words}):")
    writer.line("    A[j] = 0")
    writer.line("x = 0")
    writer.line("total = np.uint64(0)")
    image = _Image(writer, abstract)
    for name, value in refinement.assignments:
        image.assign(abstract.slots[name], value)
    writer.line("return x")
    define(writer, "allowed_by_mapping(S, o, n, C, c, m, notes)")
    fixed, actions = abstract.fixed_words, len(abstract.protocol.ir.actions)
    writer.lines += _ALLOWED.format(
        row=fixed + MAX_WORDS,
        fixed=fixed,
        tries=2 * actions + 2,
        place=writer.number(refinement.place),
    ).splitlines()


class _Image(Translator):
    """Writes the abstract variables into the row A."""

    def __init__(self, writer: Writer, abstract: Layout) -> None:
        super().__init__(writer, BEFORE)
        self.abstract = abstract

    def assign(self, slot: Slot, value: ir.Expr) -> None:
        """Write an abstract variable, given its expression over the concrete state."""
        if slot.form in ("bits", "tail"):
            self._assign_set(slot, value)
        elif isinstance(value, ir.MapComprehension):
            with self.over(value.binders):
                self._put(slot, [self.names[b.name] for b in value.binders], self.code(value.value))
        elif slot.variable.keys:
            binders = tuple(
                ir.Binder(self.writer.fresh("_key"), sort, ir.SortDomain(sort))
                for sort in slot.variable.keys
            )
            keys = tuple(ir.Name(type=b.type, name=b.name) for b in binders)
            entry: ir.Expr = ir.Entry(type=slot.variable.value_type, map=value, keys=keys)
            if isinstance(value, ir.Read) and not value.keys:
                entry = ir.Read(
                    type=entry.type, variable=value.variable, keys=keys, place=value.place
                )
            with self.over(binders):
                self._put(slot, [self.names[b.name] for b in binders], self.code(entry))
        else:
            self._put(slot, [], self.code(value))

    def _put(self, slot: Slot, keys: list[str], value: str) -> None:
        word, shift = self.place_of(keys, slot)
        self.writer.line(f"A[{word}] |= {value} << {shift}")

    def _assign_set(self, slot: Slot, value: ir.Expr) -> None:
        if not isinstance(value, ir.SetComprehension):
            raise NotCompilable(
                f"{short_path(str(value.place))}: the native engine maps to the large set "
                f"`{slot.variable.name}` only by a comprehension"
            )
        with self.over(value.binders):
            element = self._named(value.element)
            if slot.form == "tail":
                # The row is full. The interpreter finds a value here, and so takes over.
                self._undefined_if(f"x >= {MAX_WORDS}", value.place, "return x")
                self.writer.line(
                    f"x, total = tail_insert(A, {self.abstract.fixed_words}, x, "
                    f"{self.tagged(slot, element)}, total)"
                )
            else:
                self.writer.line(f"{element} = {self.rank(slot.member, element)}")
                self.writer.line(
                    f"A[{slot.word} + {element} // {WORD_BITS}] |= 1 << ({element} % {WORD_BITS})"
                )
