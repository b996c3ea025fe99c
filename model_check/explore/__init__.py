"""Explores the states of a small cluster: `check`, `refine`, `simulate`, `break`.

There are two explorers. `interpreter.py` runs the spec under CPython and compares whole states:
slow, exact, and right where the two differ. `native` compiles the spec: fast, and used unless asked
otherwise.

**The contract** (`contract.py`). Both search breadth-first in the same order: the initial states in
order, then each state's steps in the order of `Protocol.successors`. Both count the same things,
and report the first violation in this order, after its level is finished. So every figure of a run
(counts, depth, coverage, witnesses, the counterexample) is the same in both, for any number of
workers. Tests compare them on the shipped protocols and on random ones. A search with covering has
its own order, and only the native explorer has it (`native/covering`). The same goes for those over
boxes (`native/boxes`) and over decision diagrams (`native/diagrams_for_paxos`).

**Verdicts.** VIOLATED rests on CPython alone, which replays every counterexample. HOLDS rests on
the explorer: on the generated code, and on no two states sharing a 64-bit fingerprint. The
probability of a collision is at most (distinct states)² / 2⁶⁵. Searches on disk or on many machines
use 96 bits. The interpreter uses no fingerprints.

**Refinement** (`refine.py`). The mapping gives an abstract state for each state. A step is allowed
if both abstract states are equal, or if the abstract protocol has a step from the first to the
second. The abstract protocol's own actions decide that, and nothing else is assumed of it.

**Liveness** (`liveness`) needs all steps between the states. It is checked after safety, and only
if a spec has temporal properties.

**Random walks** (`random_walks.py`) are for scopes that are too large to explore. They find
violations and never show their absence. `walk_guide.py` steers them to rare actions and rare
values. A seed gives the same walks in both explorers.

**Reductions** are in `reduction`. A protocol names those that the command line uses by default
(`default_reductions`). For Raft these are symmetry and the reduction of messages.

**Rule removal** (`rule_removal.py`) removes one safety rule at a time and looks for the property
that then fails. Where the search is deep, named constraints keep it small. A violation found under
constraints is still one of the protocol without the rule, but a shorter one may lie outside them.

Also in this folder:

- `plan.py`: chooses the options of a search, before `check.py` runs it.
- `settling.py`: decides the properties that would cost a search its reductions.
- `result.py`: what `check` returns.
- `spelling/`: rewrites the uses of large sets, so that they keep the compiler and the reductions.
- `audit/`: CPython repeats a sample of each search before HOLDS.
- `ladder.py`, `thorough.py`: the scopes that a spec declares for its rules, and the check of all of
  them.
- `cross_check.py`: the short search by CPython before a solver's green verdict.
- `parts/`: one search on many machines.
- `memory.py`, `estimate.py`: the limit of memory, and the expected number of states.
- `cache.py`: machine code and tables on disk (`shared/process/cache_folder.py` says where).
- `kernel_types.py`: `Word`, `Hash` and `Array`, the types of compiled functions.
- `spec_digest.py`: names a spec in saved searches and in the cache.
- `earlier_edge.py`: the steps that a saved search of an earlier release may lack.
- `fewer_actions.py`: searches with only some actions.
- `search_caveats.py`: what a search never reached or left out.
- `removals.py`: whether the removed rules are necessary.
- `shortening.py`: takes needless steps out of a counterexample.
- `cost.py`: estimates the work of one state.
- `distinct_values.py`: makes counterexamples easier to read.
- `time_limit.py`: makes `--max-time` bind where a search cannot look at the clock.
- `state_graph.py`: the states as a networkx graph.
"""
