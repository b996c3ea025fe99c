"""Extends the proof to membership changes among any number of ids.

The cluster consists of all ids that it ever uses. Any of them may be the initial voters. Each may
join, learn, vote in a joint configuration, leave and return, any number of times. Fixed membership
is the case in which no entry is a configuration. Read `model_check/prove_code/__init__.py` first,
which explains paths, claims and obligations.

With fixed members, a quorum is a majority of one known set. Here the members are data: a
configuration is a byte string somewhere in the log, and holds four *groups* of any size (voters,
old voters, learners and next voters). The code parses these strings, and loops over the groups.
Following it there would cost every call many paths, and Z3 is slow with strings. So the proof
simplifies in three steps:

1. **A string is one integer**, and its groups are unknown functions of that integer
   (`encoding.py`).
2. **A group is a few flags and a count.** A path *watches* three ids: the node's own, the sender's,
   and an arbitrary one. A group has a flag for each of them. Of its other, *unseen* ids, the path
   knows only how many there are, and whether another group has the same ones.
3. **A *summary*, which is a formula over these, replaces the code** of `Members`, `Voters` and
   `Configurations` in a node's calls. Separate obligations, the *contracts*, compare each summary
   with the real code, so that code is explored once and not in every call.

For example, the cluster is changing from 1, 2, 3 to 1, 2, 4, 5, 6. Node 1 is a candidate, and gets
the vote of node 2. The third watched id is 3, which has not voted:

                  1    2    3    unseen
    voters        yes  yes  no   3
    old voters    yes  yes  yes  0
    votes         yes  yes  no   k of the unseen voters

The summary of `is_quorum` may say yes only if both groups have a majority: 2 * (2 + k) > 5, and
2 * 2 > 3. So on a path on which node 1 becomes leader, k is at least 1. The path then takes the
spec's step `become_leader`, whose guard counts the spec's own votes. It claims that the spec counts
a watched node whenever the code does. The third id is arbitrary, so this holds for the k unseen
voters too, and the guard is true. Code that asked only the new voters would fail the contract of
`Voters`: the votes of 4, 5 and 6 are no majority of the old ones. In the real proof, each cell of
the table is a variable, so one path covers all such clusters.

Besides the claims for fixed members (`proofs/code/__init__.py`), the proof shows:

- The node's configurations are those of its log and its snapshot, for lists of any length.
- Each entry of a change is a step `change_members` of the spec, and leads to the voters and
  learners that the caller has named.
- `change_members` refuses an invalid id. It may get any integers, in a list, a tuple, a set or an
  iterator, with or without `learners`.
- A snapshot and a Ready have the members after their last entry. The state machine gets no
  configuration.
- A node is told of its removal only by a committed entry that leaves it out. It records exactly
  that entry, and leaves only while its log is behind it.

Two things are not proved for every size. That `Voters` recognizes each quorum is shown only for
three ids; a node that misses one is still safe. And that members are read as they were written is
a test, the obligation `encoding`, because strings are not modelled. That test counts as a path that
reaches the code.

The files use a few more terms. A string is *marked* if it begins with a configuration. A *row* is a
configuration with its log index, as the node's `Configurations` keeps it. A *frame* is a loop
invariant. A *tally* is a set of nodes that the code has counted, and that may be a quorum.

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
