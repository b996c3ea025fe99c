"""Bugs are injected in the search over decision diagrams, and the audit must find each."""

import pytest

from ionian.model_check.explore.common.contract import AuditError, Options
from ionian.model_check.explore.search.decision_diagrams.kernel import cases, commands, steps
from ionian.model_check.explore.search.decision_diagrams.program import DiagramProgram
from ionian.model_check.explore.search.decision_diagrams.search import DiagramSearch
from tests.model_check.explore.search.boxes.random_clusters import action, claim, cluster
from tests.model_check.explore.search.boxes.test_box_mutants import mutate

pytestmark = [pytest.mark.slow, pytest.mark.filterwarnings("ignore:overflow")]  # hashes wrap around
STEPS = (
    action("start", "n: Node", ["not self.on[n]"], ["self.on[n] = True"]),
    action("reply", "n: Node", [], ["self.replies |= {Reply(n, self.on[n])}"]),
    action("finish", "n: Node", ["all(self.on[p] for p in Node)"], ["self.done = True"]),
)
NOT_ALL = claim("invariant", "safe", "not all(self.on[n] for n in Node)")
STAYS = claim("action_property", "safe", "all(after.on[n] == self.on[n] for n in Node)")
MUTANTS = {
    "saturation stops early": (STEPS, steps.spread, "move.next", "NULL"),
    "local states stay unknown": (STEPS, steps.add_moves, "range(1, size)", "range(1, 2)"),
    "no packed set is sent": (STEPS, commands.depart, "if packed_set:", "if False:"),
    "a case is lost": (STEPS, cases.decide, "minus(H, states, condition)", "EMPTY"),
    "a guard is ignored": (STEPS, cases.narrow, "states, guard)", "states, FULL)"),
    "a deadlock is overlooked": (STEPS[:1], cases.without_steps, "effect.guard == FULL", "True"),
    "an invariant is overlooked": ((*STEPS, NOT_ALL), cases.ask, "guard != EMPTY", "effect"),
    "each step is a stutter": (
        (*STEPS, STAYS),
        DiagramProgram._for_each_effect,
        "r or t",
        "r and t",
    ),
}


@pytest.mark.parametrize("name", MUTANTS)
def test_the_audit_finds_a_bug(name, load_spec, monkeypatch):
    monkeypatch.setenv("IONIAN_PROGRAM", "python")
    parts, function, right, wrong = MUTANTS[name]
    protocol, options = load_spec(cluster(*parts)).Cluster(), Options(audit=True, deadlock=True)
    assert DiagramSearch(protocol, options).run().found_nothing == (parts == STEPS)
    mutate(monkeypatch, function, right, wrong)
    with pytest.raises(AuditError):
        DiagramSearch(protocol, options).run()
