"""A Config refuses a quorum function exactly if two of its quorums have no common member."""

from itertools import combinations, product
from random import Random

import pytest

from ionian.impl import multi_paxos, paxos
from ionian.impl.paxos import ConfigError


def of_paxos(nodes, quorums):
    return paxos.Config(1, (1,), nodes, (), quorums=quorums)


def of_multi_paxos(nodes, quorums):
    return multi_paxos.Config(1, nodes, quorums=quorums)


pytestmark = pytest.mark.parametrize("config", [of_paxos, of_multi_paxos])


def test_two_halves_are_refused(config):
    with pytest.raises(ConfigError, match=r"\[1, 2\] and \[3, 4\] are quorums without a common"):
        config((1, 2, 3, 4), lambda present: len(present) >= 4 / 2)


def test_the_empty_set_is_refused(config):
    with pytest.raises(ConfigError, match="without a common member"):
        config((1,), lambda _: True)


def test_any_function_gets_the_verdict_of_comparing_all_its_quorums(config):
    nodes, random, verdicts = (1, 2, 3, 4), Random(0), []
    sets = [frozenset(c) for size in (1, 2, 3) for c in combinations(nodes, size)]
    for _ in range(200):
        quorums = {frozenset(nodes), *random.sample(sets, random.randrange(5))}
        verdicts.append(all(a & b for a, b in product(quorums, quorums)))
        if verdicts[-1]:
            config(nodes, quorums.__contains__)
        else:
            with pytest.raises(ConfigError, match="without a common member"):
                config(nodes, quorums.__contains__)
    assert 50 < sum(verdicts) < 150


def test_the_limit_is_twelve_acceptors(config):
    with pytest.raises(ConfigError, match="without a common member"):
        config(tuple(range(1, 13)), bool)
    asked = []
    config(tuple(range(1, 14)), lambda present: asked.append(present) is None)
    assert len(asked) == 1
