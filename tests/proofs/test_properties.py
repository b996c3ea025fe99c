"""The records of the properties agree with the hints and the runs, and `ionian why` prints them."""

import json
from dataclasses import replace
from functools import cache

import networkx as nx
import pytest
import z3

from ionian.cli import main
from ionian.generate.lemma_pages import supports
from ionian.language import ir
from ionian.language.values import rule_id
from ionian.model_check.bounded.circuit import Solver
from ionian.model_check.explain_proofs.stored_runs import run_of, take
from ionian.model_check.prove.lemma_dependencies.graph import proof_graph
from ionian.model_check.shared.verdicts.verdict import violation
from ionian.proofs import shipped_proof
from ionian.proofs.paxos.properties import arguments as paxos
from ionian.proofs.raft.properties import arguments as raft
from ionian.proofs.raft.properties import counterexamples
from ionian.shipped_proofs.properties import BY_SPEC, names_of
from ionian.shipped_proofs.property_cards import property_cards
from ionian.shipped_proofs.rules import runs
from ionian.shipped_proofs.rules.card import card, rule_names
from ionian.spec.paxos import Paxos
from ionian.spec.raft import Raft
from ionian.spec.rules import rules_of
from tests.ionian.shipped_proofs.test_rule_cards import needs_of, printed
from tests.proofs.test_why import OWN, says

pytestmark = pytest.mark.inside

SPECS = {"raft": Raft, "paxos": Paxos}
each_record = pytest.mark.parametrize(
    ("spec", "record"), [pytest.param(s, r, id=r.name) for s in BY_SPEC for r in BY_SPEC[s]]
)


@cache
def cards_of(spec):
    return property_cards(SPECS[spec])


@cache
def graph_of(spec):
    return proof_graph(shipped_proof(spec), supports(shipped_proof(spec)))


@pytest.fixture
def no_solver(monkeypatch):
    for solver in (z3.Solver, Solver):
        monkeypatch.setattr(solver, "__init__", lambda *_, **__: pytest.fail("a solver runs"))


NOT_IN_THE_PROOF = {
    # The guard of `handle_append_entries` stands in for these.
    "leader_append_only": {
        "election_safety",
        "leader_was_elected",
        "append_entries_come_from_leaders",
    },
    # P2c, which Z3 derives from the promises at each proposal.
    "agreement": {"proposals_rest_on_a_quorum"},
}
"""The lemmas that an argument needs, although Z3's proof of its property does not."""


@each_record
def test_an_argument_names_lemmas_of_its_property_and_rules_that_they_rest_on(spec, record):
    needs, below = needs_of(spec), nx.descendants(graph_of(spec), record.name)
    for claim in record.argument:
        lemmas = {*claim.lemmas, *claim.helped_by}
        assert lemmas <= {record.name, *below, *NOT_IN_THE_PROOF.get(record.name, ())}
        assert claim.lemmas or not below
        breaking = {step.question.rule for name in lemmas for step in needs.without_rules(name)}
        for rule in claim.rules:
            if rules_of(needs.protocol)[rule].is_assumption:
                assert rule in runs.breaking(needs.protocol, claim.lemmas[0])
            else:
                assert rule_id(rule) in breaking, lemmas
    for other in record.builds_on:
        assert set(cards_of(spec)[other].record.argument[-1].lemmas) <= below


@pytest.mark.parametrize("spec", SPECS)
def test_each_rule_is_in_the_argument_of_the_property_that_its_run_breaks(spec):
    stored = runs.stored_for(SPECS[spec])
    assert {run.rule for run in stored} == set(rule_names(SPECS[spec]))
    for run in stored:
        assert run.rule in cards_of(spec)[run.violates].record.rules
        assert run.scope.get("node", run.scope.get("acceptor")) == 3


@each_record
def test_each_scenario_breaks_this_very_property_and_only_by_its_bug(spec, record):
    found = list(cards_of(spec)[record.name].runs())
    assert [run.scenario for run in found] == list(record.scenarios)
    for run in found:
        scenario, plain = run.scenario, run_of(SPECS[spec], run.scenario)
        assert len(run.columns) == 3 + scenario.scope.sizes.get("ballot", 0)
        assert violation(plain.origin.protocol, record.name, plain) is not None
        whole = SPECS[spec](scenario.scope)
        assert violation(whole, record.name, take(whole, scenario.steps)) is None
        if not scenario.mutant:
            first = next(
                phase_end.turns_false for phase_end in run.phase_ends if phase_end.turns_false
            )
            assert [int(first.removeprefix("claim ")[0])] == record.claims_with(scenario.without)


def test_the_arguments_without_lemmas_name_all_actions_that_matter():
    def writers(spec, variable):
        return [action.name for action in spec.ir.actions if variable in ir.written(action)]

    assert writers(Raft, "log") == ["client_request", "handle_append_entries"]
    assert writers(Paxos, "accepteds") == ["phase_2b"]


def test_a_scenario_that_no_longer_breaks_its_property_is_not_shown():
    shown, scenario = cards_of("paxos")["agreement"], paxos.IGNORED_REPORT
    assert shown.run(replace(scenario, phases=scenario.phases[:-1])) is None
    assert shown.run(replace(scenario, without="keep the promise")) is None
    assert cards_of("paxos")["validity"].run(scenario) is None


def test_figure_8_commits_before_the_election_and_loses_the_entry():
    scenario = counterexamples.FIGURE_8
    run = cards_of("raft")["leader_completeness"].run(scenario)
    assert [s.turns_false for s in run.phase_ends] == [
        "",
        "",
        "",
        "claim 1",
        "",
        "claim 5, the property",
        "",
    ]
    assert run.phase_ends[3].cells == ("L3 [1] c1", "F2 [2]", "F3 [1]")
    assert run.phase_ends[-1].cells == ("F4 [2]", "L4 [2]", "F4 [2]")
    assert [entry.term for entry in run.broken_lemmas.run.states[-1].committed.entries] == [1]
    with_the_rule = take(Raft(scenario.scope), scenario.steps)
    assert scenario.steps[len(with_the_rule.steps)] == "advance_commit(n=n1, i=1)"
    assert len(card(needs_of("raft"), scenario.without).run.steps) == len(scenario.steps)


@pytest.mark.slow
@each_record
def test_the_marks_lead_to_the_code(spec, record):
    for rule in record.rules or [record.in_code.near]:
        assert cards_of(spec)[record.name].places_of(rule).code


@each_record
@pytest.mark.usefixtures("no_solver")
def test_why_prints_the_record(spec, record, capsys, monkeypatch):
    monkeypatch.setattr(
        "ionian.shipped_proofs.property_cards.code_of", lambda *_: []
    )  # bears any refactor
    text = printed(capsys, monkeypatch, spec, record.title)
    assert text.startswith(f"{record.title} ({record.paper}; spec/{spec}.py:")
    assert max(map(len, text.splitlines())) <= 80
    assert all(f'"{rule}"' in text for rule in record.rules)
    assert all(lemma in text for claim in record.argument for lemma in claim.lemmas)
    assert "the property\n" in text


def test_the_json_of_a_property_has_the_record_beside_the_lists(capsys, tmp_path):
    says(capsys, "paxos", "agreement", "--json", tmp_path / "why.json")
    found = json.loads((tmp_path / "why.json").read_text())
    assert found.keys() >= {"lemma", "doc", "needs", "needed_by", "rules", "example", "open"}
    last = {"step": 12, "lemma": "agreement", "causes": ["proposals_are_safe"]}
    assert found["property"]["runs"][0]["dominoes"][-1] == last


@pytest.mark.usefixtures("no_solver")
def test_a_lemma_gets_a_run_from_the_initial_state_and_the_rules_of_the_runs(capsys):
    text = says(capsys, "raft", "choosable_is_in_later_leaders")
    assert "step n1 n2 n3 what happens 0 F0 [] F0 [] F0 [] initial state" in text
    assert "a state (" not in text
    assert "depends on the rule: candidate's log must be up to date" in text
    assert text.endswith("in the argument for: leader_completeness (claim 4)")


@pytest.mark.usefixtures("no_solver")
def test_a_run_counts_although_it_lacks_the_sort_of_a_switch(capsys):
    text = says(capsys, "multi-paxos", "agreement")
    assert "depends on the rule: keep the promise" in text
    assert text.startswith('Run: without "report the highest vote"')
    assert "a state (" not in text


@pytest.mark.parametrize(
    ("text", "names"),
    [
        ("the Leader Append-Only Property", ["leader_append_only"]),
        ("StateMachineSafety", ["state_machine_safety"]),
        ("one vote per term", ["one_vote_per_term"]),
        ("vote_once_per_term", ["vote once per term"]),
        ("consistency check", ["AppendEntries consistency check"]),
        ("section 5.4.1", ["candidate's log must be up to date"]),
        ("fig. 8", ["Figure 8"]),
        ("Figure 3", [record.name for record in raft.PROPERTIES]),
        ("matchIndex[]", ["match_index"]),
        ("append_entries", ["append_entries"]),
        ("entry", ["Entry"]),
        ("voteGranted", ["VoteReply"]),
    ],
)
def test_a_name_in_any_written_form(text, names):
    assert [meaning.name for meaning in names_of(shipped_proof("raft")).find(text)] == names


@pytest.mark.parametrize(
    ("spec", "synonyms"),
    [("raft", raft.SYNONYMS), ("deployed-raft", raft.DEPLOYED_SYNONYMS), ("paxos", paxos.SYNONYMS)],
)
def test_the_papers_words_lead_to_names_of_the_proof(spec, synonyms):
    names = names_of(shipped_proof(spec))
    for words, meant in synonyms.items():
        assert tuple(meaning.name for meaning in names.find(words)) == meant


@pytest.mark.parametrize(
    ("name", "part"),
    [
        ("choosable", "is not choosable. def choosable("),
        ("choosable", "used by: choosable_stays_in_logs,"),
        ("up_to_date", "rules: candidate's log must be up to date"),
        ("Vote Reply", "used by: vote_replies, handle_request_vote, handle_vote_reply"),
        ("Node", "A node of the cluster."),
        ("acked", "This is a history variable"),
        ("become leader", "rules: leader needs a majority of votes"),
        ("majority", '"commit needs a majority" (rule): A leader commits'),
    ],
)
@pytest.mark.usefixtures("no_solver")
def test_why_explains_other_names(capsys, name, part):
    assert part in says(capsys, "raft", name)


def test_a_proof_without_a_lemma(load_spec):
    from ionian import prove

    lock = load_spec(OWN).Lock
    needed = prove(lock, without="One Owner")
    assert [(o.action, o.lemma) for o in needed.open] == [("take", "mutex")]
    assert needed.to_json()["without_lemmas"] == ["one_owner"]
    assert "ionian why one_owner --spec " in needed.report.splitlines()[-1]
    needless = prove(lock, without="holders_asked")
    assert needless.verdict == "proved"
    assert "removed lemmas: holders_asked" in needless.report


@pytest.mark.parametrize(
    ("words", "message"),
    [
        (
            "prove paxos --without Agreement",
            "not the property `agreement`; to explain it, use `ionian why`",
        ),
        ("why Agree-mnt --spec paxos", "safety property `Agree-mnt`; did you mean `agreement`?"),
        ("prove paxos --without shows_safe", "not the definition `shows_safe`"),
        ("prove paxos --without promises_bnd", "did you mean `promises_bind`?"),
        (
            "prove paxos --without votes_bind --property votes-bind",
            "cannot be both proved and removed",
        ),
    ],
)
def test_a_wrong_name(capsys, words, message):
    assert main.run(words.split()) == 2
    assert message in " ".join(capsys.readouterr().err.split())
