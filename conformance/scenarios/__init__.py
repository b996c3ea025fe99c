"""Makes runs. Each event is a method call on a cluster (`cluster.py`), so a run can be repeated.

Each seed gives several runs (`runs.py`), in a cluster of 1 to 7 nodes. A random run is a schedule:
settings, a list of actions, and a liveness check at its end. `random_runs/generator.py` draws schedules from
the table in `random_runs/actions.py`, with swarm testing (`random_runs/swarm.py`) and coverage feedback. An action is:

- a small step with the messages that it causes, such as an election, a command or a restart.
- a burst of single events, in which anything may happen at any time (`random_runs/single_events.py`).
- the arrival of old messages (`random_runs/stale_messages.py`).
- a situation (`random_runs/situations.py`): events that belong together and rarely follow each other by
  chance. An example is a leader that is cut off just as it hands over.
- a leader that leaves unfinished work behind (`random_runs/leader_changes.py`).
- for Raft, diverging logs (`raft/actions/diverging_logs.py`), or interrupted changes (`raft/actions/interrupted_changes.py`).

Some schedules of Raft begin with a behaviour that the explorer has found (`raft/model_based_runs/`). Some
runs have callers and storages that use all their freedoms (`worst_case_caller.py`), or other quorums
(`random_runs/quorums.py`). Limits in the code, such as the most entries in one batch, become small in some
(`limits.py`). They are found by their use (`large_numbers.py`).

`two_clusters.py` provokes bugs with state outside the nodes, and `global_state.py` notices it.

Seeds 0 and 1 also run the scenarios of each protocol. They are correct, scripted runs. Each one is
the case in which some particular mistake shows. Some also demand what the spec does not, such as
the limits of the Config (`contract.py`), or success without a retry (`first_attempt.py`).

`replay.py` repeats a run. The result of runs is a record of `outcome.py`.
"""
