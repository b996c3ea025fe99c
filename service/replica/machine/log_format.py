"""Tracks the log's format, and the classes and canonical forms with which a node reads it."""

import math
from contextvars import ContextVar
from functools import lru_cache

from ionian.service.replica.formats import FIRST, SECOND
from ionian.service.replica.machine.default_overrides import Overrides
from ionian.service.replica.machine.defaults import Defaults
from ionian.service.replica.machine.entries import Batch
from ionian.service.replica.machine.named_outcomes import Baseline, NamedForms
from ionian.service.replica.machine.outcomes import Forms
from ionian.service.replica.machine.values import codec_of


class LogFormat:
    """The format and the baseline follow from the log alone, so they are equal on all nodes."""

    def __init__(self, machine: object) -> None:
        self.defaults = Defaults(codec_of(machine).declared.forms)
        declared = self.defaults.for_log.declared
        self.format = FIRST
        """SECOND once the log has content of format 2."""
        self.codec = self.defaults.for_log
        self.named_forms = NamedForms(declared, {})
        self.forms = self._first_forms = Forms()
        """The forms for the current entry."""
        self.fragile_index = 0
        """The last entry whose checksum would change with the classes; 0 if there is none."""
        self.guessed_index = 0
        """The last entry whose checksum may depend on a default that the baseline lacked."""
        self.restored_at = -math.inf
        """When the cluster began from a backup, by this machine's uptime. Only queries use it."""
        self._recorded = self.defaults.recorded
        """The defaults that `named_forms` has seen."""
        self._overrides = lru_cache(maxsize=16)(self._new_overrides)

    def begin(self, batch: Batch) -> None:
        """A batch is about to be applied."""
        if batch.baseline or self._recorded is not self.defaults.recorded:
            self._recorded = self.defaults.recorded
            self.named_forms.learn(batch.baseline or {})
            self._overrides.cache_clear()
        self.named_forms.dropped = batch.droppable
        is_named = SECOND in (batch.forms, self.format)
        self.forms = self.named_forms if is_named else self._first_forms

    def overrides_for(self, batch: Batch) -> Overrides:
        """The defaults with which to apply the batch that has begun."""
        return self._overrides(batch.droppable, *(batch.defaults or {}).items())

    def _new_overrides(self, droppable: tuple[str, ...], *chosen: tuple[str, bytes]) -> Overrides:
        return Overrides(self.defaults, self.defaults.recorded | dict(chosen), droppable)

    def form_of(self, result: object, index: int) -> object:
        """The form of a result of the current entry."""
        forms = self.forms
        form = forms.of_result(result)
        if forms.has_met_class:
            forms.has_met_class = False
            if forms is self.named_forms:
                self.format = SECOND
                if not self.named_forms.undeclared.keys().isdisjoint(self.named_forms.news):
                    self.guessed_index = index
            else:
                self.fragile_index = index
        return form

    def restore(self, baseline: Baseline | None) -> None:
        """Load the baseline of a snapshot. One of format 1 has none."""
        self.format = FIRST if baseline is None else SECOND
        self.named_forms = NamedForms(self.codec.declared, baseline or {})


READING = ContextVar[LogFormat | None]("ionian.reading", default=None)
"""The log format of the node that is calling `apply`. The built-in objects depend on it."""
