"""Extends the proof to membership changes among any number of ids.

The cluster consists of all ids that it ever uses. Any of them may be the initial voters. Each may
join, learn, vote in a joint configuration, leave and return, any number of times. Fixed membership
is the case in which no entry is a configuration.

For each group of a configuration, such as its old voters, a path knows which watched ids it has.
For the other ids, it knows their count, and whether another group has the same ones. Each majority
is counted within its own group. The proof claims in addition:

- The node's configurations are those of its log and its snapshot, for lists of any length.
- Each entry of a change is a step `change_members` of the spec, and leads to the voters and
  learners that the caller has named.
- `change_members` refuses an invalid id. It may get any integers, in a list, a tuple, a set or an
  iterator, with or without `learners`.
- A snapshot and a Ready have the members after their last entry. The state machine gets no
  configuration.
- A node is told of its removal only by a committed entry that leaves it out. It records exactly
  that entry, and leaves only while its log is behind it.

In a node's calls, a *summary* replaces some code by a formula, which saves paths. Separate
obligations compare each summary with the real code. That `Voters` misses no quorum is shown only
for three ids. The obligation `encoding` is a test, because strings are not modelled; it counts as
a path that reaches the code.

The modules:

- `encoding.py`: byte strings that hold a configuration.
- `summaries.py`: the summaries of `Members` and `Voters`, with the formulas of `quorums.py`.
  `contracts.py` compares them with the real code.
- `configurations_summary.py`: the summary of `Configurations`. `configurations_contract.py`
  compares it with the real class, whose lists `layout.py` finds.
- `state.py`: the spec's configurations, as a log's commands give them.
- `invariant.py`: the additional clauses. `pre_state.py`: a symbolic state that satisfies them.
- `obligations.py`: the calls. `refinement.py`: the spec's steps for a membership change.
- `loop_invariants.py`: what a loop may change.
"""
