"""Why the code is safe. `README.md` has the argument.

`raft/` and `paxos/` each have the invariant of a node in `invariant.py`, and the scope of their
proof in `scope.py`. They relate the code to the spec through the mappings in `conformance/`.
"""
