"""The searches that CPython runs, with the interface `Search`."""

from __future__ import annotations

import math
from dataclasses import replace

from ionian.model_check.explore.common.contract import Options
from ionian.model_check.explore.common.stages import Cause, Ending, Search, Unsuited, Violated
from ionian.model_check.explore.common.time_limit import seconds_with_preparation
from ionian.model_check.explore.search import interpreter
from ionian.model_check.explore.search.endings import ending_of
from ionian.spec.language import Protocol

_AFTER_FAILED_AUDIT = 10.0
"""The seconds in which the interpreter looks for a violation after an audit has failed."""


def interpreted(protocol: Protocol, options: Options) -> Ending:
    """Breadth-first search that compares whole states."""
    return ending_of(protocol, options, interpreter.explore(protocol, options))


def search_after_audit(search: Search, protocol: Protocol, options: Options) -> Ending:
    """A short search after a failed audit. Only a violation counts, since Ionian has a bug."""
    seconds = min(options.max_time or math.inf, seconds_with_preparation() + _AFTER_FAILED_AUDIT)
    ending = search(protocol, replace(options, max_time=seconds))
    if isinstance(ending, Violated):
        return ending
    return Unsuited(Cause.METHOD, "the interpreter finds no violation")
