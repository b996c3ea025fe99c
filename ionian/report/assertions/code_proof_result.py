"""The result of `prove_impl`, as a Python value, as JSON and in a notebook."""

import io
from dataclasses import dataclass
from typing import Any

from ionian.checks.code_proofs import reproduction
from ionian.folders import path_of
from ionian.model_check.prove_code.proving.results import CodeProof
from ionian.model_check.shared.verdicts.verdict import BaseResult
from ionian.model_check.shared.words.caveats import Caveat
from ionian.platforms.engine_lock import exclusive
from ionian.report.implementations.code_proof import print_code_proof
from ionian.report.notebook.cell import Cell
from ionian.report.shared.printing import console


@dataclass(frozen=True, repr=False)
class CodeProofResult(BaseResult):
    """The result of `prove_impl`. It is true only if the verdict is `proved`.

    Attributes:
        proof: The prover's own record. Its fields may change between releases.
    """

    proof: CodeProof

    @property
    def verdict(self) -> str:
        """`proved`, `refuted` or `inconclusive`."""
        return self.proof.verdict

    @exclusive
    def to_json(self) -> dict[str, Any]:
        """The data that `ionian prove impl --json` writes."""
        python = reproduction(self.proof) if self.proof.refuted else None
        return self.proof.to_json() | {"reproduction": python}

    @property
    def caveats(self) -> tuple[Caveat, ...]:
        """All that the proof has assumed, skipped or never reached."""
        return self.proof.caveats

    def __str__(self) -> str:
        """What the command prints."""
        text = io.StringIO()
        print_code_proof(console(text), self.proof)
        return text.getvalue()

    def _repr_html_(self) -> str:
        """The report, for the cell of a notebook."""
        cell = Cell()
        print_code_proof(cell, self.proof)
        return cell.html()

    def __repr__(self) -> str:
        """One line, which pytest shows when an assertion fails."""
        refuted = self.proof.refuted
        example = refuted and refuted.counterexample
        reason = example.claim.sentence if example else self.proof.objection
        place = path_of(self.proof.subject.package)
        return f"<{place}: {'; '.join(filter(None, [self.verdict, reason]))}>"
