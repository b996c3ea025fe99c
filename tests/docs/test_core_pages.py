"""The reference of each core is current and complete, and the guide to Paxos runs."""

import dataclasses
import re

import pytest

from ionian.generate.core_pages import CORES, pages
from tests.docs.pages import text_of

GUIDE = "".join(
    re.findall(r"```python\n(.*?)```", text_of("how-to/embed-the-paxos-core.md"), re.DOTALL)
)


@pytest.mark.inside
def test_the_pages_are_current():
    stale = [page.name for page, text in pages().items() if page.read_text("utf-8") != text]
    assert not stale, "run: python -m ionian.generate"


@pytest.mark.inside
@pytest.mark.parametrize("name", CORES)
def test_a_page_has_every_public_name_and_explains_each_option_and_output(name):
    core, page = CORES[name], text_of(f"reference/{name}")
    assert [export for export in core.__all__ if f"`{export}`" not in page] == []
    for record in (core.Config, core.Ready):
        section = page.partition(f"### `{record.__name__}`")[2].partition("\n#")[0]
        rows = {n: r.split(" | ") for n, r in re.findall(r"(?m)^\| `(\w+)` \| (.*) \|$", section)}
        fields = [field for field in dataclasses.fields(record) if field.init]
        assert list(rows) == [field.name for field in fields]
        for field in fields:
            assert rows[field.name][-1], f"give {record.__name__}.{field.name} a docstring"
            if field.default is not dataclasses.MISSING:
                assert eval(rows[field.name][1].strip("`")) == field.default


def test_the_guide_to_paxos_prints_what_its_comments_say(capsys):
    exec(GUIDE, {})
    assert capsys.readouterr().out.split() == re.findall(r"# (b'\w+')", GUIDE) == ["b'red'"] * 3


def test_the_proposers_disagree_if_the_acceptor_forgets_its_vote(capsys):
    exec(GUIDE.replace(", disks[4]", ""), {})
    assert capsys.readouterr().out.split() == ["b'red'", "b'red'", "b'blue'"]
