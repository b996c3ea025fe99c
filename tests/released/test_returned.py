"""The objects that a release returned keep their public attributes.

If this fails, add an alias: never edit a record.
"""

from pathlib import Path

import pytest

from tests.released import returned

pytestmark = pytest.mark.slow

RECORDS = sorted(Path(__file__).with_name("attributes").glob("*.txt"))
# Where the preview and 0.1.0 contradict each other, 0.1.0 counts.
ONLY_IN_THE_PREVIEW = {"checker": {"candidates", "compare", "departure", "guide", "state", "words"}}


def lost(call, value):
    for record in RECORDS:
        for path, *names in map(str.split, record.read_text().splitlines()):
            of_call, _, attribute = path.partition(".")
            if of_call != call:
                continue
            owner = returned.held(value, attribute) if attribute else value
            gone = ONLY_IN_THE_PREVIEW.get(attribute, ()) if record.stem == "preview" else ()
            yield from (f"{path}.{n}" for n in names if n not in gone and not hasattr(owner, n))


@pytest.mark.parametrize("call", returned.CALLS)
def test_a_returned_object_keeps_its_attributes(call):
    assert set(lost(call, returned.CALLS[call]())) == set()


def test_a_lost_attribute_is_noticed():
    assert {"proof.verdict", "proof.cross_check.hidden"} <= set(lost("proof", object()))
