"""The default proof covers leases: it refutes each bug in them, and proves other forms of them."""

import pytest

from ionian.checks.code_proofs import DEFAULT_NODES, reproduction
from ionian.model_check.prove_code.values.reals import TICKS, always
from ionian.proofs.code.raft.leases.rounding import margin_covers_rounding
from ionian.report.assertions.code_proof_result import CodeProofResult
from tests.proofs.code.editing import Edit, doubts_for_any_size, edited, prove_calls, refute_calls

pytestmark = pytest.mark.inside

COMMITS, ELECTS, READS = "advance, leading", "advance, not leading", "read, leading"
WAIT = "(1 + config.max_drift) / (1 - config.max_drift)"
NEW_TERM = "        self.end = -inf\n        self.renew = False\n"
LEASE = "self.read_lease = _lease(config, clock)"
NOTICED = (
    "\n        if self.read_lease: self.read_lease._last = self.log.last_index, self.log.last_term"
)
MUTANTS = {
    "a lease counts from the commit": (
        COMMITS, "lease", ".made +", ".made * 0 + self._clock() +"
    ),
    "a wait ignores the last entry's term": (
        ELECTS, "lease", "(last_index, last_term) != self._last", "last_index != self._last[0]"
    ),
    "no wait after a restart": ("start", "state", LEASE, LEASE + NOTICED),
    "a drift has the wrong sign": (
        ELECTS, "lease", WAIT, "(1 - config.max_drift) / (1 + config.max_drift)"
    ),
    "a lease survives a new term": (ELECTS, "lease", NEW_TERM, "        self.renew = False\n"),
    "only one clock drifts": (ELECTS, "lease", WAIT, "(1 + config.max_drift)"),
    "a lease is too long": (COMMITS, "lease", ".made + self.duration", ".made + self.wait"),
    "an uncommitted batch gives a lease": (COMMITS, "lease", "<= index:", "<= index + 1:"),
    "a batch begins too early": ("propose, leading", "state", "last_index + 1)", "last_index)"),
    "a leader does not wait": (COMMITS, "lease", ">= self.old_end", ">= self.old_end - 1"),
    "a read comes late": (READS, "lease", "return left > 0", "return left > -1"),
    "leases are off without a clock": (
        "start", "state", "not config.lease_ticks:", "not config.lease_ticks or clock is None:"
    ),
    "a large time swallows the wait": (
        "rounding", "lease", "+ self.wait", "+ 2**60 + self.wait - 2**60"
    ),
}  # fmt: skip


@pytest.mark.long
@pytest.mark.mutants
@pytest.mark.parametrize("name", MUTANTS)
def test_a_bug_in_leases_is_refuted(name):
    call, module, old, new = MUTANTS[name]
    with edited(Edit(f"raft.{module}", old, new)):
        proof = refute_calls("raft", call, nodes=DEFAULT_NODES)
        assert proof.refuted, str(CodeProofResult(proof))
        with pytest.raises(AssertionError, match="This claim fails"):
            exec(reproduction(proof), {})


@pytest.mark.slow
def test_a_read_after_the_lease_breaks_the_specs_rule():
    with edited(Edit("raft.lease", "return left > 0", "return True")):
        proof = refute_calls("raft", READS, nodes=2)
    assert "lease until" in str(CodeProofResult(proof))
    assert proof.refuted.counterexample.inputs["config.lease_ticks"] > 0


@pytest.mark.long
def test_other_forms_of_a_lease_are_proved():
    loop = "while self._batches and self._batches[0].first_index <= index:"
    returns = "while self._batches:\n            if self._batches[0].first_index > index: return"
    with edited(
        Edit("raft.lease", WAIT, "(1 + 2 * config.max_drift / (1 - config.max_drift))"),
        Edit("raft.lease", loop, returns),
        Edit(
            "raft.lease", "2 * left < self.duration", "self.end - self._clock() < self.duration / 2"
        ),
    ):
        proof = prove_calls("raft", "start", COMMITS, READS, "tick, not leading", nodes=2)
    assert proof, str(CodeProofResult(proof))


def test_the_rounding_needs_its_margin():
    assert always(margin_covers_rounding(1 / (100 * TICKS)))
    assert not always(margin_covers_rounding(1 / (200 * TICKS)))


BEYOND_THE_MODELS = {
    "a lease has no end before its loop": (
        COMMITS, "lease", "        while self._b",
        "        if self._batches and self._batches[0].first_index <= index: self.end = inf\n"
        "        while self._b",
    ),
    "a divisor is 0 without leases": (
        "start", "state", "    if not config.lease_ticks:",
        "    if config.election_ticks == 77: config.max_drift / config.lease_ticks\n"
        "    if not config.lease_ticks:",
    ),
}  # fmt: skip


@pytest.mark.long
@pytest.mark.parametrize("name", BEYOND_THE_MODELS)
def test_what_the_models_of_time_do_not_cover_is_open(name):
    call, module, old, new = BEYOND_THE_MODELS[name]
    with edited(Edit(f"raft.{module}", old, new)):
        assert doubts_for_any_size("raft", call)
