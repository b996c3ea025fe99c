"""The former name of `ionian.model_check.histories`."""

from ionian.model_check.histories import (
    FORMATS,
    MODELS,
    History,
    KeyValue,
    Model,
    Operation,
    Register,
    Result,
    check_history,
    read_history,
)
from ionian.model_check.shared.inputs.input_lines import InputError as HistoryError

__all__ = [
    "FORMATS",
    "MODELS",
    "History",
    "HistoryError",
    "KeyValue",
    "Model",
    "Operation",
    "Register",
    "Result",
    "check_history",
    "read_history",
]
