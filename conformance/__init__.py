"""Checks implementations against their specs, event by event: `ionian refine impl`.

Nothing in `impl` knows the spec, and nothing in `model_check` knows the implementation. The mapping between them knows both, so
it stands here. It is a package, not a part of `tests/`, because the installed command needs it.

**The check.** A mapping gives the state of the spec for a state of the nodes. After each event the checker takes steps of the
spec until the spec's state equals the mapped one. If no steps lead there, the implementation diverges from the spec. An event
that changes nothing in the spec is a stuttering step. `checker.py` has what the checkers of all protocols share. The mapping of
each protocol, and why it is right, is in its folder: `paxos/checker.py`, `multi_paxos/checker.py` and `raft/mapping.py`.

**Hints.** The checker guesses the steps from the variables that changed. For Raft, if its guess fails, a small search looks for
other steps (`search.py`). Each one is taken as a step of the spec, under the spec's own guards. So a wrong guess can cause a false alarm, but never
hide an error.

**Only what can have changed is compared.** An event at a node changes this node and the messages. A step of the spec for a node
changes the entries of this node and the messages. `model_check/behaviour/effects.py` reads that off the spec, and tests check it.

**Reads** change no variable of a spec. `reads.py` checks them separately: the index at which a read is answered covers
everything that was committed when the read arrived (Raft: dissertation, section 6.4; Multi-Paxos: `impl/multi_paxos/reads.py`).

**The runs** (`runs.py`). Each seed gives several, in a cluster of 1 to 7 nodes:
- a short run for each situation (`situations.py`): events that belong together and rarely follow each other by chance. An example is a
  leader that is cut off just as it hands over.
- a run in which anything may happen at any time (`chaos.py`), the situations too. Each event is a method call on a cluster (`cluster.py`).
- brief runs of the same kind, after which a bare majority must commit one command.
- a run of `impl/simulation`, in virtual time and with faults.
- for every third seed, runs of large actions such as whole elections, which the spec guides to rare states (`schedules.py`).

Each run has other settings. Limits that stand in the code, such as the most entries in one batch, become small in some (`limits.py`). At
the end of most runs, the faults stop, except a few. A cluster that then does not serve its clients is reported as stuck (`progress.py`).
The specs have no liveness properties; this test stands in for them.

Seeds 0 and 1 also run the scenarios of each protocol. They are correct runs, written by hand. Each one is the case in which some particular mistake
shows. Some also demand what the spec does not, such as the limits of the Config (`duties.py`).

**The report** names the first event that the spec does not allow, the guard that forbids it, and a short run that still fails. To shorten a
run, it leaves out events (`shrink.py`), takes fewer nodes and simpler settings, and tries variations (`shorten.py`). The other events must
still mean the same then: the same message arrives, and the same timer expires (`repeat.py`).

`campaign.py` goes through the seeds, and `quorums.py` samples quorum systems. A result is a record of `violation.py`. Its words come from `reason.py` (why),
`describe.py` (events) and `views.py` (stuck nodes). `own_raft/` runs a user's Raft.
"""
