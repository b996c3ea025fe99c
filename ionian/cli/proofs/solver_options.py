"""The solver's options, which `prove` and `why` share."""

import click

from ionian.cli.shared.files import together
from ionian.cli.shared.search_options import byte_size
from ionian.cli.shared.seconds import Seconds
from ionian.model_check.prove.solving.prover import Limits

solver_options = together(
    click.option(
        "--seed",
        type=click.IntRange(0, 2**31 - 1),
        default=0,
        show_default=True,
        help="Random seed.",
    ),
    click.option(
        "--timeout",
        type=Seconds(),
        default=Limits.timeout,
        show_default=True,
        metavar="SECONDS",
        help="Time limit for one solver query.",
    ),
    click.option(
        "--max-memory",
        callback=byte_size,
        metavar="SIZE",
        help="Memory limit, such as 4GB. All solvers share it.",
    ),
)
