"""Membership changes: who votes, as each node knows it from its log.

The spec has the rules. This module translates configurations for the spec, and has the sentences
for broken rules.

Fixed members may commit with more or fewer nodes than a majority (Howard, Malkhi and Spiegelman,
"Flexible Paxos", 2016). An election then needs enough nodes to share one with every commit, and
still a majority: a term must have only one leader. The spec gets these as its quorum system. Its
proof does not cover them.
"""

import functools
from collections.abc import Iterable, Sequence
from itertools import combinations, product

from ionian.model_check.shared.given_steps.run import Run
from ionian.model_check.shared.words.wording import listed
from ionian.model_check.traces.ionian.lines import Configuration, Header, ShownEntry
from ionian.model_check.traces.raft_rules import CHANGE_AFTER_COMMIT, JOINT_CHANGE, NAMED
from ionian.model_check.traces.reasons import Reason
from ionian.spec.abstract.replicated_log import Entry, Index, Term
from ionian.spec.raft import Node
from ionian.spec.raft_family import members as spec


class Members:
    """The configurations in a trace."""

    def __init__(self, header: Header) -> None:
        self.first = Configuration(header.voters or header.nodes)
        self.place = {name: place for place, name in enumerate(header.nodes)}
        self.commit_quorum = header.commit_quorum
        self._found: dict[tuple[int, int], Configuration] = {}
        """By the index and the term of an entry, which identify it in all logs."""

    def note(self, before: int, entries: Iterable[ShownEntry]) -> None:
        """Note the configurations among the entries after an index."""
        for index, (term, command) in enumerate(entries, before + 1):
            if isinstance(command, Configuration):
                self._found.setdefault((index, term), command)

    def spoken(self, configuration: Configuration) -> spec.Configuration:
        """The spec's configuration."""
        voters, old_voters = (
            frozenset(Node(self.place[name]) for name in group) for group in configuration
        )
        return spec.Configuration(voters, old_voters)

    def take_as_given(
        self, run: Run, entries: Iterable[Entry], term: int = 0, before: int = 0
    ) -> None:
        """Give the spec the configurations of entries that no step has appended.

        They follow entry `before`, of `term`.
        """
        if not self._found:
            return
        present = run.peek("configuration", Term(term), Index(before))
        for index, entry in enumerate(entries, before + 1):
            if shown := self._found.get((index, entry.term)):
                present = self.spoken(shown)
            run.assign("configuration", (entry.term, Index(index)), present)

    def latest(self, log: Sequence[Entry], last: int) -> tuple[int, Configuration]:
        """The latest configuration in a log up to an index, and its index.

        Index 0 is the beginning.
        """
        index = max(
            (index for index, term in self._found if index <= last and log[index - 1].term == term),
            default=0,
        )
        return index, self._found[index, log[index - 1].term] if index else self.first

    def quorums(self, configuration: Configuration, commits: bool) -> tuple[frozenset[int], ...]:
        """The quorums of a configuration, for a commit or else for an election.

        Nodes are given by their positions in the header.
        """
        voters, old_voters = (tuple(self.place[name] for name in group) for group in configuration)
        if self.commit_quorum is None:
            return _quorums(voters, old_voters)
        return _of_size(
            voters,
            self.commit_quorum
            if commits
            else max(len(voters) - self.commit_quorum, len(voters) // 2) + 1,
        )


@functools.lru_cache(maxsize=64)
def _of_size(voters: tuple[int, ...], size: int) -> tuple[frozenset[int], ...]:
    return tuple(map(frozenset, combinations(voters, size)))


@functools.lru_cache(maxsize=64)
def _quorums(voters: tuple[int, ...], old_voters: tuple[int, ...]) -> tuple[frozenset[int], ...]:
    """The majorities of the voters.

    In a joint configuration, each is joined with a majority of the old voters.
    """
    new, old = (_of_size(group, len(group) // 2 + 1) for group in (voters, old_voters))
    return tuple(a | b for a, b in product(new, old)) if old_voters else new


def forbidden_change(
    rule: str, name: str, index: int, old: Configuration, new: Configuration
) -> Reason:
    """The sentence for a rule that forbids leader `name` to go from `old` to `new`.

    `old` is the configuration at `index`.
    """
    voters = listed(map(str, old.voters))
    if rule == "one change at a time":
        return Reason(
            f"{name} must not append another membership change yet: "
            f"the one at entry {index} is not committed",
            CHANGE_AFTER_COMMIT,
        )
    if rule == "commit before a change":
        return Reason(
            f"{name} must not change the members yet: it has not committed an entry of its term",
            NAMED[rule],
        )
    if rule == "a simple change concerns one voter":
        changed = sorted(map(str, {*old.voters} ^ {*new.voters}))
        return Reason(
            f"{name} must not change {listed(changed)} at once: this needs a joint configuration",
            NAMED[rule],
        )
    if old.old_voters:
        return Reason(
            f"{name} must first end the joint configuration: "
            f"the next one must have the voters {voters}",
            JOINT_CHANGE,
        )
    return Reason(
        f"{name} must begin the joint configuration with the old_voters {voters}", JOINT_CHANGE
    )
