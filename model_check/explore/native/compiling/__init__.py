"""The compiler for a subset of Python, and the runtime of the generated programs.

- `lowering.py`: translates that subset to LLVM IR. It handles statements, and uses
  `expressions.py`, `addresses.py` and `instructions.py`. `signatures.py` checks the annotations,
  and `exceptions.py` passes a `MemoryError` up to the entry.
- `compiler.py`: emits machine code, and calls it. `identity.py` computes its cache key.
- `background.py`: the thread that runs LLVM.
- `runtime.py`, `orders.py`: hashing, tails of rows, and permutations.
- `pages.py`: reserves the memory of a heap, and commits it as it is used.
- `kernel.py`: the buffers and the functions that all loops share.
"""
