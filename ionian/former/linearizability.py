"""The former name of `model_check.histories`."""

from model_check.behaviour.input_lines import InputError as HistoryError
from model_check.histories import (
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
