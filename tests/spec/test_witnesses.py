"""Each witness is reached, and is no longer reached once its behaviour is removed.

Each edit removes as little as it can, so that similar states remain to mislead a weak witness.
"""

import functools
import inspect
from dataclasses import dataclass
from pathlib import Path

import pytest

from ionian import Protocol, Scope, check
from ionian.language.introspection.added_properties import added_properties
from ionian.model_check.explore.common.witness_scopes import REACHED_IN
from ionian.model_check.shared.loading.specs import SHIPPED, find_protocol
from ionian.model_check.shared.running.history import unread_history
from ionian.spec.paxos import Paxos
from ionian.spec.paxos_family.flexible_paxos import FlexiblePaxos
from ionian.spec.paxos_family.multi_paxos import MultiPaxos
from ionian.spec.raft import Raft
from ionian.spec.raft_family.deployed_raft import DeployedRaft

EXAMPLES = Path(__file__).parents[2] / "examples"
TWO_NODES = Scope(node=2, term=2, index=1, value=1)
TWO_BALLOTS = Scope(acceptor=3, ballot=2, value=1)
ADOPTS = "and m.highest_vote.value == v"
NEVER_ADOPTS = f"{ADOPTS} and m.highest_vote.ballot > b"
VOTES = "require(m in self.accepts)"
COMMITS = "require(self.commit_index[n] < i)"


@dataclass(frozen=True)
class Removal:
    """An edit of a spec's file that removes the behaviour of a witness."""

    spec: type[Protocol]
    witness: str
    scope: Scope
    old: str
    new: str
    is_long: bool = False


REMOVALS = [
    Removal(Raft, "a_leader_is_elected", TWO_NODES, "|= {m.voter}", "|= {n}"),
    Removal(
        Raft,
        "an_entry_is_committed",
        TWO_NODES,
        "i <= self.match_index[n, p]",
        "i < self.match_index[n, p]",
        is_long=True,
    ),
    Removal(
        Raft,
        "a_follower_learns_of_the_commit",
        TWO_NODES,
        "= max(self.commit_index[n],",
        "= min(self.commit_index[n],",
    ),
    Removal(
        Raft,
        "a_conflicting_suffix_is_truncated",
        TWO_NODES.replace(node=3),
        "self.log[n].splice(conflict, m.entries)",
        "self.log[n]",
        is_long=True,
    ),
    Removal(
        Raft,
        "an_entry_of_an_earlier_term_is_committed",
        TWO_NODES.replace(index=2),
        COMMITS,
        "require(self.commit_index[n] + 1 == i)",
        is_long=True,
    ),
    Removal(
        Raft, "a_leader_is_deposed", TWO_NODES, "= None\n            self.step_down(n)", "= None"
    ),
    Removal(
        Paxos,
        "a_value_is_chosen",
        TWO_BALLOTS,
        VOTES,
        f"{VOTES}; require(all(vote.ballot != m.ballot for vote in self.accepteds))",
    ),
    Removal(Paxos, "a_vote_is_adopted", TWO_BALLOTS, ADOPTS, NEVER_ADOPTS),
    Removal(
        MultiPaxos,
        "every_slot_is_chosen",
        TWO_BALLOTS.replace(ballot=1, slot=2),
        VOTES,
        f"{VOTES}; require(all(vote.slot == m.slot for vote in self.accepteds))",
    ),
    Removal(MultiPaxos, "a_vote_is_adopted", TWO_BALLOTS.replace(slot=1), ADOPTS, NEVER_ADOPTS),
    Removal(
        MultiPaxos,
        "a_successor_may_read_alone",
        TWO_BALLOTS.replace(acceptor=1, slot=1, leases=1, time=2),
        "or self.bound_until[a] <= earliest",
        "or self.bound_to[a] is None",
    ),
    Removal(
        DeployedRaft,
        "a_server_recalls_its_snapshot",
        TWO_NODES,
        "self.commit_index[n] = self.snapshot_index[n]",
        "self.commit_index[n] = Index(0)",
        is_long=True,
    ),
    Removal(
        DeployedRaft,
        "a_leader_loses_what_it_had_sent",
        TWO_NODES,
        "require(last < self.log[n].last)",
        "require(last < self.log[n].last and last > 0)",
        is_long=True,
    ),
]


def cases():
    for removal in REMOVALS:
        mark = pytest.mark.long if removal.is_long else pytest.mark.slow
        yield pytest.param(removal, marks=mark, id=f"{removal.spec.__name__}-{removal.witness}")


def reached(protocol):
    """No invariant is checked, because a violation would end the search."""
    is_raft = "node" in protocol.scope.sizes
    method = {"cover": True, "certify": False} if is_raft else {"engine": "interpreter"}
    found = check(
        protocol, symmetry=True, properties=("type_invariant",), rule_evidence=False, **method
    )
    assert found.found_nothing
    return {name for name, depth in found.witnesses.items() if depth is not None}


@functools.cache
def reached_by_shipped(spec, scope):
    return reached(spec(scope))


@pytest.mark.parametrize("removal", list(cases()))
def test_a_witness_needs_its_behaviour(removal, load_spec):
    text = Path(inspect.getfile(removal.spec)).read_text(encoding="utf-8")
    assert text.count(removal.old) == 1
    edited = getattr(load_spec(text.replace(removal.old, removal.new)), removal.spec.__name__)
    assert removal.witness in reached_by_shipped(removal.spec, removal.scope)
    assert removal.witness not in reached(edited(removal.scope))


@pytest.mark.parametrize("spec", [Raft, Paxos, MultiPaxos])
def test_each_witness_has_a_removal(spec):
    removed = {removal.witness for removal in REMOVALS if removal.spec is spec}
    assert removed == {each.name for each in spec.ir.of_kind("witness")} - added_properties(spec)


@pytest.mark.slow
@pytest.mark.parametrize("name", SHIPPED)
def test_a_witness_reads_all_history_that_an_invariant_reads(name):
    spec = find_protocol(name).ir
    by_witnesses = unread_history(spec, *spec.of_kind("witness"))
    assert set(by_witnesses) <= set(unread_history(spec, *spec.safety_properties))


@pytest.mark.slow
def test_an_added_witness_keeps_no_history_for_other_properties():
    options = {"symmetry": True, "engine": "interpreter", "max_depth": 4, "rule_evidence": False}
    whole = check(Raft(TWO_NODES), **options)
    part = check(Raft(TWO_NODES), properties=("log_matching",), **options)
    assert (whole.witnesses["an_election_is_recorded"], whole.ignored) == (4, ())
    assert part.ignored == ("leaders",)
    assert "an_election_is_recorded" not in part.witnesses


def known_scopes():
    for spec in map(find_protocol, SHIPPED):
        for least in dict.fromkeys(REACHED_IN.get(spec.__name__, {}).values()):
            nodes = "node" if "node" in least.sizes else "acceptor"
            mark = pytest.mark.slow if spec in (Paxos, MultiPaxos) else pytest.mark.long
            # Searches of these may not finish with more nodes.
            is_large = spec.__name__ in ("DurableRaft", "Comparison", "Candidates")
            for more in (0,) if is_large or len(least.sizes) > 4 else (0, 1, 2):
                marks = pytest.mark.long if more else mark
                scope = least.replace(**{nodes: least.sizes[nodes] + more})
                yield pytest.param(spec, least, scope, marks=marks, id=f"{spec.__name__}-{scope}")


@pytest.mark.parametrize(("spec", "least", "scope"), list(known_scopes()))
def test_each_witness_is_reached_where_a_verdict_relies_on_it(spec, least, scope):
    found = check(spec(scope), symmetry=True, boxes=issubclass(spec, Raft), rule_evidence=False)
    names = [name for name, known in REACHED_IN[spec.__name__].items() if known == least]
    assert [name for name in names if found.witnesses[name] is None] == []


@pytest.mark.slow
@pytest.mark.parametrize(("electing", "choosing"), [(1, 2), (2, 1)])
def test_a_vote_is_adopted_with_any_quorums(electing, choosing):
    scope = TWO_BALLOTS.replace(acceptor=2, electing=electing, choosing=choosing)
    assert "a_vote_is_adopted" in reached(FlexiblePaxos(scope))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("spec", "sizes", "promises"),
    [
        ("paxos", {}, 2),
        ("paxos", {"acceptor": 2}, 2),
        ("multi-paxos", {"slot": 1}, 2),
        ("flexible-paxos", {"electing": 1, "choosing": 3}, 1),
        (f"{EXAMPLES}/variants/flexible_paxos.py", {"acceptor": 2, "choosing": 1}, 2),
    ],
    ids=["odd", "even", "slots", "flexible", "inherited"],
)
def test_a_vote_is_adopted_in_the_shortest_run_that_adopts_one(spec, sizes, promises):
    steps = 2 * (1 + promises + 1) + 1  # two ballots up to their proposals, and one vote
    protocol = find_protocol(spec)(TWO_BALLOTS.replace(**sizes))
    found = check(
        protocol, max_depth=steps, engine="interpreter", symmetry=True, rule_evidence=False
    )
    assert found.witnesses["a_vote_is_adopted"] == steps


@pytest.mark.long
def test_an_entry_that_a_crash_loses_is_not_truncated():
    found = reached(DeployedRaft(TWO_NODES.replace(term=1)))
    assert {"a_leader_loses_what_it_had_sent", "a_follower_learns_of_the_commit"} <= found
    assert "a_conflicting_suffix_is_truncated" not in found
