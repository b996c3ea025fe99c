"""Makes runs. Each event is a method call on a cluster (`cluster.py`), so a run can be repeated.

Each seed gives several runs (`runs.py`), in a cluster of 1 to 7 nodes. A random run is a schedule:
settings, a list of actions, and a liveness check at its end. `generator.py` draws schedules from
the table in `actions.py`, with swarm testing (`swarm.py`) and coverage feedback. An action is:

- a small step with the messages that it causes, such as an election, a command or a restart.
- a burst of single events, in which anything may happen at any time (`chaos.py`).
- the arrival of old messages (`echoes.py`).
- a situation (`situations.py`): events that belong together and rarely follow each other by
  chance. An example is a leader that is cut off just as it hands over.
- a leader that leaves unfinished work behind (`leader_changes.py`).
- for Raft, diverging logs (`raft/rivalries.py`), or interrupted changes (`raft/interruptions.py`).

Some schedules of Raft begin with a behaviour that the explorer has found (`raft/routes/`). Some
runs have callers and storages that use all their freedoms (`lax.py`), or other quorums
(`quorums.py`). Limits in the code, such as the most entries in one batch, become small in some
(`limits.py`). They are found by their use (`large_numbers.py`).

`two_clusters.py` provokes bugs with state outside the nodes, and `global_state.py` notices it.

Seeds 0 and 1 also run the scenarios of each protocol. They are correct, scripted runs. Each one is
the case in which some particular mistake shows. Some also demand what the spec does not, such as
the limits of the Config (`duties.py`), or success without a retry (`first_attempt.py`).

`play.py` repeats a run. The result of runs is a record of `outcome.py`.
"""
