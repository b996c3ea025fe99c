"""The loops of the search over boxes, in Ionian's compiled Python (`compiling/lowering.py`).

They are independent of the spec and the scope, so they are compiled once. They call the spec's own
program on single rows, and memoize its results. All records are in one heap, `H`. Its
allocator and tables are those of `../../storing/heap.py`.

**Results never depend on addresses,** or on the numbers that a heap gives to messages. These follow
from the tasks that a worker has had before. Wherever an order matters, it is that of `Item.hash`,
which depends on contents alone. Equality never depends on a hash alone.

Each module uses only those before it:

- `records.py`: the layout of the heap, and the fields of each record.
- `values.py`: local states, shared values, messages and sets, and their renamings.
- `steps.py`: the steps of one local state.
- `message_masks.py`: the messages that a box has, or does not need.
- `closure.py`: closes the sets of a box under silent steps.
- `properties.py`: checks all states and steps of a box.
- `joint.py`: the steps that read other nodes.
- `cover.py`: finds a kept box that covers another one.
- `catalog.py`: writes boxes so that other heaps, or the checker of certificates, can read them.
- `task.py`: searches the boxes of one shared value.
- `commands.py`: the one function that Python calls.

`answers.py` handles the calls from these loops. It is included in each spec's program.
"""
