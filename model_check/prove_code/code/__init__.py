"""Runs unchanged Python functions on symbolic values.

An object cannot return a symbolic result for `is`, `len`, `type` or a loop. So during a proof, each
function has a rewritten body that calls `hooks.py` for these. Classes and modules are not replaced.

`../__init__.py` has an example of a proof. The files here use these terms:

- *The code* is the package under proof, such as `impl/raft`. An *obligation* builds an arbitrary
  node (the *pre-state*), calls the code, and *claims* what must hold afterwards. A field's *shape*
  says which values it may have in that node.
- A *plain* value is an ordinary one. A *model* is the symbolic stand-in for a value or a built-in
  function. It must allow each result that Python can give, and may allow more.
- To *refuse* is to raise `Undecided`, which leaves the obligation unproved. That is always safe.
- A *path* is one symbolic run, and *forks* at a condition with two possible answers. A *merge*
  combines the branches of an expression without effects, and a *join* those with effects. A
  *replay* runs the original code on plain inputs that Z3 has chosen.
- A `Choice` is one of several objects, and `resolve` forks to pick one. An *open* list has any
  length. A `Stream` is an iterator. An `Opaque` value refuses each use.
- A *per-node* container belongs to a cluster of any size. Its *rows* are the items of a few
  *watched* nodes; the *unseen* others are only counted.
- A *fence* reports each change of an object that is older than the fence.
- A *round* is one iteration of a loop.

The files:

- `loaded_code.py` finds the imported functions, and swaps their bodies. `sources.py` reads them.
  `top_level.py` notices each edit outside them.
- `rewriting.py`, `syntax.py` and `blocks.py` rewrite a body. Before that, `walrus.py` and
  `cached_properties.py` lower these two forms to others that have a model.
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
