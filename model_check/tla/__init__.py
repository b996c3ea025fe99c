"""Exports a protocol to TLA+, so that TLC can check it independently: `export`.

The result is a readable module and a configuration for a scope. TLC must find the same number of
distinct states as Ionian, and tests check that. The spec's docstrings and comments are copied.

A spec's statements run in order; a TLA+ action is one formula. `steps.py` therefore computes what
each variable holds at the end, as an expression over the state before. Leaving the scope disables
an action in Ionian, so a guard demands that each stored value fits. TLC evaluates conjunctions
from the left, so an expression that has a value only under its guard stays behind that guard. Only
names that TLA+ does not allow are rejected.

Also in this folder:

- `module.py`: the parts of a module.
- `expressions.py`, `types.py`, `library.py`: expressions, types, and the operators that they need.
- `names.py`, `comments.py`, `layout.py`: names, comments and line breaks.
- `checksum.py`: shows whether an exported file has been edited.
"""

from ionian.model_check.tla.export import abstract_module, export

__all__ = ["abstract_module", "export"]
