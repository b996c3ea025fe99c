"""Finds the setting with which a spec can answer an alarm that rests on a default of the check.

The check cannot know whether such a setting is true of the design. So each comes with a condition,
which only the spec's author can decide.
"""

from dataclasses import dataclass, replace

from ionian.language.parsing.recovery import ParsedRecovery
from ionian.language.parsing.recovery_roles import NodeOfAction, listing
from ionian.model_check.recovery import scopes
from ionian.model_check.recovery.crashed_nodes import Crash
from ionian.model_check.recovery.listing import replayed_in
from ionian.model_check.recovery.result import Remedy
from ionian.model_check.recovery.scopes import Live
from ionian.model_check.recovery.stuck_starts import OBSTACLES, StartSearch, reason_for
from ionian.model_check.shared.running.trace import Trace
from ionian.model_check.shared.words.wording import listed


@dataclass(frozen=True)
class _Waived:
    """Assumptions that a search does without."""

    actors: tuple[str, ...]
    """The actions whose first node need not be live."""
    sets: tuple[str, ...]
    """The remembered sets that lose nothing."""

    def without(self, name: str) -> _Waived:
        actors = tuple(each for each in self.actors if each != name)
        return _Waived(actors, tuple(each for each in self.sets if each != name))

    def applied_to(self, recovery: ParsedRecovery) -> ParsedRecovery:
        old = recovery.declared
        actors = (*old.actors, *(str(NodeOfAction(name)) for name in self.actors))
        remembered = tuple(name for name in old.remembered if name not in self.sets)
        return replace(recovery, declared=replace(old, actors=actors, remembered=remembered))


def for_assumptions(
    check: StartSearch, run: Trace, live: Live, spare: scopes.Spare
) -> tuple[Remedy, ...]:
    """The default actors and the lost messages without which the start after a run recovers."""
    own = check.own
    presumed = (name for name, each in own.participants.items() if each.presumed is not None)
    actors = [name for name in presumed if name not in own.declared.faults]
    has_down_nodes = len(live) < len(check.nodes)
    tested = sorted(set[str]().union(*own.delivery.tested.values()))
    waived = _Waived(tuple(actors) if has_down_nodes else (), tuple(tested))

    def recovers(trial: _Waived) -> bool:
        if not (trial.actors or trial.sets):
            return False
        try:
            with check.effort():
                other = check.declaring(trial.applied_to(check.recovery))
                search = other.new_search(spare)
                return search.first_stuck(search.packed(other.at_end(run, [live])), 0, 1) is None
        except OBSTACLES as obstacle:
            reason_for(obstacle)
            return False

    if not recovers(waived):
        return ()
    for name in (*waived.actors, *waived.sets):
        if recovers(waived.without(name)):
            waived = waived.without(name)
    return (_remedy_for(waived, check),)


def _remedy_for(waived: _Waived, check: StartSearch) -> Remedy:
    causes = []
    conditions = []
    settings = []
    if waived.actors:
        steps = listed([_with_presumed_actor(name, check) for name in waived.actors])
        causes.append(
            f"by default, an action's first node takes the step; only that blocks {steps}"
        )
        conditions.append("that node need not be up")
        settings.append(listing("actors", [NodeOfAction(name) for name in waived.actors]))
    if waived.sets:
        causes.append(f"a recovery would have to read lost messages in {listed(waived.sets)}")
        conditions.append("every node can read them at any time")
        settings.append(listing("durable", waived.sets))
    return Remedy(" and ".join(conditions), ", ".join(settings), "; ".join(causes))


def _with_presumed_actor(action: str, check: StartSearch) -> str:
    parameters = check.own.spec.ir.action(action).parameters
    actor = check.own.participants[action].presumed
    return str(NodeOfAction(action, next(p.name for p in parameters if p.as_name == actor)))


def for_crash(crash: Crash) -> tuple[Remedy, ...]:
    """The declaration of the nodes that are down."""
    if crash.mark is not None:
        return (Remedy(f"`{crash.mark}` means that a node is down", f'down="{crash.mark}"'),)
    if crash.revived_by:
        return (Remedy("that node is down, and a helper `is_down(n)` says so", 'down="is_down"'),)
    return ()


def for_spare(check: StartSearch, run: Trace) -> tuple[Remedy, ...]:
    """The sorts whose further elements the spec refuses, or make a run impossible."""

    def allows(name: str) -> bool:
        try:
            larger = scopes.enlarged(check.protocol, {name: check.spare[name]})
            return replayed_in(larger, run) is not None
        except OBSTACLES as obstacle:
            reason_for(obstacle)
            return False

    fixed = [name for name in check.spare if not allows(name)]
    if not fixed:
        return ()
    sizes = ", ".join(f"{name}=0" for name in fixed)
    return (Remedy(f"a recovery needs no further {' or '.join(fixed)}", f"spare=Scope({sizes})"),)
