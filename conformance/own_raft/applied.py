"""Checks the state machines of a user's Raft: each applies a prefix of the committed commands."""

from collections import Counter
from collections.abc import Collection, Sequence

from ionian.errors import IonianError
from ionian.model_check.traces.ionian.lines import ShownEntry
from ionian.model_check.traces.reasons import Reason

APPLIED = "runs with applied commands"
"""Counted in `Outcome.covered`."""
IN_ORDER = "A node applies each committed entry once, in the order of the log (Raft, section 5.3)."
ONLY_COMMITTED = "A node applies entries only up to its commitIndex (Raft, Figure 2, all servers)."


def refuse_rewritten(log: Sequence[ShownEntry], proposed: Collection[str]) -> None:
    """Raise IonianError if a log shows the clients' commands in another form.

    They would be treated as no-ops. Then a node could skip them unseen, and a sound cluster would
    seem stuck. An encoded command can only be recognized by one sign: no leader needs three
    different no-ops.
    """
    others = [(term, str(text)) for term, text in log if text and text not in proposed]
    in_term = Counter(term for term, _ in set(others))
    has_commands = any(text in proposed for _, text in log)
    for term, text in reversed(others):
        if any(command in text for command in proposed) or (in_term[term] > 2 and not has_commands):
            fix = "pass each command to your Raft unchanged, and give it an entry of its own"
            raise IonianError(f"the log has {text!r:.80}, which no client has sent; {fix}")


class Applied:
    """The commands of one run. An entry that no client has sent is a no-op, and may be left out."""

    def __init__(self) -> None:
        self.proposed: set[str] = set()
        self._log: list[ShownEntry] = []
        """The entries that some node has committed."""
        self._commands: list[object] = []
        self._examined = 0

    def see_committed(self, log: Sequence[ShownEntry], commit_index: int) -> None:
        """Read the state of a node, which the spec has accepted."""
        new = log[len(self._log) : commit_index]
        self._log += new
        self._commands += [command for _, command in new if command in self.proposed]

    def fault(
        self, name: str, applied: Sequence[object], log: Sequence[ShownEntry]
    ) -> Reason | None:
        """What is wrong with the commands that a node has applied. Raises IonianError."""
        if self._examined < len(self._log):
            refuse_rewritten(self._log[self._examined :], self.proposed)
            self._examined = len(self._log)
        if applied == self._commands[: len(applied)]:
            return None
        own = self._without_no_ops(applied, log)
        for number, command in enumerate(own):
            if self._commands[number : number + 1] == [command]:
                continue
            if command in own[:number]:
                return Reason(f"{name} applied {self._entry(command)} a second time", IN_ORDER)
            if command in self._commands:
                due = self._entry(self._commands[number])
                return Reason(f"{name} applied {self._entry(command)}, but skipped {due}", IN_ORDER)
            return Reason(f"{name} applied {command!r}, which is not committed", ONLY_COMMITTED)
        return None

    def _without_no_ops(self, applied: Sequence[object], log: Sequence[ShownEntry]) -> list[object]:
        others = [c for c in applied if not (isinstance(c, str) and c in self.proposed)]
        logged = {command for _, command in (*log, *self._log)} if any(others) else set()
        for command in filter(None, others):
            if not isinstance(command, str) or command not in logged:
                must = "`applied` must list the commands as the log shows them"
                fix = "append only the command, or give the attribute another name"
                raise IonianError(f"{must}; got {command!r:.80}; {fix}")
        return [command for command in applied if command and command in self.proposed]

    def _entry(self, command: object) -> str:
        index = next(i for i, entry in enumerate(self._log, 1) if entry[1] == command)
        return f"entry {index} ({command!r})"
