"""Searches the states of three of a student's nodes, and proposes runs to the checker.

Some mistakes show only after a dozen particular exchanges, such as an election or a request with
its reply. Random runs rarely make these, and each script finds only the mistake that it was written
for. So the search tries all exchanges from each state, and sorts the nodes' steps into kinds, such
as "a follower acknowledges a request, and keeps a conflicting entry". It proposes the first run
that has each kind.

The search gives no verdict: the checker repeats each proposed run with new nodes. So the search may
merge states that only look alike. That can miss a mistake, but cannot fail a correct solution.

- `snapshots.py` copies and compares a student's objects.
- `steps.py` executes each step of a node once, and keeps the result.
- `frontier.py` chooses the next state, and the runs to propose.
- `raft.py` and `paxos.py`: the exchanges and the kinds of steps of each lab.
"""
