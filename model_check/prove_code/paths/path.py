"""One path through the code, on symbolic inputs.

A path is the code's run for all inputs that take the same branches. It collects those branch
conditions as facts, and asks Z3 whether the facts imply each claim. Its class is built in parts,
each of which uses only the earlier ones: `state.py`, `facts.py`, `claims.py`, `forks.py` and
`open_lists.py`.
"""

from collections.abc import Callable
from typing import Any

from ionian.model_check.prove_code.paths.open_lists import WithOpenLists
from ionian.model_check.prove_code.paths.subsequences import subsequence
from ionian.model_check.prove_code.values.lists import Items


class Path(WithOpenLists):
    """A run on symbolic inputs.

    `if index > self.commit_index` calls `decide`, which follows one answer and leaves the other for
    a later path. Claims wait until `settle`, and are proved from the facts alone.
    """

    def subsequence(self, items: Items[Any], keep: Callable[[Any], object]) -> Items[Any]:
        """The items that pass a test without effects, wherever they are in the list."""
        return subsequence(self, self._label("filter"), items, keep)
