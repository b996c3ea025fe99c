"""Cross-checks a search that finds no violation: CPython repeats a sample of it.

The sample has the first states of the search, and seeded picks from all later depths. It does not
depend on the number of workers. Work is counted, not timed, so an audit is repeatable.

- `sample.py`: picks the states, and keeps the budget.
- `reference.py`: what CPython says about a state: its steps and its properties.
- `compiled.py`: compares that with what the machine code of the search says
  (`../breadth_first/probe.py`).
- `search.py`: the audit after a search of any engine. A certified verdict trusts the generated code
  of the checker, so the audit compares that code with CPython.
- `reductions.py`: without a certificate, tests what symmetry and `--eager` assume.

After a disagreement, the verdict is never HOLDS. A short search by the interpreter, without
reductions, looks for a violation to show. If it finds none, the result is an internal error.

**What the audit cannot detect**: a bug that affects only states outside the sample. If one state
would take CPython too long (`common/cost.py`), there is no audit, and the verdict says so.
"""
