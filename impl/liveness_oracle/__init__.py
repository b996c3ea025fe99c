"""What a cluster promises about progress, and the one judge of that promise.

**The promise.** Whenever some quorum is up and its nodes can all talk to each other, a leader is
elected and lasts, and each operation ends within a bound. Everything else may stay broken for
ever: nodes are down, links are cut in one direction or in both, a change of members stays open.

| operation | is promised |
|---|---|
| a command, a read | at each member that can talk to the leader |
| a transfer of leadership | to each voter of the connected quorum |
| a change of members | if that quorum has the new voters, and a majority of the goal's voters |
| a removed member learns of it | if it can talk to a served member that it knows |

Any other transfer or change must not stop the commands. While the members change, a quorum must be
one of the committed configuration, and of each later one that its own nodes hold.

If no message is lost or slow and no node fails, a transfer succeeds at the first attempt.

Some options give a part of this up. `Promise` has a field for each such part.

- `guarantee.py`: faults that last, and under which of them service is promised.
- `quorums.py`: the quorums while the members change.
- `adapter.py`: what the judge needs of a cluster. `refine impl` and `run raft --virtual` bring it.
- `oracle.py`: commands, reads, transfers, and the leader. `membership_changes.py`: changes of members.
"""
