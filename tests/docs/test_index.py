"""The index names every page once, and every link and every page name leads somewhere."""

import re
from functools import cache
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]
FOLDERS = (
    "benchmarks",
    "conformance",
    "docs",
    "examples",
    "impl",
    "ionian",
    "language",
    "model_check",
    "proofs",
    "service",
    "spec",
    "tests",
    "website",
)
PAGES = sorted(
    [*ROOT.glob("*.md"), *(page for folder in FOLDERS for page in (ROOT / folder).rglob("*.md"))]
)
LINK = re.compile(r"\]\(([^)#\s]*)(?:#([^)\s]*))?\)")
PAGE_NAME = re.compile(
    rf"\b(?P<path>(?:{'|'.join(FOLDERS)})/[\w/-]+\.md)\b(?:#(?P<anchor>[\w-]+))?"
)


@cache
def headings(page: Path) -> set[str]:
    """The anchors of a page's headings, as GitHub makes them."""
    text = re.sub(
        r"^```.*?^```", "", page.read_text(encoding="utf-8"), flags=re.DOTALL | re.MULTILINE
    )
    return {
        re.sub(r"[^\w\- ]", "", title.lower()).replace(" ", "-")
        for title in re.findall(r"^#+ (.+)$", text, flags=re.MULTILINE)
    }


def test_the_index_names_every_page_once() -> None:
    index = ROOT / "docs" / "README.md"
    links = LINK.findall(index.read_text(encoding="utf-8"))
    named = [index.parent / target for target, _ in links if not target.startswith("../")]
    assert sorted([index, *named]) == sorted(ROOT.glob("docs/**/*.md"))


def broken_references(text: str) -> list[str]:
    """The pages that a message or a comment names by their path, if page or anchor is missing."""
    return [
        found[0]
        for found in PAGE_NAME.finditer(text)
        if not (page := ROOT / found["path"]).exists()
        or (found["anchor"] and found["anchor"] not in headings(page))
    ]


def test_a_missing_page_or_anchor_is_noticed() -> None:
    names = [f"docs/{name}" for name in ("README.md#tutorials", "README.md#none", "none.md")]
    assert broken_references(", ".join(names)) == names[1:]


def test_messages_and_comments_name_pages_and_anchors_that_exist() -> None:
    sources = [
        file
        for folder in (*FOLDERS, ".github")
        for file in (ROOT / folder).rglob("*")
        if file.suffix in (".py", ".html", ".js", ".toml", ".yml", ".go", ".rs", ".java")
    ]
    files = [*sources, *PAGES, *ROOT.glob(".ci/*"), *ROOT.glob("*.toml"), *ROOT.glob("*.yaml")]
    broken = [
        f"{file.relative_to(ROOT)}: {name}"
        for file in files
        for name in broken_references(file.read_text(encoding="utf-8"))
    ]
    assert broken == []


@pytest.mark.parametrize("page", PAGES, ids=lambda page: str(page.relative_to(ROOT)))
def test_links_lead_somewhere(page: Path) -> None:
    for target, anchor in LINK.findall(page.read_text(encoding="utf-8")):
        if not target.startswith(("http://", "https://")):
            file = (page.parent / target).resolve() if target else page
            assert file.exists(), target
            assert not anchor or file.suffix != ".md" or anchor in headings(file), (
                f"{target}#{anchor}"
            )
