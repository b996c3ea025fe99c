"""Which pages the site has, in which order, and at which addresses."""

import os
import re
import shutil
from pathlib import Path

from website import api

ROOT = Path(__file__).parents[1]
FRONT_PAGE = ROOT / "README.md"
INDEX = ROOT / "docs" / "README.md"
API = ROOT / "docs" / "reference" / "docstrings.md"
"""Only the site has this page."""
PICTURES = (".png", ".svg")

_PROJECT = [ROOT / name for name in ("CHANGELOG.md", "ARCHITECTURE.md", "CONTRIBUTING.md")]
_LINK = re.compile(r"\]\(([^)#:\s]+)[)#]")


def target_of(page: Path, link: str) -> Path:
    """The file that a relative link names. For a folder, this is the file that describes it."""
    target = Path(os.path.normpath(page.parent / link))
    return next(filter(Path.is_file, (target / "README.md", target / "__init__.py")), target)


def address_of(file: Path) -> str:
    """Where the site shows a file of the repository."""
    name = file.relative_to(ROOT).as_posix()
    if file == FRONT_PAGE:
        return "index.html"
    if file.suffix == ".md":
        return name.removesuffix(".md") + ".html"
    if file.suffix in PICTURES:
        return name
    return f"source/{name.removeprefix('.')}.html"  # web servers often hide `.github`


def reachable_files() -> list[Path]:
    """All files and folders that a reader can reach from the front page."""
    found = [FRONT_PAGE]
    for file in found:
        if file.suffix == ".md":
            targets = _targets(file, file.read_text(encoding="utf-8"))
            found += [target for target in targets if target not in found and target.exists()]
    return found


def write_sources(folder: Path) -> None:
    """Write what Sphinx reads: the pages, their pictures, and the table of contents."""
    contents = _contents()
    listed = {page for pages in contents.values() for page in pages}
    for file in [*reachable_files(), API]:
        copy = folder / address_of(file)
        copy.parent.mkdir(parents=True, exist_ok=True)
        if file.suffix in PICTURES:
            shutil.copy(file, copy)
        elif file.suffix == ".md":
            text = api.page() if file == API else file.read_text(encoding="utf-8")
            if file == FRONT_PAGE:
                text += "".join(_toctree(title, pages) for title, pages in contents.items())
            elif file not in listed:
                text = f"---\norphan: true\n---\n{text}"
            copy.with_suffix(".md").write_text(text, encoding="utf-8")


def _targets(page: Path, text: str) -> list[Path]:
    return list(dict.fromkeys(target_of(page, link) for link in _LINK.findall(text)))


def _contents() -> dict[str, list[Path]]:
    """The groups of the sidebar, which are the sections of the manual's index."""
    contents = {"": [INDEX]}
    for section in INDEX.read_text(encoding="utf-8").split("\n## ")[1:]:
        title, _, text = section.partition("\n")
        contents[title] = _targets(INDEX, text)
    reference = contents["Reference"]
    reference.insert(reference.index(API.with_name("python-api.md")) + 1, API)
    return contents | {"Project": _PROJECT}


def _toctree(title: str, pages: list[Path]) -> str:
    caption = f":caption: {title}\n" if title else ""
    names = "\n".join(address_of(page).removesuffix(".html") for page in pages)
    return f"\n```{{toctree}}\n:hidden:\n{caption}\n{names}\n```\n"
