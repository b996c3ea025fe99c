"""Random walks beside a search. They find violations, and never show that there are none.

Unlike the seeded walks of `simulation/`, they count nothing, and need not agree with the
interpreter. So they can compute one action at a time, and start from stored states. They use no
reduction. There are none with `--estimate`, on Ray, in the interpreter, or if single states are
very expensive.

Both kinds build on `../program/walk_steps.py`. Both return to rare values, and neither can replace
the other. The seeded walks find a stale read sooner in Raft without a rule for reads; the others
are sooner to refute a claim about logs that fails only with five nodes, after some 35 steps.

- `beside_search.py`: alternates walks with a search. `time_share.py` sets their share.
- `on_their_own.py`: walks with a fixed effort, in scopes that are too large for a search.
- `corpus.py`, `corpus_kernel.py`: coverage-guided walks, and their replay under CPython.
"""
