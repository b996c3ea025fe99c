"""The explorer as users start it, and a headless Chromium to look at its pages."""

import os
import re
import shutil
import subprocess
import sys
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest

ROOT = Path(__file__).parents[3]
IS_ROOT = hasattr(os, "geteuid") and os.geteuid() == 0
PATIENCE = 600_000
"""In milliseconds. It only ends a test that hangs; a busy machine must not reach it."""


@pytest.fixture(scope="session")
def explore() -> Iterator[Callable[..., str]]:
    """Start `ionian explore` with some arguments. Returns the address of its first page."""
    started: dict[tuple[str, ...], tuple[subprocess.Popen[str], str]] = {}

    def start(*arguments: str) -> str:
        if arguments not in started:
            environment = {**os.environ, "PYTHONPATH": str(ROOT), "PYTHONUNBUFFERED": "1"}
            command = [sys.executable, "-m", "ionian", *arguments]
            process = subprocess.Popen(
                command, cwd=ROOT, env=environment, stdout=subprocess.PIPE, text=True
            )
            assert process.stdout is not None
            line = process.stdout.readline()
            found = re.search(r"http://\S+", line)
            assert found is not None, line
            started[arguments] = process, found[0]
        return started[arguments][1]

    yield start
    for process, _ in started.values():
        process.terminate()
        process.wait()


@pytest.fixture(scope="session")
def raft(explore: Callable[..., str]) -> str:
    """The server of `ionian play raft`, without a path. It has all pages of Raft."""
    return explore("play", "raft").removesuffix("/Raft/play/1")


@pytest.fixture(scope="module")  # while Playwright runs, no other test can start an event loop
def chromium() -> Iterator[Any]:
    """Debian's Chromium. Nothing is downloaded."""
    found = next(
        filter(None, map(shutil.which, ("chromium", "chromium-browser", "google-chrome"))), None
    )
    if found is None:
        pytest.skip("no Chromium on PATH; on Debian: apt-get install chromium")
    from playwright.sync_api import sync_playwright

    with sync_playwright() as playwright:
        # As root, Chromium starts only without its sandbox.
        browser = playwright.chromium.launch(
            executable_path=found, chromium_sandbox=not IS_ROOT, timeout=PATIENCE
        )
        yield browser
        browser.close()


@pytest.fixture
def page(chromium: Any, request: pytest.FixtureRequest) -> Iterator[Any]:
    """A new window.

    The test fails if a page reports an error or asks another server for anything. A test that
    expects the server to refuse a page sets `expects_refusals`.
    """
    context = chromium.new_context(**getattr(request, "param", {}))
    window = context.new_page()
    window.set_default_timeout(PATIENCE)
    problems: list[str] = []
    window.on("pageerror", lambda error: problems.append(str(error)))
    window.on(
        "console",
        lambda message: problems.append(message.text) if message.type == "error" else None,
    )
    window.on(
        "request",
        lambda request: (
            problems.append(request.url)
            if not request.url.startswith(("http://127.0.0.1:", "data:", "file:"))
            else None
        ),
    )
    yield window
    context.close()
    if getattr(window, "expects_refusals", False):
        problems = [text for text in problems if "status of 400" not in text]
    assert not problems
