"""The operator who changes the members of a simulated Raft cluster."""

from contextlib import suppress

from ionian.impl.host import RaftHost
from ionian.impl.host.events import ChangeMembers
from ionian.impl.raft import Members, ProposalRefused, Role
from ionian.impl.simulation.clients import Run


class Operator:
    """Asks each node that considers itself the leader, every `pause` microseconds."""

    def __init__(self, run: Run, voters: tuple[int, ...], pause: int) -> None:
        self.goal = Members(voters)
        """The members that were asked for last."""
        self.is_done = True
        """Whether these are committed."""
        self.completed = 0
        """The number of goals that were reached before the next one came."""
        self._run = run
        self._pause = pause
        self._hosts = [host for host in run.hosts.values() if isinstance(host, RaftHost)]
        self._asked: set[int] = set()
        """The terms whose leaders have accepted the goal."""

    def want(self, voters: tuple[int, ...], learners: tuple[int, ...]) -> None:
        """Work towards other members."""
        self.goal = Members(tuple(sorted(voters)), learners=tuple(sorted(learners)))
        self._asked.clear()
        if self.is_done:
            self.is_done = False
            self._ask(0, None)

    def log_ends(self) -> list[int]:
        """The last index of each running node that is to be a voter."""
        nodes = (host.node for host in self._hosts if host.id in self.goal.voters)
        return [node.log.last_index for node in nodes if node is not None]

    def _ask(self, _target: int, _detail: None) -> None:
        for host in self._hosts:
            node = host.node
            if node is None or node.role is not Role.LEADER:
                continue
            if node.current_term not in self._asked:
                with suppress(ProposalRefused):
                    self._run.handle(ChangeMembers(host.id, self.goal.voters, self.goal.learners))
                    self._asked.add(node.current_term)
            elif node.members == self.goal and node.log.configurations.index <= node.commit_index:
                self.is_done = True
                self.completed += 1
                return
        self._run.schedule(self._pause, self._ask, 0, None)
