"""Takes the scopes of `check --thorough` and `check --without` from the spec's scope list."""

from __future__ import annotations

import click
from click.core import ParameterSource

from ionian.model_check.explore.common.scope_lists import ScopeList
from ionian.spec.language import Protocol

_OF_ONE_SCOPE = ("quorum_texts", "from_file", "at", "save", "resume")
_NOT_A_WHOLE_SEARCH = ("constraints", "max_depth", "estimate", "print_code")


def refuse_beside_thorough() -> None:
    """Raise UsageError for options that choose one scope, or that bound the search."""
    if given := _given(*_OF_ONE_SCOPE, *_NOT_A_WHOLE_SEARCH):
        raise click.UsageError(
            "--thorough explores each scope in the spec's list completely; "
            f"leave out {' and '.join(given)}, or --thorough"
        )


def showing_removed_rules(protocol: Protocol, *, is_reduced: bool) -> Protocol:
    """The protocol at a scope that can show a removed rule, unless the user has chosen a scope.

    Without the spec's default reductions, a listed scope may be too large, so the scope is then
    left unchanged.
    """
    if not protocol.without or not is_reduced or _given(*_OF_ONE_SCOPE):
        return protocol
    spec = type(protocol)
    scope = ScopeList.of(spec).scope_for(protocol.without, protocol.scope)
    return spec(scope, without=tuple(protocol.without))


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
