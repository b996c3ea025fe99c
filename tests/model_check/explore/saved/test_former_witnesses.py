"""A search that was saved with the former body of a witness resumes, and gives it no credit.

0.10.0 has saved the stored searches. Never write them again.
"""

import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from ionian import assert_holds, check
from ionian.folders import FOLDERS
from ionian.model_check.explore.common.contract import Save
from ionian.model_check.explore.saved.former_specs import former_functions, former_spec
from ionian.model_check.explore.saved.former_witnesses import CORRECTIONS
from ionian.model_check.explore.saved.spec_digest import original_ir, spec_digest, without_added
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.spec import paxos

pytestmark = pytest.mark.slow

ROOT = Path(__file__).parents[4]
STORED = ROOT / "tests" / "data" / "stored" / "3925216b"
VARIANTS = STORED / "witness_variants.py.txt"
OPTIONS = {"symmetry": True, "deadlock": False, "rule_evidence": False}
DIGESTS_OF_0_10_0 = {
    "any-raft": "5321ca2bbfb04e05406592fe",
    "durable-raft": "09aa05a4a4c0bd9be84055dd",
    "etcd-raft": "de7429e5c8286ba96ce19503",
    "paxos": "3b7bfcffc63f16c6a4b97dfe",
    "flexible-paxos": "887706bd04ad1c930c4f1ca4",
    "multi-paxos": "99a1496d84144cc66d18a696",
}
DIGESTS_OF_0_11_0 = {
    "any-raft": "48aa2fd37d2b48d0e3fc5e3d",
    "durable-raft": "e4b53f1ef8659ab0603f81f3",
    "paxos": "90cb9b5f3d251dad97bf8722",
    "multi-paxos": "ea56a9e0c7cea1c834d83cc5",
    "raft": "793fc38b93e53ce81d726159",
}
OWN_INVARIANT = """
    @invariant
    def is_mine(self) -> bool:
        return self.committed.last == self.commit_terms.last
"""


@pytest.fixture
def variants(load_spec):
    return load_spec(VARIANTS.read_text(encoding="utf-8"))


def resuming(name, folder):
    return Save(shutil.copytree(STORED / name, folder / name), resume=True)


def test_the_former_bodies_give_the_released_digests():
    specs = {name: find_protocol(name) for name in DIGESTS_OF_0_10_0}
    used = {each.__qualname__ for spec in specs.values() for each in former_functions(spec)}
    assert used == CORRECTIONS.keys()
    digests = {name: spec_digest(original_ir(spec)) for name, spec in specs.items()}
    assert digests == DIGESTS_OF_0_10_0


def test_the_present_bodies_give_the_digests_of_0_11_0():
    digests = {name: spec_digest(without_added(find_protocol(name))) for name in DIGESTS_OF_0_11_0}
    assert digests == DIGESTS_OF_0_11_0


def test_what_only_the_former_body_has_reached_does_not_count(variants, tmp_path):
    save = resuming("search-never-adopts", tmp_path)
    resumed = assert_holds(variants.NeverAdopts, save=save, **OPTIONS)
    fresh = check(variants.NeverAdopts, engine="interpreter", **OPTIONS)
    assert resumed.distinct_states == fresh.distinct_states
    expected = {"a_value_is_chosen": 6, "a_vote_is_adopted": None, "own_adoption": None}
    assert resumed.witnesses == fresh.witnesses == expected
    (caveat,) = (each for each in resumed.caveats if "own_adoption" in each.names)
    assert caveat.names == ("a_vote_is_adopted", "own_adoption")
    assert caveat.fix == "start a new search"


def test_an_override_counts_but_an_invariant_that_calls_a_witness_does_not(variants, tmp_path):
    found = check(variants.Overrides, save=resuming("search-overrides", tmp_path), **OPTIONS)
    assert found.witnesses["a_follower_learns_of_the_commit"] == 9
    assert found.verdict == "inconclusive"
    assert found.unsaved == ("an_election_is_recorded", "commits_come_first")


def test_a_new_search_resumes_with_the_present_body(tmp_path):
    protocol = paxos.Paxos(paxos.Paxos.default_scope.replace(acceptor=1))
    check(protocol, save=Save(tmp_path / "search"), max_depth=2, **OPTIONS)
    found = check(protocol, save=Save(tmp_path / "search", resume=True), **OPTIONS)
    assert (found.witnesses["a_vote_is_adopted"], found.unsaved) == (7, ())


def test_a_body_that_the_user_has_edited_is_not_replaced(load_spec):
    text = Path(paxos.__file__).read_text(encoding="utf-8")
    edited = load_spec(text.replace("if n.ballot < m.ballot", "if n.ballot != m.ballot")).Paxos
    assert former_spec(edited) is edited


def test_a_search_resumes_if_it_refines_a_raft_with_a_users_invariant(tmp_path):
    clone = tmp_path / "clone"
    for name in ("ionian", *FOLDERS):
        shutil.copytree(ROOT / name, clone / name, symlinks=True)
    with (clone / "spec" / "raft.py").open("a", encoding="utf-8") as file:
        file.write(OWN_INVARIANT)
    spec = shutil.copy(VARIANTS, tmp_path / "mine.py")
    folder = resuming("search-refines-raft", tmp_path).folder
    options = ["--no-eager", "--no-deadlock", "--workers", "1", "--resume", str(folder)]
    done = subprocess.run(
        [sys.executable, "-m", "ionian", "check", f"{spec}:RefinesRaft", *options],
        cwd=tmp_path,
        env=os.environ | {"PYTHONPATH": str(clone)},
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stderr
    assert "HOLDS" in done.stdout
