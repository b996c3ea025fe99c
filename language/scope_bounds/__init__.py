"""The bounds of the scope: which steps exceed them, for CPython and for all other engines.

A sum is a plain number, and a sequence may have any length. So a value *exceeds* its sort without
any effect on the step. A step *leaves the scope* only if the state after it does not fit.

Engines have a fixed number of bits for a value, or sorts with a greatest element. Their sums and
sequences are *capped*: `x + 1` of the greatest element is that element. This folder rewrites an
action so that capping does no harm, and so that each bounds check is a statement:

    self.delay = min(self.delay + 1, top)    stays as it is
    require(self.x + 1 > y)                  require(self.x + 1 > y or not Fits(self.x + 1))
    self.x = self.x + 1                      Within(Fits(self.x + 1)); self.x = self.x + 1

Two cases need more. A spec may look into a value that exceeds its sort, as `s.append(e).tail` does.
And a variable may be *transient*: the step stores such a value, and may replace it before it ends.
Engines then give the sort *headroom*: extra elements that no state holds and no binder visits.

A map has no entry for a key beyond the scope. To read one is undefined, unless the step later
stores that key: it then leaves the scope, whatever the entry is. An undefined value that CPython
computes before the lookup is still an error. Engines overlook it only if it is computed from the
variable of an `any` or `all` around that lookup. To set such an entry is undefined, too, if the
step may then replace the whole map: the state after it could fit, but no engine holds the entry.

History never stops a step. If only history does not fit, an engine reports the step as undefined,
and CPython then names the variable (`HistoryOverflow`).

- `flow.py`: which values may exceed their sorts. `inlining.py` inlines the calls that they pass
  through.
- `lookups.py`: which maps are read at keys beyond the scope.
- `capping.py`, `steps.py`: rewrite expressions and actions. `headroom.py`: how much headroom they
  need. `conditions.py` builds their conditions.
- `running.py`: checks a step that CPython has run.
"""
