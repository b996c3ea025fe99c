"""Tasks in batches give the answers of single tasks, and make many shared values affordable."""

import itertools
import mmap

import numpy as np
import pytest

from ionian import check
from ionian.model_check.explore.native.compiling.pages import discard
from ionian.model_check.explore.search.boxes import frontier
from ionian.spec.raft_family.durable_raft import DurableRaft
from tests.model_check.explore.search.boxes.random_clusters import Author, action, small_protocols
from tests.search_modes import answer


class SharingAuthor(Author):
    """Its specs can always change both shared variables, so a round has several tasks."""

    def text(self):
        elect = action("elect", "n: Node", [], ["self.chief = n"])
        return super().text() + elect + action("finish", "n: Node", [], ["self.done = True"])


def in_batches(protocol, offers, monkeypatch):
    monkeypatch.setattr(frontier, "LEAST_BATCHES", 1)
    monkeypatch.setattr(frontier, "OFFERS_PER_BATCH", offers)
    result = check(protocol, symmetry=True, boxes=True, rule_evidence=False)
    assert not any(each.cause == "rejected" for each in result.fallbacks)
    return answer(result) | {"certify_seconds": 0}


@pytest.mark.slow
def test_generated_specs(tmp_path, monkeypatch):
    sizes = []

    def recorded(*arguments, batches=frontier.batches):
        parts = list(batches(*arguments))
        sizes.extend(part.stop - part.start for part in parts)
        return parts

    monkeypatch.setattr(frontier, "batches", recorded)
    for seed in range(3):
        for protocol, _ in itertools.islice(small_protocols(SharingAuthor(seed), tmp_path), 4):
            assert in_batches(protocol, 10**9, monkeypatch) == in_batches(protocol, 0, monkeypatch)
    assert max(sizes) > 1


def test_discarding_memory_spares_its_neighbours():
    words = np.frombuffer(mmap.mmap(-1, 8 << 21, access=mmap.ACCESS_COPY), np.int64)
    words[:] = 1
    discard(words[5:-5])
    assert np.all(words[:5])
    assert np.all(words[-5:])


@pytest.mark.long
def test_durable_raft_with_three_nodes_needs_one_search():
    protocol = DurableRaft(DurableRaft.default_scope.replace(node=3, term=1))
    result = check(protocol, symmetry=True, boxes=True, workers=2)
    assert (result.verdict, result.certified, result.fallbacks) == ("holds", True, ())
    assert result.distinct_states == 58_728
