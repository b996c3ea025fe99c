"""Runs one node: its start, its events and its messages.

- `startup.py`: starts from a folder, from a backup, or by joining a running cluster.
- `origin.py`: refuses another backup. `restore_base.py`: raises the counters after a restore.
- `driver.py`: creates the host's events, and orders writing, sending and applying.
- `clock.py`: its ticks. `state_guard.py`: its checks of results and states.
- `outbox.py`: sends Raft's messages. `inbox.py`: dispatches incoming frames that are not Raft's.
- `leader_requests.py`: the leader's check before it removes a voter or transfers leadership.
- `proposal_queue.py`: the proposals that wait for room at a leader.
- `unavailability.py`: explains why calls get no answer.
- `tracing.py`: records traces.
"""
