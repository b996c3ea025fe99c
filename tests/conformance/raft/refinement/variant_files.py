"""Variants that need no new field of the code, so that tests can use them in this process."""

from textwrap import dedent, indent

from tests.proofs.code.editing import Edit

HEAD = """
from ionian import *
from ionian.conformance.mappings import carries, clause, explains
from ionian.impl.raft import messages
from ionian.spec.raft import AppendEntries, AppendReply, Index, Node, RequestVote, Role, Term
from ionian.spec.raft_family.deployed_raft import DeployedRaft

@record
class Told:
    term: Term
    leader: Node
    index: Index

class Fast(Quorum[Node]): ...

class Changed(DeployedRaft, variant=True):
    told: Set[Told]
    highest: Map[Node, Index]

    def init(self) -> None:
        super().init()
        self.told = Set()
        self.highest = Map({n: Index(0) for n in Node})
"""
ACTIONS = """
@action
def tell(self, n: Node, i: Index) -> None:
    require(self.role[n] == Role.LEADER and i <= self.commit_index[n])
    self.told |= {Told(self.current_term[n], n, i)}

@action
def commit_own_term(self, n: Node, m: Told, i: Index) -> None:
    require(m in self.told)
    require(self.role[n] == Role.FOLLOWER and m.term == self.current_term[n])
    require(self.commit_index[n] < i and i <= m.index and i <= self.log[n].last)
    require(self.log[n][i].term == m.term)
    self.commit_index[n] = i
"""
CARRIES = """
@carries
def told(m: messages.AppendEntries, spec):
    '''A request carries the commit index.'''
    spec.tell(m.sender, m.leader_commit)
    assert Told(m.term, m.sender, m.leader_commit) in spec.told
"""
EXPLAINS = """
@explains("commit_index")
def commits_more(node, m: messages.AppendEntries, spec):
    if node.role is Role.FOLLOWER:
        spec.commit_own_term(node.id, Told(m.term, m.sender, m.leader_commit), node.commit_index)
"""
OPENING = """
@action
def open(self, n: Node, t: Term, i: Index) -> None:
    require(self.current_term[n] == t)
    self.highest[n] = i

@action
def handle_request_vote(self, n: Node, m: RequestVote) -> None:
    require(self.highest[n] == 1)
    super().handle_request_vote(n, m)
    self.highest[n] = Index(0)

@action
def handle_append_reply(self, n: Node, m: AppendReply) -> None:
    require(self.highest[n] == 1)
    super().handle_append_reply(n, m)
    self.highest[n] = Index(0)
"""
"""Two handlers need a step before them, in the term of their message."""
OPENS = """
@explains(before=True)
def opens(node, m: messages.RequestVote | messages.AppendReply, spec):
    if m.term == node.current_term:
        spec.open(node.id, m.term, 1)
"""
VOTES_TWICE = Edit("raft.election", "node.voted_for in (None, m.sender)", "True")
_BEFORE = "    if node.commit_index < m.leader_commit:\n"
_REACH = "    reach = min(m.leader_commit, log.last_index)\n"


def commits_beyond_the_request(condition="log.term(reach) == term"):
    """A follower commits an entry of the term, even if the request ends before it."""
    new = f"{_REACH}    if reach > node.commit_index and {condition}:\n"
    return Edit("raft.follower", _BEFORE, f"{new}        node.commit_to(reach)\n{_BEFORE}")


def write_variant(folder, functions=CARRIES + EXPLAINS, actions=ACTIONS):
    """The name of a new file with these functions and methods."""
    file = folder / "changed.py"
    file.write_text(HEAD + indent(dedent(actions), "    ") + dedent(functions), encoding="utf-8")
    return str(file)
