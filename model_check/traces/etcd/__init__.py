"""Traces of etcd's Raft library (build tag `with_tla`), checked against `etcd_raft/`.

A line is a step of the spec, or a moment within one. The library does not trace everything:
finished writes, reports of lost messages, compaction, pre-votes and rejected membership changes are
missing. They are steps of the spec, too, and are taken when the next line needs them.

What a trace lacks, and what it is inferred from:

- whether a write was complete at a crash: the state after the restart, and replies that others
  received.
- the commit index given to a restarted node: the entries that the application had applied.
- `ReportUnreachable`, `ReportSnapshot`, compaction: the index from which the leader sends next.
- a Ready handed out before it is logged: messages that others receive; the Ready must be the node's
  next line.
- pre-votes, leadership transfer, reads: a term that some node has reached; a pre-vote is lost only
  after a Ready as pre-candidate.
- whether a change is joint, and its place in its batch: the configurations that nodes show, and
  when.
- a newer snapshot that the application sends: the line that receives it; it ends within what the
  sender's application was given.
- changes that name no node: a log that grows by more entries than its lines show.
- a change applied after a snapshot that includes it: the line that applies it, which then changes
  nothing.
- a change that the application rejects: nodes that continue without it, unless a line shows it
  applied.

The modules:

- `lines.py`: decodes lines, or names the field that is wrong.
- `logger_output.py`, `fast_decoder.py`: finds the lines in a log; reads the usual ones quickly.
- `cluster.py`: reads ahead: the nodes, their names in trace and spec, what their later lines show.
- `initial_state.py`: the state with which each node begins.
- `state.py`: the spec's run, what each node is in the middle of, the comparison with a line.
- `starts.py`, `restarts.py`, `elections.py`, `replication.py`, `batches.py`, `members.py`: the
  steps for each kind of line.
- `explanations.py`: the possible explanations of a line: one, or several if the trace leaves a
  choice.
- `checker.py`: the search among them.
- `search_budget.py`: limits that search.
- `after_mismatch.py`: takes an invalid line as given, so that the check can continue.
- `reasons.py`: one sentence that says why a line is invalid.

**Few choices.** A step that is not traced is taken as late as possible, if nothing depends on it
earlier: a write is finished when a message that waited for it arrives. After a crash, only states
that fit the node's next lines are tried. Of two that these lines cannot distinguish, only the more
permissive one is tried.

**Backtracking.** For each node, the search keeps the choices on which its state depends: those made
at this node, and those of every node that it has heard from. If a line is invalid, the search
returns to the latest of these choices. If all alternatives there fail, it returns to the latest
choice on which one of the failures depends. What it skips could not have changed the result.
Combinations that have failed are remembered.

**One heuristic.** If every alternative at a choice leads to the same failures, the search does not
return to that choice for them. A trace that is found invalid in this way is checked again without
the heuristic.

**Limits.** Both searches together repeat about as many lines as the trace has, unless the line is
about members (`search_budget.py`). If choices are left untried, the result says so. After going
back 5,000 times the verdict is UNDECIDED. Recorded traces rarely need more than a few.

The line that is reported is the farthest one that any explanation has reached.
"""
