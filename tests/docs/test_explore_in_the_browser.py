"""docs/how-to/explore-in-the-browser.md: the pages have what it names.

tests/ionian/explorer/test_shown_commands.py runs its commands.
"""

import re
import socket
from pathlib import Path

import pytest

from ionian.cli.main import run
from ionian.explorer.game.levels import LEVELS
from tests.docs.pages import text_of

ROOT = Path(__file__).parents[2]
DOCUMENT = (ROOT / "docs" / "how-to" / "explore-in-the-browser.md").read_text(encoding="utf-8")
PAGES = "".join(
    page.read_text(encoding="utf-8")
    for page in (ROOT / "ionian" / "explorer" / "pages").glob("*.html")
)


def test_the_pages_have_the_buttons_that_it_names() -> None:
    named = [
        text
        for text in re.findall(r"`([^`\n]+)`", DOCUMENT)
        if re.fullmatch(r"[←A-Zn][\w ?:←→]*", text)
    ]
    assert len(named) >= 5
    assert [text for text in named if text not in PAGES] == []


def test_the_drawing_works(load_spec) -> None:
    (function,) = re.findall(r"```python\n(.*?)```", DOCUMENT, flags=re.DOTALL)
    module = load_spec(f"{text_of('lock_service.py')}\n\n{function}")
    lock = module.LockService()
    (start,) = lock.initial_states()
    after = lock.step(start, lock.enabled(start)[0])
    assert module.draw(lock.frame(after)) == "Open tickets: ■"


def test_the_levels_are_counted() -> None:
    assert "Ten short levels" in DOCUMENT
    assert len(LEVELS["Raft"]) == 10
    assert "Paxos has six" in DOCUMENT
    assert len(LEVELS["Paxos"]) == 6


def test_a_port_that_is_taken_is_an_error_with_the_fix(capsys: pytest.CaptureFixture[str]) -> None:
    from ionian.explorer.server import listen

    with listen("127.0.0.1", (0,)) as taken:
        port = taken.getsockname()[1]
        assert run(["explore", "consensus", "--port", str(port)]) == 2
        with socket.socket() as second, pytest.raises(OSError) as in_use:  # noqa: PT011  # each system has its own words
            second.bind(("127.0.0.1", port))
    assert capsys.readouterr().err == (
        f"error: cannot listen at 127.0.0.1, port {port}: {in_use.value.strerror}; "
        "choose others with --host and --port\n"
    )
