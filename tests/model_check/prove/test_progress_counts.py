"""A progress line never counts beyond its total."""

import pytest

from ionian.model_check.prove.proof import Selection, prove
from ionian.model_check.prove.solving.processes import IN_THIS_PROCESS
from ionian.proofs import shipped_proof


@pytest.mark.slow
@pytest.mark.usefixtures("brief_cross_check")
def test_a_repeated_obligation_is_part_of_the_total():
    totals = []
    proof = prove(
        lambda: shipped_proof("one-page-raft"),
        selection=Selection(("logs_follow_leaders",)),
        searches_first=True,
        jobs=IN_THIS_PROCESS,
        progress=lambda _, total: totals.append(total),
    )
    assert totals[-1] == len(totals) > len(proof.outcomes)
    assert all(done <= total for done, total in enumerate(totals, 1))
