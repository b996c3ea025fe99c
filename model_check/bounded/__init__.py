"""Small clusters as Boolean circuits for Z3's SAT solver: `bmc` and `induct`.

`bmc.py` looks for a behaviour of at most N steps that violates a property, the shortest first.
`induction.py` asks whether every step from a state that satisfies the invariants leads to another
such state. The states it begins with may be unreachable. So a step that it finds is a
*counterexample to induction*, not a violation, unless the explorer reaches its first state. CPython
replays every step before it is shown, and searches the scope itself before a passing verdict
(`../cross_check.py`).

**Values** (`values.py`) are trees of literals, and `algebra.py` has their operations. An element of
a sort is one-hot encoded: one literal for each possible element. An impossible element is the
constant false, and constants are folded. Few values are possible near the initial state, so
formulas are small: Raft with 3 nodes, 3 terms and 2 entries takes 162,000 clauses for 10 steps.

**Sets** with up to 128 possible members (1,024 for induction) have a literal for each. Larger sets
have *slots*, each with a member and whether it is used. An AppendEntries of Raft has 10⁴ possible
values, but a step adds at most one, so 10 steps fill at most 10 slots and nothing is left out. Only
induction starts from states with any number of members. So it must also show that the slots suffice
(`slots.py`).

**Steps** (`steps.py`) are a function of the state before and of choices: which action, and which
element for each parameter. Each action is evaluated once, with undecided parameters.

**Evaluation is as lazy as CPython's** (`expressions.py`). Each subexpression has a *path
condition*, under which CPython would evaluate it. Leaving the scope or being undefined counts only
under this condition. The solver is also asked for a step that evaluates an undefined expression.
CPython then produces the error message.

**Speed.** Gates are numbers in Python (`circuit.py`), and only those that a query needs become
clauses. So the solver takes most of the time. Three things reduce its work:
- interchangeable elements are first used in order (`symmetry_breaking.py`);
- every step but the last must change something;
- properties that hold at a smaller depth are assumed there.

Also in this folder:

- `unrolling.py`: unrolls the transition relation.
- `arbitrary_state.py`: the first state of an induction.
- `counterexample.py`: the encoder of counterexamples to induction, which the provers use too.
- `refinement.py`: refinement mappings.
- `timeout.py`, `memory_limit.py`: the time limit outside the solver, and the limit of memory.
"""
