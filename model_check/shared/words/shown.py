"""Lets `print` and a notebook show a result as its report.

Python and Jupyter ask the object itself, but all reports are in a higher layer. So that layer is
looked up by name, and only when a user shows a result. No engine does.

A report may run beside an engine, so it uses neither Z3 nor an entry that takes the engines' lock.
"""

from importlib import import_module

_REPORTS = "ionian.report.notebook.results"


class Shown:
    """The base of a public result. Its `repr` stays as it is, for lists and failed assertions."""

    def __str__(self) -> str:
        """The report, as a command prints it."""
        return str(import_module(_REPORTS).as_text(self))

    def _repr_html_(self) -> str:
        """The report, for the cell of a notebook."""
        return str(import_module(_REPORTS).as_html(self))
