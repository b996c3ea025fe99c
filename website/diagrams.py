"""Marks the cells in the table of a run, so that `static/site.css` draws it as a diagram.

The diagram looks like that of `--html`: a line runs down for each node, a box shows each new state,
and an arrow crosses from the sender of a message to its receiver.
"""

import re

from docutils import nodes

_CAPTION = "what happens"
_MESSAGE = re.compile(r"(?P<sender>\w+) → (?P<receiver>\w+)")


def draw_if_run(table: nodes.table) -> None:
    """A run has the columns "step", one for each node, "what happens", and perhaps others."""
    head, *rows = table.findall(nodes.row)
    titles = [cell.astext() for cell in head]
    if titles[0] != "step" or _CAPTION not in titles:
        return
    table["classes"].append("run")
    caption = titles.index(_CAPTION)
    names = titles[1:caption]
    for cell in head[1:caption]:
        cell["classes"].append("node")
    before = [""] * len(names)
    for row in rows:
        cells = row[1:caption]
        for column, cell in enumerate(cells):
            cell["classes"].append("node")
            if cell.astext() not in ("", before[column]):
                cell["classes"].append("changed")
                before[column] = cell.astext()
        message = _MESSAGE.match(row[caption].astext())
        if message and {*message.groups()} <= {*names}:
            _draw_arrow(cells, names.index(message["sender"]), names.index(message["receiver"]))
        row[caption]["classes"].append("what")
        _move_below_caption(row, caption, titles)
    del head[caption + 1 :]


def _move_below_caption(row: nodes.row, caption: int, titles: list[str]) -> None:
    """Further columns would not fit beside the diagram, so each becomes a line with its title."""
    for title, cell in zip(titles[caption + 1 :], row[caption + 1 :], strict=True):
        if cell.astext():
            (text,) = cell.children
            row[caption] += nodes.paragraph("", f"{title}: ", *text.children, classes=["remark"])
    del row[caption + 1 :]


def _draw_arrow(cells: list[nodes.entry], sender: int, receiver: int) -> None:
    if sender == receiver:
        return
    first, last = sorted((sender, receiver))
    for cell in cells[first:last]:
        cell["classes"].append("wire-right")
    for cell in cells[first + 1 : last + 1]:
        cell["classes"].append("wire-left")
    cells[receiver]["classes"].append("from-left" if sender < receiver else "from-right")
