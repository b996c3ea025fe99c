"""Checks a certificate: an inductive invariant from a search that drops messages.

The search is not trusted. This package imports no search and no reduction, and verifies that

1. the invariant contains the initial states;
2. each step from one of its states leads to one of its states, or leaves the scope;
3. its states and their steps satisfy the properties and the refinement mapping.

By induction, the properties then hold in every reachable state. A rejection proves nothing,
because the invariant may contain states that are not reachable.

**What the checker establishes itself**, by static analysis of the spec:

- *Monotonicity*: more messages disable no step, change no effect, and repair no violation. So it
  is enough to evaluate a state with all messages that it may have.
- *Symmetry*: the spec treats the elements of the renamed sorts alike.
- *Locality*: which nodes each step and each property can read, and that a step changes at most
  one node. So the states of a box need not be listed.

**What remains trusted:**

- this package;
- the parser (`spec/language`), and two rewritings of its result: the removal of history variables
  that nothing reads, and the normal form of set expressions;
- the code generator for steps, properties and renamings, and the compiler;
- that the words of a certificate encode values, since the generated steps have produced them;
- `../obligations.py`, which builds the claim from the request, `../stage.py`, the pipeline, and
  the code that makes the request and reports the answer;
- for each property that the verdict counts as proved, Z3 and the translation into formulas;
- LLVM, NumPy, CPython and the machine.

**What a certificate does not cover:** witnesses, the counts in a report, and liveness. For a
refinement, CPython checks the images of the initial states. An undefined expression can go
unreported if only a state with fewer messages evaluates it. The properties then hold whatever value
that expression takes.

Read in this order:

- `../../common/certificate.py`: the format, and the set of states that it describes.
- `claim.py`: what a certificate must prove.
- `monotonicity.py`, `symmetry.py`, `locality.py`: the three assumptions.
- `program.py`: generates the code of the spec.
- `kernel/`: the compiled loops.
- `worker.py`, `checking.py`: prepare the memory of the loops, and run them on all cores.
"""
