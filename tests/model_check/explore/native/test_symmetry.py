"""Symmetry: two states have one fingerprint exactly if a permutation takes one to the other."""

import re
import sys
from pathlib import Path

import pytest

sys.path.insert(0, str(Path(__file__).parent))
from differential import uncompiled

from ionian.model_check.explore.common.contract import Options
from ionian.spec.language import IonianError, Scope
from ionian.spec.paxos import Paxos
from ionian.spec.raft import Raft
from tests import search_modes
from tests.seeds import shifted


@pytest.mark.slow
def test_orbits():
    """Against brute force: random states of random protocols with all their images."""
    uncompiled("symmetry", 0, 60)


def test_functions_of_the_generated_program_have_names_of_their_own():
    """Two types' functions under one name would hide each other, unnoticed by the compiler."""
    for protocol in (
        Raft(Scope(node=3, term=2, index=2, value=2)),
        Paxos(Scope(acceptor=3, ballot=3, value=3)),
    ):
        names = re.findall(
            r"^def (\w+)", search_modes.source(protocol, symmetry=True), re.MULTILINE
        )
        assert len(names) == len(set(names))


@pytest.mark.long
def test_orbits_long():
    uncompiled("symmetry", shifted(1000), 1000)


def test_refused_where_quorums_tell_members_apart():
    weighted = {"acceptor": lambda size: [frozenset({0})]}
    with pytest.raises(IonianError, match="of Acceptor is not symmetric"):
        search_modes.explore(
            Paxos(Scope(acceptor=3, ballot=2, value=2), quorums=weighted), Options(symmetry=True)
        )


def test_refused_where_permutations_are_too_many():
    with pytest.raises(IonianError, match="permutations of .* are too many"):
        search_modes.explore(Paxos(Scope(acceptor=9, ballot=1, value=1)), Options(symmetry=True))
