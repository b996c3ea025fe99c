"""Ionian's own trace format, one JSON object a line, checked against `any_raft.py`.

`docs/reference/file-formats.md` describes the format.

**One line for each atomic step, at its end, with the node's whole small state.** Others who
validate traces have learned this. Lines at the end of a critical section agree with the steps of a
spec; lines within one do not. The more a trace shows, the less has to be searched. Few kinds of
lines are easy to log, and seldom logged wrongly. So there is no kind for each action (an election,
a commit): the states before and after show which one it was. A Raft with one event loop logs in two
places: at the end of the loop's body, and where it sends.

**Six kinds of lines**: `start` (the node comes up, with what is on its disk), `receive`, `step`
(anything else), `send`, and `write` and `written`, if the node continues while its disk writes. A
crash needs no line: it is a `start` of a node that was up.

**What may be left out**: messages that are lost, PreVote, reads, leadership transfer. `next_index`
and `match_index` are not shown. A logger's fields are skipped, but a misspelt field is an error
(`logger_output.py`). A message must be sent before it is received.

**Checking a line** (`steps.py`): the message that was received, then what else brings the spec's
node to the state shown. Every field is compared. A message that is sent must be one that the spec's
node has made (`checker.py`, which also checks the order of lines).

**Correct Rafts differ from Figure 2.** They send late, know less and say less than the spec's
nodes. `any_raft.py` has steps for this, and `late_messages.py` decides about a message that is sent
late. The spec may know more than a node: knowledge only permits steps. So a node may show a lower
commit index than the spec's.

**Members** may change: a configuration entry is a step `change_members` of the spec. `members.py`
translates it.

**Disks** need not be empty when the trace begins (`initial_disks.py`), but must fit each other and
the messages from before (`before_the_trace.py`). After an invalid line, the check can continue
(`after_mismatch.py`).

**Writes.** If writes are logged, a node's lines count only from the `written` that covers them,
because nobody may learn of them earlier. A leader's lines count from the `write`, because its
AppendEntries may leave while it writes (Ongaro's dissertation, section 10.2.1). A crash removes the
lines that wait, but they must have been possible.

**What a crash has left on disk** is the only choice: some of the lines that waited, part of an
AppendEntries, a vote (`restarts.py`). It is searched, up to a limit. Whatever is found leads to the
same state of the node, so later lines never reopen the choice.

Also in this folder:

- `lines.py`: the header and the fields of a line.
- `commit_propagation.py`: commits that a node learns of without an AppendEntries that covers them.
- `roles.py`: the steps to a term and a role.
- `pending_lines.py`: lines that wait for a disk write.
- `reasons.py`, `messages.py`: why a line or a message is invalid.
- `merge.py`: `trace merge`.
"""
