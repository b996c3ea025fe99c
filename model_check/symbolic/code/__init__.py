"""Runs unchanged Python functions on symbolic values.

An object cannot return a symbolic result for `is`, `len`, `type` or a loop. So during a proof, each
function has a rewritten body that calls `hooks.py` for these. Classes and modules are not replaced.

- `loaded_code.py` finds the imported functions, and swaps their bodies. `sources.py` reads them.
  `top_level.py` notices each edit outside them.
- `rewriting.py`, `syntax.py` and `blocks.py` rewrite a body.
- `calls.py` models the built-in functions, and `iterable_calls.py` those that read an iterable.
  `per_node_calls.py` does so for any number of nodes.
  `library.py` has `copy`, `heapq`, `itertools` and `operator`.
- `loops.py` has the rules for unbounded loops. `node_loops.py` recognizes simple loops over nodes.
  `node_generators.py` does so within generators.
- `merging.py`, `joins.py`, `joined_values.py` and `cut_points.py` reduce the number of paths.
- `allowed_classes.py` lists the classes and constants that the code may have.
  `alternatives.py` says what to write in place of others.
- `attributes.py` hides the internals of the models.
- `comparisons.py` has the hooks that compare. `identity.py` sees each `==` that means `is`.
- `strings.py` models f-strings and logging, and `patterns.py` models `match`.
  `log_levels.py` lets each level be on or off.
- `assignments.py` finds what the code assigns to a field, and `imports.py` what an import reads.
  `annotations.py` reads declared types.
"""
