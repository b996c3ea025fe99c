"""No test reads or fills the user's cache."""

import pytest


@pytest.fixture(autouse=True)
def own_cache(tmp_path, monkeypatch):
    monkeypatch.setenv("IONIAN_CACHE_DIR", str(tmp_path / "cache"))
