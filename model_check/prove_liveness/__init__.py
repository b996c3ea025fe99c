"""Proves liveness for any size (`prove --liveness`), and tests it in a scope (`check --liveness`).

A *theorem* says: in every fair run, if the start is true at some time, then the goal is true at
that time or later, unless a forbidden step comes first. Its proof is a list of *stages*.
`proof_rule.py` turns both into claims about one state or one step, and says why these suffice.

**Three things come before PROVED** (`proof.py`). CPython reaches the start, and samples fair runs
from there to the goal. Z3 proves each claim. The safety prover proves each lemma that Z3 has used,
and that every action has a value.

**Sizes.** An unordered sort is finite. An ordered sort is the natural numbers, or the first few of
them. At the last one, a step with `x + 1` counts as possible, as it does in `../liveness`.

Also in this folder:

- `theorems.py`, `parsing.py`: the parts of a theorem, and how they are read from a class.
- `soundness.py`: rejects what the soundness argument of the proof rule does not cover.
- `sort_bounds.py`: the sorts that a proof takes to be unbounded, and starts that need a bound.
- `claims.py`, `queries.py`, `solving.py`: claims as expressions of the IR, as formulas, and proved.
- `encoding.py`: how the formulas of claims differ from those of lemmas.
- `counterexamples.py`: the small state or step that shows why a claim is open.
- `semantics.py`: what a theorem means under CPython.
- `cross_check.py`: random fair runs. `model_checking.py`: all fair runs of a scope.
- `proof_hints.py`: the lemmas that each claim used last time.
"""
