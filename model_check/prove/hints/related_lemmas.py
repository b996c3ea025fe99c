"""The lemmas to try next in a user's proof, if a hint or the lemma alone has failed.

After that comes a search for a counterexample, and then one among all lemmas. With a hundred
inherited lemmas, these take minutes for an obligation that needs only two more.
"""

from collections import defaultdict
from collections.abc import Iterator, Mapping

from ionian.language import ir
from ionian.language.errors import is_shipped
from ionian.model_check.prove.proof_obligations.obligations import Obligation, obligations_of
from ionian.model_check.prove.solving.prover import Discharge, Support
from ionian.spec.language import Protocol


def related_lemmas(
    protocol: type[Protocol], hints: Mapping[Obligation, Discharge]
) -> dict[Obligation, Support]:
    """For each obligation of a class that extends a shipped proof: some more lemmas.

    These are the user's own. An obligation without a hint also gets what its action needs for other
    lemmas that depend on some of the same changes. If `client_request` disturbs a lemma through
    `acked`, then the reason why `acked` does not decrease is in the hints of such lemmas.
    """
    lemmas = {p.name: p for p in protocol.ir.of_kind("invariant")}
    own = tuple(name for name, p in lemmas.items() if not is_shipped(p.place.file))
    if not own or not any(p.topic and name not in own for name, p in lemmas.items()):
        return {}
    reads = {name: frozenset(ir.reads(p.body)) for name, p in lemmas.items()}
    writes = {action.name: ir.written(action) for action in protocol.ir.actions}

    def changes(obligation: Obligation) -> frozenset[str]:
        read = reads.get(obligation.lemma, frozenset())
        return read.intersection(writes.get(obligation.action, ()))

    by_action = defaultdict(list)
    for obligation, hint in hints.items():
        if changed := changes(obligation):
            used = [name for support in hint.support for name in support]
            by_action[obligation.action].append((changed, obligation.lemma, used))

    def needed_by_others(obligation: Obligation) -> Iterator[str]:
        disturbing = changes(obligation)
        for changed, lemma, used in by_action[obligation.action]:
            if changed <= disturbing:
                yield from (name for name in used if name != lemma)

    found = dict.fromkeys(obligations_of(protocol), own)
    for obligation in found:
        if obligation not in hints and changes(obligation):
            found[obligation] = tuple(dict.fromkeys((*own, *needed_by_others(obligation))))
    return found
