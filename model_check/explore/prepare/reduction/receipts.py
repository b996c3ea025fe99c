"""The tables of dead messages, as the searches read them. `dead_messages.py` computes them."""

from dataclasses import dataclass
from typing import Any

from ionian.model_check.explore.prepare.reduction.abstract_values import Free

LIVE, DEAD, ANSWERED = 0, 1, 2


@dataclass(frozen=True)
class Receipt:
    """The receipt of one variable's messages, with the table of dead messages.

    `table` has an entry for each combination of `axes`: parameters, then the fields that matter,
    then cells. The last one varies fastest. An entry is LIVE, DEAD, or ANSWERED + i: then the
    message is dead if `answers[i]` has been sent. An answer is a variable, and a message given by
    its fields' values.
    """

    variable: str
    parameters: tuple[Free, ...]
    fields: tuple[Free, ...]
    cells: tuple[tuple[str, tuple[Free, ...]], ...]
    axes: tuple[int, ...]
    table: tuple[int, ...]
    answers: tuple[tuple[str, tuple[Any, ...]], ...]
