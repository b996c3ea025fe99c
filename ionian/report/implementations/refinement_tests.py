"""The report of `ionian refine impl`: the verdict, and what the runs have covered."""

import io
from collections.abc import Sequence
from pathlib import Path

from rich.console import Console
from rich.text import Text

from ionian.conformance.campaign import (
    BEYOND_QUICK,
    NEVER_VARIED,
    UNSEEN_BY_MONITOR,
    Campaign,
)
from ionian.conformance.oracles.checker import REFINEMENT
from ionian.conformance.oracles.checks import (
    Kind,
)
from ionian.conformance.oracles.failed_check import NO_ERRORS
from ionian.conformance.oracles.invariant_sampling import HELD
from ionian.conformance.oracles.promises import BrokenPromise
from ionian.conformance.oracles.violation import RefinementViolation
from ionian.conformance.scenarios.execution import SCRIPTED
from ionian.conformance.scenarios.families import MODEL_BASED, WITH_OUTAGE
from ionian.model_check.shared.words.caveats import NOT_COVERED, Caveat
from ionian.model_check.shared.words.wording import counted, duration, listed, number
from ionian.page_paths import with_paths
from ionian.platforms.shell import quoted
from ionian.report.implementations.conformance import print_failure
from ionian.report.implementations.settings import set_options
from ionian.report.implementations.variants import variant_option
from ionian.report.shared.caveats import uncovered
from ionian.report.shared.printing import console, print_findings, print_next, put, verdict_line

MORE_SEEDS = 10
"""The next command suggests this many times the number of seeds."""
_RAREST = 3
"""The report names this many of the rarest situations."""


def progress_line(seeds: int, now: Campaign, first: int = 0) -> Text:
    """The counts so far, while the tests run. `first` is the seed with which they began."""
    rate = now.events / now.seconds if now.seconds else 0
    part = "short test: " if now.is_in_short_test else ""
    return Text(
        f"{part}seed {number(now.seed - first + 1)} of {number(seeds)}  {number(now.runs)} runs  "
        f"{number(now.events)} events checked  {number(round(rate))} events/s"
    )


def print_conformance(out: Console, campaign: Campaign, asked: int) -> None:
    """Print the verdict, what was covered and what was not, and the next command."""
    runs = counted(campaign.runs, "run")
    if campaign.stopped:
        out.print(
            verdict_line(campaign.verdict, f"{campaign.stopped} after {runs}; these match the spec")
        )
    elif campaign.objection:
        put(
            out,
            f"{runs} match the spec. But the nodes must also serve clients, and that could not be "
            "checked in all.",
            0,
        )
        out.print(verdict_line(campaign.verdict, campaign.objection))
    else:
        matching = f"{runs} match{'es' if campaign.runs == 1 else ''} the spec"
        out.print(verdict_line(campaign.verdict, matching + _in_which_test(campaign)))
    print_untried_options(out, campaign.caveats)
    put(
        out,
        f"checked: {campaign.system.place} against {Path(campaign.spec_file).name}, "
        f"{counted(campaign.events, 'event')}, {duration(campaign.seconds)}",
        0,
    )
    sizes = [
        f"{number(times)} with {counted(nodes, 'node')}"
        for nodes, times in sorted(campaign.sizes.items())
    ]
    if sizes:
        put(out, f"runs: {', '.join(sizes)}", 2)
    _print_caveats(out, campaign.caveats)
    if campaign.quick:
        print_next(out, f"next: {command_for(campaign)} (the full test)", style="")
        return
    seeds = asked if campaign.stopped else MORE_SEEDS * asked
    print_next(out, f"next: {command_for(campaign)} --seeds {seeds}", style="")


def _in_which_test(campaign: Campaign) -> str:
    return " in the short test" if campaign.quick else ""


def print_untried_options(out: Console, caveats: Sequence[Caveat]) -> None:
    """Name the options that no run has varied. This belongs directly below the verdict."""
    print_findings(out, (caveat for caveat in caveats if caveat.what == NEVER_VARIED))


def _print_caveats(out: Console, caveats: Sequence[Caveat]) -> None:
    """Print the caveats that were not printed with the verdict."""
    for caveat in caveats:
        if caveat.effect == "not_green" or caveat.what in (NOT_COVERED, NEVER_VARIED):
            continue
        if caveat.what == UNSEEN_BY_MONITOR:
            put(out, f"safety monitor: no violation; it omits {listed(caveat.names)}", 2)
        elif caveat.routine:
            print_next(out, str(caveat), style="")
        else:
            put(out, f"note: {caveat}", 2)
    put(out, f"{NOT_COVERED}: {'; '.join(uncovered(caveats))}", 0)


def print_counts(out: Console, campaign: Campaign) -> None:
    """Print all counts."""
    rate = (
        f", {number(round(campaign.events / campaign.seconds))} events/s"
        if campaign.seconds
        else ""
    )
    put(
        out,
        f"{counted(campaign.events, 'event')} of the implementation, "
        f"{counted(campaign.steps, 'step')} of the spec{rate}",
        0,
    )
    if any(campaign.situations.values()):
        rarest = sorted(campaign.situations.items(), key=lambda item: item[1])[:_RAREST]
        names = ", ".join(f"{_words(name)} ({times})" for name, times in rarest)
        put(out, f"least covered situations: {names}", 0)
    if kinds := [
        counted(campaign.covered[kind], kind.replace("runs", "run"), kind)
        for kind in (SCRIPTED, MODEL_BASED, WITH_OUTAGE)
        if campaign.covered[kind]
    ]:
        put(out, f"the runs include {listed(kinds)}", 0)
    if held := campaign.covered[HELD]:
        invariant = f"the invariant of `ionian prove impl {campaign.system.name}`"
        put(out, f"{invariant} held in {counted(held, 'sampled run')}", 0)
    for head, counts in (
        ("situations", campaign.situations),
        ("steps of the spec", campaign.step_kinds),
    ):
        if counts:
            put(
                out,
                f"{head}: "
                f"{', '.join(f'{_words(name)} {number(times)}' for name, times in counts.items())}",
                0,
            )


def _words(name: str) -> str:
    """The name of a function as text."""
    return name.replace("_", " ")


def command_for(campaign: Campaign) -> str:
    """The command for this implementation and cluster."""
    nodes = "" if campaign.nodes is None else f" --nodes {campaign.nodes}"
    options = variant_option(campaign.system.variant) + nodes + set_options(campaign.system.fixed)
    options += "".join(f" --waive {name}" for name in campaign.waive)
    name = campaign.system.name
    if ":" not in name:
        return f"ionian refine impl {name.replace('_', '-')}{options}"
    liveness = " --liveness" if campaign.system.outage_runs else ""
    return f"ionian refine impl {quoted(name)}{options}{liveness}"


def print_divergence(out: Console, campaign: Campaign, full: bool) -> None:
    """Print the run, the reason and the verdict, then the command that shows more."""
    assert campaign.failure is not None, "a run diverges"
    verdict = verdict_line(campaign.verdict, failure_summary(campaign))
    reserved = _promise_lines(campaign, out.width) + _may_be_a_feature(campaign)
    reserved += len(verdict) > out.width
    changes = campaign.entered_changes
    print_failure(out, campaign.failure, full=full, reserved=reserved, changes=changes)
    print_promises(out, campaign)
    out.print(verdict)
    print_untried_options(out, campaign.caveats)
    print_extent_of_failure(out, campaign)
    if not full:
        out.print(
            f"next: {command_for(campaign)} --seed {campaign.seed} --full (this run as Python)",
            soft_wrap=True,
        )
        print_way_to_variant(out, campaign)


def print_extent_of_failure(out: Console, campaign: Campaign) -> None:
    """What was checked and what was not, in one line: the failing run needs the screen."""
    rest = f"; {NOT_COVERED}: the runs after this failure" if campaign.has_ended_early else ""
    put(out, f"checked: {counted(campaign.runs, 'run')}{rest}", 0)


def _may_be_a_feature(campaign: Campaign) -> bool:
    """A step that the spec lacks may be a bug or a safe feature. Only a variant can tell."""
    failure = campaign.failure
    return failure is not None and failure.check is REFINEMENT and ":" not in campaign.system.name


def print_way_to_variant(out: Console, campaign: Campaign) -> None:
    """After a step that the spec lacks, name the page on changing the protocol."""
    if _may_be_a_feature(campaign):
        page = with_paths("docs/tutorials/change-the-protocol.md")
        out.print(f"next, if the change is intended: {page}", soft_wrap=True)


def promise_notice(out: Console, broken: BrokenPromise) -> None:
    """Say at once that a promise is broken. The verdict may be a minute away."""
    put(out, f"The promise {broken.check.name} is broken: {broken.reason}.", 0)
    put(out, "The runs continue without that check.", 2)


def print_promises(out: Console, campaign: Campaign) -> None:
    """If only promises have failed: say how often, and how to accept that."""
    if campaign.has_ended_early:
        return
    counts = [f"{name} in {counted(b.runs, 'run')}" for name, b in campaign.broken.items()]
    put(out, f"broken promises: {', '.join(counts)}", 0)
    options = " ".join(f"--waive {name}" for name in campaign.broken)
    put(out, f"if that is intended, add {options}", 2)
    # The verdict says that the runs match the spec. These gaps are not those of every test.
    gaps = [f"the remaining runs ({campaign.stopped})"] if campaign.stopped else []
    if campaign.quick:
        gaps.append(BEYOND_QUICK)
    if campaign.waive:
        gaps.append(f"the waived {listed(campaign.waive)}")
    gaps += [f"other values of {name}" for name in campaign.system.fixed]
    if gaps := gaps + campaign.script_gaps + campaign.checks_off:
        put(out, f"{NOT_COVERED}: {'; '.join(gaps)}", 0)


def _promise_lines(campaign: Campaign, width: int) -> int:
    text = io.StringIO()
    trial = console(text, width=width)
    print_promises(trial, campaign)
    print_untried_options(trial, campaign.caveats)
    return text.getvalue().count("\n")


def failure_summary(campaign: Campaign) -> str:
    """The kind of the check that has failed, and what that means; empty if none has."""
    if campaign.failure is None:
        return ""
    check, place = campaign.failure.check, campaign.system.place
    if check.kind is Kind.PROMISE:
        is_one = campaign.runs == 1
        matching = f"{counted(campaign.runs, 'run')} {'matches' if is_one else 'match'} the spec"
        several = len(campaign.broken) > 1
        broken = counted(len(campaign.broken), "promise") if several else check.name
        what = f"{matching}, but {broken} {'are' if several else 'is'} broken"
        return f"{check.kind}: {what}"
    if check.kind is Kind.LIVENESS:
        what = "gets stuck"
    elif check is REFINEMENT:
        what = f"does not follow {Path(campaign.spec_file).name}"
        if isinstance(error := campaign.failure.error, RefinementViolation) and error.new_actions:
            what += f", or the mapping misses {' or '.join(error.new_actions)}"
    elif check is NO_ERRORS:
        what = "raises an error"
    else:
        what = f"fails the check {check.name}"
    return f"{check.kind}: {place} {what} (seed {campaign.seed})"
