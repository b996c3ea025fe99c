"""A renewed transcript is true, and differs from the stale one only where the output does."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from tests.docs import pages
from tests.docs.excerpts import NotRenewableError, matches, renewed

PRINTED = "raft\n9 states, 7.0 s\n\nHOLDS  12 properties\n  safety and 7 more\nnext: prove\n"


@pytest.mark.parametrize(
    "excerpt",
    [
        "...\nHOLDS  11 properties\n...\n",
        "raft\n9 states, 1.5 s\n\nHOLDS  11 properties\n  safety and 6 more\n...\n",
        "...\n9\nstates\n...\n  safety and 6 more\nnext: prove\n",
    ],
)
def test_only_the_stale_lines_change(excerpt):
    assert renewed(excerpt, PRINTED) == excerpt.replace("11", "12").replace("6", "7")


@pytest.mark.parametrize("excerpt", ["...\nVIOLATED  12 properties\n...\n", "...\nno such line\n"])
def test_another_verdict_or_topic_is_left_to_the_author(excerpt):
    with pytest.raises(NotRenewableError):
        renewed(excerpt, PRINTED)


LINES = st.sampled_from(["a b\n", "a b c\n", "  a c\n", "a 1 s\n"])


@given(st.lists(LINES | st.just("...\n")), st.lists(LINES, min_size=1))
def test_a_renewed_excerpt_matches(shown, printed):
    try:
        text = renewed("".join([*shown[:2], "a b\n", *shown[2:]]), "".join(printed))
    except NotRenewableError:
        return
    assert matches(text, "".join(printed))


def test_a_stale_page_is_named_and_then_rewritten(tmp_path, monkeypatch):
    page, block = tmp_path / "page.md", "```\n$ ionian check\n...\nHOLDS  11 properties\n...\n```\n"
    page.write_text(block * 2)
    _, shown = pages.transcripts(page)[1]
    monkeypatch.setattr(pages, "is_renewing", False)
    with pytest.raises(AssertionError, match=r"page\.md .* python -m ionian\.generate"):
        pages.assert_shown(shown, PRINTED)
    monkeypatch.setattr(pages, "is_renewing", True)
    pages.assert_shown(shown, PRINTED)
    assert page.read_text() == block + block.replace("11", "12")
