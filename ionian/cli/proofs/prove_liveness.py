"""`ionian prove SPEC --liveness`: prove the liveness theorems of a spec."""

from functools import partial
from pathlib import Path

from ionian.cli.shared.files import write_json
from ionian.model_check.prove.solving.prover import Limits
from ionian.model_check.prove_liveness.proof import prove_liveness
from ionian.model_check.shared.verdicts.verdict import EXIT_STATUS
from ionian.platforms.progress import live_line
from ionian.report.proofs import liveness_proof as report
from ionian.report.shared.printing import console, print_next_why
from ionian.shipped_proofs.liveness import find_liveness_proof


def prove_theorems(
    reference: str,
    *,
    theorems: tuple[str, ...],
    without: tuple[str, ...],
    limits: Limits,
    jobs: int,
    stats: bool,
    json_file: Path | None,
) -> int:
    """Prove, print the report, and return the exit status."""
    load = partial(find_liveness_proof, reference)
    with live_line(console(stderr=True), "reading the theorems") as show:
        proof = prove_liveness(
            load, theorems=theorems, without=without, limits=limits, jobs=jobs, show=show
        )
    write_json(json_file, proof.to_json())
    report.print_liveness_proof(console(), proof, stats)
    if proof:
        print_next_why(console(), reference, proof.theorems[0].name, "--liveness")
    return EXIT_STATUS[proof.verdict]
