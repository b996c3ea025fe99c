"""The refactors of the tutorial are made as shown, and the commands print what is shown."""

import re

import pytest

from ionian.conformance.raft.refinement import mapping
from ionian.spec.raft import Raft
from ionian.spec.raft_family.deployed_raft import DeployedRaft
from tests.conformance.mutants.catalogue import REPOSITORY
from tests.conformance.refactor_check.repositories import Repository
from tests.docs.pages import DOCS, assert_shown, section, transcripts

pytestmark = pytest.mark.inside

TUTORIAL = "tutorials/check-a-refactor.md"
DIVERGES, FULL, CONFORMS, PAXOS_DIVERGES = transcripts(TUTORIAL)
(AGAINST,) = transcripts("how-to/compare-with-a-revision.md")


def sides(change):
    return [
        "".join(line[1:] + "\n" for line in change.splitlines() if line[0] == sign) for sign in "-+"
    ]


DIFFS = re.findall(r"```diff\n(.*?)```", (DOCS / TUTORIAL).read_text("utf-8"), flags=re.DOTALL)
(ORIGINAL, MEDIAN), FIX, ROUNDS = map(sides, DIFFS)
WRONG = ("impl/raft/quorum.py", ORIGINAL, MEDIAN)
CORRECT = ("impl/raft/quorum.py", ORIGINAL, MEDIAN.replace(*FIX))
WRONG_PAXOS = ("impl/paxos/acceptor.py", *ROUNDS)

# The parts of the reports that the tutorial leaves out.
EXPLANATION = """\
The run, shortened from 213 events to 15, of which 8 are shown:
  ... n1 ticks; n1 becomes candidate
  ... n2 receives RequestVote(term=1) from n1
  ... n2 has written, sends VoteReply to n1
  n1 receives VoteReply(term=1, vote_granted=True) from n2; n1 becomes leader
  n1 starts to write, sends AppendEntries to n2
  n2 receives AppendEntries(term=1, entries=1 (term 1)) from n1
  ... n2 has written, sends AppendReply to n1
  n1 receives AppendReply(term=1, success=True, match_index=1) from n2
Uncommitted changes in functions that this run entered:
  impl/raft/quorum.py:N, in Voters.reached_by_quorum:
    - held.sort(reverse=True)
    - index = held[self.majority - 1]
    + held.sort()
    + index = held[len(held) // 2]
impl/raft/state.py:N, in State.commit_to: last changed commit_index
Check: own-copy (safety), conformance/raft/refinement/rules/peer_state.py:"""
PROGRAM = """\
The run as Python; paste it to step through the implementation:
from ionian.conformance.raft import RaftCluster

c = RaftCluster(nodes=2, seed=0, election_ticks=2, pre_vote=False)
c.tick(1)
c.tick(1)        # n1 becomes candidate
c.begin(1)
"""


@pytest.fixture
def ionian(tmp_path):
    """Make a refactor in a repository with a copy of `impl`, and run a command there."""

    def refactored(change, arguments):
        repository = Repository(tmp_path / "clone")
        path, before, after = change
        file = repository.folder / path
        source = file.read_text()
        assert source.count(before) == 1, "the document shows the present code"
        file.write_text(source.replace(before, after))
        found = repository.ionian(arguments)
        return found.status, found.screen.replace(f"{REPOSITORY}/", "")

    return refactored


@pytest.mark.long
def test_the_correct_refactor_is_compared_proved_and_reached(tmp_path):
    repository = Repository(tmp_path / "clone")
    repository.edit(*CORRECT)
    arguments, shown = AGAINST
    found = repository.ionian(arguments)
    assert found.status == 0
    assert f"HEAD ({repository.git('rev-parse', 'HEAD')[:8]})" in found.screen
    assert_shown(shown, found.screen, varying=r"(?<=HEAD \()\w+")


@pytest.mark.slow
def test_the_correct_refactor_passes(ionian):
    arguments, shown = CONFORMS
    status, printed = ionian(CORRECT, arguments)
    assert status == 0
    proof = "the spec is proved separately by: ionian prove deployed-raft"
    for start in (
        "checked: impl/raft against deployed_raft.py, ",
        "  runs:",
        proof,
        "not covered: ",
    ):
        assert f"\n{start}" in printed
    assert_shown(shown, printed)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("change", "example", "start"),
    [
        (WRONG, DIVERGES, EXPLANATION),
        (WRONG, FULL, PROGRAM),
        (WRONG_PAXOS, PAXOS_DIVERGES, ""),
    ],
    ids=["short", "full", "paxos"],
)
def test_the_wrong_refactor_is_shown_as_printed(ionian, change, example, start):
    arguments, shown = example
    status, printed = ionian(change, arguments)
    assert status == 1
    # The lines of the core move with each edit of a comment.
    line = r"\d+(?=, in )"
    assert_shown(shown, printed, varying=line)
    printed = re.sub(line, "N", printed)
    assert printed.startswith(start), printed


def test_its_tables_have_every_variable_and_every_step():
    variables = mapping.__doc__
    actions = section("reference/specs.md", "Beyond Figure 2")
    told = set(re.findall(r"`(\w+)`", variables + actions))
    assert {
        v.name for v in DeployedRaft.ir.variables if v.kind != "history"
    } <= told  # the sets of messages too
    assert {a.name for a in DeployedRaft.ir.actions} - {a.name for a in Raft.ir.actions} <= told
