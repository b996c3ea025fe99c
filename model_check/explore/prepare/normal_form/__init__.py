"""Gives a search one spelling of each use of a set, so that spelling does not decide the speed.

A set of records seldom fits into a word, so compiled code can only visit its members. The
reductions, in turn, know a set of messages by the forms `self.sent |= {m}` and `m in self.sent`.
So before a search, the IR loses all names for sets of records, and all such sets that are only
computed to be visited, counted or sent.

The new IR has the same steps in the same order. CPython still runs the spec as it was written, so
the audit and each counterexample test this rewriting, too.

- `sets.py`: rewrites expressions.
- `steps.py`: rewrites statements, and makes the protocol for a search.
"""
