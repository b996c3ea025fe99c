"""Prepares a table that is too wide for a phone, where `static/site.css` stacks its cells."""

from docutils import nodes

_PHONE_WIDTH = 46
"""In characters, like the next three."""
_PADDING = 3
_NARROWEST_PROSE = 20
_LONGEST_UNBROKEN_WORD = 22


def label_if_wide(table: nodes.table) -> None:
    """Each cell gets the title of its column, which only a phone shows."""
    head, *rows = table.findall(nodes.row)
    columns = zip(head, *rows, strict=True)
    if sum(max(map(_least_width, column)) + _PADDING for column in columns) <= _PHONE_WIDTH:
        return
    table["classes"].append("wide")
    for row in rows:
        for title, cell in zip(head, row, strict=True):
            if _least_width(cell) > _LONGEST_UNBROKEN_WORD:
                cell["classes"].append("long-word")
            if cell.astext() and title.astext():
                cell.insert(0, nodes.paragraph("", title.astext(), classes=["column-title"]))


def _least_width(cell: nodes.entry) -> int:
    text = cell.astext()
    return max([min(len(text), _NARROWEST_PROSE), *map(len, text.split())])
