"""Each mutant makes a search miss a false invariant. None may give a certified HOLDS.

The audit and the random walks are off, so only the certificate can object. The loops run under
CPython, so that nothing is compiled for a mutant.
"""

import pytest

from ionian import check
from ionian.model_check.explore.common.contract import Options
from ionian.model_check.explore.common.stages import Cause
from ionian.model_check.explore.prepare import stage
from ionian.model_check.explore.prepare.reduction import (
    dead_messages,
    findings,
    message_sets,
    observed_messages,
)
from ionian.model_check.explore.prepare.reduction.locality import Locality
from ionian.model_check.explore.search.boxes import message_classes
from ionian.model_check.explore.search.boxes.search import BoxSearch
from ionian.model_check.explore.search.covering.search import CoveringSearch
from tests.model_check.explore.prepare.reduction.test_generated_invariants import WITH_WINNERS
from tests.model_check.explore.prepare.reduction.test_observed_messages import INVARIANTS, STEPS
from tests.model_check.explore.search.boxes.random_clusters import (
    Truth,
    action,
    claim,
    cluster,
    cores_in_boxes,
)
from tests.model_check.explore.search.boxes.small_clusters import CASES, HEAR, SWITCH, TICK, safe
from tests.model_check.explore.search.boxes.test_box_mutants import LOSING, mutate
from tests.model_check.explore.search.covering.covering_specs import kept_offsets
from tests.model_check.explore.search.covering.test_covering_mutants import IN_THE_PROGRAM, inject

pytestmark = [pytest.mark.slow, pytest.mark.filterwarnings("ignore:overflow")]

SHOUT = action("shout", "n: Node", [], ["self.asks |= {Ask(n, Round(0))}"])
FINISH = "self.done = True"
HEED = action(
    "heed", "n: Node, m: Ask", ["m in self.asks", "self.is_late(n)"], ["self.peer[n] = n"]
)
EARLY = action(
    "early",
    "n: Node",
    ["not any(self.is_late(p) for p in Node)"],
    ["self.asks |= {Ask(n, Round(0))}"],
)
PICK = action(
    "pick",
    "n: Node, p: Node",
    ["not self.done"],
    [FINISH, "self.chief = n", "self.replies |= {Reply(p, True)}"],
)
SPECS = CASES | {
    "late receipt": cluster(TICK, EARLY, HEED),
    "pick": cluster(PICK, HEAR),
    "absence": cluster(SWITCH, SHOUT, action("quit", "n: Node", ["not self.asks"], [FINISH])),
    "demand": cluster(
        SWITCH,
        SHOUT,
        HEED,
        safe("all(not self.on[n] or Ask(n, Round(0)) in self.asks for n in Node)"),
    ),
    "both": cluster(
        TICK,
        action("both", "n: Node, p: Node", ["n != p"], ["self.on[n] = True", "self.peer[p] = n"]),
    ),
    "absent count": cluster(
        *STEPS, safe("len(Set({n for n in Node if Ask(n, Round(0)) not in self.asks})) > 0")
    ),
    "map from rounds": cluster(
        *STEPS,
        WITH_WINNERS,
        safe("all(self.winner[m.round] != m.node for m in self.asks)"),
        rounds=3,
    ),
    "old message": cluster(*STEPS, safe(INVARIANTS[3])),
    "early message": cluster(TICK, EARLY, *STEPS[2:], safe(INVARIANTS[3])),
    "count": cluster(*STEPS, safe(INVARIANTS[11])),
}
IN_REDUCTIONS = {
    "a filter is never false": (
        "absent count",
        findings._needs_fewer_choices,
        "is_all == value",
        "False",
    ),
    "each key is a node": (
        "map from rounds",
        message_classes._Status.write_for,
        " and key.type == locality.node",
        "",
    ),
    "a count needs no message": ("count", findings.Cases._together, "[whole], one, other", "[]"),
    "no property keeps a message": (
        "old message",
        observed_messages._Needs.effects,
        "None: mask",
        "None: 0",
    ),
    "a watched node never changes": (
        "early message",
        dead_messages.Situations._ever,
        "while waiting",
        "while False",
    ),
    "a receiver never changes": (
        "late receipt",
        dead_messages.Tabulation._of,
        "if w.now",
        "if False",
    ),
    "a receipt changes nothing": (
        "election",
        dead_messages._Analysis.effects,
        "[None] if changed else sends",
        "sends - {None}",
    ),
    "a receipt sends nothing": ("echo", dead_messages._Analysis._reactions, "branch.sent", "()"),
    "all receivers are alike": (
        "election",
        dead_messages._matters,
        "return bool",
        "return False and bool",
    ),
    "absence is monotone": ("absence", message_sets._in_action, "x.variable in names", "False"),
    "a demand for messages is monotone": (
        "demand",
        message_sets._in_property,
        "causes(finding_of(claim), rules=rules)",
        "()",
    ),
    "a step may change two nodes": ("both", Locality._owned, "len(changed) > 1", "False"),
    "no step reads another node": ("follow", Locality._owned, "use.node != owner)", "False)"),
}
IN_COVERING = {
    "messages are not compared": "choice",
    "live messages count as dead": "election",
    "every step only sends": "finish",
    "a sibling subsumes all": "pick",
    "a new state retires its whole core": "pick",
    "a worker overlooks a successor": "choice",
}


@pytest.fixture(autouse=True)
def only_the_certificate(monkeypatch, tmp_path):
    monkeypatch.setenv("IONIAN_PROGRAM", "python")
    monkeypatch.setenv("IONIAN_CACHE_DIR", str(tmp_path / "cache"))
    monkeypatch.setattr(stage, "is_affordable", lambda *_: False)


def kept_cores(protocol, boxes):
    """The values of all variables but the two sets of messages, in the states of a search."""
    options = Options(eager=True, cover=True, boxes=boxes, certify=True)
    search = (BoxSearch if boxes else CoveringSearch)(protocol, options)
    assert search.run().found_nothing
    if boxes:
        return cores_in_boxes(search)
    return {core_of(search.state_of(search.kept.row(at))) for at in kept_offsets(search)}


def core_of(state):
    return tuple(value for _, value in state.items())[:5]


def excluding(state):
    """An invariant that is false exactly where the variables have the values of a state."""

    def is_node(node):
        return "is None" if node is None else f"== Node({int(node)})"

    tests = [f"self.done == {state['done']}", f"self.chief {is_node(state['chief'])}"]
    for node, is_on in state["on"].items():
        key = f"[Node({int(node)})]"
        tests.append(f"self.round{key} == {int(state['round'][node])}")
        tests.append(f"self.on{key} == {is_on}")
        tests.append(f"self.peer{key} {is_node(state['peer'][node])}")
    return claim("invariant", "avoided", f"not ({' and '.join(tests)})")


def with_a_missed_violation(text, boxes, load_spec):
    """The spec, with an invariant against a state that the mutant loses, unless it has one."""
    text = text.replace("Node(Sort)", "Node(Ordered)")  # so that an invariant can name a node
    module = load_spec(text)
    protocol = getattr(module, "Rounds", module.Cluster)()
    truth = Truth(protocol, 5000)
    if truth.is_violated:
        return protocol
    kept = kept_cores(protocol, boxes)
    lost = [state for state in truth.states if core_of(state) not in kept]
    return load_spec(text + excluding(lost[-1])).Cluster()


def assert_rejected(text, boxes, load_spec):
    result = check(with_a_missed_violation(text, boxes, load_spec), cover=True, boxes=boxes)
    assert (result.verdict, result.certified) == ("violated", False)
    assert result.fallbacks[0].cause is Cause.REJECTED
    assert "repeated with fewer reductions" in " ".join(result.warnings)


@pytest.mark.parametrize("name", [*IN_REDUCTIONS, *LOSING])
def test_reductions_and_boxes(name, load_spec, monkeypatch):
    case, *mutation = (IN_REDUCTIONS | LOSING)[name]
    mutate(monkeypatch, *mutation)
    assert_rejected(SPECS[case], case != "absence", load_spec)


@pytest.mark.parametrize("name", IN_COVERING)
def test_covering(name, load_spec, monkeypatch):
    inject(monkeypatch, *IN_THE_PROGRAM[name])
    assert_rejected(SPECS[IN_COVERING[name]], False, load_spec)
