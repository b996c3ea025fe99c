"""Proves by symbolic execution that Python code refines a spec: `ionian prove impl`.

A test runs a function on one input. This engine runs the same function on *all* inputs at once, by
giving it variables in place of numbers. Take this method, and the claim that it never lowers
`commit_index`:

    def commit_to(self, index):
        if index > self.commit_index:
            self.commit_index = index

1. The proof builds a node whose `commit_index` is a variable c, and passes a variable i.
2. Python evaluates `i > c` to a formula, and the `if` asks for its truth. Z3 finds both answers
   possible. So this *path* takes "yes" and records the fact i > c. A second run will take "no".
3. At the end of the first path, the field holds i. Z3 is asked for values with i > c and i < c,
   and finds none. On the second path, the field still holds c. So the claim holds for all inputs.
4. Had Z3 found values, CPython would run the unchanged method on them, and show the failure.

A real *obligation* has the same steps. It starts from any state that satisfies an invariant, and
claims that the spec's own actions make the same change, and that the invariant holds again. By
induction, every run of the code is then a run of the spec; `proofs/code` has that argument. The
engine itself knows no protocol. Most of it deals with what the example lacks: lists and clusters of
any size, loops without a bound, and too many paths.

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
