"""If the rounds do not apply to a user's spec, the user learns why, and what to write instead."""

import shlex

import pytest

from ionian import Scope, check
from ionian.cli.main import run
from ionian.model_check.explore.certify.checker.rounds import conditions
from ionian.model_check.explore.certify.checker.rounds.fixes import Fix
from ionian.model_check.explore.certify.checker.rounds.graph import UndefinedInBox
from ionian.model_check.explore.choose import rounds
from ionian.model_check.explore.common.contract import Stopped
from ionian.model_check.explore.search.boxes import search as box_search
from ionian.model_check.explore.search.rounds import applicability, fallback, search
from ionian.spec.paxos import Paxos
from tests.model_check.explore.search.rounds.elections import (
    NO_LEADER_FAR_BEHIND,
    by_rounds,
    election,
)

pytestmark = pytest.mark.slow

THREE_NODES = "len({n for n in Node if self.leads[n]}) <= 3"
WITH_LIST = "    thorough_scopes = (ThoroughScope(Scope(node=2, round=1)),)\n    round: Map"


@pytest.fixture
def warnings(monkeypatch):
    """The warnings, each with whether plain boxes had begun by then."""
    said, begun, run = [], [], box_search.BoxSearch.run

    def noted(search):
        begun.append(True)
        return run(search)

    monkeypatch.setattr(box_search.BoxSearch, "run", noted)
    monkeypatch.setattr(fallback, "announce", lambda text: said.append((text, bool(begun))))
    return said


def test_a_condition_of_z3_is_announced_before_plain_boxes_begin(load_spec, warnings):
    assert by_rounds(load_spec(election(nodes=2, wins=3, records=1)).Election()).certified
    ((text, is_late),) = warnings
    assert "`win` may depend on shared variables. Instead, keep what an action needs" in text
    assert not is_late


def test_so_is_a_step_that_depends_on_a_forgotten_round(load_spec, warnings):
    learns = "require(self.round[n] == 0); self.enter(n, m.round)"
    assert by_rounds(load_spec(election(nodes=2, learns=learns)).Election()).certified
    ((text, _),) = warnings
    assert "earlier round has forgotten. Instead, let a node that enters a round" in text


def test_so_is_a_reason_without_a_known_edit(load_spec, warnings, monkeypatch):
    monkeypatch.setattr(conditions, "SECONDS_PER_QUERY", -1)
    result = by_rounds(load_spec(election(nodes=2, rounds=1)).Election())
    ((text, is_late),) = warnings
    assert "Z3 has not decided" in text
    assert (result.rounds_fix, is_late) == ("check a smaller scope", False)


def test_so_is_a_condition_on_the_form_if_the_scope_is_known_to_be_large(load_spec, warnings):
    text = election(THREE_NODES).replace("    round: Map", WITH_LIST)
    protocol = load_spec(text).Election(Scope(node=3, round=1, place=2))
    assert by_rounds(protocol, rule_evidence=False).certified
    ((text, is_late),) = warnings
    assert "`safe` relates more than two nodes. Instead, check that property" in text
    assert not is_late


@pytest.mark.parametrize(("few_boxes", "is_warned"), [(20_000, False), (1, True)])
def test_otherwise_only_once_the_boxes_are_many(
    few_boxes, is_warned, load_spec, warnings, monkeypatch
):
    monkeypatch.setattr(rounds, "_FEW_BOXES", few_boxes)
    assert by_rounds(load_spec(election(THREE_NODES, rounds=1)).Election()).certified
    assert bool(warnings) == is_warned


@pytest.mark.parametrize(
    ("text", "reason"),
    [
        (election(THREE_NODES), "`safe` relates more than two nodes"),
        (election(nodes=2, restarts=4), "`restart` may lower `round`"),
        (
            election("all(self.note[n] == 0 or self.last > 0 for n in Node)", records=1)
            .replace("class Tell:\n    round: Round", "class Tell:\n    round: bool")
            .replace("Tell(self.round[n])", "Tell(True)")
            .replace("require(m.round >= self.round[n]); self.enter(n, m.round)", "pass")
            .replace("self.note[n] = m.round", "self.note[n] = self.round[n]"),
            "the messages of `tells` have no field for `round`",
        ),
    ],
    ids=["form", "Z3", "no rank"],
)
def test_an_inconclusive_verdict_repeats_it(text, reason, load_spec, monkeypatch):
    def stop(_):
        raise Stopped("time limit of 1 s")

    monkeypatch.setattr(box_search, "PROGRESS_SECONDS", -1)
    monkeypatch.setattr(search, "FIRST_ATTEMPTS", 5)
    result = by_rounds(
        load_spec(text).Election(), progress=lambda now: now.rank is None and stop(now)
    )
    assert result.verdict == "inconclusive"
    (caveat,) = [each for each in result.caveats if reason in each.what]
    assert caveat.fix.startswith("instead, ")


def test_a_shipped_spec_gets_no_advice(warnings):
    protocol = Paxos(Scope(acceptor=2, ballot=1, value=2))
    result = check(protocol, properties=("agreement",), symmetry=True, boxes=True, rounds=True)
    assert result.no_rounds
    assert (result.rounds_fix, warnings) == ("", [])


OTHER = "\n    @invariant\n    def other(self) -> bool:\n        return len(self.wins) < 9\n"


@pytest.mark.usefixtures("brief_cross_check_of_rounds")
@pytest.mark.parametrize(
    ("text", "first_advice"),
    [
        (election(rounds=1, grants=2), "check a smaller scope first"),
        (election(NO_LEADER_FAR_BEHIND, rounds=3, records=1), "check that property in a smaller"),
    ],
    ids=["alarm", "condition"],
)
def test_naming_the_other_properties_leads_to_rounds(text, first_advice, load_spec, monkeypatch):
    monkeypatch.setattr(search, "FIRST_ATTEMPTS", 0)
    protocol = load_spec(text + OTHER).Election()
    advice = by_rounds(protocol).rounds_fix
    assert advice.startswith(first_advice)
    assert advice.endswith("name the other properties with --property")
    result = by_rounds(protocol, properties=("other",))
    assert (result.verdict, result.rounds, result.certified) == ("holds", True, True)


def test_a_violation_is_found_after_an_unrequested_one(load_spec):
    early = OTHER.replace("< 9", "< 1")
    result = by_rounds(
        load_spec(election(rounds=1, grants=2) + early).Election(), properties=("safe",)
    )
    assert (result.verdict, result.property, result.rounds) == ("violated", "safe", True)


def test_a_loss_without_a_known_edit_names_commands_that_finish(load_spec, warnings, monkeypatch):
    monkeypatch.setattr(applicability, "is_costly", lambda _: True)
    text = election().replace("    round: Map", WITH_LIST)
    by_rounds(load_spec(text).Election(Scope(node=3, round=1, place=2)), rule_evidence=False)
    ((warning, is_late),) = warnings
    reason, *commands = warning.splitlines()
    assert reason.endswith("a single state is too large. Instead, check a smaller scope.")
    assert not is_late
    smaller, sampled = (shlex.split(line.partition(": ionian ")[2]) for line in commands)
    assert (smaller[0], sampled[0]) == ("check", "simulate")
    assert (run(smaller), run(sampled), len(warnings)) == (0, 0, 1)


def test_no_guard_is_advised_for_an_unedited_line(load_spec):
    own = load_spec(election()).Election()

    def advice(spec):
        return fallback.fix_for(UndefinedInBox("undefined", spec.ir.place, Fix.GUARD), own)

    assert advice(Paxos).startswith("check a smaller scope; that line is unedited")
    assert advice(own).startswith("add a guard")
