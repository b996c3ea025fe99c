"""`ionian refine impl NAME --against REV`, as a user runs it in a repository."""

import json
import re
import shutil
import signal
import subprocess
import sys
import time
from dataclasses import replace
from itertools import takewhile

import psutil
import pytest

from ionian.checks.code_proofs import subject_of
from ionian.checks.refactors.proof import Status, summary_of
from ionian.model_check.prove_code.proving.results import CodeProof, Doubt, Outcome
from tests.conformance.refactor_check.repositories import ROOT, Repository

pytestmark = pytest.mark.inside

PAXOS = "refine impl paxos --against HEAD --seeds 1"
QUICK = f"{PAXOS} --nodes 2"
MULTI_PAXOS = "refine impl multi-paxos --against HEAD --seed 2 --nodes 2"
PROPOSER, ACCEPTOR = "impl/paxos/proposer.py", "impl/paxos/acceptor.py"
LOST = r"impl/paxos has lost the proof that HEAD \(\w+\) had"
UNMODELLED = "self._refusals += 1", "self._refusals += len(str(self._refusals).zfill(1)[:1])"


@pytest.fixture(scope="module")
def cache(tmp_path_factory):
    return tmp_path_factory.mktemp("cache")


@pytest.fixture
def repository(tmp_path, cache):
    return Repository(tmp_path / "clone", cache)


def contents(folder):
    files = [f for f in folder.rglob("*") if f.is_file() and "__pycache__" not in f.parts]
    return {file: (file.read_bytes(), file.stat().st_mtime_ns) for file in files}


@pytest.mark.long
def test_a_correct_refactor_conforms_and_nothing_is_written(repository):
    repository.edit(PROPOSER, "max(votes).value", "max(votes, key=lambda vote: vote.ballot).value")
    before = contents(repository.folder)
    found = repository.ionian(f"{QUICK} --same")
    assert found.status == 0
    assert "Behaviour no output differs from HEAD (" in found.text
    assert "Proof proved for 2 nodes" in found.text
    assert "CONFORMS impl/paxos matches the spec, and behaves as before" in found.text
    assert found.fits_the_screen()
    assert contents(repository.folder) == before


def test_only_a_person_gets_unchanged_and_no_earlier_check_hides_a_bug(tmp_path):
    repository = Repository(tmp_path / "clone")
    host, file = "impl/host/paxos_host.py", tmp_path / "result.json"

    def check():
        found = repository.ionian(
            f"refine impl paxos --against HEAD --seed 2 --nodes 2 --json {file}"
        )
        result = json.loads(file.read_text())
        assert [each["name"] for each in result["against"]["rungs"]] == ["trees", "replay", "runs"]
        assert re.search(r"trees .*\d+ runs?; ", found.errors, re.DOTALL)
        return found.status, result["verdict"], result["runs"] > 0

    repository.edit(PROPOSER, "import Machine", "import Machine  # a comment")
    assert "UNCHANGED" in repository.in_a_terminal(PAXOS)
    assert check() == (0, "conforms", True)
    head = re.search(r"def _put.*\n", (repository.folder / host).read_text())[0]
    repository.edit(host, head, f"{head}    return\n")
    repository.commit()
    repository.edit(PROPOSER, "a comment", "another comment")
    assert check()[:2] == (1, "diverges")
    assert "DIVERGES" in repository.ionian(PAXOS).text


def test_watch_answers_each_save(repository):
    repository.edit(PROPOSER, "import Machine", "import Machine  # a comment")
    command = [sys.executable, "-m", "ionian", *PAXOS.split(), "--nodes=1", "--watch"]
    pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, "text": True}
    with subprocess.Popen(command, cwd=repository.folder, env=repository.environment, **pipes) as p:

        def answer():
            return "".join(takewhile(lambda line: "watching impl/" not in line, p.stdout))

        try:
            assert "the same syntax trees" in answer()
            repository.edit(PROPOSER, "# a comment", "(")
            assert f"error: {PROPOSER}" in answer()
        finally:
            p.terminate()  # a shell's background job ignores SIGINT
    assert p.returncode == 2


@pytest.mark.long
def test_the_proof_repeats_only_what_a_change_can_reach(tmp_path):
    repository = Repository(tmp_path / "clone")
    repository.edit(PROPOSER, "self._refusals += 1", "self._refusals = self._refusals + 1")
    assert "all were proved now" in repository.ionian(QUICK).text
    repository.edit(PROPOSER, "self._refusals + 1", "1 + self._refusals")
    assert re.search(r"obligations 2 were repeated", repository.ionian(QUICK).text)


@pytest.mark.slow
def test_a_difference_is_shown_and_fails_only_with_same(repository, tmp_path):
    # The timeouts have the same range, but each random number gives another one.
    repository.edit("impl/multi_paxos/timer.py", "+ self._random(", "* 2 - 1 - self._random(")
    found = repository.ionian(MULTI_PAXOS)
    assert found.status == 0
    assert "impl/multi_paxos has no proof of its code" in found.text
    assert re.search(r"a run shortened from \d+ events to \d+.* old: .* new: ", found.text)
    assert "CONFORMS impl/multi_paxos matches the spec, but behaves differently" in found.text
    assert found.fits_the_screen()

    found = repository.ionian(f"{MULTI_PAXOS} --same --full --json {tmp_path / 'result.json'}")
    assert found.status == 1
    assert "from ionian.conformance.multi_paxos import MultiPaxosCluster" in found.text
    result = json.loads((tmp_path / "result.json").read_text())
    assert (result["verdict"], result["against"]["runs"]) == ("differs", "conforms")
    assert result["against"]["behaviour"]["first_difference"]["old"] in found.text


@pytest.mark.slow
def test_a_bug_that_no_run_reaches_is_refuted(repository):
    rare = "if m.ballot.round == 5_000_000:\n            vote = None\n        "
    promise = "self.state = AcceptorState(m.ballot, vote)"
    repository.edit(ACCEPTOR, promise, rare + promise)
    found = repository.ionian(QUICK)
    assert found.status == 1
    assert "proof   refuted" in found.errors
    assert "REFUTED a call of impl/paxos breaks a claim" in found.text
    assert "next: ionian prove impl paxos --nodes 2" in found.text
    assert found.fits_the_screen()


@pytest.mark.long
def test_a_reshaped_field_keeps_the_proof_away_and_unreached_lines_decide(repository, tmp_path):
    repository.edit(PROPOSER, 'self._proposed = b""', 'self._offered = [b""]')
    repository.edit(PROPOSER, "_proposed", "_offered[0]")
    rare = "if self._wait == 5_000_000:\n            self._phase_2a()\n        self._wait -= 1"
    repository.edit(PROPOSER, "self._wait -= 1", rare)
    repository.edit(PROPOSER, "is not bytes; encode", "is no bytes; encode")
    repository.edit(PROPOSER, "self._wait = self.config.retry_ticks", "self._wait = 1")
    found = repository.ionian(f"{QUICK} --json {tmp_path / 'result.json'}")
    line = repository.line_of(PROPOSER, "5_000_000")
    assert found.status == 3
    assert "Proof does not apply to this code, so the other checks decide" in found.text
    assert re.search("proofs/code/paxos/view.py.* to do: .* lines in the view", found.text)
    assert re.search(r"not reached, but only for invalid input: proposer.py:\d+ ", found.text)
    assert "Behaviour differs" in found.text
    assert f"{PROPOSER}:{line} is never true: self._wait == 5000000" in found.text
    assert f"{PROPOSER}:{line + 1} never runs: self._phase_2a()" in found.text
    assert re.search(f"INCONCLUSIVE {LOST}; no run or proof reached 2 changed lines", found.text)
    caveats = json.loads((tmp_path / "result.json").read_text())["caveats"]
    assert {
        ("the proof does not apply to this code", "note"),
        ("no run or proof reached 2 changed lines", "not_green"),
        ("not reached, but only for invalid input", "note"),
        ("not covered", "note"),
    } <= {(caveat["what"], caveat["effect"]) for caveat in caveats}
    to_copy, first_answer, rest = found.screen.partition("Behaviour ")
    assert '@builds("Proposer._offered")' in to_copy
    assert replace(found, screen=first_answer + rest).fits_the_screen()


@pytest.mark.long
def test_a_lost_proof_is_in_the_verdict_line_and_fails_only_with_keep_proof(repository, tmp_path):
    repository.edit(PROPOSER, *UNMODELLED)
    found = repository.ionian(f"{QUICK} --same")
    assert found.status == 0
    assert re.search(f"^CONFORMS  {LOST}", found.screen, re.MULTILINE)
    assert found.fits_the_screen()

    found = repository.ionian(f"{QUICK} --keep-proof --json {tmp_path / 'result.json'}")
    assert found.status == 1
    assert re.search(f"^DIFFERS  {LOST}", found.screen, re.MULTILINE)
    assert "--keep-proof needs that proof; in these runs it matches the spec" in found.text
    assert json.loads((tmp_path / "result.json").read_text())["against"]["old_proof"] == "proved"

    repository.commit()
    repository.edit(PROPOSER, "self._wait -= 1", "self._wait += -1")
    found = repository.ionian(f"{QUICK} --keep-proof")
    assert found.status == 0
    assert "it is not proved, nor was HEAD" in found.text


@pytest.mark.long
def test_the_lines_that_the_view_lacks_are_printed(repository):
    repository.edit(PROPOSER, 'self._value = b""', 'self._own: tuple[bytes, int] = (b"", 0)')
    repository.edit(PROPOSER, "self._value = value", "self._own = (value, 1)")
    repository.edit(PROPOSER, "else self._value", "else self._own[0]")
    found = repository.ionian(QUICK)
    assert "to do: append these lines to the view" in found.text
    assert '\n@reads("Proposer._value")\ndef read_value(' in found.screen


@pytest.mark.long
def test_an_edit_of_the_proof_alone_can_lose_it(repository):
    shutil.copytree(ROOT / "proofs", repository.folder / "proofs")
    repository.commit()
    with (repository.folder / "proofs/code/paxos/obligations.py").open("a") as file:
        file.write("from ionian.impl.paxos import nothing\n")
    found = repository.ionian(f"{QUICK} --keep-proof")
    assert found.status == 1
    assert re.search(f"DIFFERS {LOST}", found.text)


@pytest.mark.long
def test_keep_proof_does_not_pass_if_the_old_proof_cannot_run(repository):
    shutil.copytree(ROOT / "proofs", repository.folder / "proofs")
    repository.edit("proofs/code/paxos/obligations.py", "\nfrom ionian.", "\n1 / 0\nfrom ionian.")
    repository.commit()
    repository.edit("proofs/code/paxos/obligations.py", "\n1 / 0\n", "\n")
    repository.edit(PROPOSER, *UNMODELLED)
    found = repository.ionian(f"{QUICK} --keep-proof")
    assert found.status == 3
    assert "INCONCLUSIVE the code is not proved, and it is unknown whether HEAD" in found.text


@pytest.mark.long
def test_a_renamed_field_keeps_the_proof(repository):
    repository.edit(PROPOSER, "_proposed", "_offered")
    found = repository.ionian(f"{QUICK} --same --keep-proof")
    assert found.status == 0
    assert "proof   proved" in found.errors


@pytest.mark.long
def test_a_renamed_class_in_raft_keeps_the_proof(repository):
    for file in (repository.folder / "impl" / "raft").glob("*.py"):
        file.write_text(file.read_text().replace("Flow", "Mode"))
    found = repository.ionian("refine impl raft --against HEAD --same --seed 2 --nodes 1")
    assert found.status == 0
    assert "Proof proved for 1 node" in found.text
    assert "no statement is new; 1 name changed" in found.text


@pytest.mark.long
def test_a_run_that_diverges_is_reported_as_by_the_plain_command(repository):
    repository.edit(PROPOSER, "self._adopt(votes) if votes else self._value", "self._value")
    found = repository.ionian(PAXOS)
    plain = repository.ionian("refine impl paxos --seeds 1")
    assert found.status == 1
    assert found.screen.split("\nDIVERGES")[1] == plain.screen.split("\nDIVERGES")[1]
    assert found.text.startswith("Behaviour differs ")
    # The places in the code leave no room for the answers that the failure has cut short.
    full = repository.ionian(f"{PAXOS} --full")
    assert re.search(
        "^Behaviour differs .* Proof .* Runs the new code diverges .* Coverage ", full.text
    )
    assert found.fits_the_screen()


@pytest.mark.long
def test_a_number_in_a_changed_function_is_made_small_despite_its_probes(repository):
    compare = "return (last_term, last_index) >= "
    rare = "if last_index - self.last_index > 10_000:\n            return True\n        "
    repository.edit("impl/raft/log.py", compare, rare + compare)
    found = repository.ionian("refine impl raft --against HEAD --seed 1")
    assert found.status == 1
    assert "in place of 10000" in found.text
    assert "DIVERGES" in found.text


@pytest.mark.slow
def test_a_revision_that_cannot_be_used_is_an_error(repository):
    repository.edit(PROPOSER, "import Machine", "import Engine")
    repository.commit()
    shutil.rmtree(repository.folder / "impl" / "paxos")
    repository.commit()
    repository.git("checkout", "HEAD~2", "--", "impl")
    reasons = {
        "HEAD": "has no impl/paxos",
        "HEAD^": "'Engine' from 'ionian.impl.paxos.machine' (impl/",
    }
    for name, reason in reasons.items():
        found = repository.ionian(f"refine impl paxos --against {name}")
        assert (found.status, found.screen) == (2, "")
        assert reason in " ".join(found.errors.split())
        assert "Traceback" not in found.errors


@pytest.mark.long
def test_an_interrupt_ends_the_proof_too(tmp_path):
    repository = Repository(tmp_path / "clone")
    repository.edit("impl/raft/quorum.py", "[reached[n] for", "[reached[n] + 0 for")
    command = [sys.executable, "-m", "ionian", "refine", "impl", "raft", "--against", "HEAD"]
    with psutil.Popen(
        command,
        cwd=repository.folder,
        env=repository.environment,
        stdout=subprocess.PIPE,
        text=True,
    ) as process:
        while process.poll() is None and not any(c.children() for c in process.children()):
            time.sleep(0.5)
        others = process.children(recursive=True)
        process.send_signal(signal.SIGINT)
        printed, _ = process.communicate()
    assert process.returncode == 3
    assert "INCONCLUSIVE  interrupted" in printed
    alive = psutil.wait_procs(others, timeout=10)[1]
    assert [other for other in alive if other.status() != psutil.STATUS_ZOMBIE] == []


@pytest.mark.parametrize(
    ("doubt", "status"),
    [
        (Doubt("`heapq.heappush` is not modelled", "write it more plainly"), Status.NOT_APPLICABLE),
        (Doubt("Z3 gives no answer in 60 s", "raise --timeout", is_open_claim=True), Status.OPEN),
        (Doubt("not shown: A claim.", "look", is_open_claim=True), Status.OPEN),
    ],
)
def test_only_a_doubt_about_a_claim_keeps_the_verdict_from_green(doubt, status):
    subject = subject_of("paxos", 1)
    outcomes = [Outcome(o.name, o.node, paths=1, replays=1) for o in subject.obligations]
    outcomes[0].doubts.append(doubt)
    summary = summary_of(CodeProof(subject, outcomes, reached={PROPOSER: [1]}))
    assert (summary.status, summary.doubts, summary.reached) == (status, (doubt,), {})


@pytest.mark.parametrize("file", [".pre-commit-config.yaml", ".github/workflows/refactor.yml"])
def test_the_hook_and_the_job_check_each_implementation(file):
    text = (ROOT / file).read_text()
    names = re.findall(r"ionian refine impl (.+) --against \S+", text)
    if names == ["${{ matrix.name }}"]:
        names = re.findall(r"name: \[(.*)\]", text)[0].split(", ")
    assert names == ["raft", "paxos", "multi-paxos"]
    assert all("--keep-proof" in line for line in re.findall(r"impl [^m].* --against.*", text))


@pytest.mark.slow
def test_both_commands_refuse_a_cache_that_two_clusters_share(repository):
    tally = "impl/multi_paxos/tally.py"
    shared = "import functools\n_answers = functools.cache(lambda members: {})\nclass Tally:"
    repository.edit(tally, "class Tally:", shared)
    repository.edit(tally, "dict[int, bool] = {}", "dict[int, bool] = _answers(config.members)")
    plain = repository.ionian("refine impl multi-paxos --seed 2 --nodes 2")
    found = repository.ionian(MULTI_PAXOS)
    assert (plain.status, found.status) == (1, 1)
    assert found.screen.split("\nDIVERGES")[1] == plain.screen.split("\nDIVERGES")[1]


@pytest.mark.slow
def test_a_changed_default_is_named_and_fails_same(repository):
    repository.edit("impl/multi_paxos/config.py", "1 << 20", "1 << 30")
    found = repository.ionian(f"{MULTI_PAXOS} --same")
    assert found.status == 1
    assert "changed default in Config: max_batch_bytes from 1048576 to 1073741824" in found.text
    assert "DIFFERS" in found.text


@pytest.mark.long
@pytest.mark.parametrize(
    ("file", "old", "new"),
    [
        (PROPOSER, "self._adopt(votes) if votes else self._value", "self._value"),
        ("impl/paxos/quorums.py", "if n in present) > total", "if n in present) > 0"),
        (
            PROPOSER,
            "self._refusals += 1",
            "self._refusals = Phase.all = getattr(Phase, 'all', 0) + 1; assert Phase.all < 20",
        ),
    ],
)
def test_with_a_warm_cache_both_commands_report_the_same_run(repository, tmp_path, file, old, new):
    def result(options):
        repository.ionian(f"refine impl paxos --seeds 5 --json {tmp_path / 'r.json'} {options}")
        found = json.loads((tmp_path / "r.json").read_text())
        return [found.get(key) for key in ("verdict", "seed", "runs", "events")]

    assert result("--against HEAD")[0] == "conforms"
    repository.edit(file, old, new)
    plain = result("--workers 1")
    assert plain[0] == "diverges"
    assert result("--against HEAD --workers 3") == plain


@pytest.mark.slow
@pytest.mark.long
def test_the_runs_that_a_waiver_has_let_pass_still_break_the_promise(repository):
    repository.edit(PROPOSER, "self.config.retry_ticks", "2 * self.config.retry_ticks")
    waived = repository.ionian(f"{PAXOS} --waive retry-ticks")
    assert waived.status == 0
    assert "the waived promise retry-ticks" in waived.text
    found = repository.ionian(PAXOS)
    assert found.status == 1
    assert "match the spec, but retry-ticks is broken" in found.text
    assert "Proof proved for" in found.text


@pytest.mark.slow
def test_a_field_that_differs_is_only_a_warning(repository, tmp_path):
    repository.edit(PROPOSER, 'self._proposed = b""', 'self._proposed = b"none"')
    found = repository.ionian(f"{QUICK} --same --quick --json ../result.json")
    assert found.status == 0
    assert "warning: Proposer._proposed differs after n" in found.text
    assert "old: b''; new: b'none'" in found.text
    assert found.fits_the_screen()
    behaviour = json.loads((tmp_path / "result.json").read_text())["against"]["behaviour"]
    assert [each["field"] for each in behaviour["differing_fields"]] == ["Proposer._proposed"]
