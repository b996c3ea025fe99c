"""`ionian check SPEC` without sizes also explores the spec's further small scopes."""

import json
import re
from dataclasses import replace
from pathlib import Path

import pytest

from ionian import check
from ionian.checks import scope_search as command
from ionian.cli.main import run
from ionian.model_check.explore.common.effort import EFFORT_SPENT
from ionian.model_check.explore.common.scope_lists import NOT_SHOWN, ScopeList
from ionian.spec import raft
from ionian.spec.language import Scope
from tests.model_check.checking.test_thorough import ROOM

pytestmark = pytest.mark.filterwarnings("ignore:overflow")

SPEC = ROOM.replace('("three at most",))', '("three at most",), by_default=True, seconds=14)')
SPEC += "\n    @may_end\n    def ends(self) -> bool:\n        return True\n"
GUARD = '        require(len(self.inside) < 3, rule="three at most")\n'
CROWDED = SPEC.replace("len(self.inside) < 3", "len(self.inside) < 4")


@pytest.fixture
def ionian_check(tmp_path, capsys, monkeypatch):
    """Check a spec, and return the status, the report on one line, and the JSON."""
    monkeypatch.setenv("IONIAN_PROGRAM", "python")

    def checked(text, *options, name="Room"):
        (file := tmp_path / "room.py").write_text(text)
        result = tmp_path / "result.json"
        status = run(["check", f"{file}:{name}", "--json", str(result), *options])
        printed = capsys.readouterr()
        found = json.loads(result.read_text()) if result.exists() else None
        return status, " ".join((printed.out + printed.err).split()), found

    return checked


def test_one_verdict_names_the_scopes_and_the_rules(ionian_check):
    status, report, found = ionian_check(SPEC)
    assert (status, report.count("HOLDS")) == (0, 1)
    assert "of 2 scopes together, these scopes test all 2 rules" in report
    assert (report.count("--nodes 2"), report.count("--nodes 4")) == (1, 1)
    assert "scope: " not in report
    assert NOT_SHOWN not in report
    cost = "about 20 s on two cores, if the spec's list is still right"
    assert f"--thorough (3 scopes; {cost}) next: ionian prove " in report
    assert [each["scope"] for each in found["further_scopes"]] == [{"node": 4}]
    assert found["untested_in_all_scopes"] == []


def test_the_time_of_an_inherited_list_is_that_of_its_author(ionian_check):
    report = ionian_check(f"{SPEC}\nclass Variant(Room): pass\n", name="Variant")[1]
    assert "(3 scopes; about 20 s on two cores for Room itself) next: " in report


def test_the_existing_keys_describe_the_default_scope(ionian_check):
    bare, sized = (ionian_check(SPEC, *options)[2] for options in ([], ["--nodes", "2"]))
    varying = {"seconds", "compile_seconds", "memory", "audited_states", "caveats"}
    varying |= {"further_scopes", "untested_in_all_scopes"}  # these are about all scopes
    assert all(bare[key] == value for key, value in sized.items() if key not in varying)


@pytest.mark.parametrize("text", [CROWDED, SPEC.replace(GUARD, "")], ids=["weakened", "deleted"])
def test_a_violation_in_a_further_scope_is_the_result(text, ionian_check, tmp_path):
    status, report, found = ionian_check(text, "--itf", str(tmp_path / "run.json"))
    assert (status, found["verdict"], found["scope"]) == (1, "violated", {"node": 4})
    assert "VIOLATED orderly after 8 steps" in report
    assert run(["replay", str(tmp_path / "run.json")]) == 0
    status, report, found = ionian_check(text, "--from", str(tmp_path / "run.json"), "--at", "7")
    assert (status, found["scope"]) == (1, {"node": 4})
    assert "VIOLATED orderly after 1 step" in report


@pytest.mark.slow
@pytest.mark.parametrize(
    ("options", "status"),
    [
        *((each, 1) for each in ("--workers 1", "--stats", "--full", "--no-broken-lemmas")),
        *((each, 1) for each in ("--show True", "--symmetry", "--property orderly", "--no-walks")),
        *((each, 1) for each in ("--max-time 60", "--engine native", "--no-deadlock")),
        *((each, 1) for each in ("--max-memory 8GB", "--certify", "--max-depth 9", "--no-proof")),
        ("--nodes 2", 0),
    ],
)
def test_only_a_size_turns_them_off(options, status, ionian_check):
    assert ionian_check(CROWDED, *options.split())[0] == status


def test_an_option_of_one_search_says_that_it_leaves_them_out(ionian_check, tmp_path):
    status, report, _ = ionian_check(CROWDED, "--save", str(tmp_path / "saved"))
    assert status == 0
    assert "with --save, a check has one scope: no further scopes" in report


def test_the_json_has_the_caveats_of_the_report(ionian_check):
    witness = "\n    @witness\n    def full(self) -> bool:\n        return len(self.inside) == 3\n"
    status, report, found = ionian_check(SPEC + witness, "--strict")
    assert (status, found["witnesses"]["full"]) == (0, None)
    assert all(caveat["what"] in report for caveat in found["caveats"])


def test_the_function_checks_one_scope(load_spec):
    assert check(load_spec(CROWDED).Room, engine="interpreter")


@pytest.mark.parametrize(
    ("member", "status"),
    [
        ("pass", 1),
        ("thorough_scopes = (ThoroughScope(Scope(node=3)),)", 1),
        ("default_scope = Scope(node=2)", 1),
        ("default_scope = Scope(node=2); thorough_scopes = (ThoroughScope(Scope(node=3)),)", 1),
        ("default_scope = Scope(node=2); thorough_scopes = (ThoroughScope(Scope(node=4)),)", 0),
    ],
)
def test_a_variant_inherits_them_unless_it_lists_them_again(member, status, ionian_check):
    text = f"{CROWDED}\nclass Variant(Room):\n    {member}\n"
    assert ionian_check(text, "--strict", name="Variant")[0] == status


@pytest.mark.parametrize("reason", [EFFORT_SPENT, "memory limit of 1 GB", "interrupted"])
def test_an_unfinished_scope_leaves_no_verdict(reason, ionian_check, monkeypatch):
    limits = []

    def stopping(protocol, *, max_time, **options):
        limits.append(max_time)
        result = check(protocol, **options)
        return replace(result, stopped=reason) if limits[1:] else result

    monkeypatch.setattr(command, "check", stopping)
    found_status, report, found = ionian_check(SPEC, "--workers", "1")
    assert (found_status, limits) == (3, [None, None])
    assert found["verdict"] == "inconclusive"
    assert "test all" not in report
    assert re.search(r"--nodes 4: [^:]*; not finished", report)
    if reason == EFFORT_SPENT:
        assert f"not covered: --nodes 4 ({EFFORT_SPENT})" in report
        assert (
            'no evidence that the check exercises the rule "three at most" (try --nodes 4)'
            in report
        )


def test_a_rule_without_a_scope_is_not_called_tested(ionian_check):
    text = SPEC.replace(GUARD, f'{GUARD}        require(True, rule="new")\n')
    status, report, found = ionian_check(text)
    assert (status, found["untested_in_all_scopes"]) == (0, ["new"])
    assert 'no evidence that the check exercises the rule "new"' in report
    assert "test all" not in report


def test_a_further_scope_that_misses_its_rule_keeps_what_it_never_reached(ionian_check):
    text = SPEC.replace(GUARD, f"{GUARD}        require(len(Set({{p for p in Node}})) < 4)\n")
    status, report, found = ionian_check(text)
    assert (status, found["untested_in_all_scopes"]) == (0, ["three-at-most"])
    assert "test all" not in report
    assert "--nodes 4 reaches less than a smaller scope; never reached: enter" in report
    assert report.count("enter") == 1


def test_what_a_larger_scope_has_reached_is_not_held_against_a_rule(ionian_check):
    text = SPEC.replace(GUARD, "        require(n in self.knocked)\n" + GUARD)
    text = text.replace("Scope(node=1)", "Scope(node=2)")
    witness = "\n    @witness\n    def full(self) -> bool:\n        return len(self.inside) == 3\n"
    report = ionian_check(text + witness)[1]
    assert 'no evidence that the check exercises the rule "knock first"' in report
    assert "never reached" not in report


def test_an_error_in_a_further_scope_names_that_scope(ionian_check):
    status, report, _ = ionian_check(
        SPEC.replace(GUARD, f"        assert len(self.inside) < 3\n{GUARD}")
    )
    assert status == 2
    assert "--nodes 4" in report


def test_the_default_check_of_raft_tests_every_rule():
    scopes = ScopeList.of(raft.Raft)
    further, *_ = scopes.further_scopes(raft.Raft.default_scope)
    assert further == Scope(node=3, term=4, index=1, value=1)
    assert not set(scopes.untested(raft.Raft.default_scope)) & set(scopes.untested(further))
    assert not scopes.rules_without_scope


@pytest.mark.slow
def test_the_bug_of_figure_8_is_found(tmp_path, capsys):
    guard = r'        require\(\n.*\n.*rule="commit only entries of the current term",\n.*\n'
    text, count = re.subn(guard, "", Path(raft.__file__).read_text(encoding="utf-8"))
    (file := tmp_path / "raft.py").write_text(text, encoding="utf-8")
    assert (count, run(["check", f"{file}:Raft", "--no-broken-lemmas", "--no-proof"])) == (1, 1)
    assert "VIOLATED  leader_completeness" in capsys.readouterr().out
