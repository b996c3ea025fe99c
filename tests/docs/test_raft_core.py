"""The examples of the Raft core run, and what they assert is true."""

import re

import pytest

from tests.docs.pages import outside, section


def names_after(text):
    names = {}
    for block in re.findall(r"```python\n(.*?)```", text, flags=re.DOTALL):
        exec(block, names)
    return names


def test_a_membership_change():
    page = outside("how-to/embed-the-raft-core.md", "Test your storage")
    names = names_after(
        page.replace(section("how-to/embed-the-raft-core.md", "Test on a faulty cluster"), "")
    )
    assert names["members"].voters == (2, 3, 4)


@pytest.mark.needs("unix clocks")
def test_a_host_with_a_lease_ticks():
    assert names_after(section("how-to/use-leases.md", "Raft"))["host"].node.election_elapsed == 1
