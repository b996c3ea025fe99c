"""The functions in which a variant says how the code relates to its spec.

`docs/reference/variant-files.md` is their manual. The refinement tests and the proof of the code
read the same functions, so they cannot disagree about what a field means.

The functions look like Python, but are never called. CPython could not evaluate `is`, `and` or `if`
on the proof's formulas without splitting the path, or silently getting them wrong. A clause that
means less when it is claimed than when it is assumed would then prove wrong code. So a function is
read from its source, and has no way to assume anything.

- `core.py`: what a core offers to its variants.
- `variants.py` loads a variant of any core, and `limits.py` says what its spec must keep.
- `decorators.py`: `carries`, `explains` and `clause`, which only mark a function.
- `reading.py` checks a function's source against the spec and the code, and `spec_types.py` its
  values against the spec's types. `set_syntax.py` reads its sets and dicts of nodes.
- `evaluation.py` computes its steps and facts, from plain values or from formulas, and
  `node_sets.py` its sets.
- `in_runs.py` evaluates it in the refinement tests, as `proofs/code/mapped.py` does in the proof.
  `conversion.py` translates its values there.
- `advice.py` words a failure that a mapping may have caused.
"""

from ionian.conformance.mappings.decorators import carries, clause, explains

__all__ = ["carries", "clause", "explains"]
