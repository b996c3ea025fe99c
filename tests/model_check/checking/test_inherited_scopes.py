"""A variant keeps its parent's scopes, or its verdict names the rules that stay untested."""

import inspect
from pathlib import Path

import pytest

from ionian import Scope, assert_holds, quorums
from ionian.cli.main import run
from ionian.language import errors
from ionian.model_check.checking import default_check, thorough
from ionian.model_check.explore.common.scope_lists import ScopeList, quick_scopes, small_scope_of
from ionian.model_check.rule_removal.experiments import experiments_for
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.shipped_proofs.inherited import shipped_base
from ionian.spec.paxos import Acceptor, Ballot, Paxos, Value
from tests.model_check.checking.test_default_check import CROWDED, SPEC

UNTESTED = 'no evidence that the check exercises the rule "three at most"'
COUNTED = """
class Count(Ordered): pass

class Variant(Room, variant=True):
    default_scope = Scope(node=2, count=2)
    visits: Count

    def init(self) -> None:
        super().init()
        self.visits = Count(0)
"""
AT_MOST_THREE = COUNTED + "        require(len(Set({n for n in Node})) < 4)\n"
TWO_BALLOTS = """
from ionian.spec.paxos import *

class Variant(Paxos, variant=True):
    default_scope = Scope(acceptor=3, ballot=2, value=2)
"""
ADOPTS_ANY_VOTE = """
    def safe_by_reports(self, b: Ballot, v: Value, q: Quorum[Acceptor]) -> bool:
        return not any(self.reports(m, b, q) for m in self.promises) or any(
            self.reports(m, b, q) and m.highest_vote is not None and m.highest_vote.value == v
            for m in self.promises
        )
"""


class AnyBallots(Paxos, variant=True):
    def chosen_in(self, b: Ballot, v: Value) -> bool:
        voters = {m.acceptor for m in self.accepteds if m.value == v and m.ballot <= b}
        return any(all(a in voters for a in q) for q in quorums(Acceptor))


@pytest.fixture
def ionian_check(load_spec, capsys, monkeypatch):
    monkeypatch.setenv("IONIAN_PROGRAM", "python")

    def checked(text, *options):
        status = run(["check", f"{load_spec(text).__file__}:Variant", *options])
        return status, " ".join("".join(capsys.readouterr()).split())

    return checked


@pytest.mark.parametrize(
    ("text", "options"),
    [(CROWDED, ("--strict",)), (CROWDED, ("--thorough",)), (SPEC, ("--without", "three"))],
    ids=["strict", "thorough", "without"],
)
def test_a_new_sort_does_not_hide_a_bug(text, options, ionian_check):
    status, report = ionian_check(text + COUNTED, *options)
    assert status == 1
    assert "orderly" in report


@pytest.mark.parametrize("options", [(), ("--thorough",)], ids=["plain", "thorough"])
def test_a_scope_that_does_not_fit_leaves_its_rule_untested(options, ionian_check):
    status, report = ionian_check(SPEC + AT_MOST_THREE, *options)
    assert status == 0
    assert UNTESTED in report
    assert "excluded by `init`: --counts 2 --nodes 4" in report


@pytest.mark.parametrize(
    ("text", "nodes"), [(COUNTED, 4), (AT_MOST_THREE, 2)], ids=["fit", "unfit"]
)
def test_break_uses_an_inherited_scope_if_it_fits(text, nodes, load_spec):
    assert experiments_for(load_spec(SPEC + text).Variant)[-1].scope == Scope(node=nodes, count=2)


def test_a_scope_that_does_not_finish_leaves_its_rule_untested(ionian_check, monkeypatch):
    monkeypatch.setattr(default_check, "MAX_SECONDS", 0)
    status, report = ionian_check(SPEC + COUNTED)
    assert status == 3
    assert f"{UNTESTED} (try --nodes 4)" in report


def test_a_new_sort_may_get_its_size_from_the_command(ionian_check):
    text = SPEC + COUNTED.replace("default_scope = Scope(node=2, count=2)", "")
    status, report = ionian_check(text, "--counts", "2")
    assert status == 0
    assert f"{UNTESTED} (try --counts 2 --nodes 4)" in report
    assert "--thorough" not in report


def test_thorough_includes_a_larger_default_scope(load_spec):
    variant = load_spec(SPEC + COUNTED.replace("node=2", "node=5")).Variant
    assert [entry.scope.sizes["node"] for entry in ScopeList.of(variant).entries] == [5, 1, 2, 4]
    assert quick_scopes(variant) == []


@pytest.mark.slow
@pytest.mark.parametrize(
    ("sizes", "bound", "expected"),
    [
        ("node=2, value=2", 1, Scope(node=3, term=4, index=1, value=2)),
        ("node=5", 3, Scope(node=5, term=4, index=2, value=1)),
    ],
)
def test_the_scope_of_figure_8_grows_with_a_variant_but_never_shrinks(
    sizes, bound, expected, load_spec
):
    variant = load_spec(f"""
from ionian import constraint
from ionian.spec.raft import Index, Raft

class Variant(Raft):
    default_scope = Raft.default_scope.replace({sizes})

    @constraint
    def few_commits(self) -> bool:
        return self.committed.last < Index({bound})
""").Variant
    further = ScopeList.of(variant).further_scopes(variant.default_scope)
    assert [scope for scope in further if scope.sizes["term"] == 4] == [expected]


@pytest.mark.slow
@pytest.mark.parametrize("name", ["deployed-raft", "any-raft", "durable-raft"])
def test_the_larger_rafts_leave_four_terms_to_thorough(name):
    spec = find_protocol(name)
    further = ScopeList.of(spec).further_scopes(spec.default_scope)
    assert further == (spec.default_scope.replace(index=2),) * (name != "durable-raft")


def test_a_fallback_replaces_a_scope_that_does_not_finish(ionian_check, monkeypatch):
    text = SPEC.replace("seconds=14", "fallback=Scope(node=3)") + COUNTED
    assert "each named rule is tested" in ionian_check(text, "--thorough")[1]
    monkeypatch.setattr(thorough, "SECONDS_BEFORE_FALLBACK", 0)
    status, report = ionian_check(text, "--thorough")
    assert status == 0
    assert "not covered: Scope(count=2, node=4)" in report
    assert UNTESTED in report
    assert ionian_check(text.replace("<= 3", "<= 2"), "--thorough")[0] == 1


def test_thorough_gives_a_variant_of_paxos_four_ballots():
    assert 4 in [entry.scope.sizes["ballot"] for entry in ScopeList.of(AnyBallots).entries]


@pytest.mark.long
def test_thorough_refutes_a_paxos_that_counts_votes_across_ballots():
    assert run(["check", f"{__file__}:AnyBallots", "--thorough", "--workers", "1"]) == 1


@pytest.mark.slow
def test_an_assertion_without_a_scope_has_the_further_scopes(load_spec, monkeypatch):
    variant = load_spec(TWO_BALLOTS + ADOPTS_ANY_VOTE).Variant
    assert assert_holds(variant, variant.default_scope).warnings == []
    with pytest.raises(AssertionError, match=r"ballot=3.*violated, agreement"):
        assert_holds(variant)
    monkeypatch.setattr(default_check, "MAX_SECONDS", 0.0)
    with pytest.raises(AssertionError, match="2 more did not finish"):
        assert_holds(variant, proof=False)
    _, warning = assert_holds(load_spec(TWO_BALLOTS).Variant).warnings
    assert "ballot=3, value=2) is not covered" in warning


@pytest.mark.slow
@pytest.mark.parametrize("command", ["check", "break"])
def test_a_smaller_default_scope_does_not_hide_a_bug(command, load_spec, capsys):
    file = load_spec(TWO_BALLOTS + ADOPTS_ANY_VOTE).__file__
    assert run([command, f"{file}:Variant", "--workers", "1"]) == 1
    assert "3 ballots" in capsys.readouterr().out


@pytest.mark.parametrize(
    ("listed", "is_kept"),
    [
        ("ThoroughScope(Scope(value=3)),", True),
        ("ThoroughScope(Scope(ballot=3)),", False),
        ("", False),
    ],
)
def test_only_a_list_that_says_so_drops_the_parents_default(listed, is_kept, load_spec):
    variant = load_spec(f"{TWO_BALLOTS}    thorough_scopes = ({listed})\n").Variant
    further = ScopeList.of(variant).further_scopes(variant.default_scope)
    assert further == (Scope(acceptor=4, ballot=2, value=2), *(Paxos.default_scope,) * is_kept)


@pytest.mark.parametrize(("edit", "ballots"), [("", 3), ("# edited\n", 9)])
def test_the_text_of_a_base_decides_which_scope_is_small(edit, ballots, load_spec):
    copy = load_spec(Path(inspect.getfile(Paxos)).read_text(encoding="utf-8") + edit)
    text = TWO_BALLOTS.replace("ionian.spec.paxos", copy.__name__).replace("ballot=2", "ballot=9")
    assert small_scope_of(load_spec(text).Variant).sizes["ballot"] == ballots


def test_no_inherited_scope_is_explored_twice(load_spec):
    variant = load_spec("""
from ionian.spec.paxos_family.multi_paxos import *

class Variant(MultiPaxos, variant=True):
    default_scope = Scope(acceptor=3, ballot=3, slot=1, value=2)
""").Variant
    sizes = [entry.scope.sizes for entry in ScopeList.of(variant).entries]
    assert [(each["acceptor"], each["slot"]) for each in sizes] == [(3, 1), (3, 2), (4, 1)]


def test_a_variant_among_the_shipped_specs_inherits_lemmas(monkeypatch):
    monkeypatch.setattr(errors, "_is_among_the_shipped", lambda _: True)
    assert (shipped_base(AnyBallots), shipped_base(Paxos)) == ("paxos", None)
