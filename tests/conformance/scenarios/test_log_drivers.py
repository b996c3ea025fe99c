"""The test of the log alone finds a stale cache in it, and accepts the correct one."""

import json
import shutil
from dataclasses import replace

import pytest

from ionian.cli.main import run
from ionian.conformance.campaign import IMPLEMENTATIONS, SEEDS, Campaign
from ionian.conformance.counterexamples.shorten import shorten
from ionian.conformance.oracles.violation import ContractViolation
from ionian.conformance.scenarios.edited_log import digest_of_log
from ionian.conformance.scenarios.limits import limits_restored
from ionian.conformance.scenarios.outcome import Outcome
from ionian.conformance.scenarios.runs import Runs
from ionian.impl import multi_paxos, raft
from ionian.impl.raft import Entries
from tests.conformance.mutants.injection import hide
from tests.proofs.code.editing import Edit, edited
from tests.seeds import shifted

pytestmark = [pytest.mark.slow, pytest.mark.inside]

RAFT = IMPLEMENTATIONS["raft"]
MULTI_PAXOS = IMPLEMENTATIONS["multi_paxos"]


def cache_entries(monkeypatch, drops, *, at_snapshot=True):
    """Raft's log keeps the last run from its storage. `drops` gets that run and a cut."""
    from ionian.impl.raft import log

    class Cached(log.Log):
        cached = None

        def entries(self, first, last, max_bytes):
            run = self.cached
            if run is not None and run.first_index <= first and last <= run.last_index:
                part = slice(first - run.first_index, last + 1 - run.first_index)
                is_short = last - first < log.MAX_BATCH_ENTRIES
                if is_short and log.size(run.commands[part]) <= max_bytes:
                    return Entries(first, run.terms[part], run.commands[part])
            run = super().entries(first, last, max_bytes)
            if last < self.offset:
                self.cached = run
            return run

        def store(self, entries):
            cut = self.conflict(entries)
            if cut is not None and self.cached is not None and drops(self.cached, cut):
                self.cached = None
            super().store(entries)

        def restore(self, snapshot):
            self.cached = None if at_snapshot else self.cached
            super().restore(snapshot)

    monkeypatch.setattr("ionian.impl.raft.state.Log", Cached)


def cache_terms(monkeypatch, is_dropped, *, at_snapshot=True):
    """Raft's log keeps each term from its storage. `is_dropped` gets an index and a cut."""
    from ionian.impl.raft import log

    class Cached(log.Log):
        def __init__(self, *arguments):
            super().__init__(*arguments)
            self.known = {}

        def term(self, index):
            if not self.first_index() <= index < self.offset:
                return super().term(index)
            return self.known.setdefault(index, super().term(index))

        def store(self, entries):
            cut = self.conflict(entries)
            super().store(entries)
            if cut is not None:
                self.known = {i: t for i, t in self.known.items() if not is_dropped(i, cut)}

        def restore(self, snapshot):
            self.known = {} if at_snapshot else self.known
            super().restore(snapshot)

    monkeypatch.setattr("ionian.impl.raft.state.Log", Cached)


def cache_the_last_write(monkeypatch, is_cleared):
    """Raft's log keeps the run that it wrote last. A write before its end may have to clear it."""
    from ionian.impl.raft import log

    class Cached(log.Log):
        written = None

        def persisted(self, index, term):
            if index == self.last_index:
                self.written = self.unstable()
            elif is_cleared:
                self.written = None
            super().persisted(index, term)

        def _read(self, first, last):
            run = self.written
            is_hit = run is not None and (run.first_index, run.last_index) == (first, last)
            return run if is_hit and last < self.offset else super()._read(first, last)

    monkeypatch.setattr("ionian.impl.raft.state.Log", Cached)


def cache_votes(monkeypatch, drops, *, is_shared=False):
    """The log of Multi-Paxos keeps each answer of `votes_from`. `drops` gets its slot and a run."""

    class Cached(multi_paxos.Log):
        def __init__(self):
            super().__init__()
            self.known = {}

        def votes_from(self, slot, last=None):
            votes = self.known.setdefault(slot, super().votes_from(slot))
            return votes if last is None else [vote for vote in votes if vote.slot <= last]

        def vote(self, run):
            super().vote(run)
            for slot in [slot for slot in self.known if drops(slot, run)]:
                del self.known[slot]

        def copy(self):
            other = Cached()
            for slot, ballot, command in super().votes_from(1):
                other.vote(multi_paxos.Run(ballot, slot, [command]))
            other.commit_index = self.commit_index
            other.known = self.known if is_shared else {}
            return other

    monkeypatch.setattr("ionian.conformance.multi_paxos.log_driver.Log", Cached)


def up_to_its_end(run, cut):
    return cut <= run.last_index


def only_within(run, cut):
    return run.first_index <= cut <= run.last_index


def from_the_cut_on(index, cut):
    return index >= cut


def up_to_the_last_slot(slot, run):
    return slot <= run.last_slot


STALE = {
    "entries, cut before them": (RAFT, cache_entries, only_within, {}),
    "entries, cut at their end": (RAFT, cache_entries, lambda run, cut: cut < run.last_index, {}),
    "entries, snapshot": (RAFT, cache_entries, up_to_its_end, {"at_snapshot": False}),
    "terms, after the cut": (RAFT, cache_terms, lambda index, cut: index == cut, {}),
    "terms, at the cut": (RAFT, cache_terms, lambda index, cut: index > cut, {}),
    "terms, snapshot": (RAFT, cache_terms, from_the_cut_on, {"at_snapshot": False}),
    "the last write": (RAFT, cache_the_last_write, False, {}),
    "votes, within a run": (MULTI_PAXOS, cache_votes, lambda slot, run: slot <= run.first_slot, {}),
    "votes, copy": (MULTI_PAXOS, cache_votes, up_to_the_last_slot, {"is_shared": True}),
}
CORRECT = {
    "entries": (RAFT, cache_entries, up_to_its_end),
    "terms": (RAFT, cache_terms, from_the_cut_on),
    "votes": (MULTI_PAXOS, cache_votes, up_to_the_last_slot),
}


@pytest.mark.parametrize(("runs", "add", "drops", "options"), STALE.values(), ids=STALE)
def test_a_stale_cache_fails_with_a_short_sequence(runs, add, drops, options, monkeypatch):
    with monkeypatch.context() as patch:
        add(patch, drops, **options)
        failure = shorten(runs.log_alone(0).failure, runs)
        assert failure.check.name == "log-reads"
        assert failure.minimal
        assert len(failure.play.moves) <= 20
        code = failure.as_code()
        with limits_restored(), pytest.raises(ContractViolation):
            exec(code, {})
    with limits_restored():
        exec(code, {})


@pytest.mark.parametrize(("runs", "add", "drops"), CORRECT.values(), ids=CORRECT)
def test_a_correct_cache_passes(runs, add, drops, monkeypatch):
    add(monkeypatch, drops)
    (seed,) = shifted(range(1, 2))
    outcome = runs.log_alone(seed)
    assert outcome.failure is None
    assert outcome.events > 10_000


LOG = "raft.log"
WRONG_METHODS = {
    "a term after the end": Edit(LOG, "if index < self.last_index else None", "$ or 0"),
    "a compacted term": Edit(LOG, "self.snapshot.last_index else None", "$ or 0"),
    "the length decides": Edit(LOG, ">= (self.last_term, self.last_index)", "$ or last_index > 9"),
    "a hint beyond the index": Edit(LOG, "min(index, self.last_index)", "self.last_index"),
    "an older snapshot": Edit(LOG, "self.snapshot or self._s", "self._storage.snapshot() or $"),
    "any stored term": Edit(LOG, " and self._storage.term(index) == term", ""),
    "any vote": Edit(LOG, "has_term and has_vote", "has_term"),
    "a stable index too low": Edit(LOG, "return self.offset - 1", "return max(self.offset - 2, 0)"),
    "a tail that changes": Edit(
        LOG, "if self._run is None:\n            self._terms += entries.terms",
        "if True:\n            self._terms += entries.terms",
    ),
    "a stale size of the tail": Edit(LOG, "            self._run_bytes = None\n", ""),
    "an exact fit": Edit(LOG, "commands))), max_bytes)", "commands))), max_bytes - 1)"),
    "too many entries": Edit(LOG, "first + MAX_BATCH_ENTRIES - 1", "first + MAX_BATCH_ENTRIES"),
    "votes after the end": Edit(
        "multi_paxos.log", "[slot - 1 : last]", "[min(slot, len(self._ballots)) - 1 : last]"
    ),
    "whole after the end": Edit("multi_paxos.log", "last <= len(self._ballots) and ", ""),
}  # fmt: skip


@pytest.mark.parametrize("edit", WRONG_METHODS.values(), ids=WRONG_METHODS)
def test_each_method_and_limit_is_compared(edit):
    with edited(replace(edit, new=edit.new.replace("$", edit.old))):
        failure = IMPLEMENTATIONS[edit.module.partition(".")[0]].log_alone(0).failure
    assert failure is not None


def test_the_drivers_know_each_method_of_their_logs():
    from ionian.conformance.multi_paxos.log_driver import _PlainLog
    from ionian.conformance.raft.log_driver.reads import QUESTIONS
    from ionian.impl.raft.log import Log

    def methods(cls):
        return {name for name, value in vars(cls).items() if callable(value) and name[0] != "_"}

    through_the_node = {"append", "store", "persisted", "restore", "forget_compacted", "load"}
    assert methods(Log) == {*QUESTIONS, "entries", "unstable", "first_index", *through_the_node}
    assert methods(multi_paxos.Log) == methods(_PlainLog) | {"copy"}


def test_a_method_that_is_gone_is_listed_as_not_covered(monkeypatch):
    from ionian.impl.raft.log import Log

    hide(monkeypatch, Log, "last_match_candidate")
    outcome = RAFT.log_alone(0)
    assert outcome.failure is None
    assert any("`log.last_match_candidate` against a list" in gap for gap in outcome.covered)


def test_too_large_a_read_only_breaks_a_promise():
    with edited(Edit(LOG, "return run if fits else _prefix(run, max_bytes)", "return run")):
        outcome = Campaign(RAFT).tolerant_runs.log_alone(0)
    assert outcome.failure is None
    assert [broken.check.name for broken in outcome.broken] == ["max-batch-bytes"]


@pytest.mark.parametrize("runs", [RAFT, MULTI_PAXOS], ids=lambda runs: runs.name)
@pytest.mark.parametrize(("is_edited", "wanted"), [(False, 1), (True, SEEDS)])
def test_the_short_test_has_all_seeds_of_an_edited_log(runs, is_edited, wanted, monkeypatch):
    made = []
    monkeypatch.setattr("ionian.conformance.scenarios.runs.has_edited_log", lambda _: is_edited)
    monkeypatch.setattr(Runs, "make", lambda _, planned: made.append(planned) or Outcome(1, 1))
    Campaign(runs, quick=True).go(range(SEEDS))
    assert [each.func.__name__ for each in made].count("log_alone") == wanted


@pytest.mark.parametrize(
    ("file", "counts"), [("log.py", True), ("entries.py", True), ("election.py", False)]
)
def test_the_code_of_a_log_includes_what_it_imports(file, counts, tmp_path, monkeypatch):
    before = digest_of_log(raft.__name__)
    shutil.copytree(raft.__path__[0], tmp_path, dirs_exist_ok=True)
    with (tmp_path / file).open("a", encoding="utf-8") as opened:
        opened.write("CACHE = {}\n")
    monkeypatch.setattr(raft, "__path__", [str(tmp_path)])
    assert (digest_of_log(raft.__name__) != before) == counts


@pytest.mark.parametrize(
    "fixed", [{"lease_ticks": 3}, {"pre_vote": True}, {"dynamic_members": False}], ids=str
)
def test_the_driver_of_raft_takes_fixed_options(fixed):
    assert replace(RAFT, fixed=fixed).log_alone(1).failure is None


@pytest.fixture
def only_the_log(monkeypatch):
    plan = Runs.plan

    def of_the_log(runs, *arguments):
        return (each for each in plan(runs, *arguments) if each.func == runs.log_alone)

    monkeypatch.setattr(Runs, "plan", of_the_log)


@pytest.mark.usefixtures("only_the_log")
def test_the_short_test_reports_the_sequence(monkeypatch, capsys, tmp_path):
    cache_entries(monkeypatch, only_within)
    files = ["--json", str(tmp_path / "result.json"), "--html", str(tmp_path / "run.html")]
    assert run(["refine", "impl", "raft", "--quick", "--workers", "1", *files]) == 1
    report = capsys.readouterr().out
    assert "DIVERGES  safety: impl/raft fails the check log-reads (seed 0)" in report
    assert "the test reads entr" in report
    assert "but the list has" in " ".join(report.split())
    assert len(report.splitlines()) <= 23
    assert "RaftLogDriver(" in json.loads((tmp_path / "result.json").read_text())["reproduction"]
    assert (tmp_path / "run.html").exists()


@pytest.mark.usefixtures("only_the_log")
def test_other_fields_of_a_message_turn_it_off_and_say_so(monkeypatch):
    messages = "ionian.conformance.raft.log_driver.peer_messages"
    monkeypatch.setattr(f"{messages}.VoteReply", lambda term: None)
    campaign = Campaign(RAFT, quick=True)
    campaign.go([0])
    assert any("the log by itself" in check for check in campaign.checks_off)
