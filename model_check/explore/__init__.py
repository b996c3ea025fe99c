"""The model checker: explores the states of a small cluster. Start reading at `pipeline.py`.

| stage | what it does |
|---|---|
| `prepare/` | rewrites the spec, and decides which reductions apply, and why not |
| `choose/` | returns an ordered list of searches to try |
| `search/` | runs one search, up to a violation, a fixpoint or a limit, unless it gives up |
| `certify/` | checks the fixpoint's certificate; after a rejection, the next search reduces less |
| `confirm/` | replays a violation under CPython, and builds the result |

The stages use four further folders, which depend on no search and no reduction:

- `native/`: generates code from a spec, and compiles it.
- `interpreted/`: evaluates a spec under CPython. Where the two differ, CPython is right.
- `saved/`: the folder of a saved search, and how a search resumes from it.
- `common/`: the records that pass between the stages, and the limits of effort and memory.

`evidence.py` writes into each result what it claims, and whether that is certified.
`history_overflow.py` wraps the pipeline, and splits a request whose history variables exceed the
scope. The users of the pipeline are `../checking/`, `../liveness/` and `../rule_removal/`.

**Verdicts.** VIOLATED relies on CPython alone, which replays every counterexample. A certified
HOLDS relies on what `certify/checker/` lists. A search that drops no message needs no certificate.
Its HOLDS relies on the generated code, and on no two states sharing a 64-bit fingerprint. The
probability of a collision is at most (distinct states)² / 2⁶⁵. Searches on disk or on many machines
use 96 bits. The interpreter uses no fingerprints.
"""
