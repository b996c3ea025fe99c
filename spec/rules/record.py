"""What is known about a rule, and how to break it."""

from collections.abc import Mapping
from dataclasses import dataclass, field, replace

from ionian.language.values.context import QuorumSystem
from ionian.spec.language import Scope


@dataclass(frozen=True)
class Search:
    """A search that finds a violation when a rule is removed.

    The scope is just large enough. If the violation is deep, constraints keep the search small.
    A violation that is found under constraints is still a violation.
    """

    scope: Scope
    constraints: tuple[str, ...] = ()
    actions: tuple[str, ...] = ()
    """The only actions that the search takes; empty for all."""
    properties: tuple[str, ...] | None = None
    """The only properties to check, if the removal violates a less important one first."""
    quorums: Mapping[str, QuorumSystem] | None = None
    """The quorum systems that replace majorities."""
    cover: bool = False
    """Whether the search skips covered states. Its counterexample may then be longer."""


@dataclass(frozen=True)
class Rule:
    """A safety rule. A guard of the spec refers to it by its name: `require(..., rule=NAME)`."""

    name: str
    says: str
    """What a node must do, in whole sentences."""
    paper: str
    """Where the rule is published, such as "Raft, section 5.2". Empty if it is in no paper."""
    why: str
    """What goes wrong without the rule."""
    breaks_at: Search | None
    """None if the violation is too deep for a search."""
    violations: Mapping[str, str] = field(default_factory=dict)
    """For an action: the sentence that reports code which breaks the rule in that action.

    A name in braces is a parameter of the action, or a variable that the guard reads.
    """
    common_mistake: str = ""
    """A bug that was found in a published Raft library, and breaks the rule."""
    is_assumption: bool = False
    """Whether the spec assumes the rule of its quorum system, and has no guard for it."""
    not_in_code: str = ""
    """Why no line of `impl/` enforces the rule. Empty if a line does; a comment then marks it."""

    @property
    def cited(self) -> str:
        """What the rule says, with its place in the paper."""
        return f"{self.says.removesuffix('.')} ({self.paper})." if self.paper else self.says

    def broken_at(self, search: Search | None) -> Rule:
        """The same rule in another spec, where another search breaks it."""
        return replace(self, breaks_at=search)
