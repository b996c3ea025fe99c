"""Finds broken links in a finished site, and anything that it would load from the network.

Links to other sites are not followed, so the result depends only on the repository.
"""

import os
import re
from collections.abc import Iterator
from html.parser import HTMLParser
from pathlib import Path
from urllib.parse import unquote, urlsplit

_COLOUR = re.compile(r'<span class="\w+">|</span>')
"""Most tags of a site only colour its code. Parsing them would take most of the time."""


class _Page(HTMLParser):
    """The anchors of a page, its links, and the files that a browser loads with it."""

    def __init__(self, file: Path) -> None:
        super().__init__()
        self.anchors = {"", "top"}  # every browser knows these
        self.links: list[str] = []
        self.loaded: list[str] = []
        self.feed(_COLOUR.sub("", file.read_text(encoding="utf-8")))

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        for name, value in attrs:
            if name == "id":
                self.anchors.add(value or "")
            elif name in ("href", "src"):
                (self.links if tag == "a" else self.loaded).append(value or "")


def problems(site: Path) -> Iterator[str]:
    """One line for each problem."""
    site = site.resolve()
    files = {site, *site.rglob("*")}
    pages = {file: _Page(file) for file in sorted(files) if file.suffix in (".html", ".svg")}
    for file, page in pages.items():
        name = file.relative_to(site).as_posix()
        for link in dict.fromkeys([*page.links, *page.loaded]):
            parts = urlsplit(link)
            path = unquote(parts.path)
            target = Path(os.path.normpath(file.parent / path)) if path else file
            if parts.scheme or parts.netloc:
                if parts.netloc and link in page.loaded:
                    yield f"{name}: loads {link} from the network"
            elif target not in files:
                yield f"{name}: the link to {link} leads to no file"
            elif target in pages and unquote(parts.fragment) not in pages[target].anchors:
                yield f"{name}: the link to {link} leads to no heading or line"
