"""Reads whether the user has given `check` a size, and suggests or refuses `--thorough`."""

import math
from collections.abc import Sequence

import click
from click.core import ParameterSource

from ionian.language.unedited import is_unedited
from ionian.model_check.explore.common.scope_lists import ScopeList
from ionian.model_check.shared.loading.conditions import Claim
from ionian.model_check.shared.running.trace import Origin
from ionian.model_check.shared.words.wording import counted
from ionian.platforms.shell import joined, quoted
from ionian.spec.language import Protocol

_NOT_BESIDE_THOROUGH = (
    "constraints",
    "max_depth",
    "from_file",
    "at",
    "save",
    "resume",
    "estimate",
    "print_code",
)


def has_explicit_sizes() -> bool:
    """Whether the user has given a size or a switch."""
    return bool(_given())


def explicit_sizes() -> list[str]:
    """The names of the sizes and switches that the user has given."""
    context = click.get_current_context()
    names = (str(option.name) for option in context.meta["scope_options"])
    source = context.get_parameter_source
    return [n.removeprefix("scope_") for n in names if source(n) is ParameterSource.COMMANDLINE]


def thorough_suggestion(origin: Origin, scope_list: ScopeList, claims: Sequence[Claim] = ()) -> str:
    """The command that checks all listed scopes, and what it costs."""
    if not scope_list.entries:
        return ""
    removed = "".join(f" --without {rule}" for rule in origin.without)
    scopes = counted(len(scope_list.entries), "scope")
    if scope_list.seconds >= 120:
        cost = f"about {scope_list.seconds / 60:.0f} min on two cores"
    elif scope_list.seconds:
        step = 10 if scope_list.seconds > 10 else 1
        cost = f"about {step * math.ceil(scope_list.seconds / step)} s on two cores"
    else:
        cost = "the larger ones may take minutes"
    if scope_list.seconds and scope_list.author is not scope_list.spec:
        cost += f" for {scope_list.author.__name__} itself"
    elif scope_list.seconds and not is_unedited(scope_list.spec.ir.place.file):
        cost += ", if the spec's list is still right"
    command = f"ionian check {quoted(origin.spec)} --thorough{removed}"
    if claims:  # they may prevent the reductions on which the listed times rely
        asked = joined([word for claim in claims for word in claim.condition.arguments()])
        return f"or search {scopes}: {command} {asked}"
    return f"next: {command}\n  ({scopes}; {cost})"


def refuse_beside_thorough(protocol: Protocol) -> None:
    """Raise UsageError for options that choose one scope, or that bound the search."""
    if given := _given(*_NOT_BESIDE_THOROUGH, *["quorum_texts"] * bool(protocol.quorum_systems)):
        raise click.UsageError(
            "--thorough explores each scope in the spec's list completely; "
            f"leave out {' and '.join(given)}, or --thorough"
        )


def _given(*names: str) -> list[str]:
    """The options that the user has written, among those of the scope and the named ones."""
    context = click.get_current_context()
    named = [option for option in context.command.params if option.name in names]
    words = {word.partition("=")[0] for word in context.meta["words"]}
    found = []
    for option in (*context.meta["scope_options"], *named):
        if context.get_parameter_source(option.name) is ParameterSource.COMMANDLINE:
            found.append(next((name for name in option.opts if name in words), option.opts[0]))
    return found
