"""Which messages of a leader wait, and for how long."""

import asyncio
from types import SimpleNamespace

import pytest

from ionian.impl.raft import Entries
from ionian.impl.raft.messages import AppendEntries, ReadReply
from ionian.service.replica.member.node.outbox import Outbox
from ionian.service.replica.network import frames


def append(commit, commands=(), read_round=0, term=1):
    entries = Entries(2, [term] * len(commands), list(commands))
    return AppendEntries(term, 1, 2, 1, 1, entries, commit, read_round)


def sent(*messages, is_calling=False, is_urgent=False):
    """What follows a first entry: at once, and eventually."""
    found = []

    async def run():
        peers = SimpleNamespace(send=lambda _, frame: found.append(frames.to_message(frame, 1, 2)))
        outbox = Outbox(peers, None)
        outbox.send([append(0, [b"first"])])
        if is_calling:
            outbox.notice_call(2)
        for message in messages:
            outbox.send([message])
            outbox.release(is_urgent)
        at_once = found[1:]
        await asyncio.sleep(0.01)
        return at_once, found[1:]

    return asyncio.run(run())


def test_the_news_of_a_commit_lingers_and_then_leaves():
    assert sent(append(1)) == ([], [append(1)])


@pytest.mark.parametrize("later", [append(1, [b"next"]), append(1, read_round=1)])
def test_the_next_call_saves_it(later):
    assert sent(append(1), later) == ([later], [later])


def test_no_other_message_overtakes_it():
    both = [append(1), ReadReply(1, 1, 2, b"read", 1)]
    assert sent(*both) == (both, both)


@pytest.mark.parametrize(
    ("message", "case"),
    [
        (append(0), {}),
        (append(1, term=2), {}),
        (append(1), {"is_calling": True}),
        (append(1), {"is_urgent": True}),
    ],
)
def test_nothing_lingers_that_somebody_waits_for(message, case):
    assert sent(message, **case) == ([message], [message])
