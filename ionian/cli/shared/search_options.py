"""The options that searches share: the engine, the reductions, the limits and the start."""

import re
from typing import Any

import click

from ionian.cli.shared.files import together
from ionian.model_check.explore.common.contract import ENGINES, MAX_PERMUTATIONS
from ionian.model_check.explore.confirm.unused_reductions import permutation_count
from ionian.model_check.explore.prepare.reduction.messages import is_eager_by_default
from ionian.model_check.shared.running.trace import Trace, check_start
from ionian.model_check.shared.words.wording import number
from ionian.platforms.resources import default_workers
from ionian.protocols import read_trace
from ionian.spec.language import IonianError, Protocol

# Each worker has its own buffers, some 100 MB.
_MAX_WORKERS = 256


def byte_size(ctx: click.Context, param: click.Parameter, value: str | None) -> int | None:
    """Parse an option's amount of memory: 500MB, 4GB, 2GiB, or a plain number of bytes."""
    if value is None:
        return None
    match = re.fullmatch(r"(\d+(?:\.\d+)?)\s*([KMGT]?)(i?)B?", value, re.IGNORECASE)
    if not match or float(match[1]) == 0:
        raise click.BadParameter(
            f"`{value}` is not an amount of memory; write e.g. 500MB or 4GB", ctx, param
        )
    return int(
        float(match[1]) * (1024 if match[3] else 1000) ** " KMGT".index(match[2].upper() or " ")
    )


def _workers(ctx: click.Context, _: click.Parameter, given: int | None) -> int:
    # click handles the given options first, so --max-memory is known if a default is needed.
    return given or min(default_workers(max_memory=ctx.params.get("max_memory")), _MAX_WORKERS)


workers_option = click.option(
    "--workers",
    type=click.IntRange(1, _MAX_WORKERS),
    callback=_workers,
    help="Parallel workers (default: one per core).",
)
engine_option = click.option(
    "--engine",
    type=click.Choice(ENGINES),
    default="native",
    show_default=True,
    help="Compile the spec, or run it in CPython (slow, exact).",
)
property_option = click.option(
    "--property",
    "properties",
    multiple=True,
    metavar="NAME",
    help="Check only this property (repeatable).",
)
boxes_option = click.option(
    "--boxes/--no-boxes",
    default=None,
    help="Store each node's states separately, instead of all their combinations, if the spec "
    "allows it (default: on with --cover).",
)
search_options = together(
    engine_option,
    click.option(
        "--symmetry/--no-symmetry",
        default=None,
        help="Merge states that differ only in the names of nodes or values.",
    ),
    click.option(
        "--eager/--no-eager",
        default=None,
        help="Partial-order reduction: send messages as early as possible, and drop those that "
        "can have no effect.",
    ),
    click.option(
        "--cover/--no-cover",
        default=None,
        help="Skip a state that was already seen with more messages. Default: on with --eager.",
    ),
    boxes_option,
    click.option(
        # There is no positive form, because --rounds is the size of a spec's sort `Round`.
        "--no-rounds",
        is_flag=True,
        help="Do not search a large scope round by round (in Raft, term by term).",
    ),
    click.option(
        "--certify/--no-certify",
        default=True,
        help="Verify the result of a search with --eager in a second pass (default: on).",
    ),
    workers_option,
    click.option(
        "--max-memory",
        callback=byte_size,
        metavar="SIZE",
        help="Memory limit, such as 4GB. Default: 80 % of the memory.",
    ),
    click.option(
        "--max-depth",
        type=click.IntRange(min=0),
        default=None,
        help="Maximum number of steps in a run.",
    ),
)
start_options = together(
    click.option(
        "--from",
        "from_file",
        type=click.Path(),
        metavar="FILE",
        help="Start from a state of a run saved with --itf.",
    ),
    click.option(
        "--at",
        type=int,
        metavar="STEP",
        help="With --from: start after this step (default: the last).",
    ),
)


def settings_of(protocol: Protocol, asked: dict[str, Any]) -> dict[str, Any]:
    """The settings of a search.

    If the user has not chosen a reduction, the protocol's default is used, unless it conflicts with
    another option.
    """
    symmetry, eager = asked["symmetry"], asked["eager"]
    if symmetry is None:
        symmetry = _is_symmetry_default(protocol)
    cover, boxes = cover_of(asked.get("cover"), asked.get("boxes")), asked.get("boxes")
    if cover and (eager is False or asked["max_depth"] is not None):
        other = "--no-eager" if eager is False else "--max-depth"
        raise IonianError(
            f"--{'boxes' if boxes else 'cover'} and {other} do not go together: "
            "covering sends all messages at once. Leave one of them out."
        )
    eager = cover or eager
    if eager is None:
        eager = is_eager_by_default(protocol) and asked["max_depth"] is None
    cover = eager if cover is None else cover
    boxes = cover if boxes is None else boxes
    if asked.get("no_rounds"):
        asked = asked | {"rounds": False}
    asked = {name: value for name, value in asked.items() if name != "no_rounds"}
    return asked | {"symmetry": symmetry, "eager": eager, "cover": cover, "boxes": boxes}


def _is_symmetry_default(protocol: Protocol) -> bool:
    """Whether the spec asks for symmetry, and this scope allows it."""
    if "symmetry" not in protocol.default_reductions or protocol.quorum_systems:
        return False
    if permutation_count(protocol) <= MAX_PERMUTATIONS:
        return True
    reason = f"it needs more than {number(MAX_PERMUTATIONS)} permutations"
    click.echo(f"warning: symmetry is not used: {reason}", err=True)
    return False


def cover_of(cover: bool | None, boxes: bool | None) -> bool | None:
    """What the user says about covering. --boxes includes it."""
    if boxes and cover is False:
        raise IonianError(
            "--boxes and --no-cover do not go together: boxes cover each other. "
            "Leave one of them out."
        )
    return boxes or cover


def start_of(protocol: Protocol, from_file: str | None, at: int | None) -> Trace | None:
    """The trace from which a search starts, checked again.

    Raises IonianError if the protocol does not allow it.
    """
    if from_file is None:
        if at is not None:
            raise IonianError(
                "--at names a step of a saved run: give that run too, with --from FILE"
            )
        return None
    _, trace = read_trace(from_file)
    chosen = trace.until(len(trace.steps) if at is None else at)
    check_start(protocol, chosen, from_file)
    return chosen
