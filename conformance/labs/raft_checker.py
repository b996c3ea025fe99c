"""The checker of `own_raft/`, with the choices of steps that `raft_spec.py` adds.

The spec takes each step, so a wrong choice here cannot accept a step that the spec forbids.
"""

from ionian.conformance.labs.raft_spec import LabRaft
from ionian.conformance.own_raft.checker import Checker
from ionian.model_check.traces.ionian.checker import TraceChecker
from ionian.model_check.traces.ionian.lines import Line
from ionian.model_check.traces.ionian.steps import Said, Steps
from ionian.spec.abstract.replicated_log import Index
from ionian.spec.raft import AppendEntries, Node


class _Steps(Steps):
    spec_class = LabRaft

    def _approach(self, line: Line, action: str, said: Said) -> None:
        n = self.nodes[line.node]
        names_the_leader = (
            isinstance(said, AppendEntries) and line.shown.voted_for == said.leader.number
        )
        if names_the_leader and self.state_of(n).voted_for != line.shown.voted_for:
            self.run.take("vote_for_leader", n, said)
        super()._approach(line, action, said)

    def _commit(self, n: Node, goal: int) -> bool:
        while not super()._commit(n, goal):
            if not self.run.take("commit_everywhere", n, Index(goal)):
                return False
        return True

    def _hear_of_commit(self, line: Line) -> None:
        """In any event, a follower may commit what it knows to match its leader's log."""
        n, goal = self.nodes[line.node], line.shown.commit_index
        is_news = self.run.peek("commit_index", n) < goal
        if is_news and self.propagation.has_acknowledged(
            self.run, line.node, line.shown.term, goal
        ):
            self.propagation.learn(self.run, n, goal)
        super()._hear_of_commit(line)


class _TraceChecker(TraceChecker):
    steps_class = _Steps


class LabChecker(Checker):
    """Compares each event with `LabRaft`."""

    trace_class = _TraceChecker
