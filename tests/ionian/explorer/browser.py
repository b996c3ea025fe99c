"""What a reader does in the browser.

Each function returns when the next page has loaded, so no test depends on how fast the machine is.
"""

import os
import urllib.error
import urllib.request
from pathlib import Path
from typing import Any


def fetched(url: str, **headers: str) -> tuple[int, str]:
    """The status and the text of a page, without a browser."""
    request = urllib.request.Request(url, headers=headers)
    try:
        with urllib.request.urlopen(request) as response:
            return response.status, response.read().decode()
    except urllib.error.HTTPError as error:
        return error.code, error.read().decode()


def saved(page: Any, link: str) -> Path:
    """Save the run of a page."""
    with page.expect_download() as download:
        page.get_by_role("link", name=link).click()
    return Path(download.value.path())


def rows(page: Any) -> list[str]:
    """The captions of the steps in the table."""
    return page.locator(".path .row").all_inner_texts()[1:]


def follow(element: Any) -> None:
    """Click a link or a button that leads to another page."""
    with element.page.expect_navigation():
        element.click()


def press(page: Any, key: str) -> None:
    """Press a key that leads to another page."""
    with page.expect_navigation():
        page.keyboard.press(key)


def choose(page: Any, *captions: str) -> None:
    """Take steps by their captions."""
    for caption in captions:
        follow(page.locator("a.step", has=page.get_by_text(caption, exact=True)))
        assert page.get_by_role("status").inner_text().endswith(caption.partition(" (peer")[0])


def search(page: Any, button: str) -> None:
    """Let the checker search, and wait for the run that it finds."""
    follow(page.get_by_role("button", name=button))
    page.get_by_role("link", name="End", exact=True).wait_for()
    page.wait_for_load_state()


def upload(page: Any, server: str, file: Path) -> None:
    """Open a file."""
    page.goto(f"{server}/open")
    page.get_by_label("File").set_input_files(file)
    follow(page.get_by_role("button", name="Open"))


def look(page: Any, picture: str = "", height: int = 720) -> None:
    """Check that a page fits a phone and a laptop.

    If IONIAN_PICTURES names a folder, save its picture there.
    """
    if picture and (folder := os.environ.get("IONIAN_PICTURES")):
        page.mouse.move(0, 0)
        page.screenshot(
            path=Path(folder, f"{picture}.png"),
            clip={"x": 0, "y": 0, "width": 1280, "height": height},
        )
    for width in (375, 1280):
        page.set_viewport_size({"width": width, "height": 720})
        page.wait_for_function("width => innerWidth === width", arg=width)
        assert page.evaluate("document.documentElement.scrollWidth") == width
