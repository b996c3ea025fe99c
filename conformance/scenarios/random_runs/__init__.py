"""The generator of random runs, and its table of actions.

A random run is a schedule: settings, a list of actions, and a final liveness check. `generator.py`
draws schedules from the table in `actions.py`, with swarm testing (`swarm.py`) and coverage
feedback. Each favours one kind of action (`focuses.py`). Some have other quorums than majorities
(`quorums.py`), or any ids (`ids.py`). An action is one of these:

- a small step with the messages that it causes, such as an election, a command or a restart.
- a burst of single events in any order (`single_events.py`).
- the arrival of old messages (`stale_messages.py`), or of a whole exchange (`old_exchanges.py`).
- a scripted sequence of events that rarely occurs by chance (`situations.py`).
- a leader that leaves unfinished work behind (`leader_changes.py`).
- for Raft, one of `conformance/raft/actions/`.

Single-Decree Paxos also has runs with random roles (`roles.py`), which begin with `ballots.py`.

Further runs of a replicated log interrupt the work that is pending at one node (`pending_work.py`).
"""
