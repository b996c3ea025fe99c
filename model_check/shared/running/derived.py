"""Instances of the classes that a check derives from a protocol."""

from ionian.spec.language import Protocol


def instance_like(protocol: Protocol, derived: type[Protocol]) -> Protocol:
    """An instance with the scope, the removed rules and the quorums of a protocol.

    The derived class lacks the rules of the parts that this scope has switched off.
    """
    removed = tuple(rule for rule, _ in derived.ir.rules if rule in protocol.without)
    return derived(protocol.scope, without=removed, quorums=protocol.quorum_systems)
