"""What a node compares with its peers, and what it declares about its release.

That is the result of the object's `comparable_state`, or else of its `snapshot`. Two releases may
return different values for the same state. Only the user knows that, and declares it through the
fields of dataclasses or through `apply_version`.
"""

from collections.abc import Callable
from dataclasses import dataclass
from zlib import crc32

from ionian.service.replica.machine import chunking
from ionian.service.replica.machine.defaults import key_of
from ionian.service.replica.machine.long_work import state_of
from ionian.service.replica.machine.sessions import Sessions
from ionian.service.replica.machine.snapshot_code import checksum_of_snapshot, strings_of_snapshot
from ionian.service.replica.machine.state_machine import StateMachine
from ionian.service.replica.machine.values import Codec
from ionian.service.replica.system.current import system

METHOD = "comparable_state"
OBJECT = "<object>"
"""The name of the object itself among the declarations of classes."""


def method_of(machine: object) -> str:
    """The name of the method whose result is compared."""
    # The class is asked, since an object's `__getattr__` may answer to any name.
    kind = type(machine)
    method = getattr(kind, METHOD, None)
    if method is None:
        return "snapshot"
    # `comparable_state = snapshot` names one function. A class that overrides `snapshot` may add
    # state, which that function would miss. It may also add a pickle, so the promise that every
    # difference is real does not carry over. Only a class that knows the override can choose.
    is_chosen = issubclass(_owner_of(METHOD, kind), _owner_of("snapshot", kind))
    if is_chosen or method is getattr(kind, "snapshot", None):
        return METHOD
    is_inherited = any(method is getattr(base, "snapshot", None) for base in kind.__mro__)
    is_redecorated = getattr(method, "__name__", "") == "snapshot"
    return "snapshot" if is_inherited or is_redecorated else METHOD


def _owner_of(name: str, kind: type) -> type:
    return next((base for base in kind.__mro__ if name in vars(base)), kind)


def compares_snapshot(machine: object) -> bool:
    """Whether that method is `snapshot`, under either name."""
    kind = type(machine)
    return getattr(kind, method_of(machine), None) is getattr(kind, "snapshot", None)


@dataclass(frozen=True)
class InitialState:
    """What a new object has returned for the comparison."""

    seconds: float
    shape: str
    """The type of that value, and for a list its length. An upgrade may change these."""
    constants: set[str]
    """The strings that `snapshot` has copied into it from constants, such as a version."""

    @classmethod
    def of(cls, machine: StateMachine, codec: Codec, method: str) -> InitialState:
        """Raises TypeError if the state cannot be stored, which should not show only after days."""
        named = strings_of_snapshot(type(machine))
        constants: set[str] = set()
        began = system().monotonic()
        try:
            state = state_of(getattr(machine, method)())
            seconds = system().monotonic() - began
            for part in chunking.split(state, codec):
                constants.update(text for text in named if text.encode(errors="replace") in part)
        except TypeError as error:
            raise TypeError(f"{type(machine).__name__}.{method}(): {error}") from error
        shape = f"list of {len(state)}" if type(state) is list else type(state).__name__
        return cls(seconds, shape, constants)


class ComparedState:
    """Calls the method, and knows how long that takes."""

    def __init__(self, sessions: Sessions, initial: InitialState, slow: dict[str, float]) -> None:
        """`slow` has the seconds of the methods that an earlier incarnation has found slow."""
        self.sessions = sessions
        self.method = method_of(sessions.machine)
        self.shape = f"{initial.shape} {checksum_of_snapshot(type(sessions.machine))}"
        """If this differs at two nodes, so may the values of equal states."""
        self.constants = initial.constants
        self._seconds = max(initial.seconds, slow.get(self.method, 0))
        sessions.snapshot_seconds = self._seconds
        self._is_snapshot = compares_snapshot(sessions.machine)

    @property
    def seconds(self) -> float:
        """How long the last call took. For `snapshot`, that of a compaction or backup counts."""
        return self.sessions.snapshot_seconds if self._is_snapshot else self._seconds

    def take(self) -> object:
        """What the method returns. Raises TypeError if `comparable_state` returns nothing."""
        if self._is_snapshot:
            return self.sessions.timed_snapshot()
        method: Callable[[], object] = getattr(self.sessions.machine, METHOD)
        began = system().monotonic()
        try:
            state = method()
        finally:
            self._seconds = system().monotonic() - began
        if state is None:  # a forgotten `return` would make all states equal
            raise TypeError("it returned None; return the state, in a list if that may be None")
        return state

    def declarations(self) -> dict[str, int]:
        """A checksum for each dataclass, of its fields and unsettled defaults; and for `OBJECT`."""
        defaults = self.sessions.reading.defaults
        open_keys = (*defaults.provisional, *defaults.unrecorded())
        unsettled = {key: defaults.own[key] for key in open_keys}
        declared: dict[str, object] = {OBJECT: [self.sessions.version, self.method]}
        for kind, record in defaults.for_log.declared.records.items():
            owner = kind.__name__
            declared[owner] = [(f, unsettled.get(key_of(owner, f))) for f in sorted(record.fields)]
        return {name: crc32(ascii(facts).encode()) for name, facts in declared.items()}
