"""Ionian's compiled Python: the compiler, and the functions that every program has.

- `lowering.py`: translates a small part of Python to LLVM's code. It does the statements, and uses
  `expressions.py` and `instructions.py`. `signatures.py` checks the annotations.
  `definitions.py` is the interface between statements and expressions.
- `compiler.py`: makes machine code, and calls it. `identity.py` names that code in the cache.
- `runtime.py`, `orders.py`: hashing, tails of rows, and permutations.
- `pages.py`: reserves the memory of a heap.
- `kernel.py`: the buffers and the functions that all loops share.
"""
