"""A replica passes on the options of Config that it does not set itself."""

import asyncio

import pytest

from ionian import Replica


class Counter:
    def __init__(self):
        self.total = 0

    def apply(self, amount):
        self.total += amount
        return self.total

    def snapshot(self):
        return self.total

    def restore(self, total):
        self.total = total


@pytest.mark.needs("replicas")
def test_the_core_gets_the_options(tmp_path):
    async def main():
        options = {"max_inflight": 3, "pre_vote": False}
        async with Replica(Counter(), folder=tmp_path, raft_options=options) as replica:
            assert await replica.submit(2) == 2
            return replica._driver.node.config

    config = asyncio.run(main())
    assert (config.max_inflight, config.pre_vote, config.dynamic_members) == (3, False, True)


@pytest.mark.parametrize(
    ("options", "message"),
    [
        ({"election_ticks": 5}, "sets election_ticks itself; pass election_timeout"),
        ({"max_inflite": 5}, 'did you mean "max_inflight"'),
        ({"id": 2}, 'there is no option "id"'),
        ({"max_inflight": "5"}, "max_inflight must be a whole number"),
        ({"max_inflight": 0}, "must be at least 1"),
        (["pre_vote"], "raft_options must be like"),
    ],
)
def test_other_options_are_refused_before_anything_is_opened(options, message, tmp_path):
    with pytest.raises((TypeError, ValueError), match=message):
        Replica(Counter(), folder=tmp_path / "new", raft_options=options)
    assert not (tmp_path / "new").exists()
