"""Raft without messages is small, and needs each of its rules. A chapter's test proves it."""

import pytest

from ionian import check
from ionian.cli.main import run
from ionian.proofs.raft.one_page.proof import OnePageRaftProof
from ionian.spec.abstract.one_page_raft import OnePageRaft

pytestmark = pytest.mark.slow


def test_the_proof_has_at_most_twelve_lemmas():
    assert len([stated for stated in OnePageRaftProof.ir.properties if stated.topic]) <= 12


def test_the_default_scope():
    result = check(OnePageRaft(OnePageRaft.default_scope))
    assert (result.verdict, result.distinct_states) == ("holds", 126_916)


@pytest.mark.parametrize("rule", [rule for _, rule in OnePageRaft.ir.rules])
def test_each_rule_is_needed(rule):
    result = check(OnePageRaft(OnePageRaft.default_scope, without=(rule,)))
    assert result.verdict == "violated"


def test_why_leads_to_the_spec_by_its_name(capsys):
    assert run(["why", "commit needs a majority", "--spec", "one-page-raft"]) == 0
    assert "ionian break one-page-raft --rule" in capsys.readouterr().out
