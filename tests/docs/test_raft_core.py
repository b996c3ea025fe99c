"""The examples of the Raft core run, and what they assert is true."""

import re

import pytest

from tests.docs.pages import outside, section

GUIDE = "how-to/embed-the-raft-core.md"


def names_after(text):
    names = {}
    for block in re.findall(r"```python\n(.*?)```", text, flags=re.DOTALL):
        exec(block, names)
    return names


def test_a_membership_change():
    page = outside(GUIDE, "Use lease reads", "Test your storage", "Test on a faulty cluster")
    names = names_after(page)
    assert names["members"].voters == (2, 3, 4)


@pytest.mark.needs("unix clocks")
def test_a_host_with_a_lease_ticks():
    assert names_after(section(GUIDE, "Use lease reads"))["host"].node.election_elapsed == 1
