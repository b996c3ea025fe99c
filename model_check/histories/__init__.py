"""Checks whether recorded histories of clients are linearizable: `linearize`.

This folder does not depend on specs.

A history records the requests of clients, their times and the responses. `formats.py` reads the
formats, described in `docs/reference/file-formats.md`. `models.py` has the objects that
clients use: a register and a key-value store. Keys are independent objects, and a history is
linearizable if and only if its part for each key is (Herlihy and Wing, 1990, theorem 1). So each
key is checked alone.

The search (`search.py`) is Wing and Gong's, with memoization (Lowe, 2017), and with six reductions
that never lose the last linearization. Its module and `needed_updates.py` say why. Updates of
unknown outcome that no operation can observe are dropped first. A linearization that the search
finds is checked once more without it. If there is none, `explain.py` finds the shortest prefix of
the history that has none, and the response that does not fit. If the time limit ends the search,
the verdict is UNDECIDED.

Also in this folder:

- `history.py`: operations with their times.
- `times.py`: reads times without rounding.
- `values.py`, `keys.py`: reads values and keys; asks which field is the key.
- `other_lines.py`, `lookalikes.py`: which lines may be skipped, and which may be operations.
- `cut_lines.py`: what an incomplete last line may hide.
- `clock_checks.py`, `client_order.py`: detects implausible times that make operations overlap.
- `checker.py`: checks key by key, within a time limit.
- `unknown_outcomes.py`: refutes histories with many unknown outcomes.
- `first_value.py`: the value of a key before its history.
- `causes.py`: failed updates and earlier data that could explain a violation.
- `edn.py`, `jepsen_files.py`, `jepsen.py`: Jepsen's notation, the events in its files, and the
  operations that they form.
"""

from ionian.model_check.histories.checker import Result, check_history
from ionian.model_check.histories.formats import FORMATS, read_history
from ionian.model_check.histories.history import History, Operation
from ionian.model_check.histories.models import MODELS, KeyValue, Model, Register

__all__ = [
    "FORMATS",
    "MODELS",
    "History",
    "KeyValue",
    "Model",
    "Operation",
    "Register",
    "Result",
    "check_history",
    "read_history",
]
