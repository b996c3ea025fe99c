"""The cache stays within its bounds, and keeps what is in use."""

import os

import pytest

from ionian.platforms import cache


@pytest.mark.parametrize("folder", ["code", "analysis", "searched", "rule-runs"])
def test_the_files_that_were_used_longest_ago_are_deleted(folder, monkeypatch, tmp_path):
    monkeypatch.setenv("IONIAN_CACHE_DIR", str(tmp_path))
    assert folder in cache.MAX_BYTES
    monkeypatch.setitem(cache.MAX_BYTES, folder, 50_000)
    for second, name in enumerate("abcdef"):
        cache.write(name, bytes(10_000), folder)
        os.utime(cache.file_of(name, folder), (10 * second, 10 * second))
        assert cache.read("a", folder)
    assert [name for name in "abcdef" if cache.read(name, folder)] == ["a", "e", "f"]
