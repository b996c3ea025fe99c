"""Proves that a package of Python follows a spec: `ionian prove impl`. It knows no protocol.

The unchanged functions run on symbolic values. Each call starts from any state that satisfies an
invariant. On every path, Z3 shows that the spec's own actions make the same change, and that the
invariant holds again. `proofs/code` has the argument.

Two rules keep a wrong PROVED away:

- A model may allow more than Python does, never less. What has no model is undecided.
- Only CPython refutes. A counterexample counts when it replays on plain values.

The folders, from the bottom up:

- `values/`: numbers, lists, sets and dicts that stand for many values at once.
- `paths/`: follows one path and asks Z3, or replays it on plain inputs.
- `code/`: gives the functions bodies that can take such values, for the time of a proof.
- `shapes/`: arbitrary objects. `spec/`: the steps of a spec on the same values.
- `coverage/`: which code may stay unreached.
- `proving/`: obligations, their outcomes, and a whole proof.
"""
