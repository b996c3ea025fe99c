"""The search over boxes that takes the rounds of a protocol one after the other.

Plain boxes (`../boxes/`) have an exit for each vote, and keep every term in view. So they list all
elections that nobody wins, in all orders. Here a box belongs to one round, and only a step that
records something in a shared variable is an exit. Between two rounds, the nodes forget what no
later round can use. In Raft, that leaves a log and a commit index. These name no node, so most
boxes of a round end alike, and more nodes cost little.

`certify/checker/rounds/` explains the method and why it is sound, and computes the steps and exits
of a box. This package makes the choices, and finds the fixpoints. None of that is trusted.

The boxes may contain unreachable states, so they can only establish HOLDS. A false invariant in a
box is only a *possible violation*. Like a witness, it needs a real run, which CPython replays.
If an approximated step, such as a pre-vote, causes a false alarm, plain boxes take over.

The side conditions may depend on any invariant. So all are checked, even with `--property`.

- `search.py`: runs sweeps until one has no violation, and builds the outcome.
- `applicability.py`, `planning.py`: whether the spec has rounds, and what they may forget.
  `data_flow.py` guesses which messages are worth owing, and where they are paid for.
  `hiding.py` guesses what the boxes can do without, and `ignored_fields.py` what the debts can.
- `fallback.py`: tells the user if it has none.
- `sweep.py`: the boxes of all rounds. `kernel.py` closes their sets.
- `shared_sweep.py`: lets workers expand a large round. `transfer.py` copies sets between heaps.
- `boundary.py`: the boxes with which a round begins.
- `route.py`, `runs.py`: turn a path of boxes into a real run. `hidden_steps.py` adds the steps
  that no box shows.
- `suspicions.py`, `witnesses.py`: look for such runs to violations, and to witnesses.
"""
