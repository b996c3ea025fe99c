"""Each release in the changelog has a date, and fits a screen."""

import re

from tests.docs.pages import text_of

MAX_LINES = 24


def test_each_release_has_a_date_and_fits_a_screen():
    _, *releases = text_of("../CHANGELOG.md").split("\n## ")
    assert releases
    for release in releases:
        summary = release.partition("\n### ")[0]  # tables to look something up may follow
        title, *lines = summary.strip().splitlines()
        assert re.fullmatch(r"Unreleased|.+ \(\d{4}-\d\d-\d\d\)", title)
        assert len(lines) < MAX_LINES, f"{title}: move details to a subsection"
