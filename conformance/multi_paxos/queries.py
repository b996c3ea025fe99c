"""Compares what a caller may read from a node of Multi-Paxos with its votes and messages.

`oracles/queries.py` says why. A node may ignore a message, so a message allows an answer, and
demands it only if the node has acted on that message.
"""

from collections import defaultdict
from typing import Any

from ionian.conformance.multi_paxos.mapping import CheckedNode
from ionian.conformance.multi_paxos.repetitions import Repetitions
from ionian.conformance.oracles.checker import WrongEvent
from ionian.conformance.oracles.checks import promise, safety
from ionian.conformance.oracles.describe import describe_ballot, node_names
from ionian.conformance.oracles.promises import Promises
from ionian.conformance.oracles.queries import RETURNED_INDEX, Queries
from ionian.impl.host import events
from ionian.impl.multi_paxos import Ballot, Node, Ready, Role, Run, messages

OPEN_SLOTS = promise("backpressure", "A leader accepts commands up to max_open_slots.")
_ELECTED = safety("counted-votes", "A node leads only a ballot that a quorum has promised to it.")
_COMMITS = safety("commit-index", "A commit index covers only chosen slots, and never falls.")

_OF_LEADERS = frozenset({messages.Accept, messages.Commit, messages.LeaseRequest})


class MultiPaxosQueries(Queries):
    """The queries of one incarnation of a node."""

    _node: Node

    def __init__(self, host: CheckedNode, promises: Promises) -> None:
        super().__init__(host, host.config.members, promises)
        self._heard: dict[int, Ballot] = {}
        """For each node: the highest ballot from whose phase 2 a message has arrived."""
        self._promisers: defaultdict[Ballot, set[int]] = defaultdict(set)
        self._led: Ballot | None = None
        """The last ballot in which the node was the leader."""
        self._returned: dict[int, bytes] = {}
        """The commands of that ballot, by the slots that `propose` has returned."""
        self._commit_index = self._node.commit_index
        self._repetitions = Repetitions(host.config, host.node, promises)

    def observe(self, event: events.Event, chosen: int) -> None:
        """Check the node after an event. All slots up to `chosen` are chosen."""
        host = self._host
        if type(event) is events.Deliver:
            self._receive(event.message)
            self._check_counters()
        elif type(event) is events.BeginWrite:
            self._hands_out(host.writing)
        elif type(event) is events.FinishWrite:
            self._check_lists()
        if type(event) is not events.BeginWrite:  # the end of the write shows the same
            self._check_leader()
            self._repetitions.observe(event)
        commit_index = self._node.commit_index
        if commit_index < self._commit_index:
            wrong = f"{self._name}'s commit index falls from {self._commit_index} to {commit_index}"
            raise WrongEvent(wrong, _COMMITS, variable="commit_index")
        # The Ready comes first, because its messages and commands show the harm.
        if commit_index > chosen and type(event) is events.BeginWrite:
            wrong = f"{self._name}'s commit index is {commit_index}, but that slot is not chosen"
            raise WrongEvent(wrong, _COMMITS, variable="commit_index")
        self._commit_index = commit_index
        is_waiting = type(event) is events.Tick and host.applied_index < commit_index
        if is_waiting and host.writing is None and not host.has_work():
            self._hides_work("chosen commands to apply")

    def accepts(self, last_command: bytes) -> None:
        """The node has accepted commands of a client."""
        slot = self._host.proposed_index
        role = self._node.role
        if (slot is not None) != (role is Role.LEADER):
            raise WrongEvent(f"{self._name} is a {role.value}, but returns {slot}", RETURNED_INDEX)
        if slot is None:
            return
        self._returned[slot] = last_command
        open_slots = slot - self._node.commit_index
        limit = self._host.config.max_open_slots
        if open_slots > limit:
            wrong = f"{self._name} has {open_slots} open slots; max_open_slots is {limit}"
            self._promises.fail(wrong, OPEN_SLOTS)

    def _receive(self, m: Any) -> None:
        self._from_non_members += m.sender not in self._peers
        if type(m) in _OF_LEADERS:
            self._heard[m.sender] = max(m.ballot, self._heard.get(m.sender, m.ballot))
            node = self._node
            is_misled = node.leader != m.sender and m.ballot == node.max_bal
            if is_misled and node.commit_index > self._commit_index:
                raise self._wrong_leader(f", but has just learned a commit from n{m.sender}")
        elif type(m) is messages.Promise:
            self._promisers[m.ballot].add(m.sender)
        elif type(m) is messages.Propose:
            self._forwarded += len(m.commands)

    def _hands_out(self, ready: Ready) -> None:
        lists: list[list[Any]] = [ready.messages, ready.messages_after_write]
        lists += [ready.read_states, ready.votes]
        for run in ready.votes:
            lists.append(run.commands)
            if self._returned and run.ballot == self._led:
                self._check_slots(run)
        if ready.committed is not None:
            lists.append(ready.committed.commands)
        self._watch(lists)
        self._repetitions.hands_out(ready)

    def _check_slots(self, run: Run) -> None:
        for slot, command in enumerate(run.commands, run.first_slot):
            accepted = self._returned.pop(slot, command)
            if accepted != command:
                wrong = f"{self._name} has returned slot {slot} for {accepted!r}"
                raise WrongEvent(f"{wrong}, but proposes {command!r} there", RETURNED_INDEX)

    def _check_leader(self) -> None:
        role = self._node.role
        leader = self._node.leader
        promised = self._node.max_bal
        if role is Role.FOLLOWER:
            if leader is None:
                return
            heard = self._heard.get(leader)
            if heard is None or (promised is not None and heard < promised):
                self._report_leader(", but has not heard it lead since the promised ballot")
        elif leader != (self._host.id if role is Role.LEADER else None):
            self._report_leader("")
        elif leader is not None and promised is not None and promised != self._led:
            self._check_election(promised)

    def _check_election(self, ballot: Ballot) -> None:
        """The spec would be content with promises that were sent, and have not arrived."""
        self._led = ballot
        self._returned.clear()
        promisers = frozenset({self._host.id, *self._promisers[ballot]})
        if not self._host.config.is_quorum(promisers):
            wrong = f"{self._name} leads ballot {describe_ballot(ballot)}"
            names = node_names(sorted(promisers))
            raise WrongEvent(f"{wrong}, but has promises only from {names}", _ELECTED)
