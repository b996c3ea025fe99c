"""Rewrites sets and conditions into a normal form, so that equivalent specs are equally fast.

A set of records seldom fits into a word, so compiled code can only visit its members. The
reductions recognize a set of messages by the forms `self.sent |= {m}` and `m in self.sent`. So the
rewriting inlines all local names for sets of records, and eliminates the intermediate sets that are
only iterated over, counted or sent.

The new IR has the same steps in the same order. CPython still runs the spec as it was written, so
the audit and each counterexample test this rewriting, too.

- `conditions.py`: rewrites loops that return early, and comparisons with sums.
- `sets.py`: rewrites the expressions that build sets.
- `steps.py`: rewrites statements, and makes the protocol for a search.
"""
