"""The search and the layout of the finished site, in Chromium."""

import re
import subprocess
import sys
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from threading import Thread
from urllib.parse import quote

import pytest

from tests.ionian.explorer.conftest import chromium  # noqa: F401  # a fixture
from website.__main__ import SITE
from website.pages import ROOT

pytestmark = pytest.mark.long

TOO_WIDE = """() => [...document.querySelectorAll("html, pre, .table-wrapper, td, th, td code")]
    .filter((each) => each.clientWidth && each.scrollWidth > each.clientWidth + 1)
    .filter((each) => !each.matches(".from-left, .from-right"))  // the tip of an arrow
    .filter((each) => !each.matches(".text-picture pre"))  // it may scroll
    .map((each) => each.tagName + ": " + each.textContent.trim().slice(0, 40))"""


@pytest.fixture(scope="module")
def address():
    pytest.importorskip("sphinx", reason="needs the extra `website`")
    subprocess.run([sys.executable, "-m", "website"], cwd=ROOT, check=True)
    handler = partial(SimpleHTTPRequestHandler, directory=SITE)
    with ThreadingHTTPServer(("127.0.0.1", 0), handler) as server:
        Thread(target=server.serve_forever, daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}"
        server.shutdown()


@pytest.fixture
def page(chromium, address):  # noqa: F811  # the imported fixture
    errors = []
    with chromium.new_page(base_url=address) as opened:
        opened.on("pageerror", lambda error: errors.append(error))  # noqa: PLW0108  # no built-in
        yield opened
    assert errors == []


@pytest.mark.parametrize(
    ("query", "link", "excerpt"),
    [
        ("install", "docs/how-to/install.html", "Python 3.14"),
        ("getting started", "index.html#getting-started", "Python 3.14"),
        ("leader election", "1-inductive-invariants.html#rules-of-leader-election", "rule"),
        ("--without", "--without", "Remove a"),
    ],
)
def test_the_first_result_is_the_right_place_with_an_excerpt(page, query, link, excerpt):
    page.goto(f"/search.html?q={quote(query)}")
    first = page.locator("ul.search li").first
    assert first.locator("a").get_attribute("href").endswith(link)
    assert excerpt in first.locator(".context").inner_text()


def test_each_option_leads_to_its_description(page):
    reference = (ROOT / "docs/reference/cli.md").read_text("utf-8")
    options = set(re.findall(r"--[a-z][\w-]*", " ".join(re.findall(r"\n- `(.*?)`", reference))))
    assert {"--from", "--no-boxes"} < options
    page.goto("/search.html?q=--at")
    best = "(query) => Search._performSearch(...Search._parseQuery(query)).pop()[2]"
    anchors = {option: page.evaluate(best, option) for option in options}
    page.goto("/docs/reference/cli.html")
    for option, anchor in anchors.items():
        assert option in page.locator(f"{anchor} code").first.inner_text().split()


def test_the_search_works_from_a_folder_without_excerpts(page):
    page.goto(f"{(SITE / 'search.html').as_uri()}?q=install")
    page.get_by_text("Search finished").wait_for()
    assert page.locator("ul.search a").first.get_attribute("href") == "docs/how-to/install.html"


def test_a_picture_of_characters_keeps_its_lines_on_a_phone(page):
    page.set_viewport_size({"width": 375, "height": 800})
    page.goto("/proofs/chapters/3-leader-completeness.html")
    picture = page.locator("pre", has_text="never again choosable")
    assert picture.evaluate("pre => getComputedStyle(pre).whiteSpace") == "pre"
    assert picture.evaluate("pre => parseFloat(getComputedStyle(pre).fontSize)") >= 11
    assert picture.evaluate("pre => (pre.scrollLeft = 20, pre.scrollLeft)") == 20
    assert page.evaluate("document.documentElement.scrollWidth") == 375


def test_a_lemma_leads_to_its_source_in_the_chosen_theme(page):
    page.goto("/proofs/raft/lemmas.html")
    page.evaluate("localStorage.setItem('theme', 'dark')")
    page.locator("#one_vote_per_term li", has_text="Source").locator("a").click()
    assert "def one_vote_per_term(" in page.locator(":target").inner_text()
    assert page.evaluate("getComputedStyle(document.documentElement).colorScheme") == "dark"


@pytest.mark.parametrize("width", [1280, 390])
def test_nothing_is_wider_than_its_place(page, width):
    page.set_viewport_size({"width": width, "height": 800})
    names = [file.relative_to(SITE).as_posix() for file in SITE.rglob("*.html")]
    found = []
    for name in ["source/spec/raft.py.html", *(n for n in names if not n.startswith("source/"))]:
        page.goto(f"/{name}")
        page.evaluate("document.querySelectorAll('details').forEach((each) => each.open = true)")
        found += [f"{name}: {each!r}" for each in page.evaluate(TOO_WIDE)]
    assert not found, "\n".join(found)
