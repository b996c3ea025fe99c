"""The spec language: its parser, its IR and its values. `spec/language.py` lists its words.

A spec is an ordinary Python class. `Protocol.successors` runs its methods under CPython, and this
defines what the spec means. When the class is defined, the parser also turns its source into a
typed intermediate representation (`ir/`), which all engines read. Anything outside the language is
rejected there, with file, line, column and what to write instead.

Engines rely on these rules:

- **Only storing leaves the scope.** `x + 1` and `append` may exceed their sorts. A step whose next
  state would hold such a value is not enabled, so every state space is finite (`scope_bounds/`).
- **An expression without a value is an error of the spec**: a field of None, a read past the end,
  `x - 1` at 0. CPython would silently propagate None where it is stored, put into a record or given
  to a helper. There the parser requires a guard (`parsing/environment.py`).
- **A step is atomic and sequential.** Statements see what earlier ones have stored. A guard that
  fails anywhere undoes the whole step.
- **Evaluation follows the source order**, and the IR keeps its order. Places in the source are for
  messages only; no engine depends on them.
- **Elements are visited in one order** (`sort_key`). So all engines number the steps of a state
  alike, and a list of positions is a complete counterexample.
- **The iterations of a `for` do not interact** (`order_dependent`). If one could see or undo what
  another does, their order would matter, and elements that symmetry treats as interchangeable would
  differ.
- **Plain values are converted where the parser says so.** In a spec, `0` may be a term and `{n}` a
  stored set. CPython converts them at the same places (`rewriting/conversions.py`).
- **History variables exist for properties.** No guard and no other variable may read them. They
  record what happened and cannot change what can happen.
- **Refinement.** A mapping gives the abstract state for each state. A step is allowed if the
  abstract state stays the same, or takes a step of the abstract protocol.

Values are immutable. Records cache their hash, because a message is looked up far more often than
it is created.

Each part imports only those below it:

- `protocol.py`: the base class, which runs a spec under CPython.
- `parsing/`: turns the methods of a spec into the IR.
- `declarations/`: decorators, annotations, channels, quorums, switches and scopes.
- `execution/`: states, steps and the arguments of actions under CPython.
- `introspection/`: finds the source of what Python would run, and compares the IR with it.
- `source.py`: source files, and locations in them.
- `rewriting/`: simplifies syntax trees, for both the parser and CPython.
- `scope_bounds/`: what happens when a value exceeds the scope.
- `ir/`, `types.py`: the intermediate representation, and its types.
- `values/`: elements, records, maps and sequences under CPython.
- `element_names.py`: how reports name the elements of a sort.
- `errors.py`: the exceptions.
- `unedited.py`: whether a text is that of a shipped spec.
"""

if __name__ == "language":  # a clone is on the path, and each module would load twice
    raise ImportError("write `ionian.language`", name=__name__)
