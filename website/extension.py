"""Makes links and anchors work on the site as they do in the repository."""

import posixpath
from urllib.parse import urlsplit

from docutils import nodes
from sphinx.application import Sphinx

from website import diagrams, options, tables, text_pictures
from website.pages import ROOT, address_of, target_of

_BEFORE_SPHINX = 100
"""A priority: Sphinx collects the anchors for the sidebar and the search at 500."""


def setup(app: Sphinx) -> None:
    """Sphinx calls this when it loads the extension."""
    app.connect("doctree-read", _adapt, priority=_BEFORE_SPHINX)


def _adapt(app: Sphinx, tree: nodes.document) -> None:
    for section in tree.findall(nodes.section):
        section["ids"] = [section["slug"]]  # GitHub's anchor, which keeps underscores and digits
    for link in tree.findall(nodes.reference):
        if "refuri" in link:
            link["refuri"] = _on_the_site(app.env.docname, link["refuri"])
    for table in tree.findall(nodes.table):
        diagrams.draw_if_run(table)
        if "run" not in table["classes"]:
            tables.label_if_wide(table)
    for block in list(tree.findall(nodes.literal_block)):
        text_pictures.mark_if_picture(block)
    if app.env.docname == options.PAGE:
        options.add_to_index(tree)


def _on_the_site(page: str, link: str) -> str:
    parts = urlsplit(link)
    if parts.scheme or not parts.path:
        return link
    address = address_of(target_of(ROOT / page, parts.path))
    relative = posixpath.relpath(address, posixpath.dirname(page) or ".")
    return f"{relative}#{parts.fragment}" if parts.fragment else relative
