"""The part of a stuck cluster's report that shows what happened within the liveness check.

That check is one call of the run, and the shrinker moves all that it can into this call. So the
cause may be missing from the run's own events. It is often near the moment at which a node
accepted the request that is late.
"""

from dataclasses import replace

from ionian.conformance.oracles.driven_cluster import Move
from ionian.conformance.oracles.liveness import Stuck
from ionian.conformance.oracles.views import describe_node
from ionian.conformance.scenarios.limits import limits_restored
from ionian.conformance.scenarios.replay import Effect, Play
from ionian.impl.host import events
from ionian.model_check.shared.words.wording import counted

_AFTER = 100
"""This many calls after a request are searched for the next events of its node."""
_NEXT = 2
_OPERATIONS = ("transfer", "change_members")
_ROUTINE = (events.Tick, events.BeginWrite, events.FinishWrite)


def life_of_request(play: Play, stuck: Stuck) -> list[str]:
    """The late request, its node's state before it, and the node's events around it."""
    if stuck.accepted_at is None:
        return []
    position, n = stuck.accepted_at, stuck.calls[stuck.accepted_at][1]
    effects = _effects(play, [*stuck.calls[: position + _AFTER]])
    own = [at for at, effect in enumerate(effects) if effect.event and effect.event.host == n]
    elected = [at for at in own if at < position and effects[at].roles]
    notable = [at for at in own if not isinstance(effects[at].event, _ROUTINE)]
    before = {*elected[-1:], *[at for at in notable if at < position][-1:]}
    after = [at for at in notable if at > position][:_NEXT]
    return [
        *(f"{counted(position - at, 'event')} before: {effects[at]}" for at in sorted(before)),
        f"state: {_state_of(n, replace(play, moves=[*stuck.calls[:position]]))}",
        f"request: {effects[position]}",
        *(f"{counted(at - position, 'event')} later: {effects[at]}" for at in after),
    ]


def last_operations(play: Play, stuck: Stuck) -> list[str]:
    """The last transfer and the last membership change that the check itself has asked for."""
    first = len(play.moves) - 1
    last = {move[0]: at for at, move in enumerate(stuck.calls) if at >= first}
    wanted = sorted({last[name] for name in _OPERATIONS if name in last} - {stuck.accepted_at})
    if not wanted:
        return []
    effects = _effects(play, [*stuck.calls[: wanted[-1] + 1]])
    return [str(effects[at]) for at in wanted]


def _effects(play: Play, calls: list[Move]) -> list[Effect]:
    with play.make.hurrying():
        return replace(play, moves=calls).effects()


@limits_restored()
def _state_of(n: int, play: Play) -> str:
    with play.make.hurrying():
        cluster = play.cluster()
    cluster.call(play.moves)
    return describe_node(n, cluster.hosts[n])[0]
