"""What callers of every release may do with `Entries`."""

import pickle
from dataclasses import asdict, dataclass

import pytest
from msgspec import json

from ionian.impl.raft import Entries
from ionian.impl.raft.messages import AppendEntries

RUN = Entries(1, [1], [b"x"])
MESSAGE = AppendEntries(1, 1, 2, 0, 0, RUN, 0, 0)


class Loaded(Entries):
    pass


def test_an_instance_of_a_subclass_is_compared_by_its_content():
    loaded = Loaded(1, [1], [b"x"])
    assert loaded == RUN == pickle.loads(pickle.dumps(loaded))
    assert loaded not in [Entries(2, [1], [b"x"]), Entries(1, [2], [b"x"]), Entries(1, [1], [b""])]
    assert repr(loaded) == "Entries(1, [1], [b'x'])"
    with pytest.raises(TypeError, match="unhashable"):
        hash(loaded)


def test_a_subclass_may_be_a_dataclass_with_its_own_fields():
    @dataclass(frozen=True)
    class Lazy(Entries):
        file: str

    assert Lazy("log").file == "log"


def test_a_callers_own_encoding_is_used():
    encoded = json.encode(MESSAGE, enc_hook=lambda run: run.terms)
    assert json.decode(encoded)["entries"] == [1]
    assert asdict(MESSAGE)["entries"] == RUN
