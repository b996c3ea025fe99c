"""Each safety rule: what it says, where it is published, why it is needed, and how to break it.

A rule's name links everything that concerns it:

| where | how the rule is named |
|---|---|
| here | a `Rule`, in the file that has the name of its spec |
| the spec | `require(..., rule="NAME")` or `in_force("NAME")` |
| the code | a comment `# Rule: NAME.` above the statement that enforces it |
| the tests | a mutant with `rule="NAME"` |

`tests/spec/test_rules.py` requires all four. `ionian why "NAME"` shows them together.
A user's spec needs no records: the comment above a guard explains its rule.
"""

from collections.abc import Mapping
from typing import Final

from ionian.spec.language import Protocol
from ionian.spec.rules import (
    candidates,
    deployed_raft,
    durable_raft,
    etcd_raft,
    multi_paxos,
    paxos,
    raft,
)
from ionian.spec.rules.record import Rule, Search

__all__ = ["BY_SPEC", "Rule", "Search", "is_shipped", "rules_of"]

BY_SPEC: Final[Mapping[str, tuple[Rule, ...]]] = {
    "Consensus": paxos.RULES_OF_CONSENSUS,
    "Voting": paxos.RULES_OF_VOTING,
    "Paxos": paxos.RULES,
    "MultiPaxos": multi_paxos.RULES,
    "Raft": raft.RULES,
    "DeployedRaft": deployed_raft.RULES,
    "AnyRaft": deployed_raft.RULES,
    "DurableRaft": durable_raft.RULES,
    "Candidates": candidates.RULES,
    "EtcdRaft": etcd_raft.RULES,
}
"""By the name of a spec's class. `ionian break` removes the rules in this order."""


def is_shipped(protocol: type) -> bool:
    """Whether a class is one of the specs of `BY_SPEC`, and not a subclass or a user's copy."""
    return protocol.__module__.startswith("ionian.spec.") and protocol.__name__ in BY_SPEC


def rules_of(protocol: type[Protocol]) -> dict[str, Rule]:
    """The records of a spec's rules and assumptions, by name. A subclass inherits them."""
    named = {name for _, name in protocol.ir.rules}
    found: dict[str, Rule] = {}
    for ancestor in filter(is_shipped, protocol.__mro__):
        for rule in BY_SPEC[ancestor.__name__]:
            if rule.name in named or rule.is_assumption:
                found.setdefault(rule.name, rule)
    return found
