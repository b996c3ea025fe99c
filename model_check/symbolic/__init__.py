"""Proves by symbolic execution that Python code refines a spec: `ionian prove impl`.

The engine is independent of any protocol. The unchanged functions run on symbolic values. Each call
starts from an arbitrary state that satisfies an invariant. On every path, Z3 shows that the spec's
own actions make the same change, and that the invariant holds again. `proofs/code` has
the argument.

A *model* is the symbolic counterpart of a built-in type or function. A *plain* value is a concrete
one. Two rules prevent a false PROVED or a false refutation:

- A model may over-approximate Python, but never under-approximate it. Code that is not modelled
  leaves the proof undecided.
- A counterexample counts only if CPython reproduces it on plain values.

The folders, from the bottom up:

- `values/`: symbolic numbers, lists, sets and dicts.
- `paths/`: executes one path and queries Z3, or replays the path on plain inputs.
- `code/`: instruments the functions during a proof, so that they accept symbolic values.
- `shapes/`: arbitrary objects, for the pre-state. `spec/`: a spec's steps on symbolic values.
- `coverage/`: decides which code may stay unreached.
- `proving/`: proof obligations, their outcomes, and the runner of a whole proof.
"""
