"""Breadth-first search in compiled code. Its loops are in `../program/`.

1. `search_kernel.py` takes up to 65,536 states at a time, for at most half a second, because
   meanwhile nothing handles Ctrl-C. Its workers *expand* the states and keep successors that are
   not in the table. They *claim* the fingerprints, each worker in its own part of the table. They
   *absorb* the new states, whose invariants they check. A single worker claims while it expands.
2. `explorer.py` keeps the fingerprints of all states, two small numbers for each as a link to its
   parent, and the rows of two levels only. `on_disk.py` keeps all of these on disk, if asked to
   (`--save`).

**Determinism**
- Each worker enters its part of the table in order. So the first of equal states wins, without
  locks.
- States are numbered breadth-first. A state's link is the number of its children and its position
  among its parent's successors. Sums of these find the parent: 4 bytes a state.

**Speed**
- Removed rules and chosen properties are bit masks at run time, so one program in the cache serves
  them all. Constraints are compiled only if named.
- Each worker remembers what it found in a slice. Two thirds of the duplicates came from one worker:
  for Paxos with 4 ballots, 8.6 million fingerprints are claimed instead of 24.4 million.
- The table is larger than the caches, so the slots for a batch of fingerprints are prefetched.
- A slot's index increases with the fingerprint. So resizing is one pass through memory, and a large
  table can grow by a quarter.
- Steps that change nothing are checked once a state and never looked up. If messages never
  disappear, most steps are of this kind.
- Symmetry takes the least fingerprint among a state's permutations. It sorts the elements by
  signatures, and permutes only ties. The least one is hashed once more: it is near 0, and the table
  would fill up at one end.

**Memory.** Up to 4,194,304 slots, the table is at most half full, for speed. A larger one grows by
a quarter when it is 0.84 full, so a state takes at most 16 bytes with its links. Two levels of rows
need additional memory. The old table is released while the new one fills. `--max-memory` limits the
whole process, with Python and the compiler: before each slice, the search adds what the slice may
need, and ends as INCONCLUSIVE if that is too much.

Also in this folder:

- `buffers.py`: the memory of one worker.
- `delayed_duplicates.py`: delayed duplicate detection, for searches on disk or on many machines.
- `probe.py`: asks the machine code about the states that CPython audits.
- `reachability.py`: asks whether a given state is reachable.
"""
