"""Makes runs. Each event is a method call on a cluster (`cluster.py`), so a run can be repeated.

Each seed gives several runs (`runs.py`), in a cluster of 1 to 7 nodes:

- a short run for each situation (`situations.py`): events that belong together and rarely follow
  each other by chance. An example is a leader that is cut off just as it hands over.
- a run in which anything may happen at any time (`chaos.py`), the situations too.
- brief runs of the same kind, after which a bare majority must commit one command.
- a run of `impl/simulation`, in virtual time and with faults.
- runs in which leaders are cut off, and all but a quorum then stays broken (`strains.py`).
- runs with optional features, of large actions such as whole elections (`schedules.py`).
- for Raft, runs along behaviours that the explorer has found (`raft/routes/`), and runs in which
  the members change or the clocks of leases drift. In some of these, leaders follow each other
  quickly (`successions.py`).
- for Raft, runs in which logs diverge far, while one disk is slower than the leaders come and go
  (`raft/rivalries.py`), and runs in which a crash interrupts a change (`raft/interruptions.py`).

In random runs of Raft, old messages of every kind arrive again much later (`echoes.py`).
Some runs have callers and storages that use all their freedoms (`lax.py`).

Each run has other settings and another mix of events (`swarm.py`), and some have other quorums
(`quorums.py`). Limits that stand in the code, such as the most entries in one batch, become small
in some (`limits.py`). They are found by their use (`large_numbers.py`).

Seeds 0 and 1 also run the scenarios of each protocol. They are correct, scripted runs. Each one is
the case in which some particular mistake shows. Some also demand what the spec does not, such as
the limits of the Config (`duties.py`).

`play.py` repeats a run. The result of runs is a record of `outcome.py`.
"""
