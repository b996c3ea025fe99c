"""The examples of docs/raft-core.md run, and what they assert is true."""

import re
from pathlib import Path

DOCUMENT = (Path(__file__).parents[2] / "docs" / "raft-core.md").read_text(encoding="utf-8")


def test_the_examples():
    names = {}
    for block in re.findall(r"```python\n(.*?)```", DOCUMENT, flags=re.DOTALL):
        exec(block, names)
    assert names["members"].voters == (2, 3, 4)
    assert names["host"].node.election_elapsed == 1
