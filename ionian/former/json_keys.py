"""Adds the former keys to a JSON result, beside the present ones."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any


def with_former_keys(result: Mapping[str, Any]) -> dict[str, Any]:
    """A copy of one result. Only Ionian's own keys are read, and never the states of a spec."""
    both = _also(result, valid_events="explained", fsync_ms="disk_ms")
    if "obligations" in result:
        both["resumed"] = 0
    if "figures" in result:
        both["figures"] = [_also(figure, minimum_ms="bound_ms") for figure in result["figures"]]
    if result.get("divergence"):
        both["departure"] = _also(result["divergence"], note="remark", false_helpers="denials")
    return both


def _also(record: Mapping[str, Any], **former: str) -> dict[str, Any]:
    return {**record, **{old: record[new] for new, old in former.items() if new in record}}
