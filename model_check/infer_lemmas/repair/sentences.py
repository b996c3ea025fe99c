"""Says an implication in English. A sentence may claim less than the formula, but never more."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from ionian.language import ir
from ionian.language.declarations.scope_sizes import sort_option
from ionian.language.types import BOOL, EnumType, RecordType, SetType, SortType, TupleType, closure
from ionian.model_check.infer_lemmas.language.unparsing import Writer
from ionian.model_check.infer_lemmas.repair.expressions import free
from ionian.model_check.infer_lemmas.repair.implications import Implication, mirrored, path_of
from ionian.model_check.shared.words.wording import listed
from ionian.spec.language import Protocol

_ORDERS = {"<": "is below", "<=": "is at most", ">": "is above", ">=": "is at least"}
_VERBS = {"==": "equals", "!=": "differs from", **_ORDERS}
_BEFORE_A_CONSTANT = {"==": "is", "!=": "is not", **_ORDERS}
_ADJECTIVES = {
    "==": "the same",
    "!=": "a different",
    "<": "a lower",
    "<=": "no higher",
    ">": "a higher",
    ">=": "no lower",
}
_BEGINS_WITH_ITS = re.compile(r"(`\w+` (holds|is false) for )?its ")


@dataclass(frozen=True)
class Clause:
    """Such as "its `commit`" and "is above 0"."""

    subject: str
    predicate: str

    def __str__(self) -> str:
        return f"{self.subject} {self.predicate}"


@dataclass(frozen=True)
class Topic:
    """A loop that a sentence can be about: "each `Accept`", "each ballot in `used`"."""

    binder: ir.Binder
    noun: str
    place: str = ""
    """Such as " in `used`". Empty if the noun alone says what the loop ranges over."""


class Phrases:
    """The words for the formulas within some loops. "Its" refers to the topic."""

    def __init__(
        self, spec: type[Protocol], binders: Sequence[ir.Binder], topic: Topic | None = None
    ) -> None:
        self._topic = topic
        self._writer = Writer(spec)
        for binder in binders:
            self._writer = self._writer.binding(binder.name, binder.type)

    def exactly(self, claim: ir.Expr) -> Clause:
        """A clause that means just the same, as a condition must."""
        inner = claim.operand if isinstance(claim, ir.Not) else claim
        is_ = "is" if inner is claim else "is not"
        match inner:
            case ir.Compare() if inner is claim and not isinstance(inner.left.type, SetType):
                turned = self.topic_first(inner)
                verbs = _BEFORE_A_CONSTANT if isinstance(turned.right, ir.Const) else _VERBS
                predicate = f"{verbs[turned.operator]} {self.noun(turned.right)}"
                return Clause(self.noun(turned.left), predicate)
            case ir.Member(element=element, set=members):
                return Clause(self.noun(element), f"{is_} in {self.noun(members)}")
            case ir.IsNone(option=option):
                return Clause(self.noun(option), f"{is_} None")
        return Clause(self.noun(inner), "is true" if inner is claim else "is false")

    def roughly(self, claim: ir.Expr, about: str = "") -> Clause:
        """A clause that follows from a claim. `about` is the variable that the claim describes."""
        inner = claim.operand if isinstance(claim, ir.Not) else claim
        if isinstance(inner, ir.Call) and (own := [*filter(None, map(self.part, inner.arguments))]):
            others = [self._argument(each) for each in inner.arguments if not self.part(each)]
            verb = "holds" if inner is claim else "is false"
            parts = listed([f"`{each}`" for each in own])
            rest = f", with {listed(others)}" if others else ""
            return Clause(f"`{inner.helper.name}`", f"{verb} for its {parts}{rest}")
        if (match := matching_record(claim)) is None:
            return self.exactly(claim)
        record, members = match
        if self._topic is None:
            return Clause(self.noun(members), f"has a matching `{record.name}`")
        reads = (node for node in ir.walk(claim, into_helpers=False) if isinstance(node, ir.Read))
        is_about_a_part = any(self.part(each) == about for each in reads if about)
        subject = f"its `{about}`" if is_about_a_part else f"that {self._topic.noun}"
        return Clause(subject, f"has a matching `{record.name}` in {self.noun(members)}")

    def topic_first(self, comparison: ir.Compare) -> ir.Compare:
        """The comparison with a part of the topic on its left, if it has one."""
        is_turned = self.part(comparison.right) and not self.part(comparison.left)
        return mirrored(comparison) if is_turned else comparison

    def part(self, term: ir.Expr) -> str:
        """The name of a field of the topic, or of a map's entry for it. Empty for other terms."""
        root, names = path_of(term)
        if isinstance(root, ir.Read) and len(root.keys) == 1 and self._is_topic(root.keys[0]):
            return ".".join([root.variable, *names])
        return ".".join(names) if self._is_topic(root) else ""

    def noun(self, term: ir.Expr) -> str:
        """A term in words, or else as the source of the lemma has it."""
        if part := self.part(term):
            return f"its `{part}`"
        if self._topic and self._is_topic(term):
            return f"that {self._topic.noun}"
        root, names = path_of(term)
        match root:
            case ir.Const(type=EnumType(members=members), value=int() as number):
                return f"`{members[number]}`"
            case ir.Const(value=value):
                return str(value)
            case ir.Read(variable=variable, keys=(first, *rest)) if all(map(self.part, rest)):
                entry = ".".join([variable, *names])
                if self._is_topic(first):
                    return f"its `{entry}` for its {self._keys(rest)}"
                if self.part(first):
                    return f"`{entry}` of its {self._keys([first, *rest])}"
        return f"`{self._writer.write(term).replace('self.', '')}`"

    def _argument(self, term: ir.Expr) -> str:
        """Without the keys of a map, for which a call leaves no room."""
        if isinstance(term, ir.Read) and term.keys:
            return f"an entry of `{term.variable}`"
        return self.noun(term)

    def _keys(self, keys: Sequence[ir.Expr]) -> str:
        return listed([name if name.isalpha() else f"`{name}`" for name in map(self.part, keys)])

    def _is_topic(self, term: ir.Expr) -> bool:
        return self._topic is not None and path_of(term) == (self._topic.binder.as_name, ())


class Sentences:
    """The ways to say one implication. They lack the capital and the full stop."""

    def __init__(self, spec: type[Protocol], formula: ir.Expr, about: str = "") -> None:
        self.claim = Implication.of(formula)
        self._about = about
        binders = self.claim.binders
        loops = [b for b in binders if isinstance(b.domain, ir.SetDomain) or len(binders) == 1]
        topics = [topic for each in loops if (topic := _topic_of(each, spec.ir))]
        self._topic = topics[0] if topics else None
        self._partner = topics[1] if topics[1:] else None
        self.phrases = Phrases(spec, binders, self._topic)

    def with_conditions(self) -> Iterator[str]:
        """Those that state every condition."""
        yield from self._about_a_pair()
        others = [b for b in self.claim.binders if not self._topic or b is not self._topic.binder]
        if all(isinstance(each.domain, ir.SortDomain | ir.SetDomain) for each in others):
            members = [
                ir.Member(type=BOOL, element=each.as_name, set=each.domain.set)
                for each in others
                if isinstance(each.domain, ir.SetDomain)
            ]
            conditions = [self.phrases.exactly(each) for each in (*members, *self.claim.conditions)]
            yield self._introduced(_under(conditions, self._conclusion()))

    def hedged(self) -> Iterator[str]:
        """Those that only say that there are conditions."""
        yield from self._about_related_members()
        if self.claim.conditions or self.claim.binders[self._topic is not None :]:
            yield f"under some conditions, {self._introduced(str(self._conclusion()))}"

    def _conclusion(self) -> Clause:
        return self.phrases.roughly(self.claim.conclusion, self._about)

    def _introduced(self, sentence: str) -> str:
        """The sentence with "each". That comes early, so that it covers all the rest."""
        if (topic := self._topic) is None:
            return sentence
        each = f"each {topic.noun}{topic.place}"
        if sentence.startswith(itself := f"that {topic.noun}"):
            return each + sentence.removeprefix(itself)
        if not topic.place and _BEGINS_WITH_ITS.match(sentence):
            return sentence.replace("its ", f"{each}'s ", 1)
        return f"for {each}, {sentence}"

    def _about_a_pair(self) -> Iterator[str]:
        """If all that is said of two records compares their fields of the same name."""
        topic = self._topic
        partner = self._partner
        if not (topic and partner and self.claim.conditions) or self.claim.binders[2:]:
            return
        relations = []
        for claim in (*self.claim.conditions, self.claim.conclusion):
            if not isinstance(claim, ir.Compare) or isinstance(claim.left.type, SetType):
                return
            turned = mirrored(self.phrases.topic_first(claim))
            field = self.phrases.part(turned.right)
            if not field or path_of(turned.left) != (partner.binder.as_name, (field,)):
                return
            relations.append((turned.operator, field))
        operator, field = relations.pop()
        relations.sort(key=lambda each: each[0] != "==")
        links = listed([f"{_ADJECTIVES[sign]} {name}" for sign, name in relations])
        than = "as" if relations[-1][0] == "==" else "than"
        pair = f"{_one(partner)} with {links} {than} {_one(topic)}"
        yield f"{pair} has {_ADJECTIVES[operator]} `{field}`"

    def _about_related_members(self) -> Iterator[str]:
        """If all conditions say which members of a second set are meant."""
        partner = self._partner
        claim = self.claim.conclusion
        if not partner or not isinstance(claim, ir.Compare) or isinstance(claim.left.type, SetType):
            return
        claim = self.phrases.topic_first(claim)
        root, names = path_of(claim.right)
        is_tie = (partner.binder.name in free(each) for each in self.claim.conditions)
        if root == partner.binder.as_name and names and all(is_tie) and not self.claim.binders[2:]:
            other = f"the `{'.'.join(names)}` of each related {partner.noun}{partner.place}"
            left = self.phrases.noun(claim.left)
            yield self._introduced(f"{left} {_VERBS[claim.operator]} {other}")


def matching_record(claim: ir.Expr) -> tuple[RecordType, ir.Expr] | None:
    """If a claim says that a set has a certain record: the type of that record, and the set."""
    match claim:
        case ir.Member(element=ir.RecordExpr(type=type_), set=members):
            pass
        case ir.Quantifier(
            operator="any", binders=(ir.Binder(type=type_, domain=ir.SetDomain(set=members)), *_)
        ):
            pass
        case _:
            return None
    if isinstance(type_, RecordType) and not isinstance(type_, TupleType):
        return type_, members
    return None


def _under(conditions: Sequence[Clause], claim: Clause) -> str:
    match conditions:
        case []:
            return str(claim)
        case [Clause(claim.subject, predicate)] if predicate.startswith("is "):
            return f"{claim.subject}, if {predicate.removeprefix('is ')}, {claim.predicate}"
    return f"{claim}, if {' and '.join(map(str, conditions))}"


def _topic_of(binder: ir.Binder, spec: ir.ProtocolIR) -> Topic | None:
    match binder.type:
        case SortType(name=name):
            noun = sort_option(name).replace("_", " ")
        case RecordType(name=name) if not isinstance(binder.type, TupleType):
            noun = f"`{name}`"
        case _:
            return None
    match binder.domain:
        case ir.SortDomain():
            return Topic(binder, noun)
        case ir.SetDomain(set=ir.Read(variable=variable, keys=())):
            holders = [each for each in spec.variables if binder.type in closure([each.type])]
            is_only_place = isinstance(binder.type, RecordType) and len(holders) == 1
            return Topic(binder, noun, "" if is_only_place else f" in `{variable}`")
    return None


def _one(topic: Topic) -> str:
    article = "an" if topic.noun.lstrip("`")[0].lower() in "aeio" else "a"
    return f"{article} {topic.noun}{topic.place}"
