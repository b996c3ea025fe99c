"""Proves by symbolic execution that Python code refines a spec: `ionian prove impl`.

A test runs a function on one input. This engine runs the same function on *all* inputs at once, by
giving it variables in place of numbers. Take this method, and the claim that it never lowers
`commit_index`:

    def commit_to(self, index):
        if index > self.commit_index:
            self.commit_index = index

1. The proof builds a node whose `commit_index` is a variable c, and passes a variable i.
2. Python evaluates `i > c` to a formula, and the `if` asks for its truth. Z3 finds both answers
   possible. So this *path* takes "yes" and records the fact i > c. Python cannot copy a running
   function, so a second run starts from the beginning, and takes "no".
3. At the end of the first path, the field holds i. Z3 is asked for values with i > c and i < c,
   and finds none. On the second path, the field still holds c. So the claim holds for all inputs.
4. With `!=` in place of `>`, Z3 would find values such as c = 1 and i = 0. CPython then runs the
   unchanged method on them, and the report shows that failure.

A real *obligation* has the same steps. It starts from any state that satisfies an invariant, and
claims that the spec's own actions make the same change, and that the invariant holds again. By
induction, every run of the code is then a run of the spec; `proofs/code` has that argument. The
engine itself knows no protocol. Most of it deals with what the example lacks:

- **Built-ins.** No object can override `is`, and `len` must return a real int. So during a proof,
  each function has a rewritten body that asks the engine for these (`code/rewriting.py`).
- **Lists of any length.** Such a list is a symbolic length, and a function from an index to an
  item. A fact about all items is applied only at the indexes that a path reads, so that no query
  needs a quantifier (`values/lists.py`, `paths/universals.py`).
- **Clusters of any size.** A path *watches* a few nodes, and only counts the *unseen* others. One
  watched node is arbitrary, so what all paths show for it holds for each unseen node too
  (`values/clusters.py`).
- **Loops without a bound.** A path runs one arbitrary iteration, from any state that satisfies the
  loop's invariant (`code/loops.py`).
- **Too many paths.** Ten `if`s in a row would give 1,024. So where it can, the engine *joins* the
  branches again. In the example, one path then continues with `i if i > c else c` in the field
  (`code/joins.py`).

A *model* is the symbolic counterpart of a built-in type or function. A *plain* value is a concrete
one. Three rules prevent a false PROVED or a false refutation:

- A model may over-approximate Python, but never under-approximate it. Code that is not modelled
  leaves the proof undecided.
- Some path must reach each statement, unless the proof names it as excluded. If the inputs were too
  narrow, say with i never above c, the claim would hold only because the assignment never runs.
- A counterexample counts only if CPython reproduces it on plain values.

The folders, from the bottom up:

- `values/`: symbolic numbers, lists, sets and dicts.
- `paths/`: executes one path and queries Z3, or replays the path on plain inputs.
- `code/`: instruments the functions during a proof, so that they accept symbolic values.
- `shapes/`: arbitrary objects, for the pre-state. `spec/`: a spec's steps on symbolic values.
- `views/`: relates the real node to the abstract one of the invariant, so that a refactor keeps
  the proof.
- `coverage/`: decides which code may stay unreached.
- `proving/`: proof obligations, their outcomes, and the runner of a whole proof.
"""
