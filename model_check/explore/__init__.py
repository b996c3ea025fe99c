"""The model checker: explores the states of a small cluster. Start reading at `pipeline.py`.

| stage | what it does |
|---|---|
| `prepare/` | rewrites the spec, and decides which reductions apply, and why not |
| `choose/` | returns an ordered list of searches to try |
| `search/` | runs one; it ends with a violation, a closed set, a limit, or "unsuited" |
| `certify/` | checks the closed set; if it is rejected, the next search has fewer reductions |
| `confirm/` | replays a violation under CPython, and builds the result |

Three folders lie below the stages, and know no search and no reduction:

- `native/`: generates code from a spec, and compiles it.
- `interpreted/`: evaluates a spec under CPython. Where the two differ, CPython is right.
- `common/`: the records that pass between the stages, and the limits of time and memory.

`history_overflow.py` lies above the pipeline, and splits a request whose history outgrows the
scope. The users of the pipeline are `../checking/`, `../liveness/` and `../rule_removal/`.

**Verdicts.** VIOLATED rests on CPython alone, which replays every counterexample. A certified HOLDS
rests on what `certify/checker/` lists. A search that drops no message needs no certificate. Its
HOLDS rests on the generated code, and on no two states sharing a 64-bit fingerprint. The
probability of a collision is at most (distinct states)² / 2⁶⁵. Searches on disk or on many machines
use 96 bits. The interpreter uses no fingerprints.
"""
