"""Puts the options of the commands into the search index.

The search drops hyphens and common words, so by itself it could not find `--from` or `--without`.
"""

import re

from docutils import nodes
from sphinx import addnodes

PAGE = "docs/reference/cli"
_OPTION = re.compile(r"(?<![\w-])--[a-z][\w-]*")


def add_to_index(tree: nodes.document) -> None:
    """Each list item that begins with an option gets an anchor, and is that option's excerpt."""
    for item in tree.findall(nodes.list_item):
        if item.astext().startswith("-"):
            names = _OPTION.findall(item.next_node(nodes.literal).astext())
            section = item.parent.parent
            anchor = section["ids"][0] + names[0]
            item["ids"].append(anchor)
            entries = [("single", name, anchor, "main", None) for name in names]
            item.next_node(nodes.paragraph).append(addnodes.index(entries=entries))
