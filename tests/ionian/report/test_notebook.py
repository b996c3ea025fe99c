"""Results in the cell of a notebook, and under `print`."""

import re
from dataclasses import replace
from html import unescape

import pytest

from ionian import (
    Protocol,
    Scope,
    Set,
    Sort,
    action,
    assert_holds,
    check,
    column,
    invariant,
    lemma,
    prove,
    refine,
    require,
    simulate,
)
from ionian.model_check.histories import MODELS, check_history, read_history
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.model_check.traces.validate import check_trace
from ionian.spec.abstract.consensus import Consensus
from ionian.spec.abstract.voting import Voting
from ionian.spec.paxos import Paxos
from ionian.spec.raft import Raft
from tests.docs.pages import DOCS


class Client(Sort):
    """A client of the lock."""


class Lock(Protocol):
    """Each of its strings looks like markup."""

    default_scope = Scope(client=2)
    leaves_out = "<u>crashes</u> \x1b[31m"
    holders: Set[Client]

    def init(self) -> None:
        self.holders = Set()

    @action("{c} <u>takes</u> it [bold]\x1b[2J")
    def acquire(self, c: Client) -> None:
        require(self.holders == Set(), rule="wait")
        self.holders |= {c}

    @action
    def release(self, c: Client) -> None:
        self.holders -= {c}

    @column
    def shown(self, c: Client) -> str:
        """<u>legend</u>"""
        return '"><u>' if c in self.holders else "-"

    @invariant
    def exclusion(self) -> bool:
        """One <u>holder</u> & no more."""
        return all(c == d for c in self.holders for d in self.holders)

    @lemma("<u>topic</u>")
    def holders_are_clients(self) -> bool:
        return all(any(c == d for d in Client) for c in self.holders)


def words(result):
    """What a reader sees in the cell. No text of the user has become markup."""
    html = result._repr_html_()
    assert not re.search("<u>|<script|href|\x1b", html)
    return " ".join(unescape(re.sub(r"<style>[^<]*|<[^>]*>", " ", html)).split())


@pytest.fixture(scope="module")
def violated():
    return check(Lock(without=("wait",)), engine="interpreter")


def test_a_violation_and_its_run_show_their_steps(violated):
    walked = simulate(Lock(without=("wait",)), engine="interpreter")
    for result in (violated, violated.trace, walked):
        assert '<table class="columns">' in result._repr_html_()
        for shown in (words(result), str(result)):
            assert "c2 <u>takes</u> it [bold]\\x1b[2J" in shown
            assert 'with the rule "wait": not possible' in shown
            assert "exclusion" in shown
        assert "\n" not in repr(result)
    assert "One <u>holder</u> & no more." in words(violated)
    assert '<span class="bad strong">VIOLATED</span>' in violated._repr_html_()


@pytest.mark.parametrize("limits", [{}, {"max_depth": 1}])
def test_a_cell_has_every_caveat_of_the_report(limits):
    result = check(Lock(), engine="interpreter", **limits)
    assert words(result).split() == str(result).split()
    assert "<u>crashes</u>" in words(result)


def test_an_endless_run_says_what_repeats(violated):
    assert "then steps 2 to 2 repeat forever" in words(replace(violated.trace, loop=1))


def test_a_run_without_its_protocol_shows_the_variables(violated):
    run = replace(violated.trace, origin=replace(violated.origin, protocol=None))
    assert "2 acquire(c=c2) holders: + c2" in words(run)


def test_a_refinement_names_the_abstract_spec():
    scope = Scope(acceptor=2, ballot=1, value=2)
    assert "a step of Consensus" in words(refine(Voting(scope), Consensus, engine="interpreter"))
    wrong = refine(Paxos(scope, without=("one value per ballot",)), Voting, engine="interpreter")
    assert re.search("what happens .* is not a step of Voting", words(wrong))


@pytest.mark.slow
def test_a_variant_shows_its_first_wrong_step():
    variant = find_protocol(str(DOCS.parent / "examples/variants/careless_paxos.py"))
    assert re.search(
        r"The first lemma breaks in step \d+, ballot 1 proposes", words(check(variant))
    )


def test_a_graph_calls_nothing_proved_that_is_open():
    proved, unproved = words(prove(Lock)), words(prove(Lock, without="wait"))
    assert re.search("PROVED .* what is proved <u>topic</u>", proved)
    assert re.search("NOT PROVED .* open: an obligation is not proved", unproved)
    assert "what is proved" not in unproved


def test_a_graph_has_only_what_was_tried_and_styles_only_its_cell():
    html = prove(Lock, lemmas="holders_are_clients")._repr_html_()
    assert ">holders_are_clients</text>" in html
    assert ">exclusion</text>" not in html
    cell, picture = re.findall("<style>([^<]*)", html)
    selectors = ",".join(re.findall(r"([^{}]+){", cell + picture)).split(",")
    assert {selector.split()[0] for selector in selectors} == {".ionian-cell", "@media"}


@pytest.mark.parametrize("steps", [0, 5])
def test_the_trace_of_an_implementation(steps):
    result = check_trace(
        f"{DOCS.parent}/tests/data/consul/stale-commit.ndjson.gz", most_steps=steps
    )
    for shown in (words(result), str(result)):
        assert "a must not set commit_index to 7" in shown
        assert ("what happens" in shown) == bool(steps)


def test_a_history(tmp_path):
    file, model = tmp_path / "history.ndjson", MODELS["register"]
    file.write_text(
        re.findall(r"```json\n([^`]*)", (DOCS / "how-to/test-another-system.md").read_text())[0]
    )
    result = check_history(read_history(str(file), None, model), model)
    for shown in (words(result), str(result)):
        assert "read() -> 1 (client 4, line 5) does not fit" in shown


def test_an_undecided_history_names_the_argument_that_decides_it(tmp_path):
    file = tmp_path / "history.edn"
    file.write_text(
        "{:process 0, :type :invoke, :f :read}\n{:process 0, :type :ok, :f :read, :value 7}\n"
    )
    model = MODELS["register"]
    history = read_history(str(file), None, model)
    shown = " ".join(str(check_history(history, model)).split())
    assert "if there was data, add existing_data=True; if not, existing_data=False" in shown
    assert check_history(history, model, existing_data=True)


def test_in_a_kernel_a_report_is_still_plain_text(monkeypatch):
    """These are the two things by which rich notices a kernel."""
    shell = type("ZMQInteractiveShell", (), {})
    monkeypatch.setattr("builtins.get_ipython", shell, raising=False)
    monkeypatch.setenv("FORCE_COLOR", "1")
    with pytest.raises(AssertionError, match="\nVIOLATED  exclusion after 2 steps"):
        assert_holds(Lock(without=("wait",)), engine="interpreter")


@pytest.mark.slow
def test_a_cell_shows_the_run_of_raft():
    raft = Raft(Scope(node=3, term=1, index=1, value=1), without=("vote once per term",))
    assert "n2 WINS the election of term 1" in words(check(raft))
