"""`ionian list`: the specs that come with Ionian, and the contents of one."""

import re

import click
from rich.console import Console
from rich.text import Text

from ionian.cli.shared.option_groups import GroupedCommand
from ionian.language.errors import short_path
from ionian.model_check.shared.loading.specs import GROUPS, find_protocol
from ionian.model_check.shared.running.evaluation import TYPE_INVARIANT
from ionian.model_check.shared.running.trace import scope_option, spec_reference, switch_option
from ionian.model_check.shared.words.wording import summary_of
from ionian.platforms.shell import quoted
from ionian.proofs import SHIPPED as PROVED
from ionian.report.shared.printing import console, put
from ionian.spec.language import Protocol, Scope

DEFAULT_SIZES = {
    "raft": "--nodes 3 --terms 2 --index 2",
    "paxos": "--acceptors 3 --ballots 3 --values 2",
    "one-page-raft": "--nodes 3 --terms 4",
    "deployed-raft": "--nodes 3 --terms 2",
    "any-raft": "--nodes 3 --terms 2",
    "durable-raft": "--nodes 2 --terms 2",
    "etcd-raft": "--nodes 1 --terms 2 --index 2",
    "flexible-paxos": "--acceptors 4 --ballots 2 --values 2",
    "multi-paxos": "--acceptors 3 --ballots 2 --slots 2 --values 2",
    "comparison": "--nodes 3 --index 2",
    "consensus": "--values 3",
    "voting": "--acceptors 3 --ballots 3 --values 2",
    "consensus-log": "--slots 2 --values 2",
    "replicated-log": "--terms 2 --index 2 --values 2",
    "proposers": "--acceptors 3 --proposers 2",
    "elections": "--nodes 3",
    "candidates": "--nodes 4 --terms 2 --index 2",
}
"""The nodes, and the other default sizes above 1.

Loading all specs would take seconds, so a test compares this copy.
"""

_PROPERTIES = {
    "invariant": "Invariants: true in every reachable state",
    "action_property": "Action properties: true for every step",
    "witness": "Witnesses: something that must be possible",
    "eventually": "Liveness: eventually true",
    "leads_to": "Liveness: one condition leads to another",
    "infinitely_often": "Liveness: true infinitely often",
    "eventually_always": "Liveness: eventually always true",
    "may_end": "Final states: stopping here is not a deadlock",
    "constraint": "Constraints: bounds for a search, each used with --constraint NAME",
}


@click.command("list", cls=GroupedCommand)
@click.argument("spec", required=False)
def list_specs(spec: str | None) -> None:
    """List the specs, or show one in full.

    Examples: ionian list, ionian list raft, ionian list path/to/my_protocol.py
    """
    out = console()
    if spec is None:
        _show_all(out)
    else:
        _show_one(out, spec, find_protocol(spec))


def _show_all(out: Console) -> None:
    """Print one line for each spec: its name, its purpose, and its default scope."""
    for title, specs in GROUPS.items():
        _heading(out, title)
        for name, what in specs.items():
            start = f"  {name:<14} {what:<26} "
            for line in _scope_lines(DEFAULT_SIZES.get(name, ""), out.width - len(start)):
                out.print(Text(start + line), soft_wrap=True)
                start = " " * len(start)
    _next(out, {"ionian list raft": "one spec in full. Default sizes that are not shown are 1"})


def _scope_lines(options: str, width: int) -> list[str]:
    """Wrap the options of a scope. A line ends only between two of them."""
    lines: list[str] = []
    for option in re.split(" (?=-)", options):
        if lines and len(lines[-1]) + len(option) < width:
            lines[-1] += f" {option}"
        else:
            lines.append(option)
    return lines


def _show_one(out: Console, name: str, protocol: type[Protocol]) -> None:
    """Print a whole spec, and the commands to try next.

    Each step and property comes with its sentence, and the rules follow.
    """
    found = protocol.ir
    _heading(out, f"{name}  ({short_path(found.place.file)}:{found.place.line})")
    put(out, summary_of(found.doc), 2)
    _section(
        out, "Actions: the steps that the system can take", {a.name: a.doc for a in found.actions}
    )
    for kind, title in _PROPERTIES.items():
        built_in = (
            {TYPE_INVARIANT: "Every variable has a value of its type, within the scope."}
            if kind == "invariant"
            else {}
        )
        _section(out, title, {**built_in, **{p.name: p.doc for p in found.of_kind(kind)}})
    switches = {f"{switch_option(name)} 1": doc for name, doc in found.switches}
    _section(out, "Switches: optional features of the spec", switches)
    _section(
        out,
        "Rules: to see what one prevents, remove it with --without RULE",
        {rule: "" for _, rule in found.rules},
    )
    out.print()
    sizes = (protocol.default_scope or Scope()).sizes
    names = {**sizes, **protocol.scope_names()}
    options = [f"{scope_option(name, protocol)} {sizes.get(name, 'N')}" for name in names]
    put(out, f"Default scope: {' '.join(options)}", 0)
    following = {f"ionian check {quoted(name)}": "check it"}
    if found.rules:
        following[f"ionian break {quoted(name)}"] = "see what each rule prevents"
    for refinement in found.refinements:
        target = quoted(spec_reference(refinement.target))
        following[f"ionian refine {quoted(name)} {target}"] = (
            f"check that it refines {refinement.target.__name__}"
        )
    if name in PROVED:
        following[f"ionian prove {name}"] = "prove it for clusters of any size"
    _next(out, following)


def _next(out: Console, commands: dict[str, str]) -> None:
    """Print the next commands, one on each line."""
    width = max(map(len, commands))
    for position, (command, purpose) in enumerate(commands.items()):
        out.print(
            Text(f"{'' if position else 'Next:':<6}{command:<{width}}  {purpose}"), soft_wrap=True
        )


def _heading(out: Console, text: str) -> None:
    out.print(Text(text, style="bold"), soft_wrap=True)


def _section(out: Console, title: str, entries: dict[str, str]) -> None:
    """Print a heading and a line for each entry. Prints nothing if there are no entries."""
    if not entries:
        return
    out.print()
    _heading(out, title)
    for name, doc in entries.items():
        put(out, f"{name}: {summary_of(doc)}" if doc else name, 2)
