"""Proves a core against a user's variant, and the variant itself.

The code is safe only if its spec is. CI proves the shipped spec, but nobody has proved a variant.
`ionian/checks/code_proofs.py` loads this module by name, like the other proofs of the code.
"""

from collections.abc import Callable, Collection, Sequence
from dataclasses import replace
from functools import lru_cache, partial
from importlib import import_module
from typing import Any

from ionian.conformance.mappings.variants import Variant
from ionian.model_check.prove.proof import Watcher
from ionian.model_check.prove.proof_obligations.obligations import Obligation
from ionian.model_check.prove.result import Origin, Proof, axioms_of
from ionian.model_check.prove.solving.cache import Caching
from ionian.model_check.prove.solving.processes import IN_THIS_PROCESS
from ionian.model_check.prove.solving.prover import Limits
from ionian.model_check.prove_code.proving.results import CodeProof, Doubt
from ionian.model_check.shared.verdicts.same_spec import states
from ionian.model_check.shared.words.wording import abridged, listed
from ionian.platforms.shell import quoted
from ionian.proofs import find_proof, shipped_proof
from ionian.proofs.code.proof_class import check_proof_class
from ionian.shipped_proofs.inherited import prove_with_inherited, with_inherited
from ionian.spec.language import Protocol

_DISCHARGED = (Origin.INIT, Origin.QUORUMS, Origin.ORDERED_SORTS)
"""`proofs/code/spec_assumptions.py` shows the first two. An ordered sort is the natural numbers."""


def _loader(variant: Variant) -> Callable[[], type[Protocol]]:
    return partial(find_proof, variant.reference)


@lru_cache(maxsize=4)
def basis_of(variant: Variant) -> Any:
    """The core's `Basis` for a variant, with its own and the inherited lemmas. Raises SpecError."""
    proof = with_inherited(_loader(variant)).ir
    module = import_module(f"ionian.proofs.code.{variant.core.name}.basis")
    basis = module.Basis(variant, lambda: proof)
    # The prover may also succeed with the user's class alone, without the inherited lemmas.
    check_proof_class(variant.proved.ir, _loader(variant)().ir)
    return basis


def prove_spec(variant: Variant, code: CodeProof, progress: Callable[[CodeProof], None]) -> None:
    """Prove the spec of a finished proof of the code, and record the result there."""
    settings, done = code.settings, 0

    def count(_: object, total: int) -> None:
        nonlocal done
        done += 1
        code.spec_progress = done, total

    def name_running(running: Sequence[Obligation]) -> None:
        code.spec_running = running[0].label if running else ""
        progress(code)

    found = prove_with_inherited(
        _loader(variant),
        limits=Limits(settings.timeout, settings.seed),
        jobs=settings.jobs or IN_THIS_PROCESS,
        progress=count,
        caching=Caching.for_user(fresh=settings.fresh),
        watcher=Watcher(name_running),
    )
    code.stopped, code.spec_reused = found.stopped, found.reused
    if reason := _objection(found, variant, code.lemmas):
        advice = f"run `ionian prove {quoted(variant.reference)}`, which says why"
        code.spec_doubt = Doubt(reason, advice, variant.file, is_open_claim=True)
        return
    assumptions = (*code.subject.assumptions, *_further_assumptions(found, variant))
    code.subject = replace(code.subject, assumptions=assumptions)
    code.is_spec_proved = True


def _further_assumptions(found: Proof, variant: Variant) -> list[str]:
    """What the verdict must repeat. The core's `scope.py` covers what the shipped proof states."""
    known = getattr(shipped_proof(variant.core.proved_name), "rests_on", ())
    left = [each.text for each in axioms_of(found.protocol) if each.origin not in _DISCHARGED]
    return [text for text in left if text not in known]


def _objection(found: Proof, variant: Variant, cited: Collection[str]) -> str:
    """The prover may succeed by leaving out lemmas or switches, on which the code has relied."""
    if found.verdict != "proved":
        names = sorted({f"`{each.obligation.lemma}`" for each in found.open})
        details = f": {listed(abridged(names, 2))} not shown" if names else ""
        return f"the proof of the variant's spec ends as {found.verdict.replace('_', ' ')}{details}"
    proved, assumed = found.protocol.ir, basis_of(variant).proof()
    if off := [name for name, _ in assumed.switches if name not in dict(proved.switches)]:
        return f"the variant's spec is proved only without {listed(off)}"
    needed = [p for p in assumed.safety_properties if p.name in cited or not p.topic]
    if lost := [f"`{each.name}`" for each in needed if not states(proved, each)]:
        return f"the code relies on {listed(lost)}, which the proof of the spec does not show"
    return ""
