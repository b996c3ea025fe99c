"""The templates of the pages, with their style and script."""

import hashlib
import html
import importlib.resources
import re

from jinja2 import Environment, PackageLoader, StrictUndefined
from starlette.responses import HTMLResponse, Response

from ionian.report.shared.size_labels import size_label
from ionian.shipped_proofs.rules.card import place_of

_OWN = importlib.resources.files("ionian.explorer") / "pages"
_OF_REPORTS = importlib.resources.files("ionian.report.counterexamples")
ASSETS = {
    "shared.css": (_OF_REPORTS / "style.css", "text/css"),
    "explorer.css": (_OWN / "explorer.css", "text/css"),
    "keys.js": (_OWN / "keys.js", "text/javascript"),
}
"""The file and the media type of each name."""


class Templates:
    """Renders pages. `shared` is what all of them know, such as the name of the protocol."""

    def __init__(self, **shared: object) -> None:
        self._environment = Environment(
            loader=PackageLoader("ionian.explorer", "pages"),
            autoescape=True,
            undefined=StrictUndefined,
            trim_blocks=True,
            lstrip_blocks=True,
        )
        # Browsers keep style and script until this changes, so that a step is one request.
        version = hashlib.sha256(b"".join(file.read_bytes() for file, _ in ASSETS.values()))
        self._environment.globals.update(
            shared, size_label=size_label, version=version.hexdigest()[:16]
        )
        self._environment.filters["prose"] = _prose
        self._environment.filters["place"] = place_of

    def page(self, template: str, status: int = 200, **contents: object) -> Response:
        """A template with its contents."""
        return HTMLResponse(self._environment.get_template(template).render(**contents), status)


def _prose(text: str) -> str:
    """A docstring as HTML: text in backticks is code."""
    return re.sub(r"`([^`]+)`", r"<code>\1</code>", html.escape(text))
