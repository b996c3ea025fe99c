"""Text that contains control characters is wrapped as it is shown."""

from io import StringIO

import pytest

from ionian.report.shared.printing import console, print_next, print_verdict, put


@pytest.mark.parametrize(
    "show",
    [
        lambda out, text: put(out, text, 0),
        lambda out, text: print_verdict(out, "holds", text),
        lambda out, text: print_next(out, f"next: ionian {text}"),
    ],
)
def test_an_escape_counts_with_its_full_width(show):
    file = StringIO()
    show(console(file, width=80), "a\x1b[2J\x9b " * 30)
    assert max(map(len, file.getvalue().splitlines())) <= 80
    assert file.getvalue().count(r"a\x1b[2J\x9b") == 30
