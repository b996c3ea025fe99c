"""Checks liveness properties in a finite scope.

A spec states them with `@eventually`, `@leads_to`, `@infinitely_often` or `@eventually_always`.

**Behaviours** are infinite, and may stutter for a while or forever. Fairness says which actions
must happen. A *weakly* fair action is eventually taken if it stays enabled. A *strongly* fair
action is eventually taken if it is enabled infinitely often. Steps that change nothing do not
count, as in `WF_vars(A)` and `SF_vars(A)` of TLA+.

**Counterexamples** are lassos: a prefix from an initial state, and a loop that repeats forever.
Stuttering is a loop without steps.

| property | counterexample |
|---|---|
| `@eventually` P | a fair loop, and no state in the prefix or in the loop has P |
| `@leads_to` Q, P (TLA+: `Q ~> P`) | a state with Q, no P from there on, and a fair loop |
| `@infinitely_often` P | a fair loop in which no state has P |
| `@eventually_always` P | a fair loop in which some state does not have P |

**Search** (`search.py`). All reachable states and steps are a graph of compact arrays (`graph.py`;
the native engine makes the same one). Loops are in its strongly connected components, after the
states that a counterexample must avoid are removed. A component has no fair loop if a weakly fair
action is enabled in all of its states, and taken nowhere in it. If a strongly fair action is
enabled in some states and never taken, a fair loop avoids these states: they are removed, and the
rest is split into components again (Emerson and Lei, "Modalities for model checking", 1987). This
is exact, and needs few rounds.

**The bounds of the scope.** An action that would leave the scope is enabled in the real system. So
it counts as enabled here, but is never taken. A behaviour that ends only because of the scope is
therefore unfair, and is not a counterexample. If the verdict depends on this, it is INCONCLUSIVE,
and the report shows the run.

**Evidence.** CPython replays each lasso, and checks the property and all fairness conditions on it
again (`lasso.py`). TLC finds the same verdicts.

**Cost.** The native search for safety also keeps the graph. Each temporal property, and each choice
of its parameters, then needs one search for loops.

**Limits.** Symmetry and partial-order reduction would merge or drop loops, and a depth
limit or a constraint would cut them. After a reduced search, liveness gets a second search without
reductions. A bounded search does not check liveness, and its verdict names the properties.
A second search is also needed if the safety properties read more history than the temporal ones.

Also in this folder:

- `check.py`: checks the temporal properties of a protocol.
- `with_safety.py`: decides whether safety and liveness share a search, and combines their results.
- `compiled_graph.py`: the compiled search that keeps the graph. `graph_kernel.py` has its loops.
- `cycles.py`: strongly connected components and shortest paths.
"""
