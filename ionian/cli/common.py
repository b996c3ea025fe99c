"""Options that the commands on a SPEC share: the protocol, the search, its start and its output.

Also builds the protocol of a saved trace.
"""

from __future__ import annotations

import os
import re
from collections.abc import Callable, Sequence
from dataclasses import dataclass, fields, replace
from functools import wraps
from pathlib import Path
from typing import Any

import click

from ionian.cli.clashes import without_clashes
from ionian.cli.dominoes import dominoes_option, show_dominoes
from ionian.cli.files import result_options, together, write_counterexample, write_json
from ionian.cli.long_search import former_defaults
from ionian.report.check import console, print_next
from model_check.behaviour import itf
from model_check.behaviour.inputs.file import read_text
from model_check.behaviour.interrupts import report
from model_check.behaviour.progress import live_line, verdict_is_known
from model_check.behaviour.specs import find_protocol
from model_check.behaviour.trace import (
    Origin,
    Trace,
    first_wrong_step,
    scope_option,
    spec_reference,
    switch_option,
)
from model_check.behaviour.verdict import EXIT_STATUS, EngineResult, as_json
from model_check.explore.check import ENGINES
from model_check.explore.reduction.messages import is_eager_by_default
from spec.language import IonianError, Protocol, Scope, ScopeError, SpecError, ir
from spec.language.context import QuorumSystem
from spec.language.errors import did_you_mean
from spec.language.optional_parts import sizes_of_parts
from spec.language.protocol import kind_names
from spec.language.switches import switches_for
from spec.quorums import explicit, majorities, weighted

# With larger sorts, the sets of members and quorums alone do not fit in memory.
_LARGEST, _LARGEST_WITH_QUORUMS = 64, 12
# Compiled code calculates with 64 bits.
_LARGEST_CONSTANT = 10_000
# Each worker has its own buffers, some 100 MB.
_MOST_WORKERS = 256

_QUORUMS_HELP = (
    "majorities (the default), weighted:2,1,1 (a weight for each member), or explicit:1/2,3 (the "
    "sets {1} and {2,3})."
)


class UsualCommand(click.Group):
    """A group such as `trace`.

    If the user leaves the command's name out, the error shows the whole command line with the first
    command.
    """

    def resolve_command(
        self, ctx: click.Context, args: list[str]
    ) -> tuple[str | None, click.Command | None, list[str]]:
        """The command that the arguments begin with."""
        if args[0] not in self.commands:
            usual = next(iter(self.commands))
            ctx.fail(f"`{usual}` is missing; write `{ctx.command_path} {usual} {args[0]}`")
        return super().resolve_command(ctx, args)


class SpecCommand(click.Command):
    """A command on a SPEC.

    It reads SPEC first, then has one option for each of the protocol's sorts (`--nodes 3` or
    `--node 3`).

    The command's function gets the `protocol`. It does not get the options of the scope, of removed
    rules and of quorum systems.
    """

    def __init__(self, name: str | None, **settings: Any) -> None:
        super().__init__(name, **settings)
        self.params[:0] = [
            click.Argument(["spec"]),
            click.Option(
                ["--without"],
                multiple=True,
                metavar="RULE",
                help="Remove a named rule of the protocol (may be repeated).",
            ),
            click.Option(
                ["--quorums", "quorum_texts"],
                multiple=True,
                metavar="[SORT=]SYSTEM",
                help=_QUORUMS_HELP,
            ),
        ]

    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        """Add the scope's options for the SPEC in the arguments, then parse as usual."""
        ctx.meta["words"] = list(args)
        reference = self._reference(ctx, args)
        of_scope = [] if reference is None else scope_options(find_protocol(reference))
        ctx.meta["spec_named"] = [] if reference is None else [reference]
        ctx.meta["scope_options"] = without_clashes(of_scope, super().get_params(ctx), args)
        try:
            return super().parse_args(ctx, args)
        except click.NoSuchOption as error:
            # The plural of a sort is its second name: `--node`, `--nodes`, `--servers`.
            listed = [
                p for p in self.get_params(ctx) if isinstance(p, click.Option) and not p.hidden
            ]
            own = [
                p.opts[:2][-1] if str(p.name).startswith("scope_") else max(p.opts, key=len)
                for p in listed
            ]
            # Compare without the dashes: they make short names look alike.
            given = error.option_name.lstrip("-")
            # `--nodes` and `--votes` are sizes of other specs, and no slips for `--boxes`.
            alike = [name.lstrip("-") for name in own if name != "--boxes" or given.startswith("b")]
            nearest = did_you_mean(given, alike).replace("`", "`--", 1)
            instead = nearest or f"; `{self.name}` has {', '.join(sorted(own))}"
            raise click.UsageError(f"unknown option {error.option_name}{instead}", ctx) from None

    def get_params(self, ctx: click.Context) -> list[click.Parameter]:
        """The command's own parameters, then the scope's."""
        argument, *options = super().get_params(ctx)
        return [argument, *ctx.meta.get("scope_options", []), *options]

    def make_parser(self, ctx: click.Context) -> Any:
        """The parser.

        The scope's options are added last, so they keep the names that `without_clashes` has left
        them.
        """
        parser = super().make_parser(ctx)
        for option in ctx.meta.get("scope_options", []):
            option.add_to_parser(parser, ctx)
        return parser

    def _reference(self, ctx: click.Context, args: Sequence[str]) -> str | None:
        """SPEC: the first argument that is neither an option nor an option's value."""
        flags = {
            o
            for p in super().get_params(ctx)
            if isinstance(p, click.Option) and (p.is_flag or p.is_eager)
            for o in (*p.opts, *p.secondary_opts)
        }
        rest = list(args)
        while rest:
            token = rest.pop(0)
            if not token.startswith("-"):
                return token
            if token not in flags and "=" not in token and rest:
                rest.pop(0)
        return None

    def invoke(self, ctx: click.Context) -> Any:
        """Build the protocol, and run the command on it."""
        for name, former in former_defaults(ctx.params.get("resume")).items():
            if name in ctx.params and ctx.params[name] is None:
                ctx.params[name] = former
        names = {str(p.name) for p in ctx.meta["scope_options"]}
        sizes = {n.removeprefix("scope_"): ctx.params.pop(n) for n in names}
        ctx.params["protocol"] = build(
            ctx.params.pop("spec"), sizes, ctx.params.pop("without"), ctx.params.pop("quorum_texts")
        )
        _refuse_idle_rules(ctx.params["protocol"])
        return super().invoke(ctx)


def _refuse_idle_rules(protocol: Protocol) -> None:
    """Refuse to remove a rule whose part of the spec is switched off.

    Such a search would say nothing about the rule.
    """
    for rule in sorted(protocol.without):
        if needed := switches_for(type(protocol).ir, rule, protocol.scope):
            options = " ".join(f"{switch_option(name)} {value}" for name, value in needed.items())
            command = f"ionian break {Origin.of(protocol).spec} --rule {rule}"
            raise ScopeError(
                f"--without {rule}: this part of the spec is switched off; "
                f"add {options}, or run: {command}"
            )


def scope_options(protocol: type[Protocol]) -> list[click.Option]:
    """One option for each sort and each constant, under its name and its plural."""
    default, sorts = (protocol.default_scope or Scope()).sizes, protocol.sort_names()
    found = []
    meanings = {name: f"Number of {sort} elements" for name, sort in sorts.items()}
    meanings |= {
        name: doc.removesuffix(".") or "A constant of the spec"
        for name, doc in protocol.ir.constants
    }
    meanings |= {
        name: f"{doc.removesuffix('.') or 'A switch of the spec'}: 1 for on, 0 for off"
        for name, doc in protocol.ir.switches
    }
    kinds = kind_names(protocol.ir)
    meanings |= {name: f"Members of a quorum of {kind.name}" for name, kind in kinds.items()}
    for name, meaning in meanings.items():
        size = default.get(name)
        shown = f" (default {size})" if size is not None else ""
        singular, plural = f"--{name.replace('_', '-')}", scope_option(name)
        names = dict.fromkeys(
            (
                singular,
                (f"{plural}s" if len(name) == 1 else f"{plural}es")
                if plural == singular and name in sorts
                else plural,
            )
        )
        if name in dict(protocol.ir.switches) or name in kinds:
            # Messages show the second name. The plural of a switch is only accepted.
            names = dict.fromkeys((plural, singular))
        if name == "node" and "server" not in sorts:
            names["--servers"] = None
        found.append(
            click.Option(
                [*names, f"scope_{name}"], type=int, metavar="N", help=f"{meaning}{shown}."
            )
        )
    return found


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


_CORES = min(os.cpu_count() or 1, _MOST_WORKERS)
workers_option = click.option(
    "--workers",
    type=click.IntRange(1, _MOST_WORKERS),
    default=_CORES,
    help="Threads of the native engine (default: one for each core).",
)
engine_option = click.option(
    "--engine",
    type=click.Choice(ENGINES),
    default="native",
    show_default=True,
    help="Compiled, or CPython itself (slow, exact).",
)
property_option = click.option(
    "--property",
    "properties",
    multiple=True,
    metavar="NAME",
    help="Check only this property (may be repeated).",
)
stats_option = click.option(
    "--stats", is_flag=True, help="Also show the counts and methods behind the verdict."
)
full_option = click.option(
    "--full", is_flag=True, help="Show all variables of a counterexample, step by step."
)
boxes_option = click.option(
    "--boxes/--no-boxes",
    default=None,
    help="Keep a set of local states for each node, if the spec allows it (default: on with "
    "--cover). --no-boxes counts single states.",
)
search_options = together(
    engine_option,
    click.option(
        "--symmetry/--no-symmetry",
        default=None,
        help="Treat states that differ only in the names of nodes or values as one.",
    ),
    click.option(
        "--eager/--no-eager",
        default=None,
        help="Send messages as early as possible, and forget those that can have no effect.",
    ),
    click.option(
        "--cover/--no-cover",
        default=None,
        help="Skip a state that was seen with more messages (default: on with --eager).",
    ),
    boxes_option,
    workers_option,
    click.option(
        "--max-memory",
        callback=byte_size,
        metavar="SIZE",
        help="Stop when this process needs more, e.g. 4GB; else at 80 % of the memory.",
    ),
    click.option(
        "--max-depth",
        type=click.IntRange(min=0),
        default=None,
        help="Explore at most this many steps from the start.",
    ),
)
start_options = together(
    click.option(
        "--from",
        "from_file",
        type=click.Path(),
        metavar="FILE",
        help="Start at a state of the run that --itf has saved in FILE.",
    ),
    click.option(
        "--at",
        type=int,
        metavar="STEP",
        help="The step of that run after which to start (default: the last).",
    ),
)


def settings_of(protocol: Protocol, asked: dict[str, Any]) -> dict[str, Any]:
    """The settings of a search.

    If the user has not chosen a reduction, the protocol's default is used, unless it conflicts with
    another option.
    """
    symmetry, eager = asked["symmetry"], asked["eager"]
    if symmetry is None:
        symmetry = "symmetry" in protocol.default_reductions and not protocol.quorum_systems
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
    return asked | {"symmetry": symmetry, "eager": eager, "cover": cover, "boxes": boxes}


def cover_of(cover: bool | None, boxes: bool | None) -> bool | None:
    """What the user says about covering. --boxes includes it."""
    if boxes and cover is False:
        raise IonianError(
            "--boxes and --no-cover do not go together: boxes cover each other. "
            "Leave one of them out."
        )
    return boxes or cover


def after_counterexample(html_file: Path | None) -> str:
    """The options that help to understand a counterexample.

    All commands that find one have them.
    """
    return (
        f"next: open {html_file} in a browser"
        if html_file
        else "next: --full shows all variables, --html run.html writes the run as a page"
    )


@dataclass(frozen=True)
class Output:
    """What the report of a search shows, and which files are written, as the user asked."""

    full: bool
    stats: bool
    json_file: Path | None
    itf_file: Path | None
    html_file: Path | None
    dominoes: bool | None = None

    def finish(
        self,
        protocol: Protocol,
        result: EngineResult,
        print_report: Callable[..., None],
        next_step: str = "",
    ) -> int:
        """Write the files, print the report, and return the exit status.

        `next_step` is printed if there is no counterexample.
        """
        if result.trace is None or self.html_file is None:
            write_counterexample(self.itf_file, self.html_file, protocol, result.trace)
        else:
            with live_line(console(stderr=True), f"writing {self.html_file}"):
                verdict_is_known(result.verdict, result.property)
                write_counterexample(self.itf_file, self.html_file, protocol, result.trace)
        write_json(self.json_file, as_json(result))
        print_report(console(), result, full=self.full, stats=self.stats)
        show_dominoes(result.trace, self.dominoes)
        print_next(
            console(), next_step if result.trace is None else after_counterexample(self.html_file)
        )
        return EXIT_STATUS[result.verdict]


def output_options(command: Callable[..., int]) -> Callable[..., int]:
    """Add the options of `Output` to a command that makes one search.

    The command receives them as the argument `output`.
    """

    @wraps(command)
    def with_output(**options: Any) -> int:
        report.follows = True
        output = Output(**{field.name: options.pop(field.name) for field in fields(Output)})
        return command(output=output, **options)

    return together(full_option, dominoes_option, stats_option, result_options)(with_output)


def build(
    reference: str,
    sizes: dict[str, int | None],
    without: Sequence[str],
    quorum_texts: Sequence[str],
) -> Protocol:
    """The protocol that the arguments describe."""
    cls = find_protocol(reference)
    given = {name: size for name, size in sizes.items() if size is not None}
    scope = (cls.default_scope or Scope()).replace(**sizes_of_parts(cls, given) | given)
    missing = [name for name in cls.scope_names() if name not in scope.sizes]
    if missing:
        raise ScopeError(
            f"scope: {cls.ir.name} has no default size for {', '.join(missing)}; "
            f"give {' '.join(f'{scope_option(n)} 2' for n in missing)}"
        )
    voting = _scope_names(cls, ir.sorts_with_quorums(cls.ir))
    with_subsets = _scope_names(cls, ir.sorts_with_subsets(cls.ir))
    for name, size in scope.sizes.items():
        largest = (
            _LARGEST_WITH_QUORUMS
            if name in (*voting, *with_subsets)
            else _LARGEST
            if name in cls.sort_names()
            else _LARGEST_CONSTANT
        )
        if size > largest:
            found = f"{scope_option(name, cls)} {size} is too large for any search"
            raise ScopeError(f"{found}; the greatest number is {largest}")
    rules = tuple(_rule_named(cls, name) for name in without)
    return cls(scope, without=rules, quorums=read_quorums(cls, quorum_texts, scope))


def _rule_named(cls: type[Protocol], name: str) -> str:
    try:
        return cls.rule_named(name)
    except SpecError:
        from proofs.named import rule_for_search  # noqa: PLC0415  # reads the proof, imports Z3

        if rule := rule_for_search(cls, name):
            return rule
        raise


def read_quorums(
    cls: type[Protocol], texts: Sequence[str], scope: Scope
) -> dict[str, QuorumSystem]:
    """The quorum systems in the values of `--quorums`, by sort."""
    return dict(
        _quorum_system(cls, _scope_names(cls, ir.sorts_with_quorums(cls.ir)), text, scope)
        for text in texts
    )


def _scope_names(cls: type[Protocol], sorts: frozenset[str]) -> list[str]:
    """The names of some sorts in the scope."""
    return [name for name, sort in cls.sort_names().items() if sort.name in sorts]


def _quorum_system(
    cls: type[Protocol], voting: list[str], text: str, scope: Scope
) -> tuple[str, QuorumSystem]:
    if not voting:
        raise ScopeError(f"--quorums {text}: {cls.ir.name} has no quorums; leave the option out")
    name, equals, system = text.rpartition("=")
    if not equals:
        if len(voting) != 1:
            raise ScopeError(
                f"--quorums {text}: {cls.ir.name} has quorums of {', '.join(voting)}; "
                f"write --quorums SORT={text}"
            )
        name = voting[0]
    elif name not in voting:
        raise ScopeError(
            f"--quorums {text}: {cls.ir.name} has no quorums of `{name}`, "
            f"but of {', '.join(voting)}"
        )
    try:
        found = _read_system(system)
    except ValueError:
        raise ScopeError(f"--quorums {text}: not a quorum system; write {_QUORUMS_HELP}") from None
    # Raises an error if the system does not fit the number of members.
    found(scope.sizes[name])
    return name, found


def _read_system(text: str) -> QuorumSystem:
    kind, _, argument = text.partition(":")
    if text == "majorities":
        return majorities
    if kind == "weighted":
        return weighted([int(weight) for weight in argument.split(",")])
    if kind == "explicit":
        return explicit(
            *([int(member) for member in quorum.split(",")] for quorum in argument.split("/"))
        )
    raise ValueError(text)


def rebuild(origin: Origin) -> Protocol:
    """The protocol of a trace."""
    # A scope names only the switches that are on. The others must not fall back to the default.
    switches = dict.fromkeys(dict(find_protocol(origin.spec).ir.switches), 0)
    quorums = [f"{sort}={text}" for sort, text in origin.quorums]
    return build(origin.spec, {**switches, **origin.scope.sizes}, origin.without, quorums)


def _found_from(folder: Path, origin: Origin) -> Origin:
    """The origin of a trace in a folder.

    The path of its spec is relative to where the trace was made.
    """
    file, _, name = origin.spec.rpartition(":")
    if file.endswith(".py") and not Path(file).is_file():
        for place in (folder / file, folder / Path(file).name, folder.absolute().parent / file):
            if place.is_file():
                return replace(origin, spec=spec_reference(find_protocol(f"{place}:{name}")))
    return origin


def read_trace(path: str) -> tuple[Protocol, Trace]:
    """The trace in a file, and its protocol.

    Raises IonianError with the file's name if it has no trace.
    """
    text = read_text(Path(path))
    try:
        document = itf.parse(text)
        document = replace(document, origin=_found_from(Path(path).parent, document.origin))
        protocol = rebuild(document.origin)
        return protocol, itf.read(document, protocol)
    except OSError as error:
        raise IonianError(f"{path}: its spec cannot be read: {error.strerror}") from None
    except IonianError as error:
        raise IonianError(f"{path}: {error}") from None


def start_of(protocol: Protocol, from_file: str | None, at: int | None) -> Trace | None:
    """The trace from which a search starts, checked again.

    Raises IonianError if it is not a trace of this protocol at this scope.
    """
    if from_file is None:
        if at is not None:
            raise IonianError(
                "--at names a step of a saved run: give that run too, with --from FILE"
            )
        return None
    origin, (_, trace) = Origin.of(protocol), read_trace(from_file)
    if (trace.origin.spec, trace.origin.scope) != (origin.spec, origin.scope):
        raise IonianError(
            f"{from_file} is a run of {trace.origin.spec} at {trace.origin.scope}, "
            f"not of {origin.spec} at {origin.scope}"
        )
    chosen = trace.until(len(trace.steps) if at is None else at)
    wrong = first_wrong_step(protocol, chosen)
    if wrong:
        raise IonianError(f"{from_file}: {wrong}")
    return chosen
