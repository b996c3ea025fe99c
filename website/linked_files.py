"""Adds the linked files that are not Markdown, so that no link on the site needs the repository.

A source file gets a plain page of its own. With the theme's sidebar, long lines would not fit.
Its script reads the choice that the theme's button has stored.
"""

from html import escape
from pathlib import Path

from pygments import highlight
from pygments.formatters import HtmlFormatter
from pygments.lexers import TextLexer, get_lexer_for_filename
from pygments.util import ClassNotFound

from website.pages import PICTURES, ROOT, address_of, reachable_files

_PAGE = """<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>{name}</title>
<link rel="stylesheet" href="{up}_static/pygments.css">
<link rel="stylesheet" href="{up}_static/source.css">
<body>
<script>document.body.dataset.theme = localStorage.getItem("theme") ?? "auto";</script>
<h1><a href="{up}index.html">Ionian</a>: {name}</h1>
{body}
"""


def write(site: Path) -> None:
    """Copy each file, and write its page."""
    for file in reachable_files():
        if file.suffix == ".md":
            continue
        address = address_of(file)
        copy = site / address.removesuffix(".html")
        copy.parent.mkdir(parents=True, exist_ok=True)
        if file.suffix == ".svg":  # the nodes of the graph of lemmas are links to a page
            copy.write_bytes(file.read_bytes().replace(b".md#", b".html#"))
        elif file.is_file():
            copy.write_bytes(file.read_bytes())
        if file.suffix not in PICTURES:
            page = _PAGE.format(
                name=escape(file.relative_to(ROOT).as_posix()),
                up="../" * address.count("/"),
                body=_names_in(file) if file.is_dir() else _listing(file, copy.name),
            )
            (site / address).write_text(page, encoding="utf-8")


def _names_in(folder: Path) -> str:
    names = sorted(each.name for each in folder.iterdir() if each.name != "__pycache__")
    return "".join(f"<p>{escape(name)}</p>" for name in names)


def _listing(file: Path, copy_name: str) -> str:
    """A file in colour, with anchors such as `L12` for its lines."""
    try:
        lexer = get_lexer_for_filename(file.name, stripnl=False)
    except ClassNotFound:
        lexer = TextLexer(stripnl=False)
    formatter = HtmlFormatter(linenos="inline", linespans="L")
    lines = highlight(file.read_text(encoding="utf-8"), lexer, formatter)
    download = f'<p><a href="{escape(copy_name)}" download>Download</a></p>'
    return download + lines.replace('<span id="L-', '<span id="L')
