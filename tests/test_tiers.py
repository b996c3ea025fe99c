"""The tests bear a refactor of a core."""

import subprocess
import sys
from types import SimpleNamespace

import pytest

from tests.conformance.mutants.quoting import requoted
from tests.parts import FIRST_TIER, PARTS, TESTS, part_of
from tests.tiers import (
    LEFT_OUT,
    ROOT,
    is_all_in_later_tiers,
    is_in_second_tier,
    knows_the_inside,
    looks_inside,
    may_depend_on_the_inside,
    missing_marker,
)

pytestmark = pytest.mark.inside


def test_tests_that_plant_mistakes_are_not_in_the_first_tier():
    for name in (
        "../proofs/code/test_injected_bugs",
        "refactor_check/test_behaviour",
        "mutants/test_mutants",
    ):
        assert knows_the_inside(ROOT / f"tests/conformance/{name}.py")
    safety = ROOT / "tests/impl/paxos/test_safety.py"
    assert may_depend_on_the_inside(safety, patches=True)
    assert not may_depend_on_the_inside(safety, patches=False)
    assert not knows_the_inside(ROOT / "tests/impl/raft/test_elections.py")


def test_nor_are_those_that_use_a_name_which_no_release_has_promised(tmp_path):
    for name, is_inner in [("Raft", False), ("election", True), ("(\n  Role,\n  LIMIT\n)", True)]:
        file = tmp_path / f"test_{len(name)}.py"
        file.write_text(f"from ionian.impl.raft import {name}\n")
        assert knows_the_inside(file) == is_inner
    replication = ROOT / "tests/impl/raft/test_replication.py"
    assert not knows_the_inside(replication)
    assert looks_inside(replication, lambda node: node.progress[2].flow)
    assert not looks_inside(replication, lambda node: node.log.last_index)


def test_such_a_test_must_have_the_marker_inside():
    def advice(file, *markers):
        item = SimpleNamespace(path=ROOT / "tests" / file, fixturenames=["monkeypatch"])
        item.function, item.get_closest_marker = advice, lambda name: name in markers
        return missing_marker(item).partition("; ")[2]

    whole, patching = "conformance/mutants/test_mutants.py", "impl/paxos/test_safety.py"
    assert advice(whole, "slow") == "add `pytestmark = pytest.mark.inside`"
    assert advice(patching) == "add `@pytest.mark.inside`"
    assert advice(whole, "inside") == advice(patching, "inside") == advice("test_needs.py") == ""


def test_the_first_tier_imports_no_file_that_a_refactor_may_break():
    files = filter(knows_the_inside, ROOT.glob("tests/**/test_*.py"))
    assert [file for file in files if not is_all_in_later_tiers(file)] == []


def test_each_path_of_the_first_tier_may_have_quick_tests():
    for path in FIRST_TIER:
        assert (TESTS / path).exists()
        assert not is_all_in_later_tiers(TESTS / path)


def test_what_the_first_tier_leaves_out_is_in_the_second_unless_it_is_long():
    def is_in_second(file, *names):
        markers = [SimpleNamespace(name=name) for name in names]
        return is_in_second_tier(SimpleNamespace(path=TESTS / file, iter_markers=lambda: markers))

    assert is_in_second("service/replica/test_clients.py")
    assert not is_in_second("service/replica/test_clients.py", "long")
    assert is_in_second("test_reference.py", "slow")
    assert not is_in_second("test_reference.py")


@pytest.mark.parametrize(("words", "count"), [([], 1), (["tests/impl/host"], 0)])
def test_only_a_plain_run_says_what_it_has_left_out(words, count):
    options = ["-n0", "--collect-only", "-o", "testpaths=tests/impl/host"]
    command = [sys.executable, "-m", "pytest", *options, *words]
    printed = subprocess.check_output(command, cwd=ROOT, text=True)
    assert printed.splitlines().count(LEFT_OUT) == count


def test_the_longest_path_decides_the_part():
    assert all((TESTS / path).exists() for paths in PARTS.values() for path in paths)
    folders = ["spec", "language", "service/replica/disk", "a_new_folder"]
    parts = [part_of(TESTS / folder / "test_it.py") for folder in folders]
    assert parts == ["reference", "engines", "runtime", "interfaces"]


def test_a_quotation_follows_new_names_and_comments():
    source = "a = b and c\nok = timely and may_vote  # why\nsend(ok)\n"
    old, new = requoted(source, "ok = timely and free\nsend(ok)", "send(free or m.free)")
    assert source.replace(old, new) == "a = b and c\nsend(may_vote or m.free)\n"


def test_a_quotation_that_fits_two_places_or_none_is_not_guessed():
    assert requoted("f(a)\nf(b)\n", "f(x)", "x") == ("f(x)", "x")
    assert requoted("g(a)\n", "f(x)", "x") == ("f(x)", "x")
