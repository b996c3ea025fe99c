"""The tests of this folder run optimized machine code, however short their searches are."""

import pytest


@pytest.fixture(autouse=True)
def optimized(monkeypatch: pytest.MonkeyPatch) -> None:
    """Optimize each function at its first call."""
    monkeypatch.setenv("IONIAN_PROGRAM", "optimized")
