"""Explains the lines of etcd/raft that apply a membership change, from an entry or a snapshot."""

from functools import partial
from itertools import count
from typing import Any

from ionian.model_check.traces.etcd.lines import Event
from ionian.model_check.traces.etcd.reasons import text
from ionian.model_check.traces.etcd.state import Replay, Way
from ionian.model_check.traces.verdict import TraceMismatch
from ionian.spec.raft_family.etcd_raft.records import Config, Kind, Message, Node


def ways_to_apply(replay: Replay, event: Event, n: Node) -> list[Way]:
    """A node applies a change, or its application rejects it.

    The node may have skipped other changes before.
    """
    m = replay.run.peek("handling", n)
    if m is not None and m.kind == Kind.SNAPSHOT:
        return [partial(_restore, replay, event, n, m)]
    late = [partial(_apply_late, replay, event, n)] if replay.phases[n].late else []
    ways = _ways_to_lead_there(replay, event, n, True) or _ways_to_lead_there(
        replay, event, n, False
    )
    if _founding_left(replay, n) > replay.cluster.repeats_from(replay.position):
        # It is likelier that the node has skipped the founding entries.
        ways.sort(key=lambda way: -way[0])
    if not ways and not late:
        ways = [(0, "apply_change")]
    return late + [partial(_apply, replay, event, n, passed, action) for passed, action in ways]


def _apply_late(replay: Replay, event: Event, n: Node) -> None:
    """A node applies a change that it received before it restored a snapshot.

    The snapshot includes the change, so nothing changes now.
    """
    replay.settle(n)
    replay.shows(event, n, "apply_change")
    change, *others = replay.phases[n].late
    config: Config = replay.run.peek("config", n)
    members = config.incoming | config.outgoing | config.learners | config.learners_next
    if (
        change.joint
        or change.leave
        or not change.voters <= config.incoming
        or not change.learners <= config.learners
        or change.removed & members
    ):
        why = (
            f"node {event.node} must not apply this change: the snapshot that it restored already "
            "includes it"
        )
        raise TraceMismatch("apply_change", "i > self.applied[n]", why)
    _check_voters(replay, event, n)
    replay.now(n, late=tuple(others))


def _ways_to_lead_there(
    replay: Replay, event: Event, n: Node, ahead: bool
) -> list[tuple[int, str]]:
    """The possible explanations of a line's configuration.

    Each says how many changes were skipped, and which step followed.

    With `ahead`, the configuration must also fit the node's next line.
    """
    ways: list[tuple[int, str]] = []
    with replay.trial():
        replay.settle(n)
        for passed in count():
            found = {
                action: _leads_to(replay, event, n, action, ahead)
                for action in ("apply_change", "reject_change")
            }
            ways += [
                (passed, a)
                for a, config in found.items()
                if config and (a == "apply_change" or config != found["apply_change"])
            ]
            if not _passes_over(replay, n):
                break
    return ways


def _leads_to(replay: Replay, event: Event, n: Node, action: str, ahead: bool) -> Config | None:
    """The configuration after a step; None if it does not fit the line.

    With `ahead`, it must also fit the node's next line.
    """
    with replay.trial():
        if replay.run.take(action, n) and (not ahead or _fits_ahead(replay, n)):
            _check_voters(replay, event, n)
            config: Config = replay.run.peek("config", n)
            return config
    return None


def _apply(replay: Replay, event: Event, n: Node, passed: int, action: str) -> None:
    replay.settle(n)
    replay.shows(event, n, action)
    for _ in range(passed):
        _passes_over(replay, n)
    replay.take(action, n)
    _check_voters(replay, event, n)


def pass_over(replay: Replay, n: Node, action: str, *arguments: Any) -> int:
    """Take a step that requires all earlier changes to be processed.

    Changes without a line are skipped first.

    Returns the mark between the two.
    """
    mark = passed = replay.run.mark()
    while not replay.run.take(action, *arguments):
        left = _founding_left(replay, n)
        applies = left > 0 and (
            left <= replay.cluster.repeats_from(replay.position)
            or replay.cluster.applies_founding(replay.position)
        )
        if applies or not _passes_over(replay, n):
            replay.run.back(mark)
            replay.take(action, *arguments)
            return mark
        passed = replay.run.mark()
    return passed


def pass_over_up_to(replay: Replay, n: Node, last: int) -> None:
    """Skip the changes up to `last`.

    A snapshot up to there shows that the node has processed them.
    """
    while (i := _next_change(replay, n)) is not None and i <= last and _rejects(replay, n):
        pass


def _next_change(replay: Replay, n: Node) -> int | None:
    applied = int(replay.run.peek("applied", n))
    log = replay.run.peek("log", n)
    return next(
        (i for i in range(applied + 1, len(log) + 1) if log[i - 1].change is not None), None
    )


def _founding_left(replay: Replay, n: Node) -> int:
    return max(len(replay.run.peek("founding")) - int(replay.run.peek("applied", n)), 0)


def _passes_over(replay: Replay, n: Node) -> bool:
    """Skip the node's next change, which needs no line. Returns whether the spec allows this.

    The founding members are members from the start, so the application may skip the founding
    entries: all of them or none. A node that was set up with the founding members may have started
    after any of these entries. The trace does not show which of them it applies.
    """
    if not _founding_left(replay, n):
        return _rejects(replay, n)
    began = replay.phases[n].began
    mark, skips = replay.run.mark(), began > 0 or replay.run.peek("applied", n) == began
    while skips and _founding_left(replay, n):
        skips = replay.run.take("skip_founding_change", n)
    if not skips:
        replay.run.back(mark)
    return skips


def _rejects(replay: Replay, n: Node) -> bool:
    """Let the application reject the next change, which leaves no line.

    This is assumed only if no line shows that the change was applied.
    """
    i = _next_change(replay, n)
    if i is None or _founding_left(replay, n):
        return False
    change, before = replay.run.peek("log", n)[i - 1].change, replay.run.peek("config", n)
    with replay.trial():
        if replay.run.take("apply_change", n) and replay.cluster.is_applied(
            change, before, replay.run.peek("config", n), replay.position
        ):
            return False
    return replay.run.take("ignore_change", n)


def _check_voters(replay: Replay, event: Event, n: Node) -> None:
    """Raise TraceMismatch if the current voters differ from those in the line."""
    incoming = replay.cluster.shown(replay.run.peek("config", n).incoming)
    if event.new_conf != incoming:
        why = (
            f"node {event.node} must have the voters {text(incoming)} after this change, "
            f"not {text(event.new_conf)}"
        )
        raise TraceMismatch("apply_change", f"newconf == {text(incoming)}", why)


def _fits_ahead(replay: Replay, n: Node) -> bool:
    """Whether the current outgoing voters agree with the node's next line."""
    shown = replay.cluster.outgoing_after(replay.position)
    return shown is None or shown == replay.cluster.shown(replay.run.peek("config", n).outgoing)


def _restore(replay: Replay, event: Event, n: Node, m: Message) -> None:
    """A follower restores the configuration of a snapshot."""
    given = replay.run.peek("log", n)[
        replay.run.peek("applied", n) : replay.run.peek("handed_out", n)
    ]
    late = tuple(entry.change for entry in given if entry.change is not None)
    found = sorted(
        (c for c in replay.run.peek("configs") if c.index <= m.entries.last), key=lambda c: -c.index
    )
    fitting = [c for c in found if replay.cluster.shown(c.config.incoming) == event.new_conf]
    for ahead in (True, False):
        for c in fitting:
            mark = replay.run.mark()
            if replay.run.take("restore", n, c) and (not ahead or _fits_ahead(replay, n)):
                replay.shows(event, n, "restore", conf=((), ()))
                replay.now(n, late=late)
                return
            replay.run.back(mark)
    replay.take("restore", n, (fitting or found)[0])
    _check_voters(replay, event, n)
    raise TraceMismatch(
        "restore",
        "c in self.configs",
        f"node {event.node} must take its configuration from the snapshot",
    )
