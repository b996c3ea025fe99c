"""The weaker forms of an inherited lemma that nothing saves."""

from collections.abc import Iterator
from dataclasses import replace

from ionian.language import ir
from ionian.language.scope_bounds.inlining import with_parts
from ionian.model_check.infer_lemmas.language.formulas import joined, quantified, rewritten
from ionian.model_check.infer_lemmas.repair.atoms import Vocabulary, links
from ionian.model_check.infer_lemmas.repair.claims import Claim, Guess, Kind, Weakening
from ionian.model_check.infer_lemmas.repair.guesses import Guesser, conjuncts, origins
from ionian.model_check.infer_lemmas.repair.subjects import Subject


def weaker_forms(lemma: Claim, guesser: Guesser) -> Iterator[Guess]:
    """Each of its claims alone, with `<=` for `<`, with other quorums, or with an exception."""
    claims = tuple(conjuncts(lemma))

    def form(body: ir.Expr, how: Weakening) -> Guess:
        kind = Kind.WEAKER if how.exception is None else Kind.EXCUSE
        is_theorem = lemma.is_theorem
        return Guess(name=lemma.name, body=body, is_theorem=is_theorem, kind=kind, weakening=how)

    for part in claims:
        alone = Weakening(claims=claims, claim=part)
        yield form(part, alone)
        for node in ir.walk(part, into_helpers=False):
            if isinstance(node, ir.Compare) and node.operator in ("<", ">"):
                relaxed = replace(node, operator=f"{node.operator}=")
                change = f"with `{relaxed.operator}` in place of one `{node.operator}`"
                yield form(_with(part, node, relaxed), replace(alone, change=change))
        for kind in guesser.spec.quorum_kinds:
            change = f"with quorums of `{kind.name}`"
            yield form(_with_quorums(part, kind.cls), replace(alone, change=change))
        if isinstance(part, ir.Quantifier) and part.operator == "all":
            for excuse in _excuses(part, guesser):
                body = replace(part, body=joined("or", [part.body, excuse]))
                yield form(body, replace(alone, exception=excuse))


def _excuses(lemma: ir.Quantifier, guesser: Guesser) -> Iterator[ir.Expr]:
    """Simple claims, the guards under which a set gets members, and matches in a new variable."""
    whole = Subject("", lemma.binders, lemma.binders[0].as_name)
    atoms = list(Vocabulary(guesser.spec, whole, guesser.new).atoms())
    for loop in lemma.binders:
        if isinstance(loop.domain, ir.SetDomain) and isinstance(loop.domain.set, ir.Read):
            member = Subject(loop.domain.set.variable, (loop,), loop.as_name)
            writes = (write for writes in guesser.writes.values() for write in writes)
            atoms += [each for write in writes if not write.keys for each in origins(member, write)]
    yield from (joined("and", [*each.premises, each.claim]) for each in atoms)
    for partner in (each.copy() for each in guesser.subjects):
        for ties, _ in links(partner, whole, ("<=",)):
            yield quantified("any", partner.binders, joined("and", [*partner.conditions, *ties]))


def _with(whole: ir.Expr, old: ir.Expr, new: ir.Expr) -> ir.Expr:
    return rewritten(whole, lambda expr: new if expr is old else None)


def _with_quorums[T](node: T, kind: type) -> T:
    changed = with_parts(node, lambda part: _with_quorums(part, kind))
    if isinstance(changed, ir.IsQuorum | ir.QuorumDomain):
        return replace(changed, kind=kind)
    return changed
