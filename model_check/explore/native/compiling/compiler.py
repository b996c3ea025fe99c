"""Compiles the functions of a generated program to machine code, with LLVM, and calls them.

Each function that Python calls is compiled by itself, with all that it calls. There are three
levels of optimization (`Level`), because small searches end before LLVM's best code would be ready.
A function that has run for a while moves up one level. That happens in `background.py`, and callers
use the old code until then.

The cache keeps optimized functions by their intermediate code. So after an edit of an invariant,
only the loop that checks states is new. It also keeps the latest code of each function by its
sources (`identity.py`). So an unchanged program is not lowered again.

`IONIAN_PROGRAM=optimized` optimizes at once, for tests and benchmarks. `IONIAN_PROGRAM=python`
compiles nothing, for a debugger.
"""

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
from dataclasses import dataclass, replace
from enum import IntEnum
from pathlib import Path
from types import CodeType
from typing import Any

import llvmlite
import numpy as np
from llvmlite import binding as llvm
from llvmlite.binding.newpassmanagers import NewPassManager

from ionian.errors import IonianError
from ionian.model_check.explore.native.compiling import background
from ionian.model_check.explore.native.compiling.identity import identity
from ionian.model_check.explore.native.compiling.lowering import ENTRY, lower
from ionian.model_check.explore.native.compiling.signatures import Signature
from ionian.platforms import cache

type Types = tuple[tuple[Any, bool], ...]
"""For each argument: its NumPy type, and whether it is an array."""
NUMBER, WORDS = (np.int64, False), (np.dtype(np.int64), True)
_RESULTS: dict[tuple[str, ...], Any] = {
    (): None,
    ("int64",): ctypes.c_int64,
    ("uint64",): ctypes.c_uint64,
}
_NO_EXECUTABLE_MEMORY = (
    "the system gives the native engine no executable memory ({}); use --engine interpreter, or "
    "lift the restriction, such as systemd's MemoryDenyWriteExecute or an SELinux policy"
)


class Level(IntEnum):
    """How much LLVM optimizes."""

    QUICK = 0
    """Two passes. The code takes about twice as long as the best."""
    CHEAP = 1
    """Four times the compile time. Small functions are inlined, which gives most of the gain."""
    FULL = 2
    """LLVM's standard pipeline, at four times the compile time again."""


PATIENCE = 30e-6
"""The seconds per instruction for which quick code runs before it is optimized. That is how long
optimizing takes, so a function that stops right then has at most doubled its cost.
"""
_LOOP_SECONDS, _PROGRAM_SECONDS = 2e-3, 0.6e-3
"""The same for cheap code. By then, full optimization would have saved about its compile time. It
gains most for generated programs, whose short loops over nodes it unrolls.
"""


class Compiled:
    """A program. Its functions are attributes."""

    def __init__(self, source: str) -> None:
        self.source = source
        file = f"<program {hashlib.sha256(source.encode()).hexdigest()[:24]}>"
        linecache.cache[file] = len(source), None, source.splitlines(keepends=True), file
        self._names: dict[str, Any] = {}
        exec(_bytecode(source, file), self._names)

    def __getattr__(self, name: str) -> Any:
        if name not in self._names:
            raise AttributeError(name)
        return vars(self).setdefault(name, compiled(self._names[name], _PROGRAM_SECONDS))

    @property
    def compile_seconds(self) -> float:
        """The time for which callers have waited for the compiler so far."""
        entries = [value for value in list(vars(self).values()) if isinstance(value, Entry)]
        return sum(entry.compile_seconds for entry in entries)


def compiled(
    function: Callable[..., Any], cheap_seconds: float = _LOOP_SECONDS
) -> Callable[..., Any]:
    """A function as machine code, unless a debugger wants it as it is."""
    if os.environ.get("IONIAN_PROGRAM") == "python":
        return function
    return Entry(function, cheap_seconds)


def shared_loops(function: Callable[..., Any]) -> Callable[..., Any]:
    """The `compiled` form of loops that suit every spec. All searches of a process share it."""
    return _compiled_once(function, os.environ.get("IONIAN_PROGRAM"))


@functools.cache
def _compiled_once(function: Callable[..., Any], _mode: str | None) -> Callable[..., Any]:
    return compiled(function)


def compile_ahead(function: Callable[..., Any], types: Types, level: Level) -> None:
    """Begin to compile a result of `compiled`, so that its first call need not wait as long."""
    if isinstance(function, Entry):
        function.version(types).request(level)


def address_of(function: Callable[..., Any], types: Types, seconds: float) -> int:
    """What `runtime.call_at` needs to call a result of `compiled`, while that result lives.

    The function has run for `seconds` since the last call, and may be optimized now.
    """
    if not isinstance(function, Entry):
        return id(function)
    return function.version(types).code_after(seconds).address


def with_arrays(function: Callable[..., Any], *arrays: Any) -> Callable[..., Any]:
    """A result of `compiled` with its first arguments, for many short calls.

    The other arguments are signed numbers. The arrays are examined only at the first call.
    """
    if not isinstance(function, Entry):
        return functools.partial(function, *arrays)
    words = [word for array in arrays for word in (array.ctypes.data, array.size)]
    version: _Version | None = None

    def call(*numbers: int) -> Any:
        nonlocal version
        if version is not None:
            return version.run(*words, *numbers)
        result = function(*arrays, *numbers)
        types = (*((array.dtype, True) for array in arrays), *[NUMBER] * len(numbers))
        version = function.version(types)
        return result

    return call


class Entry:
    """A function that runs as machine code, without the GIL.

    It takes integers and contiguous arrays, and returns one integer or nothing.
    """

    def __init__(self, function: Callable[..., Any], cheap_seconds: float = _LOOP_SECONDS) -> None:
        self._function, self._cheap_seconds = function, cheap_seconds
        self._versions: dict[Types, _Version] = {}
        self._lock = threading.Lock()

    def __call__(self, *arguments: Any) -> Any:
        """Call the version for the types of the arguments."""
        words: list[int] = []
        types: list[tuple[Any, bool]] = []
        for argument in arguments:
            if isinstance(argument, np.ndarray):
                if argument.ndim != 1 or not argument.flags.c_contiguous:
                    name = self._function.__name__
                    raise TypeError(f"`{name}` takes only flat, contiguous arrays")
                words += argument.ctypes.data, argument.size
                types.append((argument.dtype, True))
            else:
                words.append(argument)
                types.append((np.uint64, False) if isinstance(argument, np.uint64) else NUMBER)
        return self.version(tuple(types)).run(*words)

    @property
    def compile_seconds(self) -> float:
        """The time for which callers have waited for the compiler so far."""
        return sum(version.waited for version in list(self._versions.values()))

    def version(self, types: Types) -> _Version:
        """The version for some types of arguments. It may have no code yet."""
        with self._lock:
            if types not in self._versions:
                signature = tuple((np.dtype(type_).name, array) for type_, array in types)
                self._versions[types] = _Version(self._function, signature, self._cheap_seconds)
            return self._versions[types]


@dataclass(frozen=True)
class _Object:
    """Machine code as the cache has it, with what is needed to call it."""

    level: int
    results: Sequence[str]
    instructions: int
    data: bytes

    def to_bytes(self) -> bytes:
        head = json.dumps([self.level, self.results, self.instructions])
        return head.encode() + b"\n" + self.data

    @classmethod
    def cached(cls, description: str) -> _Object | None:
        head, _, data = cache.read(description).partition(b"\n")
        if not data:
            return None
        level, results, instructions = json.loads(head)
        return cls(level, results, instructions, data)


class _Code:
    """Machine code that is ready to run. Only the compiler's thread may make one."""

    def __init__(self, machine_code: _Object, signature: Signature, seconds: float) -> None:
        self._engine = engine = llvm.create_mcjit_compiler(llvm.parse_assembly(""), _machine(0))
        engine.add_object_file(llvm.ObjectFileRef.from_data(machine_code.data))
        engine.finalize_object()
        number, array = [ctypes.c_int64], [ctypes.c_void_p, ctypes.c_int64]
        parameters = [word for _, is_array in signature for word in (array if is_array else number)]
        result = _RESULTS[tuple(machine_code.results)]
        self.address: int = engine.get_function_address(ENTRY)
        self.call = ctypes.CFUNCTYPE(result, *parameters)(self.address)
        self.level = Level(machine_code.level)
        self.seconds_left = seconds
        """How long it may still run before the next level is requested."""


class _Version:
    """The machine code of a function for arguments of some types, at ever higher levels."""

    def __init__(
        self, function: Callable[..., Any], signature: Signature, cheap_seconds: float
    ) -> None:
        self._function, self._signature = function, signature
        self._run_seconds = (PATIENCE, cheap_seconds, math.inf)
        self._codes: list[_Code] = []
        """The last one is the best. A worker may still run an earlier one."""
        self._lowered: dict[str, tuple[str, tuple[str, ...]]] = {}
        self._job: background.Job | None = None
        self._lock = threading.Lock()
        self.waited = 0.0

    def run(self, *words: int) -> Any:
        """Call the best code, and count its time."""
        code = self._codes[-1] if self._codes else self.code_after(0)
        if code.level is Level.FULL:
            return code.call(*words)
        began = time.thread_time()
        result = code.call(*words)
        self.code_after(time.thread_time() - began)
        return result

    def code_after(self, seconds: float) -> _Code:
        """The best code, after it has run for some more time. Only the first call waits."""
        if not self._codes:
            began = time.perf_counter()
            self.request(Level.QUICK).wait()
            self.waited = max(self.waited, time.perf_counter() - began)
        code = self._codes[-1]
        code.seconds_left -= seconds
        if code.seconds_left < 0:
            self.request(Level(code.level + 1))
        return code

    def request(self, level: Level) -> background.Job:
        """The job that provides a level, or else the unfinished one.

        Raises the error of an earlier job, once. The next request tries again.
        """
        if os.environ.get("IONIAN_PROGRAM") == "optimized":
            level = Level.FULL
        with self._lock:
            if self._job is not None:
                if not self._job.ended.done():
                    return self._job
                ended, self._job = self._job, None
                ended.wait()
                if self._codes[-1].level >= level:
                    self._job = ended
                    return ended
            # A function may be replaced between two levels, so key and text are made together.
            key = f"{_toolchain()}\n{identity(self._function)}\n{self._signature}"
            kept = _Object.cached(key)
            if kept is not None and kept.level >= level:
                self._job = background.submit(functools.partial(self._load, kept))
            else:
                # Lowering needs the GIL in any case, and its errors belong to the caller.
                if key not in self._lowered:
                    self._lowered[key] = lower(self._function, self._signature)
                make = functools.partial(self._make, key, *self._lowered[key], level)
                self._job = background.submit(make)
            return self._job

    def _make(self, key: str, text: str, results: tuple[str, ...], level: Level) -> None:
        description = f"{_toolchain()}\n{text}"
        made = _Object.cached(description)
        if made is None or made.level < level:
            made = _Object(level, results, text.count("\n"), _machine_code(text, level))
            if level > Level.QUICK:
                cache.write(description, made.to_bytes())
        # Signed and unsigned results have the same intermediate code.
        made = replace(made, results=results)
        cache.write(key, made.to_bytes())
        self._load(made)

    def _load(self, machine_code: _Object) -> None:
        seconds = self._run_seconds[machine_code.level] * machine_code.instructions
        self._codes.append(_Code(machine_code, self._signature, seconds))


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
    """The system, the processor and its features, as LLVM names them.

    Raises IonianError if the process may not run machine code. LLVM itself would not notice.
    """
    try:
        llvm.check_jit_execution()
    except OSError as error:
        raise IonianError(_NO_EXECUTABLE_MEMORY.format(os.strerror(error.errno or 0))) from None
    llvm.initialize_native_target()
    llvm.initialize_native_asmprinter()
    try:
        features = llvm.get_host_cpu_features().flatten()
    except RuntimeError:  # not every system reports them
        features = ""
    return llvm.get_process_triple(), llvm.get_host_cpu_name(), features


def _machine(level: int) -> Any:
    triple, name, features = _processor()
    target = llvm.Target.from_triple(triple)
    return target.create_target_machine(name, features, opt=level, jit=True)


def _machine_code(text: str, level: int) -> bytes:
    """An object file, at a level of optimization."""
    with _machine(level) as machine, llvm.parse_assembly(text) as module:
        module.triple, module.data_layout = machine.triple, str(machine.target_data)
        module.verify()
        tuning = llvm.create_pipeline_tuning_options(speed_level=level or 1)
        # Rows have a few words, too few for vectors.
        tuning.loop_vectorization = tuning.loop_interleaving = tuning.slp_vectorization = False
        builder = llvm.create_pass_builder(machine, tuning)
        passes = builder.getModulePassManager() if level == Level.FULL else _few_passes(level)
        try:
            passes.run(module, builder)
        finally:
            _free(passes)
        return bytes(machine.emit_object(module))


def _free(passes: Any) -> None:
    """In llvmlite 0.50, `close` frees nothing: the class inherits an empty `_dispose` first."""
    NewPassManager._dispose(passes)
    passes.detach()


def _few_passes(level: int) -> Any:
    passes = llvm.create_new_module_pass_manager()
    # These two save more time in writing the machine code than they take.
    passes.add_sroa_pass()
    passes.add_simplify_cfg_pass()
    if level == Level.CHEAP:
        passes.add_always_inliner_pass()
        passes.add_global_dead_code_eliminate_pass()
        passes.add_sroa_pass()
        passes.add_simplify_cfg_pass()
    return passes
