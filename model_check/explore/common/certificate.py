"""The format of a certificate, and the set of states that it describes.

A certificate lists either states or boxes. The invariant consists of all states that an entry
contains, and of their renamings. No state of it has a message that `messages` does not list.

**A listed state** contains the states that have a subset of its messages, and equal it otherwise.

**A box** has a shared value, a set of local states for each node, and a set of messages M. It
contains each combination of these local states, with any messages that are not *absent*.

To define these, each local state has a matrix of *effects*, whose rows are sets of messages. Row 0
has the *live* messages, which may still change a variable when the node receives them. Row r has
the messages that may still make the node send message r. A message outside M is absent if it is
live at some node, or if it may make some node send an absent message. So besides M, a state has
only messages that no longer matter. The effects are claims, which the checker verifies.
"""

from dataclasses import dataclass
from typing import TYPE_CHECKING

from ionian.language.types import KeyType, SortType

if TYPE_CHECKING:
    import numpy as np
    import numpy.typing as npt


class TooLarge(Exception):
    """A certificate exceeds a limit, so it is neither accepted nor rejected."""


class BoxEntry:
    """The fields of a box in `Certificate.data`. Each is the position of a list.

    - SHARED: the fixed words of a row.
    - MESSAGES: a bit for each message.
    - LINKS: pairs of the numbers of a box and a renaming. They say where the successors are.
    - SETS + n: the positions of node n's local states. A local state is the position of its
      effects, followed by the fixed words of a row. The effects are their rows, end to end.
    """

    SHARED, MESSAGES, LINKS, SETS = range(4)


@dataclass(frozen=True)
class Certificate:
    """An inductive invariant, in the row format of the code generator's `Layout`.

    Attributes:
        message_sets: The variables that hold messages.
        messages: The word of each message in a row's tail, or the complement of its bit's number.
            They are numbered from 1. Number 0 means "no message".
        sorts: The renamed sorts. Renamings are numbered in lexicographic order.
        data: Lists of words. The word before the position of a list is its length.
        entries: The position of each state or box. A state is a bit for each message, followed by
            its row without messages.
        node: The sort of the nodes of boxes. None if the certificate lists states.
        effect_rows: The number of rows of a matrix of effects.
        initial_links: The position of the links to the boxes that contain the initial states.
    """

    message_sets: frozenset[str]
    messages: tuple[int, ...]
    sorts: tuple[SortType, ...]
    data: npt.NDArray[np.int64]
    entries: npt.NDArray[np.int64]
    node: KeyType | None = None
    effect_rows: int = 1
    initial_links: int = 0
