"""A plugin by which syrupy's `--snapshot-update` also renews the transcripts in pages.

Only its test knows the files that a transcript's command needs, so that test rewrites the page.
`-m transcript` selects the tests that can renew something, and imports only their files.
"""

import re

import pytest

from tests.docs import pages


def pytest_configure(config):
    config.addinivalue_line("markers", "transcript: `--snapshot-update` renews what it expects")
    pages.is_renewing = config.getoption("--snapshot-update")


def pytest_ignore_collect(collection_path, config):
    if config.option.markexpr.startswith("transcript") and collection_path.match("test_*.py"):
        text = collection_path.read_text(encoding="utf-8")
        return not re.search(r"assert_shown\(|def test_\w+\([^)]*\bsnapshot\b", text) or None
    return None


def pytest_itemcollected(item):
    if not isinstance(item, pytest.Function):
        return
    if "snapshot" in item.fixturenames or "assert_shown" in item.function.__code__.co_names:
        item.add_marker("transcript")
