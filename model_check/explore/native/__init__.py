"""The native engine: turns a protocol at a scope into a Python program, which LLVM compiles.

`ionian check SPEC --print-code` shows the program.

1. `layout.py` packs a state into 63-bit words. A set with up to 63 possible members is a bit mask
   in one word, with up to 504 in several. Members of larger sets are sorted words at the end of the
   row, its *tail*. An action that rebuilds such a set first collects the members elsewhere,
   because they may depend on the old ones.
2. `actions.py`, `properties.py` and `symmetry.py` write a function for each action and property,
   and the fingerprint. A guard moves up to the outermost loop that binds what it reads, but
   never above an earlier guard. A guard that may be undefined never moves above a set that may be
   empty, because CPython would not evaluate it there. The state is copied at the first effect, so
   an action that its first guards forbid copies nothing. `rewrites.py` turns quantified formulas
   into equal ones that are faster.

If an expression is undefined, the program records its location and continues with a safe value. The
interpreter then repeats the same states, and produces the error message.

**Compile time**
- `lowering.py` emits LLVM IR directly from the program's syntax tree. The obvious alternative is
  Numba. For Paxos it took 6.9 s of processor time: 4.2 s to infer types and emit LLVM IR, and 2.7 s
  in LLVM. This way takes 0.14 s, or 0.7 s with optimizing.
- `compiler.py` optimizes only hot loops, and caches each of them separately.

**Limits.** A value has at most 63 bits. For a larger one, the interpreter takes over, with a
warning. Symmetry tries at most 50,000 permutations, and is rejected if the quorum system tells
elements apart.

`generating/` writes the functions, and `compiling/` compiles them. `kernel_types.py` has `Word`,
`Hash` and `Array`, the types of compiled functions, and `records.py` has their records and lists.
The searches and the certificate's checker each add their own loops.
"""
