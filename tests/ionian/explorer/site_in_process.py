"""The pages of the explorer without a server or a browser."""

import asyncio
import html
import re
from unittest.mock import patch

from ionian.explorer.game.play import take_captions
from ionian.explorer.versions import Asked


def get(site, link):
    """The status and the body of a page, after all redirections."""
    path, _, query = link.partition("?")
    scope = {"type": "http", "method": "GET", "path": path, "query_string": query.encode()}
    # A site watches each spec that its process has loaded, and earlier tests have edited theirs.
    with patch.object(site.sources, "are_current", return_value=True):
        answer = asyncio.run(site.answer(Asked({**scope, "headers": []}, b"")))
    if answer.status == 303:
        return get(site, answer.headers["location"])
    return answer.status, answer.body.decode()


def text_of(site, link):
    """The words of a page that has no error."""
    status, body = get(site, link)
    text = " ".join(html.unescape(re.sub(r"<[^>]*>", "", body.partition("<body")[2])).split())
    assert status == 200, text
    return text


def after(site, address, *captions):
    """The address after some steps."""
    return take_captions(site.behaviours, address, captions)
