"""PROVED trusts that the claims say enough. Removing one must let wrong code be proved.

Each mutant runs only in the obligation that its row names.
"""

import pytest

from ionian.checks.code_proofs import PROVABLE, subject_of
from ionian.model_check.prove_code.code.loaded_code import Program
from ionian.model_check.prove_code.proving import prover
from ionian.model_check.prove_code.proving.obligations import Settings
from ionian.proofs.code.raft.membership.obligations import SUFFIX
from tests.proofs.code.claim_mutants import MUTANTS, WITHOUT_A_MUTANT
from tests.proofs.code.claims import sentences_of, without
from tests.proofs.code.editing import Edit, edited

pytestmark = pytest.mark.inside


def _sentence_with(part, package):
    (sentence,) = [each for each in sentences_of(package) if part in each]
    return sentence


def _outcome(package, mutant):
    """For any size, it seeks no counterexample."""
    subject = subject_of(package, mutant.nodes, members=mutant.call.endswith(SUFFIX))
    (obligation,) = [each for each in subject.obligations if each.name == mutant.call]
    return prover._attempt(Program(subject.package), subject, obligation, Settings())


@pytest.mark.slow
@pytest.mark.parametrize("package", PROVABLE)
def test_each_claim_has_a_mutant_or_is_listed_without_one(package):
    parts = [*[mutant.claim for mutant in MUTANTS[package]], *WITHOUT_A_MUTANT[package]]
    assert sorted(_sentence_with(part, package) for part in parts) == sorted(sentences_of(package))


OF_RAFT_IN_CI = (
    *("brings the log", "brings the term", "A vote waits", "storage accepts", "from each storage"),
    *("can send the same", "has arrived", "A quorum is", "`reached_by_quorum`"),
)
"""One wrong edit for each thing that safety rests on: the disk, messages, reads and quorums."""


def _case(package, mutant):
    is_in_ci = package == "paxos" or mutant.claim in OF_RAFT_IN_CI
    marks = () if is_in_ci else pytest.mark.long
    return pytest.param(package, mutant, id=f"{package}: {mutant.claim}", marks=marks)


@pytest.mark.slow
@pytest.mark.mutants
@pytest.mark.parametrize(
    ("package", "mutant"), [_case(name, each) for name in PROVABLE for each in MUTANTS[name]]
)
def test_without_its_claim_a_mutant_is_proved(package, mutant):
    new = mutant.new.replace("$", mutant.old)
    with edited(Edit(f"{package}.{mutant.module}", mutant.old, new)):
        with without(_sentence_with(mutant.claim, package)):
            outcome = _outcome(package, mutant)
        assert outcome.is_proved, outcome.doubts or outcome.counterexample.claim
        assert not _outcome(package, mutant).is_proved
