"""The loops over local states, in the subset of Python that Ionian compiles.

They are independent of the spec. Every local state is that of node 0: the state of another node is
renamed first. `H` is always the heap, a `Memory`. Each module uses only those before it:

- `records.py`: the records, and the layout of the heap.
- `labels.py`: sets of messages, and their renamings.
- `steps.py`: the steps of one local state.
- `sets.py`, `exits.py`: operations on sets of local states.
- `commands.py`: what `../graph.py` can ask for.
- `verifying.py`: loads the sets of a certificate, and tests that they are closed. Only the checker
  uses it.
"""
