"""The native explorer: turns a protocol at a scope into a Python program, which LLVM compiles.

`ionian check SPEC --print-code` shows the program.

1. `layout.py` packs a state into 63-bit words. A set with up to 63 possible members is a bit mask
   in one word, with up to 504 in several. Members of larger sets are sorted words at the end of the
   row, its *tail*. An action that builds such a set anew first collects the members elsewhere,
   because they may depend on the old ones.
2. `codegen.py` writes the program: a function for each action, the properties, the fingerprint, and
   the loops of the search. A guard moves up to the outermost loop that binds what it reads, but
   never above an earlier guard. A guard that may have no value never moves above a set that may be
   empty, because CPython would not evaluate it there. The state is copied at the first effect, so
   an action that its first guards forbid copies nothing. `rewrites.py` turns quantified formulas
   into equal ones that are faster.
3. `search_kernel.py` takes up to 65,536 states at a time, for at most half a second, because
   meanwhile nothing handles Ctrl-C. Its workers *expand* the states and keep successors that are
   not in the table. They *claim* the fingerprints, each worker in its own part of the table. They
   *absorb* the new states, whose invariants they check. A single worker claims while it expands.
4. `explorer.py` keeps the fingerprints of all states, two small numbers for each as a link to its
   parent, and the rows of two levels only. `on_disk.py` keeps all of these on disk, if asked to
   (`--save`).

If an expression has no value, the program notes the place and goes on within bounds. The
interpreter repeats the slice and words the error. Random walks use the same splitmix64 generator as
the interpreter. They count distinct states by fingerprint, but check every state and step that they
visit. So a collision can only make the count too small.

**So that results do not depend on timing**
- Each worker enters its part of the table in order. So the first of equal states wins, without
  locks.
- States are numbered breadth-first. A state's link is the number of its children and its position
  among its parent's successors. Sums of these find the parent: 4 bytes a state.

**So that it is fast**
- Removed rules and chosen properties are bit masks at run time, so one program in the cache serves
  them all. Constraints are compiled only if named.
- Each worker remembers what it found in a slice. Two thirds of the duplicates came from one worker:
  for Paxos with 4 ballots, 8.6 million fingerprints are claimed instead of 24.4 million.
- The table is larger than the caches, so the places for a batch of fingerprints are fetched before
  the first is decided on.
- Places in the table rise with the fingerprint. So growing is one sweep through memory, and a large
  table can grow by a quarter.
- Steps that change nothing are checked once a state and never looked up. If messages never
  disappear, most steps are of this kind.
- Symmetry takes the least fingerprint among a state's permutations. It sorts the elements by
  signatures, and permutes only ties. The least one is hashed once more: it is near 0, and the table
  would fill up at one end.

**So that it compiles soon**
- `lowering.py` writes LLVM's code straight from the program's syntax tree. The plain alternative is
  Numba. For Paxos it took 6.9 s of processor time: 4.2 s to infer types and write LLVM's code, and
  2.7 s in LLVM. This way takes 0.14 s, or 0.7 s with optimizing.
- `compiler.py` optimizes only the loops that run for long, and keeps each of them in the cache by
  itself.

**Limits.** A value has at most 63 bits. For a larger one, the interpreter takes over, with a
warning. Symmetry tries at most 50,000 permutations, and is rejected if the quorum system tells
elements apart.

**Memory.** Up to 4,194,304 places the table is at most half full, for speed. A larger one grows by
a quarter when it is 0.84 full, so a state takes at most 16 bytes with its links. Two levels of rows
come on top. The old table gives its memory back while the new one fills. `--max-memory` limits the
whole process, with Python and the compiler: before each slice, the search adds what the slice may
need, and ends as INCONCLUSIVE if that is too much.

Each of these parts imports only from those after it:

- `choice.py`: chooses the explorer.
- `boxes/`, `covering/`, `diagrams_for_paxos/`: three searches that have their own loops.
- `searching/`: breadth-first searches and random walks.
- `generating/` writes the program, and `storing/` keeps the states.
- `compiling/`: the compiler, and the loops that it compiles.
"""
