"""A chapter of a shipped proof is parsed on request, and is then a class like any other."""

import subprocess
import sys

import pytest

PROGRAM = """
from ionian.model_check.prove.lemma_dependencies.needs import Needs
from ionian.model_check.shared.verdicts.redefined import redefinitions, specs_of
from ionian.proofs.raft.durable.proof import DurableRaftProof as Proof
from ionian.language.introspection.lazy_parsing import is_unread
from ionian.language.protocol import refresh

refresh(Proof)
before = Proof.ir, Proof.theorems, specs_of(Proof), redefinitions(Proof)
assert Needs(Proof).outcomes
chapters = list(filter(is_unread, Proof.__mro__))
assert len(chapters) == 13, chapters
refresh(chapters[0])
assert not is_unread(chapters[0])
assert [chapter.ir.name for chapter in chapters] == [chapter.__name__ for chapter in chapters]
refresh(Proof)
assert (Proof.ir, Proof.theorems, specs_of(Proof), redefinitions(Proof)) == before
assert Proof.ir is before[0]
"""


@pytest.mark.slow
def test_a_proof_means_the_same_whether_or_not_its_chapters_were_read():
    subprocess.run([sys.executable, "-c", PROGRAM], check=True)
