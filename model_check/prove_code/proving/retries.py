"""Decides which attempts to make at an obligation. An *attempt* follows all of its paths once.

The fastest comes first: with joins, and for a cluster of any size. If that leaves a doubt, others
follow without joins, and with 1 to 5 nodes (the obligation's *instances*), since only a fixed size
gives a counterexample.

This is sound because an obligation is proved only if one whole attempt at it leaves no doubt.
Success for the instances never proves an obligation for any size.
"""

from collections.abc import Callable, Collection
from dataclasses import replace

from ionian.model_check.prove_code.code.blocks import Block
from ionian.model_check.prove_code.proving.obligations import (
    SIZES,
    Obligation,
    ProofTarget,
    Settings,
)
from ionian.model_check.prove_code.proving.results import Doubt, Outcome
from ionian.model_check.prove_code.shapes.ids import WATCHED
from ionian.model_check.prove_code.views.confinement import FOR_EVERY_STATE
from ionian.model_check.prove_code.views.file import EXAMPLES
from ionian.platforms.progress import announce

MATCH_THE_VIEW = f"make the code and the view agree; see {EXAMPLES}"
STRENGTHEN_THE_INVARIANT = "strengthen the invariant, or look for the bug with `ionian refine impl`"
type _Attempt = Callable[[Obligation, bool, Collection[Block]], Outcome]
"""Follows the paths of an obligation, with or without joins, given the blocks that are reached."""


def for_any_size(
    attempt: _Attempt,
    target: ProofTarget,
    obligation: Obligation,
    reached: Collection[Block],
    settings: Settings,
) -> Outcome:
    """Try a cluster of any size. If that stays open, look for a counterexample in small ones."""
    whole = Outcome(obligation.name, obligation.node)

    def holds_for(nodes: int) -> bool:
        """If one instance of this size stays open, another may still have a counterexample."""
        for each in obligation.instances:
            if each.nodes == nodes and whole.counterexample is None:
                part = for_one_size(attempt, target, each, {*reached, *any_size.reached})
                if part.counterexample is not None:
                    part.counterexample = replace(part.counterexample, nodes=nodes, call=each.name)
                whole.add(part)
        return whole.counterexample is None and not whole.doubts

    any_size = attempt(obligation, target.joins, reached)
    if any(doubt.changing_field for doubt in any_size.doubts):
        return any_size  # the proof starts again
    if any_size.is_given_up:
        return any_size
    if any(doubt.advice in (MATCH_THE_VIEW, FOR_EVERY_STATE) for doubt in any_size.doubts):
        # Few nodes show the values, or a broken rule. More would only take long.
        return any_size if all(map(holds_for, range(1, WATCHED + 1))) else whole
    if any(doubt.needs_a_size for doubt in any_size.doubts):
        any_size = attempt(obligation, False, reached)
    if any(doubt.needs_a_size for doubt in any_size.doubts):
        return any_size  # no size would settle it, and each costs more than the whole proof
    # Large clusters take minutes. If the view is edited or lacks lines, it is the likelier cause.
    lacks_lines = any(doubt.to_write or doubt.lacks_a_declaration for doubt in any_size.doubts)
    suspects_the_view = target.view_lines or lacks_lines
    lacks_a_model = any(not doubt.is_open_claim for doubt in any_size.doubts)
    is_repeated = settings.proves_sizes_later and lacks_a_model
    most = WATCHED if suspects_the_view or is_repeated else max(SIZES, default=0)
    sizes = sorted(range(1, most + 1), key=lambda n: n < WATCHED)
    for doubt in any_size.doubts[:1]:  # the sizes may take a minute, so name the line at once
        if doubt.place and not doubt.is_open_claim:
            announce(f"{doubt.place}: {doubt.reason}")
    if all(map(holds_for, obligation.also_for if any_size.is_proved else sizes)):
        if not any_size.is_proved:
            any_size = attempt(obligation, False, ())
        any_size.doubts = [_only_for_few(doubt, most, target) for doubt in any_size.doubts]
        whole.add(any_size)
    return whole


def _only_for_few(doubt: Doubt, most: int, target: ProofTarget) -> Doubt:
    """Add to a doubt that its obligation holds for 1 to `most` nodes."""
    if _needs_an_edit(doubt, target):  # that edit is advice enough
        return replace(doubt, holds_for_few=True)
    rewrite = doubt.advice.removesuffix(STRENGTHEN_THE_INVARIANT)
    only_few = (
        f"it holds for 1 to {most} {target.size_counts}; "
        'use --nodes, or see "Any cluster" in proofs/code/README.md'
    )
    return replace(doubt, advice="; ".join(filter(None, [rewrite, only_few])), holds_for_few=True)


def for_one_size(
    attempt: _Attempt, target: ProofTarget, obligation: Obligation, reached: Collection[Block]
) -> Outcome:
    """Prove an obligation without instances. If joins leave it open, try again without them."""
    outcome = attempt(obligation, target.joins, reached)
    if target.joins and outcome.doubts and not (outcome.counterexample or outcome.is_given_up):
        lost = outcome.seconds
        outcome = attempt(obligation, False, ())
        outcome.seconds += lost
    return outcome


def says_enough(doubt: Doubt, target: ProofTarget, obligation: Obligation) -> bool:
    """Whether the user can make the needed edit without any further attempt."""
    if obligation.instances and doubt.advice in (MATCH_THE_VIEW, FOR_EVERY_STATE):
        return False  # only a fixed size shows the values that the edit needs
    return _needs_an_edit(doubt, target)


def _needs_an_edit(doubt: Doubt, target: ProofTarget) -> bool:
    """Whether a doubt has a known cause: a line without a model, or a field without a meaning."""
    if doubt.lacks_a_declaration:
        return True
    return not doubt.is_open_claim or doubt.advice in (target.advice, MATCH_THE_VIEW)
