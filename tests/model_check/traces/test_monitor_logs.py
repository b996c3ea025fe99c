"""The monitor remembers its walks from a term to earlier ones."""

import random

import pytest

from ionian.model_check.traces.monitor.logs import Logs, Prefix


@pytest.mark.parametrize("seed", range(20))
def test_remembered_walks_change_no_origin(seed):
    chance, remembering, plain = random.Random(seed), Logs(), Logs()
    for _ in range(200):
        index, term = chance.randint(1, 5), chance.randint(1, 12)
        earlier = Prefix(index, term - chance.randint(1, 3))
        calls = [("note_prefix", term, earlier), ("note_entry", index, term), ("forget", term)]
        ((name, *arguments),) = chance.choices([*calls, ("origin", index, term)], [8, 1, 1, 30])
        plain._walked.clear()
        assert getattr(remembering, name)(*arguments) == getattr(plain, name)(*arguments)


def test_each_new_leader_takes_a_few_steps(monkeypatch):
    logs, steps = Logs(), []
    monkeypatch.setattr(logs, "_has_own_entry", lambda term, _: steps.append(term))
    for term in range(2, 200):
        logs.note_prefix(term, Prefix(term - 1, term - 1))
        assert logs.origin(1, term) == 1
    assert len(steps) < 3 * 200
