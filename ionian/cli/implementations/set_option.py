"""`--set NAME=VALUE`, which gives an option of a core's Config one value."""

from collections.abc import Iterable
from typing import Any

import click

from ionian.errors import IonianError
from ionian.impl.options import find_option
from ionian.impl.simulation.cluster import CONFIGS, check_fixed

_TIMERS = ("election_ticks", "lease_ticks", "retry_ticks", "backoff_ticks")
_MAXIMA = {**dict.fromkeys(_TIMERS, 100), "max_drift": 0.5}
"""The checks wait 1,000 ticks for an answer, so with longer timers correct code may look stuck.

With this drift, a new leader waits three times as long as a lease lasts.
"""

set_option = click.option(
    "--set",
    "assignments",
    multiple=True,
    metavar="NAME=VALUE",
    help="Give an option of the protocol's Config this value. Repeatable.",
)


def parse_assignments(protocol: str, assignments: Iterable[str]) -> dict[str, Any]:
    """The values by name. Raises IonianError unless the protocol's Config accepts them."""
    fixed: dict[str, Any] = {}
    try:
        for assignment in assignments:
            name, equals, text = assignment.partition("=")
            if protocol not in CONFIGS:
                raise ValueError("only the code in impl/ has a Config")
            if not equals:
                raise ValueError(f"expected NAME=VALUE; got {assignment!r}")
            option = find_option(CONFIGS[protocol], name.strip().replace("-", "_"))
            value = option.parse(text.strip())
            if fixed.setdefault(option.name, value) != value:
                raise ValueError(f"{option.name} is given two values")
        if fixed:
            check_fixed(protocol, fixed)
        for name, most in _MAXIMA.items():
            if fixed.get(name, 0) > most:
                why = "or the nodes wait too long for a simulated run"
                raise ValueError(f"{name} must be at most {most}, {why}; got {fixed[name]}")
    except ValueError as error:
        raise IonianError(f"--set: {error}") from None
    return fixed
