"""The pages with benchmarks have the words of the programs that write them."""

import pkgutil
import string

import pytest

from tests.docs.pages import section

TEMPLATES = [
    "__main__:_PAGE",
    "against_tlc:_PAGE",
    "code_proofs:_PAGE",
    "commands:_CHECKS",
    "commands:_PROOFS",
    "implementation:_PAGE",
    "runtime:_PAGE",
]
UNDER_STRESS = ["recovery:_PAGE", "runtime:_STRESS"]


@pytest.mark.parametrize("name", [*TEMPLATES, *UNDER_STRESS])
def test_a_section_follows_its_template(name):
    heading, _, template = pkgutil.resolve_name(f"benchmarks.{name}").partition("\n")
    page = "../benchmarks/README.md" if name in UNDER_STRESS else "reference/performance.md"
    text = section(page, heading.removeprefix("## ")) + "\n"
    for words, *_ in string.Formatter().parse(template):
        assert words in text
