"""`ionian refine impl NAME`: check an implementation against its spec.

The two are compared event by event, in many seeded runs.
"""

from __future__ import annotations

import gc
import os
import sys
from collections.abc import Sequence
from functools import partial
from pathlib import Path

import click
from click.core import ParameterSource
from rich.console import Console
from rich.text import Text

from ionian import impl
from ionian.cli.shared.files import result_options, write_json
from ionian.cli.shared.option_groups import GroupedCommand
from ionian.cli.shared.output import stats_option
from ionian.cli.shared.watch import watch as watch_file
from ionian.cli.shared.watch import watch_folder
from ionian.conformance.campaign import (
    IMPLEMENTATIONS,
    SEEDS,
    UNSEEN_BY_MONITOR,
    Campaign,
    find_implementation,
)
from ionian.conformance.oracles.invariant_sampling import HELD
from ionian.conformance.oracles.liveness import Stuck
from ionian.conformance.oracles.violation import ContractViolation, RefinementViolation
from ionian.conformance.own_raft.harness.skeleton import write_skeleton
from ionian.conformance.scenarios.runs import MODEL_BASED, SCRIPTED, WITH_OUTAGE
from ionian.former.options import NewerOption
from ionian.model_check.shared.process.files import write_file
from ionian.model_check.shared.process.progress import live
from ionian.model_check.shared.verdicts.verdict import EXIT_STATUS
from ionian.model_check.shared.words.caveats import NOT_COVERED, Caveat
from ionian.model_check.shared.words.wording import counted, duration, listed, number
from ionian.report.counterexamples.page import write_recording
from ionian.report.counterexamples.recording import Recording
from ionian.report.implementations.conformance import print_failure, recording_of
from ionian.report.shared.caveats import uncovered
from ionian.report.shared.printing import console, put, verdict_line

_MOST_WORKERS = 256
_MORE = 10
"""The next command suggests this many times the number of seeds."""
_RAREST = 3
"""The report names so many of the rarest situations."""


class _Name(click.Choice[str]):
    """The name of an implementation, or the place of a user's function, which has a colon."""

    def convert(self, value: str, param: click.Parameter | None, ctx: click.Context | None) -> str:
        """Accept either."""
        if value.endswith(".py"):
            self.fail(f"also name the class of your node, as in {value}:Node", param, ctx)
        return value if ":" in value else super().convert(value, param, ctx)


class _Command(GroupedCommand):
    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        """Keep the words, so that `--watch` can repeat them."""
        ctx.meta[__name__] = ["refine", "impl", *(word for word in args if word != "--watch")]
        return super().parse_args(ctx, args)


@click.command("impl", cls=_Command)
@click.argument("name", type=_Name(list(IMPLEMENTATIONS)), metavar="NAME")
@click.option(
    "--against",
    metavar="REV",
    help="Check a refactor: also compare with this git revision, and repeat the proof.",
)
@click.option(
    "--same", is_flag=True, help="With --against, a difference in behaviour is a failure."
)
@click.option("--watch", is_flag=True, help="Check again whenever the code is saved.")
@click.option(
    "--seeds",
    type=click.IntRange(min=1),
    default=SEEDS,
    show_default=True,
    metavar="N",
    help="Use the seeds 0 to N-1. Each gives several runs.",
)
@click.option(
    "--seed", type=click.IntRange(min=0), default=None, metavar="K", help="Use only seed K."
)
@click.option(
    "--nodes",
    "--servers",
    "nodes",
    type=click.IntRange(min=1),
    default=None,
    metavar="N",
    help="Number of nodes.  [default: 1 to 7, mixed]",
)
@click.option(
    "--workers",
    type=click.IntRange(1, _MOST_WORKERS),
    metavar="N",
    help="Run N seeds at once.  [default: one for each core; 1 for your own Raft]",
)
@click.option(
    "--liveness",
    "--progress",
    cls=NewerOption,
    is_flag=True,
    help="For your own Raft: demand service and a lasting leader while links stay cut.",
)
@click.option(
    "--skeleton",
    is_flag=True,
    help="Write an adapter for an asyncio Raft into the new file that NAME names.",
)
@click.option(
    "--full",
    is_flag=True,
    help="For a run that diverges, also show it as Python, and the whole state.",
)
@stats_option
@result_options
def refine_impl(
    *,
    name: str,
    against: str | None,
    same: bool,
    watch: bool,
    seeds: int,
    seed: int | None,
    nodes: int | None,
    workers: int | None,
    liveness: bool,
    skeleton: bool,
    full: bool,
    stats: bool,
    itf_file: Path | None,
    html_file: Path | None,
    json_file: Path | None,
) -> int:
    """Test that an implementation follows its spec.

    NAME is raft, paxos or multi-paxos: the code in impl/ that is checked. For a Raft of your own in
    Python, name the function that makes a node: my_package.raft:make_node
    (docs/how-to/check-your-own-raft.md).

    In the runs, messages are lost, delayed and duplicated, and nodes crash, also in the middle of a
    disk write. After each event, the state of the nodes must follow from steps of the spec. At the
    end, the cluster must serve its clients again. The first run that fails is shortened and shown.

    With --against, the old code gets the same events. The report shows the first output that
    differs, the proof, and the changed lines that nothing has reached.

    \b
    ionian refine impl raft --against HEAD           checks your uncommitted change
    ionian refine impl raft                          takes about a minute
    ionian refine impl raft --seeds 1000 --nodes 5   more runs, all with 5 nodes

    Exit status: 0 conforms or unchanged, 1 diverges, refuted or differs, 2 usage error, 3
    interrupted or inconclusive.
    """  # noqa: D301  # \b is for click
    _check_options(against, same, seeds, seed)
    if skeleton:
        click.echo(f"wrote {write_skeleton(name)}; adapt it to your Raft")
        click.echo(f"next: ionian refine impl {name} --seeds 2")
        return 0
    if watch:
        return _watch(name)
    _collect_garbage_rarely()
    if workers is None and ":" not in name:  # the nodes of a user's Raft may share files
        workers = os.cpu_count() or 1
    campaign = Campaign(find_implementation(name, liveness), nodes, workers=workers)
    chosen = range(seeds) if seed is None else [seed]
    refactor = None
    if against is not None:
        from ionian.report.implementations.refactor import Context, check_refactor, print_refactor  # noqa: PLC0415  # the plain command needs no solver

        # A program that reads the result may expect CONFORMS, so only a person gets UNCHANGED.
        is_for_person = json_file is None and sys.stdout.isatty()
        line = partial(_progress, seeds)
        refactor = check_refactor(campaign, against, same, chosen, line, may_skip=is_for_person)
    else:
        with live(console(stderr=True), partial(_progress, seeds)) as campaign.progress:
            campaign.go(chosen)
    click.get_current_context().with_resource(campaign.system.surroundings())
    result = campaign if refactor is None else refactor
    write_json(json_file, result.to_json())
    _write_run(itf_file, html_file, campaign)
    out = console()
    if refactor is not None:
        print_refactor(out, refactor, Context(_command(campaign), _fault(campaign)), full=full)
    elif campaign.failure is not None:
        _print_divergence(out, campaign, full)
    else:
        _print_conformance(out, campaign, seeds if seed is None else 1)
    if stats:
        _print_counts(out, campaign)
    return EXIT_STATUS[result.verdict]


def _watch(name: str) -> int:
    words = click.get_current_context().meta[__name__]
    if ":" not in name:
        return watch_folder(Path(impl.__path__[0]), words)
    file = Path(name.rpartition(":")[0])
    if not file.is_file():
        raise click.UsageError(f"--watch finds no file {file}; write path/to/file.py:Node")
    return watch_file(file.resolve(), words)


def _check_options(against: str | None, same: bool, seeds: int, seed: int | None) -> None:
    """Refuse options that do not go together."""
    context = click.get_current_context()
    if seed is not None and context.get_parameter_source("seeds") is ParameterSource.COMMANDLINE:
        raise click.UsageError(
            f"--seed {seed} uses one seed, --seeds {seeds} uses {number(seeds)}; "
            "give only one of them",
            context,
        )
    if same and against is None:
        raise click.UsageError(
            "--same compares with a revision; add one, as in --against HEAD", context
        )


def _collect_garbage_rarely() -> None:
    """Until the command ends. With Python's default, the collector takes a sixth of the time."""
    click.get_current_context().call_on_close(partial(gc.set_threshold, *gc.get_threshold()))
    gc.set_threshold(100_000)


def _progress(seeds: int, now: Campaign) -> Text:
    rate = now.events / now.seconds if now.seconds else 0
    return Text(
        f"seed {number(now.seed + 1)} of {number(seeds)}  {number(now.runs)} runs  "
        f"{number(now.events)} events checked  {number(round(rate))} events/s"
    )


def _print_conformance(out: Console, campaign: Campaign, asked: int) -> None:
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
        out.print(
            verdict_line(
                campaign.verdict, f"{runs} match{'es' if campaign.runs == 1 else ''} the spec"
            )
        )
    put(
        out,
        f"covered: {campaign.system.place} against {Path(campaign.spec_file).name}, "
        f"{counted(campaign.events, 'event')}, {duration(campaign.seconds)}",
        0,
    )
    sizes = [
        f"{number(times)} with {counted(nodes, 'node')}"
        for nodes, times in sorted(campaign.sizes.items())
    ]
    put(out, f"runs: {', '.join(sizes)}", 2)
    if any(campaign.situations.values()):
        rarest = sorted(campaign.situations.items(), key=lambda item: item[1])[:_RAREST]
        put(
            out,
            f"rarest situations: {', '.join(f'{_words(name)} {times}' for name, times in rarest)}",
            2,
        )
    if kinds := [
        f"{number(campaign.covered[kind])} {kind}"
        for kind in (SCRIPTED, MODEL_BASED, WITH_OUTAGE)
        if campaign.covered[kind]
    ]:
        put(out, f"including {listed(kinds)}", 2)
    _print_caveats(out, campaign.caveats)
    put(
        out, f"next: {_command(campaign)} --seeds {asked if campaign.stopped else _MORE * asked}", 0
    )


def _print_caveats(out: Console, caveats: Sequence[Caveat]) -> None:
    """Print the caveats that the verdict's own line does not name."""
    for caveat in caveats:
        if caveat.effect == "not_green" or caveat.what == NOT_COVERED:
            continue
        if caveat.what == UNSEEN_BY_MONITOR:
            put(out, f"monitor: all states are safe; {caveat}", 2)
        elif caveat.routine:
            put(out, str(caveat), 0)
        else:
            put(out, f"note: {caveat}", 2)
    put(out, f"{NOT_COVERED}: {'; '.join(uncovered(caveats))}", 0)


def _print_counts(out: Console, campaign: Campaign) -> None:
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


def _command(campaign: Campaign) -> str:
    """The command for this implementation and cluster."""
    nodes = "" if campaign.nodes is None else f" --nodes {campaign.nodes}"
    name = campaign.system.name
    if ":" not in name:
        return f"ionian refine impl {name.replace('_', '-')}{nodes}"
    liveness = " --liveness" if campaign.system.outage_runs else ""
    return f"ionian refine impl {name}{nodes}{liveness}"


def _print_divergence(out: Console, campaign: Campaign, full: bool) -> None:
    """Print the run, the reason and the verdict, then the command that shows more."""
    assert campaign.failure is not None, "a run diverges"
    print_failure(out, campaign.failure, full=full)
    out.print()
    out.print(verdict_line(campaign.verdict, _fault(campaign)))
    if not full:
        out.print(
            f"next: {_command(campaign)} --seed {campaign.seed} --full (this run as Python)",
            soft_wrap=True,
        )


def _fault(campaign: Campaign) -> str:
    """What is wrong with the run that fails; empty if none does."""
    if campaign.failure is None:
        return ""
    words: dict[type, str] = {
        RefinementViolation: f"does not follow {campaign.spec_file}",
        ContractViolation: "breaks a duty beyond the spec",
        Stuck: "gets stuck",
    }
    what = words.get(type(campaign.failure.error), "fails")
    return f"{campaign.system.place} {what} (seed {campaign.seed})"


def _write_run(itf_file: Path | None, html_file: Path | None, campaign: Campaign) -> None:
    """Write the run up to the divergence as a trace and as a page, if the user asked for them."""
    for file, write in ((itf_file, Recording.to_itf), (html_file, write_recording)):
        if file is not None and (campaign.failure is None or not campaign.failure.play.moves):
            click.echo(
                f"no {'divergence' if campaign.failure is None else 'recorded run'}: "
                f"{file} is not written",
                err=True,
            )
        elif file is not None and campaign.failure is not None:
            write_file(file, write(recording_of(campaign.failure, campaign.system.place)))
