"""The search over decision diagrams: it checks and counts every state, but lists none.

It suits Paxos and specs like it, but it knows no protocol.

`split.py` gives each bit of a state to one node, or to the *shared value*. A node's bits are its
*local state*: its entries of maps, and the messages that name it. For each shared value, a
*diagram* with one level for each node holds the reached states. The split decides only the speed.
Nothing below assumes anything about it, or about the protocol.

A *task* handles the states that have arrived at one shared value:

1. It evaluates each action once, for all combinations of the known local states. The result is a
   list of *effects*, which set and clear bits, each with the diagram of the states that take it.
2. An effect is *silent* if it changes one node and its diagram depends on no other. If silent
   steps lead to unknown local states, the task adds these and begins again.
3. Silent steps of different nodes commute. So one pass over the diagram *leaps* to all states that
   they reach. What was not reached before is *new*.
4. Each property becomes diagrams of the states that violate it; for a step, once for each effect.
   The task counts the new states in these, and in those of deadlocks, witnesses and actions.
5. All other effects send *parcels* of states to the tasks of the next round.

Each reachable state is new in exactly one task, and no other state ever is. So counts are exact.

**Depths.** Each local state gets a *height*, such that a step adds 1 to the sum of a state's
heights. If no two ways to a local state disagree, that sum is the state's depth. Otherwise only a
lower bound is known: the number of the round.

**Counterexamples.** After a violation, a second sweep takes one step in each round, without leaps.
So it finds a shortest run, which CPython replays.

**Giving up.** `Unsuited` leaves the spec to the search over single states: for an option or a type
that diagrams lack, for an expression without a value, and if diagrams turn out slower. Work is
counted, and results are summed up in a fixed order. So no result depends on the number of workers.

- `handover.py`: decides when diagrams take over.
- `search.py`: runs the sweeps, and makes the outcome.
- `runs.py`: finds the run to a violation. `probe.py`: the audit.
- `sweep.py`: the rounds of tasks. `task.py`: one task. `state_set.py`: reads and writes parcels.
- `program.py`, `actions.py`, `formulas.py`: write the program of the spec.
- `split.py`: divides the bits.
- `kernel/`: the compiled loops.
"""
