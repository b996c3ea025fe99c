"""Repeats a proof if a field that it took for a constant turns out to change.

Only one line assigns `Attempt.number`, so it first counts as a constant. If a call then stores
`Attempt(number + 1)`, that obligation stays open, and names the field. The next proof gives the
field any value of its type. It is a whole proof of its own, and takes no success from the first.

Likewise, a field without an annotation that begins as None first counts as an optional integer. If
a call stores a Ballot there, the next proof gives it any Ballot.
"""

from collections.abc import Callable, Iterable
from dataclasses import replace
from functools import partial

from ionian.model_check.prove_code.proving.obligations import Obligation, ProofTarget
from ionian.model_check.prove_code.proving.results import CodeProof
from ionian.model_check.prove_code.proving.runner import Load
from ionian.model_check.prove_code.shapes.inference import known_to_change


def prove_until_shapes_fit(load: Load, prove: Callable[[Load], CodeProof]) -> CodeProof:
    """Prove again while new changing fields turn up, and return the last proof."""
    proof = prove(load)
    began = proof.began
    while proof.refuted is None and not proof.stopped:
        known = set(proof.subject.changing_fields)
        changing = {doubt.changing_field for doubt in proof.doubts if doubt.changing_field}
        if changing <= known:
            break
        earlier = proof
        proof = prove(partial(_with_changing_fields, load, known | changing))
        proof.began = began
        _keep_failed_claims(earlier, proof)
    return proof


def _keep_failed_claims(earlier: CodeProof, later: CodeProof) -> None:
    """Carry the claims that CPython saw fail over to the obligations that are still open.

    The later proof may end at a limit before it gets to them, and so seem not to apply.
    """
    failed = {(each.name, each.node): each.failed_claim for each in earlier.outcomes}
    for each in later.outcomes:
        if not each.is_proved:
            each.failed_claim = each.failed_claim or failed.get((each.name, each.node))


def _with_changing_fields(load: Load, fields: Iterable[str]) -> ProofTarget:
    """A target whose pre-states have any values in these fields, such as `Attempt.number`."""
    target = load()
    names = tuple(sorted(fields))

    def run(body: Callable[[], None]) -> None:
        with known_to_change(names):
            body()

    def widened(obligation: Obligation) -> Obligation:
        return replace(
            obligation,
            prepare=lambda: partial(run, obligation.prepare()),
            instances=[*map(widened, obligation.instances)],
        )

    return replace(
        target,
        obligations=[*map(widened, target.obligations)],
        digest=target.digest + repr(names),
        changing_fields=names,
    )
