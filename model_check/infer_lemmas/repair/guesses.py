"""Guesses lemmas about the variables that an edit has added, and the guards that it has removed."""

import itertools
from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace

from ionian.language import ir
from ionian.language.scope_bounds.conditions import compare
from ionian.language.types import OptionType, RecordType, SetType, SortType, is_ordered
from ionian.model_check.infer_lemmas.language.formulas import joined, quantified, rewritten, split
from ionian.model_check.infer_lemmas.repair.atoms import Atom, Vocabulary, comparisons, links
from ionian.model_check.infer_lemmas.repair.claims import Claim, Guess, Kind
from ionian.model_check.infer_lemmas.repair.effects import Write, writes_of
from ionian.model_check.infer_lemmas.repair.expressions import (
    distinct_choices,
    for_all,
    free,
    has_loop,
    instantiated,
    needed,
    new_binder,
    renamed,
)
from ionian.model_check.infer_lemmas.repair.subjects import Subject, Term, subjects_of

_MAX_PREMISES = 2


class Guesser:
    """The guesses for one spec. `parent` is the spec before the edit, as far as that is known."""

    def __init__(
        self, spec: ir.ProtocolIR, parent: ir.ProtocolIR, new: Collection[str], lemmas: list[Claim]
    ) -> None:
        self.spec = spec
        self.new = set(new)
        self._parent = parent
        self._lemmas = lemmas
        self.writes = {action.name: writes_of(action) for action in spec.actions}
        added = (each for variable in new for each in subjects_of(spec.variable(variable)))
        self.subjects = [each for subject in added for each in self._widened(subject)]
        sets = (each for each in spec.variables if isinstance(each.value_type, SetType))
        self._of_sets = [each for variable in sets for each in subjects_of(variable)]

    def simple(self) -> Iterator[Guess]:
        """Facts about the new variables, and the inherited lemmas applied to them."""
        for subject in self.subjects:
            yield from self._facts(subject)
            yield from self._analogies(subject)
        for subject in (*self._of_sets, *self._restored()):
            yield from self._facts(subject, is_only_about_new=True)
        yield from self._for_copies()

    def conditional(self) -> Iterator[Guess]:
        """The facts again, each under one guard of the actions that use its variable."""
        for subject in self.subjects:
            for condition in self._conditions(subject):
                yield from self._facts(subject.where(condition))

    def with_partners(self, variables: Collection[str]) -> Iterator[Guess]:
        """Claims about a subject, and the members of one of these sets that concern it."""
        others = [each for each in self._of_sets if each.variable in variables]
        for subject, other in itertools.product(self.subjects, others):
            words = Vocabulary(self.spec, subject, self.new)
            partner = other.copy()
            # A partner may also show that an optional part of the subject is not None.
            optional = [Term(term.expr, needs=term.given) for term in words.own if term.given]
            for premises, loose in links(partner, subject, ("<", ">")):
                for each in comparisons(loose, [*words.own, *optional, *words.new]):
                    given = (*subject.conditions, *partner.conditions, *premises, *each.premises)
                    body = for_all((*subject.binders, *partner.binders), given, each.claim)
                    yield Guess(body=body, kind=Kind.GUARD, about=subject.variable)

    def about_old(self, actions: Collection[str]) -> Iterator[Guess]:
        """Facts about the inherited variables that some actions read. The proof may lack them."""
        read = ir.reads(*(each for each in self.spec.actions if each.name in actions)) - self.new
        for variable in self.spec.variables:
            if variable.name in read and variable.kind != "history":
                yield from (g for subject in subjects_of(variable) for g in self._facts(subject))

    def _restored(self) -> Iterator[Subject]:
        """The inherited options that a step sets from a new variable.

        The facts about that variable say nothing while it is None.
        """
        writes = (write for writes in self.writes.values() for write in writes)
        names = {write.variable for write in writes if ir.reads(write.value) & self.new}
        for variable in map(self.spec.variable, sorted(names - self.new)):
            if isinstance(variable.value_type, OptionType):
                yield from subjects_of(variable)

    def _widened(self, subject: Subject) -> Iterator[Subject]:
        """The subject, also for each element of a sort that another new map needs as a key."""
        yield subject
        types = {term.expr.type for term in subject.terms}
        for keys in dict.fromkeys(v.keys for v in self.spec.variables if v.name in self.new):
            if keys[1:] and len(lacking := set(keys) - types) == 1:
                yield replace(subject, binders=(*subject.binders, new_binder(lacking.pop())))

    def _facts(self, subject: Subject, is_only_about_new: bool = False) -> Iterator[Guess]:
        atoms = Vocabulary(self.spec, subject, self.new).atoms()
        writes = (write for writes in self.writes.values() for write in writes)
        traced = (each for write in writes for each in origins(subject, write))
        for each in itertools.chain(atoms, traced):
            if is_only_about_new and (not ir.reads(each.claim) & self.new or has_loop(each.claim)):
                continue
            body = for_all(subject.binders, (*subject.conditions, *each.premises), each.claim)
            if subject.variable in ir.reads(body):
                yield Guess(body=body, kind=Kind.FACT, about=subject.variable)

    def _conditions(self, subject: Subject) -> list[ir.Expr]:
        """The guards that may concern a subject, and the equations between its own parts."""
        ordered = (t.expr for t in subject.terms if is_ordered(t.expr.type) and not t.given)
        pairs = itertools.combinations(ordered, 2)
        found: list[ir.Expr] = [compare(a, "==", b) for a, b in pairs if a.type == b.type]
        for action in self.spec.actions:
            if subject.variable in ir.reads(action):
                guards = {g: None for write in self.writes[action.name] for g in write.guards}
                light = (guard for guard in guards if not has_loop(guard))
                found += [each for guard in light for each in _over(guard, subject.terms)]
        return list(dict.fromkeys(found))

    def _analogies(self, subject: Subject) -> Iterator[Guess]:
        """What a lemma says of the members of a set, said of the subject."""
        words = Vocabulary(self.spec, subject, self.new)
        for lemma in self._lemmas:
            for part in conjuncts(lemma):
                for body in _for_other_members(part, subject, words):
                    yield _analogy(lemma, body, subject.variable)

    def _for_copies(self) -> Iterator[Guess]:
        """What a lemma says of a variable, said of a new one to or from which a step copies it."""
        writes = (write for writes in self.writes.values() for write in writes)
        flows = {(w.variable, name) for w in writes for name in ir.reads(w.value)}
        for old, new in sorted(flows | {(b, a) for a, b in flows}):
            if new in self.new and self.spec.variable(old).type == self.spec.variable(new).type:
                for lemma in (each for each in self._lemmas if old in each.reads):
                    for part in conjuncts(lemma):
                        yield _analogy(lemma, _reading(part, old, new), new)

    def lost_guards(self, name: str) -> Iterator[Guess]:
        """That a few guards of an action imply one that it has had, or that a similar one has."""
        before = [a for a in self._parent.actions if a.name == name and a not in self.spec.actions]
        earlier = [w for action in before or self._parent.actions for w in writes_of(action)]
        writes = (w for w in self.writes.get(name, ()) if not isinstance(w.value, ir.Const))
        for write in writes:
            terms = [part for each in write.binders for part in Term(each.as_name).parts()]
            alike = (w for w in earlier if _form(w) == _form(write))
            lost = {each: None for w in alike for guard in w.guards for each in _over(guard, terms)}
            # A premise with a loop makes the circuit large, and is rarely needed.
            light = [g for g in write.guards if ir.reads(g) & self.new or not has_loop(g)]
            counts = sorted({*range(1, _MAX_PREMISES + 1), len(light)})
            for guard in (each for each in lost if each not in write.guards):
                for premises in (c for n in counts for c in itertools.combinations(light, n)):
                    body = for_all(write.binders, premises, guard)
                    yield _implied_guard(name, body)


def _form(write: Write) -> tuple[str, type]:
    return write.variable, type(write.value)


def conjuncts(lemma: Claim) -> list[ir.Expr]:
    """Each claim of a lemma by itself, with the lemma's loops."""
    whole = instantiated(lemma.body, {})
    if isinstance(whole, ir.Quantifier) and whole.operator == "all":
        return [replace(whole, body=part) for part in split("and", whole.body)]
    return split("and", whole)


def origins(subject: Subject, write: Write) -> Iterator[Atom]:
    """What was true when a write gave the subject its value, as a claim about the subject."""
    if write.variable != subject.variable or write.value.type != subject.value.type:
        return
    keys = zip(write.keys, (each.as_name for each in subject.binders), strict=False)
    pairs = [*keys, *_matched(write.value, subject.value)]
    pairs = [(old, new) for old, new in pairs if not isinstance(old, ir.Const)]
    equal = [
        compare(new, "==", _moved(old, [p for p in pairs if p[1] != new])) for old, new in pairs
    ]
    guards = [_moved(guard, pairs) for guard in write.guards]
    known = {each.name for each in subject.binders}
    facts = [each for each in (*equal, *guards) if free(each) <= known]
    # For what the subject does not determine, such as the message that was received: there is one.
    rest = [each for each in write.binders if all(each.as_name != old for old, _ in pairs)]
    fixed = [each for each in (*write.guards, *equal) if each not in facts]
    fixed = [_moved(each, [p for p in pairs if isinstance(p[0], ir.Name)]) for each in fixed]
    plain = [each for each in fixed if not ir.reads(each) - {subject.variable}]
    for more in ([], *([each] for each in guards if each not in facts and ir.reads(each))):
        claim = joined("and", [*plain, *more]) if plain or more else None
        if claim and (loops := needed(_moved(tuple(rest), pairs), claim)):
            facts.append(quantified("any", loops, claim))
    for fact in facts:
        nodes = ir.walk(fact, into_helpers=False)
        yield Atom(
            tuple(g for t in subject.terms if t.given and t.expr in nodes for g in t.given), fact
        )


def _matched(old: ir.Expr, new: ir.Expr) -> Iterator[tuple[ir.Expr, ir.Expr]]:
    """The parts of a written value, each with the part of the subject that it becomes."""
    match old:
        case ir.RecordExpr(type=RecordType(fields=fields)):
            for value, (name, type_) in zip(old.fields, fields, strict=True):
                yield from _matched(value, ir.Field(type=type_, record=new, name=name))
        case ir.Some(value=value):
            yield from _matched(value, ir.Unwrap(type=value.type, option=new))
        case ir.Extremum(left=left, right=right):
            yield from ((left, new), (right, new))
        case _:
            yield old, new


def _moved[T](node: T, pairs: Sequence[tuple[ir.Expr, ir.Expr]]) -> T:
    return rewritten(node, lambda expr: next((new for old, new in pairs if old == expr), None))


def _over(guard: ir.Expr, terms: Sequence[Term]) -> Iterator[ir.Expr]:
    """A guard of another context, with some terms for its names or for their fields."""
    names = free(guard)
    nodes = reversed(ir.walk(guard, into_helpers=False))
    wanted = list(dict.fromkeys(n for n in nodes if isinstance(n, ir.Name) and n.name in names))
    usable = [term.expr for term in terms if not term.given and not term.needs]
    for choice in distinct_choices([e for e in usable if e.type == n.type] for n in wanted):
        yield _moved(guard, list(zip(wanted, choice, strict=True)))


def _for_other_members(lemma: ir.Expr, subject: Subject, words: Vocabulary) -> Iterator[ir.Expr]:
    """A lemma in which records made of the subject replace those of one loop, or of two alike."""
    if not isinstance(lemma, ir.Quantifier) or lemma.operator != "all":
        return
    loops = [each for each in lemma.binders if isinstance(each.type, RecordType)]
    twins = (pair for pair in itertools.combinations(loops, 2) if pair[0].domain == pair[1].domain)
    for replaced in (*((each,) for each in loops), *twins):
        for source, record in _records(lemma, replaced, subject, words):
            binders = list[ir.Binder]()
            premises = list[ir.Expr]()
            values: dict[str, ir.Expr] = {}
            for each in lemma.binders:
                if each in replaced:
                    more, inner = renamed(source.binders, {})
                    values[each.name] = instantiated(record, inner)
                    premises += [instantiated(c, inner) for c in source.conditions]
                else:
                    more, _ = renamed([replace(each, filters=())], values)
                    values[each.name] = more[0].as_name
                binders += more
                premises += [instantiated(condition, values) for condition in each.filters]
            yield for_all(binders, premises, instantiated(lemma.body, values))


def _records(
    lemma: ir.Expr, loops: Sequence[ir.Binder], subject: Subject, words: Vocabulary
) -> Iterator[tuple[Subject, ir.Expr]]:
    """Records with the fields that a lemma reads. One that nothing fits may have any value."""
    type_ = loops[0].type
    names = [each.as_name for each in loops]
    assert isinstance(type_, RecordType)
    nodes = ir.walk(lemma, into_helpers=False)
    used = {node.name for node in nodes if isinstance(node, ir.Field) and node.record in names}
    lacking = [new_binder(t) for name, t in type_.fields if name in used and not words.fitting(t)]
    if lacking[1:] or any(not isinstance(each.type, SortType) for each in lacking):
        return
    options = (
        (words.fitting(t) or [Term(lacking[0].as_name)])
        if name in used
        else [Term(ir.Name(type=t, name=f"unused {name}"))]
        for name, t in type_.fields
    )
    for choice in distinct_choices(options):
        given = (each for term in choice for each in (*term.given, *term.needs))
        binders = (*subject.binders, *lacking)
        conditions = (*subject.conditions, *given)
        record = ir.RecordExpr(type=type_, fields=tuple(term.expr for term in choice))
        yield replace(subject, binders=binders, conditions=conditions), record


def _reading(node: ir.Expr, old: str, new: str) -> ir.Expr:
    def change(expr: ir.Expr) -> ir.Expr | None:
        is_old = isinstance(expr, ir.Read) and expr.variable == old
        return replace(expr, variable=new) if isinstance(expr, ir.Read) and is_old else None

    return rewritten(node, change)


def _analogy(lemma: Claim, body: ir.Expr, variable: str) -> Guess:
    name = f"{lemma.name}_for_{variable}"
    origin = f"carries a claim of `{lemma.name}` over to `{variable}`"
    return Guess(name=name, body=body, kind=Kind.ANALOGY, about=variable, origin=origin)


def _implied_guard(action: str, body: ir.Expr) -> Guess:
    origin = f"the guards of `{action}` imply one that it does not check"
    return Guess(name=f"{action}_has_implied_guard", body=body, kind=Kind.GUARD, origin=origin)
