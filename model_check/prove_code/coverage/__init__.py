"""Decides whether code that a proof has never executed keeps that proof open.

`ionian prove impl` runs the code symbolically, along each possible *path*. If its assumptions were
too strong, some branch would never run, and any bug there would pass. So a path must reach each
*block*: each branch, and each run of statements without one (`../code/blocks.py`).

Some code is unreached for a good reason, such as a call of a tracer that the proof's nodes lack.
The proof's *scope* lists these *exclusions*, and the verdict names them. This package reads the
syntax trees to decide which blocks belong to one. It must err towards "none": a block that is
excluded by mistake escapes this check.

- `exclusions.py`: how a scope names such code, and which blocks that covers.
- `switches.py`: the code that cannot run while a feature is off.
- `errors.py`: the code that only raises or describes an error.
- `guarded_loops.py`: the loops that a guard skips only when they have no iteration.
- `names.py`: where the code defines and uses each name. `flows.py`: where values go from there.
"""
