"""The name and the docstring of a chosen guess. The search never looks at either."""

from collections.abc import Iterable, Iterator, Sequence

from ionian.language import ir
from ionian.language.declarations.scope_sizes import sort_option
from ionian.language.types import EnumType, RecordType, SortType
from ionian.model_check.infer_lemmas.repair.claims import Guess, Weakening
from ionian.model_check.infer_lemmas.repair.implications import Implication, main_claim, path_of
from ionian.model_check.infer_lemmas.repair.sentences import Phrases, Sentences, matching_record
from ionian.model_check.shared.words.wording import listed
from ionian.spec.language import Protocol

_MAX_LENGTH = 85
"""With its indentation, its quotes and its full stop, a sentence then fits 100 columns."""
_VERBS = {
    "==": "matches",
    "!=": "differs_from",
    "<": "below",
    "<=": "within",
    ">": "above",
    ">=": "reaches",
}


def docstring_of(guess: Guess, spec: type[Protocol]) -> str:
    """The most exact sentence about a new lemma that fits on one line."""
    if guess.doc:
        return guess.doc
    sentences = Sentences(spec, guess.body, guess.about)
    rough = [guess.origin] if guess.origin else sentences.hedged()
    return _first_that_fits([*sentences.with_conditions(), *rough, *_overviews([guess])])


def docstring_of_forms(forms: Sequence[Guess], spec: type[Protocol]) -> str:
    """The same for the weaker forms that together replace an inherited lemma."""
    first, *others = forms
    if first.doc and not others:
        return first.doc
    found: list[str] = []
    weakenings = [each.weakening for each in forms if each.weakening]
    if len(weakenings) == len(forms):
        if not others and weakenings[0].exception is None:
            found += Sentences(spec, first.body).with_conditions()
        found += _differences(weakenings, spec)
    return _first_that_fits([*found, *_overviews(forms)])


def _differences(weakenings: Sequence[Weakening], spec: type[Protocol]) -> Iterator[str]:
    """How the forms differ from the inherited lemma, with less and less detail."""
    kept = [each.claim for each in weakenings]
    dropped = [claim for claim in weakenings[0].claims if claim not in kept]
    leads = ["part of the inherited lemma" if dropped else "as inherited"]
    unread = [ir.reads(claim) - ir.reads(*kept) for claim in dropped]
    if dropped and all(unread):
        names = _quoted(sorted(set[str]().union(*unread)))
        leads.insert(0, f"as inherited, without what it says about {names}")
    if changes := [each.change for each in weakenings if each.change]:
        # A change concerns one claim, which a sentence about several could not point out.
        yield from (f"{lead}, {changes[0]}" for lead in leads if len(weakenings) == 1)
    elif exceptions := [(each.claim, each.exception) for each in weakenings if each.exception]:
        cases = (
            str(Phrases(spec, Implication.of(claim).binders).roughly(main_claim(exception)))
            for claim, exception in exceptions
        )
        is_one_claim = len({claim for claim, _ in exceptions}) == 1
        unless = (" and " if is_one_claim else " or ").join(cases)
        yield from (f"{lead}, unless {unless}" for lead in leads)
        yield from (f"{lead}, with exceptions" for lead in leads)
    else:
        yield from leads


def _overviews(guesses: Sequence[Guess]) -> Iterator[str]:
    """Sentences that only say what some guesses are about."""
    reads = {name for each in guesses for name in each.reads}
    first = guesses[0].about or min(reads)
    if others := sorted(reads - {first}):
        yield f"relates `{first}` to {_quoted(others)}"
    yield f"restricts `{first}`"


def _quoted(names: Iterable[str]) -> str:
    return listed([f"`{name}`" for name in names])


def _first_that_fits(sentences: Sequence[str]) -> str:
    found = next((each for each in sentences if len(each) <= _MAX_LENGTH), sentences[-1])
    return f"{found[0].upper()}{found[1:]}."


def name_of(guess: Guess, spec: type[Protocol]) -> str:
    """The name that a guess has, or else one after its conclusion."""
    if guess.name:
        return guess.name
    sentences = Sentences(spec, guess.body)
    claim = sentences.claim.conclusion
    subject = guess.about
    is_read = subject in ir.reads(claim)
    for binder in sentences.claim.binders[:1]:
        if subject in ir.reads(binder.domain):
            is_read = True
            subject = _word(binder.as_name) if isinstance(binder.type, RecordType) else subject
    if isinstance(claim, ir.Compare):
        claim = sentences.phrases.topic_first(claim)
    if name := _of_a_relation(claim, subject):
        return name
    name = _of_a_test(claim)
    return name if is_read else f"{subject}_implies_{name}"


def _of_a_relation(claim: ir.Expr, subject: str) -> str:
    """If a claim ties the subject to a record, a helper or a loop. Else empty."""
    if match := matching_record(claim):
        return f"{subject}_has_{sort_option(match[0].name)}"
    match claim:
        case ir.Call(helper=ir.Helper(name=name)):
            is_predicate = name.startswith(("is_", "was_", "has_"))
            return f"{subject}_{name}" if is_predicate else f"{subject}_satisfies_{name}"
        case ir.Not(operand=ir.Call(helper=ir.Helper(name=name))):
            return f"{subject}_excludes_{name}"
        case ir.Quantifier() | ir.Not(operand=ir.Quantifier()):
            return f"{subject}_is_justified"
    return ""


def _of_a_test(claim: ir.Expr) -> str:
    inner = claim.operand if isinstance(claim, ir.Not) else claim
    no = "" if inner is claim else "not_"
    match inner:
        case ir.Compare(left=left, operator=">", right=ir.Const(value=0)):
            return f"{_word(left)}_is_{no}positive"
        case ir.Compare(left=left, operator="==" | "!=" as operator, right=ir.Const() as right):
            no = "" if (operator == "==") == (inner is claim) else "not_"
            return f"{_word(left)}_is_{no}{_word(right)}"
        case ir.Compare(left=left, operator=operator, right=right):
            return f"{_word(left)}_{no}{_VERBS[operator]}_{_word(right, beside=left)}"
        case ir.Member(element=element, set=members):
            return f"{_word(element)}_{no}in_{_word(members)}"
        case ir.IsNone(option=option):
            return f"{_word(option)}_is_{no}none"
        case ir.IsQuorum(members=members):
            return f"{_word(members)}_is_{no}a_quorum"
    return f"{_word(inner)}_is_{'false' if no else 'true'}"


def _word(term: ir.Expr, beside: ir.Expr | None = None) -> str:
    """A term as a part of a name, without what the term `beside` it says already."""
    root, names = path_of(term)
    other_root, other_names = path_of(beside) if beside else (None, ())
    match root:
        case ir.Const(type=EnumType(members=members), value=int() as number):
            return members[number].lower()
        case ir.Const(value=value):
            return "zero" if value == 0 and value is not False else str(value).lower()
        case ir.Read(variable=name) | ir.Call(helper=ir.Helper(name=name)):
            return name
        case ir.Name() if names and root == other_root:
            return names[0]
        case ir.Name(type=SortType(name=name) | RecordType(name=name)):
            return "_".join([sort_option(name), *(() if names == other_names else names[:1])])
    parts = (each for each in ir.children(root) if isinstance(each, ir.Expr))
    return next(map(_word, parts), "value")
