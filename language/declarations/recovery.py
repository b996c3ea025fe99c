"""`Recovery`: what it means for a spec's cluster to recover from its faults."""

from dataclasses import dataclass

from ionian.language.values.context import Scope


@dataclass(frozen=True, kw_only=True)
class Recovery:
    """The value of a spec's `recovery_check`. `None` there opts out.

    From each reachable state of a small scope, with all messages lost and only a quorum up, the
    live nodes must still be able to reach the `goal`.

    A subclass states only what differs: its names are added to the inherited tuples, its sizes to
    the inherited scopes, and any other field replaces the inherited one. But a declaration with
    `nodes` is complete, and inherits nothing.

    If a variant drops an action, a new one that calls it, and no other inherited action, takes its
    roles. If any other new action may do its work, the variant must say where each role goes.
    """

    nodes: type | None = None
    """The sort whose elements may be down.

    A step is possible only if its actor is up, and so are the nodes whose variables it uses. If it
    reads all nodes to find a quorum, only the live ones count.
    """
    goal: str = ""
    """A witness or a helper that is true once the cluster has recovered.

    A helper may take the set of live nodes.
    """
    messages: tuple[str, ...] = ()
    """The variables that hold messages, and are emptied."""
    remembered: tuple[str, ...] = ()
    """Sets of messages that are also their senders' memory.

    Such a set is not emptied. Its lost messages still forbid steps, and the goal sees them. But
    they enable only steps of their sender, until they are sent again.
    """
    durable: tuple[str, ...] = ()
    """Sets and channels that keep their contents, although actions receive from them.

    One that is in none of these three lists is tried both emptied and kept. Any other variable
    keeps its value.
    """
    request: str = ""
    """The action of a client. It happens once, and the goal counts only after it."""
    has_leader: str = ""
    """A helper that says whether there is a leader. It may take the set of live nodes.

    The `request` waits until there is one. A node's `timers` wait while another node leads.
    """
    timers: tuple[str, ...] = ()
    """The actions that replace a leader. If they were always possible, they would hide bugs."""
    faults: tuple[str, ...] = ()
    """The actions that a recovery must not need, such as a restart. No live node takes them."""
    addressees: tuple[str, ...] = ()
    """Parameters that name a receiver which the message does not name: `"send(peer)"`.

    Without this, the message could reach any live node.
    """
    actors: tuple[str, ...] = ()
    """The node that takes a step, if it is not the action's first parameter of the nodes' sort.

    Write `"suspect(by)"`, `"receive(m.to)"`, or `"tick()"` for a step that no node takes.
    """
    down: str = ""
    """Which nodes the spec itself has stopped, for good or until a restart. They are never live.

    Name a set of nodes or a map, as in `"crashed"`, `"not is_up"` and `"status == DOWN"`, or a
    helper that takes a node.
    """
    dropped_roles: tuple[str, ...] = ()
    """Dropped actions whose roles no other action takes."""
    scope: Scope | None = None
    """The sizes of the starting states, where they differ from the default scope."""
    further_scopes: tuple[Scope, ...] = ()
    """Other sizes that are also checked, where they differ from `scope`."""
    spare: Scope | None = None
    """How many further elements of a sort a recovery may need. With 0, the sort keeps its size.

    The default is 3 for an ordered sort, and 2 for any other.
    """
    max_down: int | None = None
    """The most nodes that may be down. By default, all may be that the quorums do not need."""
