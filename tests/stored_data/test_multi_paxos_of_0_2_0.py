"""What 195e72b9 made of Multi-Paxos knows no leases. The expected values are that release's."""

import re
import shutil
from urllib.parse import parse_qsl

import pytest

from ionian import SpecError, check
from ionian.cli.main import run
from ionian.explorer.address import read_address
from ionian.explorer.behaviours import Behaviours
from ionian.model_check.explore.saved.spec_digest import original_ir, spec_digest
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.spec.paxos_family.multi_paxos import MultiPaxos
from tests.stored_data.stored_files import STORED

FILES = STORED / "195e72b9"
SUBCLASSES = FILES / "multi_paxos_subclasses.py.txt"
OF_LEASES = "leases|vote_for_lease|has_had_lease|one_lease_holder|true_time|announcements"


@pytest.fixture(scope="module")
def own(tmp_path_factory):
    """That release's subclasses, after the renaming that the errors ask for."""
    copy = tmp_path_factory.mktemp("specs") / "own_multi_paxos.py"
    text = re.sub(rf"\b({OF_LEASES})\b", r"own_\1", SUBCLASSES.read_text(encoding="utf-8"))
    copy.write_text(text, encoding="utf-8")
    return copy


def test_a_subclass_with_a_name_of_the_leases_is_told_to_rename_it(tmp_path):
    copy = shutil.copy(SUBCLASSES, tmp_path / "clashing_multi_paxos.py")
    with pytest.raises(SpecError, match=r"has `has_had_lease`, `leases`, .*; rename yours"):
        find_protocol(f"{copy}:OwnLeases")


def test_a_counterexample_replays(capsys):
    run(["replay", str(FILES / "multi-paxos.itf.json")])
    assert "VALID  6 steps" in capsys.readouterr().out


@pytest.mark.slow
def test_a_saved_search_resumes(tmp_path, capsys):
    folder = shutil.copytree(FILES / "search-multi-paxos", tmp_path / "search")
    options = ["--acceptors", "2", "--values", "1", "--workers", "1", "--resume", str(folder)]
    assert run(["check", "multi-paxos", *options]) == 0
    assert "841 states" in capsys.readouterr().out


def test_a_link_of_the_explorer_shows_the_same_run():
    link = "acceptor=3&ballot=2&slot=2&value=2&path=a1b0b1c12d1"
    address = read_address(MultiPaxos(), dict(parse_qsl(link)), [])
    last, _ = Behaviours(MultiPaxos()).trace(address).steps[-1]
    assert str(last) == "phase_2b(a=a2, m=Accept(ballot=1, slot=s1, value=v1))"
    assert address.query() == link


@pytest.mark.parametrize(
    ("name", "states"), [("Timed", 162), ("OwnStart", 18), ("OwnLeases", 243), ("Grandchild", 324)]
)
def test_a_subclass_has_the_same_states(own, name, states):
    assert check(find_protocol(f"{own}:{name}")(), engine="interpreter").distinct_states == states


def test_a_mapping_needs_no_lease_variables(own, capsys):
    assert run(["refine", f"{own}:Mapped", "multi-paxos", "--engine", "interpreter"]) == 0
    assert "81 states, 324 steps" in capsys.readouterr().out


@pytest.mark.slow
@pytest.mark.parametrize("name", ["Mapped", "OwnLeasesProof"])
@pytest.mark.usefixtures("brief_cross_check")
def test_a_proof_needs_no_time_in_its_order(own, name):
    assert run(["prove", f"{own}:{name}", "--workers", "1"]) == 0


def test_a_subclass_has_the_digest_that_its_saved_searches_name(own):
    protocol = find_protocol(f"{own}:OwnRules")()
    assert spec_digest(original_ir(protocol)) == "adf0cc5abf1595c5e608d93f"
