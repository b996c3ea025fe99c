"""The defaults for the values that `apply` and `restore` construct themselves.

With the running code's defaults, a replay after an upgrade would build another state. So a batch
carries those of its writer's defaults that differ from the recorded ones. All nodes apply it with
these, and with the recorded ones for the other fields. `restore` gets only the recorded ones.

If a member cannot read one of these, the writer picks another. See `default_choice.py` in
`replica/rolling_upgrades/`.
"""

from collections.abc import Callable, Collection, Mapping
from functools import partial
from typing import Any

from ionian.service.replica.errors import Unreadable
from ionian.service.replica.machine.constructors import call_with
from ionian.service.replica.machine.defaults import Defaults, field_of, key_of
from ionian.service.replica.machine.long_work import LongWork


class Overrides:
    """Runs the user's code with the `wanted` defaults. It is false if that changes nothing."""

    def __init__(
        self, defaults: Defaults, wanted: Mapping[str, bytes], droppable: Collection[str] = ()
    ) -> None:
        wanted = {k: data for k, data in wanted.items() if k in defaults.own or k not in droppable}
        self._defaults = defaults
        self._codec = defaults.for_copies
        self._error: Unreadable | None = None
        self._factories: dict[type, dict[str, Callable[[], object]]] = {}
        kinds = {kind.__name__: kind for kind in self._codec.declared.records}
        differing = [key for key, data in wanted.items() if self._differs(defaults, key, data)]
        names = {field_of(key).owner.encode() for key in differing}
        for key, data in wanted.items():
            # An unchanged factory may call a constructor whose defaults are replaced.
            is_affected = any(name in defaults.own.get(key, b"") for name in names)
            owner, field = field_of(key)
            if owner in kinds and (key in differing or is_affected):
                of_class = self._factories.setdefault(kinds[owner], {})
                of_class[field] = partial(self._make, owner, field, data)

    def __bool__(self) -> bool:
        return bool(self._factories)

    def _differs(self, defaults: Defaults, key: str, data: bytes) -> bool:
        if key in defaults.own:
            return not defaults.is_same(data, defaults.own[key])
        owner, field = field_of(key)
        is_lacking = field not in self._codec.declared.fields_of(owner)
        return is_lacking and not defaults.is_same(data, defaults.recorded.get(key, data))

    def _make(self, owner: str, field: str, data: bytes) -> object:
        try:
            if field not in self._codec.declared.fields_of(owner):
                self._codec.declared.drop(owner, field, data)
            return self._defaults.value_of(key_of(owner, field), data, self._codec)
        except Unreadable as error:
            self._error = error
            raise

    def call(self, function: Callable[..., Any], *arguments: object) -> Any:
        """The function's result. Raises Unreadable if this node cannot make a needed default."""
        try:
            result = call_with(self._factories, function, *arguments)
        finally:
            if self._error is not None:  # the user's code may have caught it
                raise self._error
        return LongWork(partial(self.call, result.result)) if type(result) is LongWork else result
