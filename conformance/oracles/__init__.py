"""The test oracles: they check each event against the spec, and each cluster for liveness.

**Refinement** (`checker.py`). A mapping, which is in the protocol's folder, gives the state of the
spec for a state of the nodes. After each event the checker takes steps of the spec until the spec's
state equals the mapped one. If no steps lead there, the implementation diverges. An event that
changes nothing in the spec is a stuttering step.

The checker guesses the steps from the variables that changed. For Raft, a small search follows a
failed guess (`search.py`). Each step is taken under the spec's own guards, so a wrong guess can
cause a false alarm, but never hide an error.

Only what can have changed is compared. An event at a node changes that node and the messages, and
so does a step of the spec. `model_check/shared/running/effects.py` derives this from the spec, and
tests check it.

**Liveness** (`liveness.py`). At the end of most runs, all but a few faults stop
(`permanent_faults.py`). A cluster that then does not serve its clients is stuck.
`liveness_adapter.py` connects `impl/liveness_oracle` to the hosts and links of `driven_cluster.py`.
`steady_load/` demands more without faults: an answer to every request, without a retry.
`timed_network.py` lets time pass for it, and for `scenarios/recovery/`.

**Kinds of checks** (`checks.py`). Each check has a name, and is one of safety, of liveness or of a
promise. `promises.py` lets a run continue after a broken promise, and `long_wait.py` tells a slow
cluster from a stuck one. `failed_check.py` finds the check of an error.

- `reads.py` checks that reads are linearizable, and `elections.py` that timers keep their bounds.
- `queries.py` compares what a caller may read with the node's log and messages.
- `commands.py` checks that no node makes a command take effect twice.
- `batches.py` checks that a leader appends only what clients have sent, in whole batches.
- `safety.py` is a cross-check for Raft: a safety monitor that reads only the nodes.
- `invariant_sampling.py` evaluates the invariant of the code's proof in some real states.
- `from_the_proof.py` gets that invariant, and the view of the proof, from `ionian/checks/`.
- `former_fields.py` lets optional checks and reports read fields that a refactor has moved.
- `violation.py` records a failure. `describe.py` describes events, and `views.py` nodes.
"""
