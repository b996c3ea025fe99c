"""Partial-order reduction for messages, and dead messages dropped: `--eager`. Covering: `--cover`.

It is for protocols whose messages are sets that only grow. Raft has four such sets. Of Paxos only
`prepares` is one, because phase 2a asks which promises are missing.

**Sending first** (`messages.py`). Take two states that differ only in messages. The one with more
can do everything that the other can. So a step that only adds messages is taken first, and the
state's other steps are taken after it. Nothing is lost. The IR shows which sets qualify: steps only
add to them, and nothing reads them but `require(m in self.messages)` and some properties. (A
stubborn set of one step, by simulation instead of commutation: Valmari, "Stubborn sets for reduced
state space generation", 1991; Abdulla and others, "Well-structured transition systems", 1996, for
the order.)

**Dead messages** (`dead_messages.py`). A message is dead if receiving it can never again have an
effect: a reply to a leader that has stepped down, a vote that is counted, an AppendEntries of a
term that all nodes have left and have answered. Dead messages are removed from every state. Two
states that differ only in dead messages have the same future, so one of them stands for both.

- What a receipt does depends on a few *cells*: the variables that it reads with its own parameters
  or the message's fields as keys, such as `current_term[n]` or `match_index[n, m.follower]`, if
  they have few values. Everything else counts as unknown (`abstract_values.py`).
- `abstract_run.py` runs each action on these cells. Where a condition is unknown it takes both
  ways; where an unknown value is stored it assumes any value. So it finds everything that may
  follow, and perhaps more. It may overlook a dead message, but never drop a live one.
- A message is dead if in none of the states that may follow its receipt changes anything or sends
  anything. One exception: it may send a reply that is known and was already sent, or is dead
  itself.
- The result is a small table for each kind of receipt. It is computed for one node and renamed for
  the others, because the analysis never tells nodes apart. Both explorers look messages up in it.
  For Raft it takes less than a second to make.

**Covering** (`covering.py`) uses the same order of states once more: a state is left out if a kept
one differs only by having more messages. It also accepts guards that ask for messages in other ways
(`monotone.py`); a leading `any(...)` counts as a receipt. Its tables of dead messages are cached
(`cached_tables.py`). `earlier_guards.py` serves the saved searches of version 0.4.

**Properties over messages** keep all this if more messages cannot mend a violation (`findings.py`).
Further tables keep a message alive while a property may need it (`observed_messages.py`). `message_sets.py`
names the lines that cost a set its reductions.
`../decided_properties.py` tries to decide such properties.

**Boxes** build on covering (`search/boxes/`). `locality.py` finds whether a spec allows them.

**Counterexamples** are real. CPython takes the same steps again, with all messages. But they may
send more than they need, so only a search without `--eager` promises the shortest one. A depth
limit cannot be combined with it, because messages sent first count as steps.

**What is given up.** A step without any effect that only a dead message allows is not taken. So two
errors may show only without `--eager`: an expression without a value in such a receipt, and an
action property that fails on a step that changes nothing. If the audit's sample shows such a
property, the search is repeated without `--eager`.

**Evidence.** On random protocols (160, and 4,000 in the long tests), CPython reaches the same
states with and without the reduction, messages aside. Nine mistakes planted in the analysis are all
found. Both explorers visit the same states.

| states of Raft, up to symmetry | all | sending first | no dead messages, too | with covering |
|---|---|---|---|---|
| 3 nodes, 2 terms, 1 entry, 1 value | more than 37 million | 214,078 | 11,292 | 4,901 |
| 3 nodes, 2 terms, 2 entries, 1 value (the default scope) | | 38.5 million | 465,250 | 60,668 |
"""
