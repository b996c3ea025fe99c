"""Tests are skipped for the system in one place, and never those of Ionian's three uses."""

import re

import pytest

from tests import needs

THREE_USES = {
    "check a small cluster": [
        "spec",
        "model_check/checking",
        "model_check/rule_removal",
        *(f"model_check/explore/search/{s}" for s in ("boxes", "covering", "decision_diagrams")),
        "model_check/explore/search/rounds",
        "model_check/explore/certify",
        "docs/test_tutorials.py",
    ],
    "check a refactor": [
        *(f"conformance/{name}" for name in ("refactor_check", "mutants", "raft/refinement")),
        *(f"conformance/{name}" for name in ("paxos", "multi_paxos", "counterexamples")),
        "docs/test_check_a_refactor.py",
    ],
    "study an invariant": ["proofs", "model_check/prove", "ionian/cli/proofs/test_why_command.py"],
}
DECLARES = re.compile(r"mark\.needs\(|needs\.require\(|import .*\bwith_cluster\b")
ASKS_THE_SYSTEM = re.compile(
    r"skipif\([^@]*?(sys\.platform|os\.name|platform\.system|hasattr\((os|signal|resource)\b)"
    r"[^@]*?reason=|importorskip\(\"(pty|fcntl|resource|pwd|termios)\""
)


def files_in(place):
    return [place] if place.is_file() else sorted(place.rglob("*.py"))


def with_match(pattern, files):
    return [file.name for file in files if pattern.search(file.read_text(encoding="utf-8"))]


@pytest.mark.parametrize("use", THREE_USES)
def test_the_tests_of_a_use_run_on_every_system(use):
    for place in THREE_USES[use]:
        files = files_in(needs.TESTS / place)
        assert files, place
        assert with_match(DECLARES, files) == []
        assert needs.of_path(needs.TESTS / place) == []


def test_no_test_asks_for_the_system_in_order_to_skip():
    others = [file for file in files_in(needs.TESTS) if file.name != "test_needs.py"]
    assert with_match(ASKS_THE_SYSTEM, others) == []
    assert ASKS_THE_SYSTEM.search('@pytest.mark.skipif(sys.platform == "win32", reason="")')


def test_the_needs_of_a_file_are_read_without_importing_it(tmp_path):
    file = tmp_path / "test_it.py"
    file.write_text('import nothing\npytestmark = [slow, pytest.mark.needs("fork", "linux")]\n')
    assert needs.of_path(file) == ["fork", "linux"]
    assert needs.of_path(needs.TESTS / "service" / "etcd" / "test_ports.py") == ["replicas"]


def test_the_reason_names_only_what_is_missing(monkeypatch):
    monkeypatch.setattr(needs, "_is_met", lambda name: name == "linux")
    assert needs.why_skipped(["linux"]) == ""
    assert needs.why_skipped(["linux", "fork", "fork"]) == "needs `os.fork`"
