"""Compiles the functions of a generated program to machine code, with LLVM, and calls them.

Each function that Python calls is compiled by itself, with all that it calls. Its first call
compiles it with two cheap passes: this takes a tenth of the time, and the code takes about twice as
long. Small searches end there. A function that has run for a while is optimized.

The cache keeps optimized functions by their intermediate code. So after an edit of an invariant,
only the loop that checks states is new. It also keeps the latest code of each function by its
sources (`identity.py`). So an unchanged program is not lowered again.

`IONIAN_PROGRAM=optimized` optimizes at once, for tests and benchmarks. `IONIAN_PROGRAM=python`
compiles nothing, for a debugger.
"""

from __future__ import annotations

import ctypes
import functools
import hashlib
import json
import linecache
import math
import os
import threading
import time
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from types import CodeType
from typing import Any

import llvmlite
import numpy as np
from llvmlite import binding as llvm

from ionian.model_check.explore.common import cache
from ionian.model_check.explore.native.compiling.identity import identity
from ionian.model_check.explore.native.compiling.lowering import ENTRY, lower
from ionian.model_check.explore.native.compiling.signatures import Signature
from ionian.model_check.shared.process.progress import doing

Types = tuple[tuple[Any, bool], ...]
"""For each argument: its NumPy type, and whether it is an array."""
_RESULTS: dict[tuple[str, ...], Any] = {
    (): None,
    ("int64",): ctypes.c_int64,
    ("uint64",): ctypes.c_uint64,
}
_ONE_AT_A_TIME = threading.Lock()
PATIENCE = 75e-6
"""A function is optimized after it has run for this many seconds per instruction: about three
quarters of the time that optimizing takes.
"""


class Compiled:
    """A program. Its functions are attributes."""

    def __init__(self, source: str) -> None:
        file = f"<program {hashlib.sha256(source.encode()).hexdigest()[:24]}>"
        linecache.cache[file] = len(source), None, source.splitlines(keepends=True), file
        self._names: dict[str, Any] = {}
        exec(_bytecode(source, file), self._names)

    def __getattr__(self, name: str) -> Any:
        if name not in self._names:
            raise AttributeError(name)
        return vars(self).setdefault(name, compiled(self._names[name]))

    @property
    def compile_seconds(self) -> float:
        """The time that compiling has taken so far."""
        return sum(
            entry.compile_seconds for entry in list(vars(self).values()) if isinstance(entry, Entry)
        )


def compiled(function: Callable[..., Any]) -> Callable[..., Any]:
    """A function as machine code, unless a debugger wants it as it is."""
    return function if os.environ.get("IONIAN_PROGRAM") == "python" else Entry(function)


def address_of(function: Callable[..., Any], types: Types, seconds: float) -> int:
    """What `runtime.call_at` needs to call a result of `compiled`, while that result lives.

    The function has run for `seconds` since the last call, and may be optimized now.
    """
    if not isinstance(function, Entry):
        return id(function)
    function._version(types).patience -= seconds
    return function._version(types).address


def with_arrays(function: Callable[..., Any], *arrays: Any) -> Callable[..., Any]:
    """A result of `compiled` with its first arguments, for many short calls.

    The other arguments are signed numbers. Optimized code is then called without any checks.
    """
    if not isinstance(function, Entry):
        return functools.partial(function, *arrays)
    words = [word for array in arrays for word in (array.ctypes.data, array.size)]
    version: _Version | None = None

    def call(*numbers: int) -> Any:
        nonlocal version
        if version is not None and version.patience == math.inf:
            return version.call(*words, *numbers)
        result = function(*arrays, *numbers)
        types = (*((array.dtype, True) for array in arrays), *[(np.int64, False)] * len(numbers))
        version = function._versions[types]
        return result

    return call


class Entry:
    """A function that runs as machine code, without the GIL.

    It takes integers and contiguous arrays, and returns one integer or nothing.
    """

    def __init__(self, function: Callable[..., Any]) -> None:
        self._function = function
        self._versions: dict[tuple[Any, ...], _Version] = {}
        self.compile_seconds = 0.0
        self.may_optimize = True

    def __call__(self, *arguments: Any) -> Any:
        """Call the version for the types of the arguments."""
        words: list[int] = []
        types: list[tuple[Any, bool]] = []
        for argument in arguments:
            if isinstance(argument, np.ndarray):
                if argument.ndim != 1 or not argument.flags.c_contiguous:
                    raise TypeError(
                        f"`{self._function.__name__}` takes only flat, contiguous arrays"
                    )
                words += argument.ctypes.data, argument.size
                types.append((argument.dtype, True))
            else:
                words.append(argument)
                types.append((np.uint64 if isinstance(argument, np.uint64) else np.int64, False))
        version = self._version(tuple(types))
        began = time.thread_time()
        result = version.call(*words)
        version.patience -= time.thread_time() - began
        return result

    def _version(self, types: Types) -> _Version:
        with _ONE_AT_A_TIME:
            version = self._versions.get(types)
            if version is None or (version.patience <= 0 and self.may_optimize):
                # Ctrl-C reaches only the main thread. Between two calls of LLVM, it could cause
                # memory to be freed twice.
                with ThreadPoolExecutor(1) as thread:
                    thread.submit(self._compile, types).result()
            return self._versions[types]

    def _compile(self, types: Types) -> None:
        began = time.perf_counter()
        if types in self._versions:
            self._versions[types].optimize()
        else:
            self._versions[types] = _Version(
                self._function, tuple((np.dtype(type_).name, array) for type_, array in types)
            )
        self.compile_seconds += time.perf_counter() - began


class _Version:
    """The machine code of a function for arguments of some types.

    `patience` is the time that it may still run before it is optimized.
    """

    def __init__(self, function: Callable[..., Any], signature: Signature) -> None:
        self._function, self._signature = function, signature
        self._identity = f"{_toolchain()}\n{identity(function)}\n{signature}"
        self._results: Sequence[str] = ()
        self._engines: list[object] = []
        """They own the code, which another worker may still run after `optimize`."""
        at_once = os.environ.get("IONIAN_PROGRAM") == "optimized"
        head, _, code = cache.read(self._identity).partition(b"\n")
        self._results, lines = json.loads(head) if code else ((), 0)
        if code and not (lines and at_once):
            self._load(code, lines)
        elif at_once or cache.read(self._description):
            self.optimize()
        else:
            self._keep(_machine_code(self._text, 0), self._text.count("\n"))

    @functools.cached_property
    def _text(self) -> str:
        text, self._results = lower(self._function, self._signature)
        return text

    @property
    def _description(self) -> str:
        return f"{_toolchain()}\n{self._text}"

    def optimize(self) -> None:
        """Replace the code with optimized code, and keep that in the cache."""
        code = cache.read(self._description)
        if not code:
            with doing("compiling faster code, the first time only"):
                code = _machine_code(self._text, 2)
            cache.write(self._description, code)
        self._keep(code, 0)

    def _keep(self, code: bytes, lines: int) -> None:
        cache.write(self._identity, json.dumps([self._results, lines]).encode() + b"\n" + code)
        self._load(code, lines)

    def _load(self, code: bytes, lines: int) -> None:
        """Use some code, of which this many instructions are still to be optimized."""
        engine = llvm.create_mcjit_compiler(llvm.parse_assembly(""), _machine(0))
        engine.add_object_file(llvm.ObjectFileRef.from_data(code))
        engine.finalize_object()
        parameters = [
            word
            for _, array in self._signature
            for word in ([ctypes.c_void_p, ctypes.c_int64] if array else [ctypes.c_int64])
        ]
        self._engines.append(engine)
        self.address: int = engine.get_function_address(ENTRY)
        self.call = ctypes.CFUNCTYPE(_RESULTS[tuple(self._results)], *parameters)(self.address)
        self.patience = PATIENCE * lines if lines else math.inf


@functools.cache
def _toolchain() -> str:
    """All that machine code depends on, beside its intermediate code."""
    own = hashlib.sha256(Path(__file__).read_bytes()).hexdigest()
    return "\n".join((llvmlite.__version__, *_processor(), own))


@functools.lru_cache(maxsize=4)
def _bytecode(source: str, file: str) -> CodeType:
    """The bytecode of a program, kept for the next search.

    Searches of one spec often have the same program, since rules and properties are chosen as it
    runs.
    """
    return compile(source, file, "exec")


@functools.cache
def _processor() -> tuple[str, str, str]:
    """The system, the processor and its features, as LLVM names them."""
    llvm.initialize_native_target()
    llvm.initialize_native_asmprinter()
    try:
        features = llvm.get_host_cpu_features().flatten()
    except RuntimeError:  # not every system reports them
        features = ""
    return llvm.get_process_triple(), llvm.get_host_cpu_name(), features


def _machine(level: int) -> Any:
    triple, name, features = _processor()
    return llvm.Target.from_triple(triple).create_target_machine(
        name, features, opt=level, jit=True
    )


def _machine_code(text: str, level: int) -> bytes:
    """An object file, at a level of optimization."""
    with _machine(level) as machine, llvm.parse_assembly(text) as module:
        module.triple, module.data_layout = machine.triple, str(machine.target_data)
        module.verify()
        tuning = llvm.create_pipeline_tuning_options(speed_level=level or 1)
        # Rows have a few words, too few for vectors.
        tuning.loop_vectorization = tuning.loop_interleaving = tuning.slp_vectorization = False
        builder = llvm.create_pass_builder(machine, tuning)
        passes = builder.getModulePassManager() if level else llvm.create_new_module_pass_manager()
        if not level:
            # These two save more time in writing the machine code than they take.
            passes.add_sroa_pass()
            passes.add_simplify_cfg_pass()
        passes.run(module, builder)
        return bytes(machine.emit_object(module))
