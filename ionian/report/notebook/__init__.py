"""Results in the cell of a notebook, and under `print`.

A cell is the terminal's report, written to a console that draws runs as tables. So the two cannot
differ in a verdict or a caveat. A cell has no script, and needs no network.

- `cell.py`, `cell.css`: that console, and its style.
- `results.py`: which report belongs to which result.
- `proofs.py`: a proof with its graph of lemmas.
"""
