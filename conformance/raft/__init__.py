"""Checks `impl/raft` against `spec/raft_family/deployed_raft.py`.

**The spec** is Raft with more actions and none removed. They cover what implementations do beyond
Figure 2: snapshots, a next index that is a guess, giving up leadership, a write that a crash
interrupts. It also has changes of members, reads and leases. `ionian prove deployed-raft` proves
it. `docs/how-to/compare-with-a-revision.md` lists which feature is which action.

**The mapping** (`refinement/mapping.py`). A node hands out its changes in batches, each called a Ready. Other
nodes learn nothing of a change before its Ready is on disk. So the spec sees each node *as it was
when it handed out the last Ready that is on its disk*. A crash loses only younger changes, and the
spec never had those.

A leader is different, because it sends entries while it writes them. The spec sees a leader as of
its last Ready, written or not. A crash can then lose the end of its log, and the spec has a step
for that (`lose_unwritten`).

**When steps are taken** (`refinement/checker.py`). Events between two Readys wait. When their Ready counts,
each event becomes steps of the spec, in order: first the message that was received, then what else
brings the spec's node to the state that the real one had (`refinement/steps.py`, `refinement/crashes.py`). Messages never
disappear in the spec, so a step may be taken later than the event. A message that leaves too early
is found: the spec has no step that sends it.

**The comparison** (`refinement/comparison.py`) covers the node of the event, its log from the first position
written, and the messages that it sends. From time to time a test compares everything.

**What is not compared.** A correct node may store, count and send in another way than ours. So only
what others can notice must equal the spec: what a node has on disk, what it applies, and that the
spec has sent each of its messages, too. A node may do less than the spec. No mistake can hide
behind that (`tests/conformance/raft/refinement/test_tolerances.py` tries):

- *It does not send a message, or sends it later.* The network may do the same to any message. A
  message that is never sent again stops the cluster, and a stopped cluster is found at the end of a
  run.
- *It ignores a message that it received.* To the others, the message was lost. The spec takes in
  what the node ignores only if this adds to the spec's knowledge: votes counted, entries
  acknowledged, entries committed. Knowledge only permits steps. So the spec permits all that the
  node may do; what the node must not do, nobody's knowledge permits.
- *It commits later.* Its commit index is then lower than the spec's, also in its messages. It never
  falls, and every entry that is applied is committed in the spec. Whether it commits what it may is
  checked in runs that leave no excuse (`scripted_runs/contract.py`).
- *It sends again what the receiver holds* (`RaftSearch._stronger`). These entries are compared with
  the leader's log all the same.
- *It acknowledges fewer entries than it holds* (`RaftSearch.acknowledge`). To acknowledge more is a
  mistake, and is found.

**Memory and clocks** (`refinement/rules/`). Beliefs, election timers, configurations, leases and the promises
of `Config` are checked after each event. A promise binds even where the spec allows less: a leader
must send its heartbeats.

`refinement/translation.py` translates messages, and `refinement/reasons.py` says why an event is wrong. `cluster.py`,
`scenarios.py`, `scripted_runs/first_attempt.py` and `actions/situations.py` make the runs, with `model_based_runs/` and drifting
`clocks.py`. `liveness_adapter.py` serves the judge of progress. In `actions/diverging_logs.py` logs diverge, and
a node also gets messages that Raft allows but the code does not choose (`refinement/sendable_messages.py`). `refinement/auxiliary_events.py`
tells the checker of these, and of refused calls. `storage.py` tests a user's storage, with
`storage_tests/faults.py`, `storage_tests/random_writes.py` and `storage_tests/write_sequences.py`.
"""

from ionian.conformance.raft.cluster import RaftCluster

__all__ = ["RaftCluster"]
