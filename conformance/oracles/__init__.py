"""Judges runs: each event by the spec, and each cluster by whether it serves its clients.

**The check.** A mapping gives the state of the spec for a state of the nodes. After each event the
checker takes steps of the spec until the spec's state equals the mapped one. If no steps lead
there, the implementation diverges. An event that changes nothing in the spec is a stuttering step.
`checker.py` has what the checkers of all protocols share. The mapping of each protocol, and why it
is right, is in its folder: `paxos/checker.py`, `multi_paxos/checker.py` and `raft/refinement/mapping.py`.

**Hints.** The checker guesses the steps from the variables that changed. For Raft, if its guess
fails, a small search looks for other steps (`search.py`). Each one is taken under the spec's own
guards. So a wrong guess can cause a false alarm, but never hide an error.

**Only what can have changed is compared.** An event at a node changes this node and the messages.
So does a step of the spec. `model_check/shared/running/effects.py` reads that off the spec, and
tests check it.

**Reads** (`reads.py`). The index at which a read is answered covers everything that was committed
when the read arrived (Raft: dissertation, section 6.4; Multi-Paxos: `impl/multi_paxos/reads.py`).

**The safety monitor** (`safety.py`) is the second witness for Raft. It reads the nodes alone.
`invariant_sampling.py` evaluates the invariant of a code's proof in some real states.

**Progress** (`liveness.py`). At the end of most runs, the faults stop, except a few. A cluster that
then does not serve its clients is stuck. This test stands in for liveness properties.
The judge is that of `impl/liveness_oracle`. `permanent_faults.py` has the faults, `liveness_adapter.py` lets time pass
in them, and `driven_cluster.py` lists what that needs of a cluster.

What is found is a record of `violation.py`. `describe.py` puts events in words, `views.py` nodes,
and `elections.py` their timeouts.
"""
