"""The engines, one folder for each question that the command line answers.

- `prove`: is the protocol safe for any cluster size?
- `progress`: does it reach its goal in the end, for any cluster size? It uses `prove`.
- `symbolic`: does a package of Python follow its spec, in every call from every state?
- `infer`: which lemmas does such a proof need?
- `study`: why does a property hold, and in which order do its lemmas fall? It uses `prove`.
- `bounded`: is there a violation within N steps? Are the invariants inductive in a small cluster?
- `explore`: which states can a small cluster reach, and does a property fail in one?
- `checking`, `liveness`, `rule_removal`, `simulation`: `check` and `refine`, temporal properties,
  `break` and `simulate`. They use `explore`.
- `traces`: did an implementation follow the rules of Raft?
- `histories`: are the answers to clients linearizable?
- `tla`: the spec as a TLA+ module.
- `shared`: what they share.

`infer` uses `prove`, `prove` uses `bounded`, `bounded` uses `explore`, and all but `histories` use
`shared`. Engines know `spec`, but neither `proofs` nor `impl`.

Tests compare the engines on the shipped protocols and on random ones: same enabled actions, same
successors, same counts. Where two differ, CPython is right. An engine reads the IR and never
decides by a place in the source, because an engine that knows more than the IR disagrees with the
others.
"""

from ionian.former.names import yield_name

yield_name(__name__)

__version__ = "0.5.0"
"""Ionian's version. The metadata of an editable install would not follow a `git pull`."""
