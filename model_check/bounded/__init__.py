"""Small clusters as Boolean circuits for Z3's SAT solver: `bmc` and `induct`.

`bmc.py` looks for a behaviour of at most N steps that violates a property, the shortest first.
`induction.py` asks whether every step from a state that satisfies the invariants leads to another
such state. The states it begins with may be unreachable. So a step that it finds is a
*counterexample to induction*, not a violation, unless the explorer reaches its first state. CPython
takes every step again before it is shown, and searches the scope itself before a green verdict
(`explore/interpreted/cross_check.py`).

**Values** (`values.py`) are trees of literals, and `algebra.py` has their operations. An element of
a sort is one literal for each possible element, exactly one of them true. What cannot be is the
constant false, and constants are folded. Near the initial state little is possible, so formulas are
small: Raft with 3 nodes, 3 terms and 2 entries takes 162,000 clauses for 10 steps.

**Sets** with up to 128 possible members (1,024 for induction) have a literal for each. Larger sets
have *slots*, each with a member and whether it is used. An AppendEntries of Raft has 10⁴ possible
values, but a step adds at most one, so 10 steps fill at most 10 slots and nothing is left out. Only
induction starts from states with any number of members. So it must also show that the slots suffice
(`slots.py`).

**Steps** (`steps.py`) are a function of the state before and of choices: which action, and which
element for each parameter. Each action is evaluated once, with undecided parameters.

**Evaluation is as lazy as CPython's** (`expressions.py`). Each part has a *path*: the conditions
under which CPython would evaluate it. Leaving the scope or having no value counts only under this
path. The solver is also asked for a step that meets an expression without a value. CPython then
words the error.

**Speed.** Gates are numbers in Python (`circuit.py`), and only those that a question needs become
clauses. So the encoding takes hundredths of a second for a step, and the solver takes the rest.
Three things make its work smaller:
- interchangeable elements are first used in order (`symmetry_breaking.py`);
- every step but the last must change something;
- what does not fail at a smaller depth is assumed.

Also in this folder:

- `unrolling.py`: one step after another.
- `arbitrary_state.py`, `counterexample.py`: the first state of an induction, and its
  counterexample.
- `refinement.py`: refinement mappings.
- `timeout.py`: the time limit outside the solver.
"""
