"""Follows the advice of reports, and checks that it does what they promised.

Each case takes the command or the option from the report's own text, so it fails if either the
advice or its effect changes. `tests/model_check/histories/test_causes.py` has the advice of
`linearize`.
"""

import gzip
import re
import shlex
import shutil
import subprocess
import time
from dataclasses import dataclass
from pathlib import Path

import pytest

from ionian.cli.main import run
from ionian.conformance.code_proofs import prove_code
from ionian.impl.simulation.simulation import Simulation
from ionian.model_check.histories import checker
from ionian.model_check.histories.explain import explain
from ionian.model_check.histories.search import Timeout
from ionian.model_check.symbolic.proving.obligations import Settings
from ionian.report.assertions.code_proof_result import CodeProofResult
from tests.conformance.refactor_check.repositories import Repository
from tests.docs.test_check_a_refactor import WRONG_PAXOS
from tests.tiers import long_except

ROOT = Path(__file__).parents[3]
NEXT = r"(?i:next)[^:\n]*: +ionian (.*?)(?:, for | \(|  |$)"
"""The command of a `next:` line, without the remark after it."""


@dataclass(frozen=True)
class Advice:
    """A command, the advice in its report, and what following that advice must show.

    Attributes:
        says: A pattern for the advice. Its groups fill in `then`.
        then: The second command. `{same}` is the first one, and `{rest}` is the first one without
            the words of the first group.
        shows: A pattern for the promised effect, which the first report must not match.
        lacks: A pattern for what the advice promises to remove from the report.
    """

    command: str
    says: str = NEXT
    then: str = "{0}"
    shows: str = ""
    lacks: str = ""
    status: int = 0


def adding(command, says, **promise):
    return Advice(command, says, "{same} {0}", **promise)


def leaving_out(command, says=r"[Ll]eave (?:out )?(--[\w-]+(?: \w+(?= out))?)", **promise):
    return Advice(command, says, "{rest}", **promise)


PAXOS = "paxos --acceptors 2 --ballots 2"
BROKEN = f"{PAXOS} --without promises-from-a-quorum"
RAFT = "raft --nodes 2 --terms 1 --index 1"
PLAIN = "--engine interpreter"
STALE_COMMIT = ROOT / "tests/data/consul/stale-commit.ndjson.gz"
MINORITY = ROOT / "tests/data/etcd/bad-commit-minority-line276.ndjson.gz"
FULL = r"(--full)"

CASES = {
    "list": Advice("list", shows="Default scope"),
    "list one": Advice("list consensus", shows="HOLDS"),
    "why, the names": Advice("why paxos", shows=r"agreement +\(|Agreement"),
    "why, all names": adding("why paxos", rf"{FULL} adds the lemmas", shows="promises_bind"),
    "why, a property": adding("why agreement", rf"{FULL} adds the rules", shows="keep the promise"),
    "why, a property in full": Advice("why agreement --full", lacks="Paxos Made Simple, sections"),
    "why, a definition": Advice("why max_bal", lacks="used by: init"),
    "why, several names": Advice("why leader", lacks="matches"),
    "why, a cut answer": adding("why timeout", rf"{FULL} shows the whole", lacks="more lines"),
    "why, a rule in full": adding("why keep-the-promise", rf"{FULL} adds", shows=r"\bdef |require"),
    "why, a rule": Advice("why promises-from-a-quorum", shows="VIOLATED"),
    "why, a typo": Advice("why agrement", r"did you mean `(\w+)`", "why {0}"),
    "why, an unknown name": Advice("why 'split brain'", r"`ionian (why)` lists", shows="log_m"),
    "another word for a size": Advice(
        f"check paxos --ballots 1 {PLAIN} --nodes 2",
        r"did you mean `(--\w+)`",
        f"check paxos --ballots 1 {PLAIN} {{0}} 2",
        shows="--acceptors 2",
    ),
    "check, then prove": Advice(f"check voting --ballots 1 {PLAIN}", shows="^PROVED"),
    "all variables": adding(f"check {BROKEN} {PLAIN}", FULL, shows="prepares =", status=1),
    "a page": adding(f"check {BROKEN} {PLAIN}", r"(--html \S+)", shows="open run.html", status=1),
    "deadlocks": adding(f"check {RAFT}", r"deadlocks \(add ([^)]*)\)", lacks="deadlocks"),
    "single states": adding(f"check {RAFT}", r"(--no-boxes) counts", lacks="boxes"),
    "a part that is off": adding(
        f"check deployed-raft --nodes 1 --terms 1 --without one-change-at-a-time {PLAIN}",
        r"add (--members 1)",
        lacks="this part of the spec",
    ),
    "thorough with a size": leaving_out("check consensus --thorough", lacks="thorough_scopes"),
    "a saved search in CPython": leaving_out(
        f"check consensus {PLAIN} --save saved", shows="HOLDS"
    ),
    "nothing to resume": Advice(
        "check consensus --resume saved", r"with (--save \S+)", "check consensus {0}", "HOLDS"
    ),
    "a page of all rules": Advice(
        "break paxos --html run.html",
        r"with (--rule) RULE",
        "{same} {0} promises-from-a-quorum",
        shows="open run.html",
    ),
    "induct one property": leaving_out(
        f"induct {PAXOS} --property validity", lacks="only if all", status=3
    ),
    "prove one action": Advice(
        "prove voting --action vote_for", r"leave out (--action)", "prove voting", "^PROVED"
    ),
    "prove without a rule": Advice(
        "prove paxos --property promises_bind --without keep-the-promise",
        r"to see a counterexample: ionian (.*)",
        shows="VIOLATED",
    ),
    "prove without lemmas": Advice(
        "prove 'my files/commit.py'", r"missing lemmas: ionian (.*)", shows="^PROVED"
    ),
    "why, liveness": Advice("why paxos --liveness", lacks="with the stages"),
    "a broken rule in a trace": Advice(
        f"trace validate {STALE_COMMIT}", r"next: .*\n +ionian (.*)", shows="VIOLATED"
    ),
    "a trace without its command": Advice(
        f"trace {MINORITY}", r"write `ionian (.*?)`", shows="INVALID", status=1
    ),
    "more simulated runs": Advice(
        "run paxos --duration 1", then="{0} --runs 2", shows="2 runs of paxos"
    ),
    "a simulated history": Advice(
        "run paxos --duration 1 --history 'my files/h.json'", shows="LINEARIZABLE  my files"
    ),
    "a simulated trace": Advice(
        "run raft --duration 1 --clients 1 --trace 'my files/t.json'", shows="^VALID"
    ),
    "a saved search": Advice(
        "check paxos --ballots 3 --no-diagrams --max-time 0.01 --save 'my files/saved'",
        then="{0} --max-time 600",
        shows="^HOLDS",
    ),
    "walks in the scope that is too large": Advice(
        "check raft --nodes 5 --terms 3 --max-time 0.01",
        r"sample long runs: ionian (.*)",
        f"{{0}} --runs 1 {PLAIN}",
        shows=r"(?s)--nodes 5 .*NO VIOLATION FOUND",
    ),
    "a witness beyond the depth": Advice(
        f"check {RAFT} --max-depth 2 {PLAIN}",
        r"a_leader_is_elected.*\(raise [^)]*(--max-depth)",
        "{same} {0} 6",
        lacks="a_leader_is_elected",
    ),
    "the shortest run": adding(
        f"check {RAFT} --without vote-once-per-term",
        r"(--no-eager) finds the shortest",
        shows="the fewest possible",
        status=1,
    ),
    "a spec that may end": adding(
        f"check ends.py {PLAIN}", r"check with (--no-deadlock)", shows="^HOLDS"
    ),
    "a witness beyond the scope": Advice(
        f"check raft --nodes 1 --terms 1 --index 1 {PLAIN}",
        r"a_follower_learns.*\(raise [^)]*(--nodes)",
        "{same} {0} 2",
        lacks="a_follower_learns",
    ),
    "an untested rule": Advice(
        "check paxos --ballots 1", shows="(?i)every rule|all .*rules|HOLDS .*scopes"
    ),
    "a rule that this scope does not test": Advice(
        f"check voting --ballots 1 --without keep-the-promise {PLAIN}", shows="^VIOLATED"
    ),
    "a lemma's purpose": Advice(
        "prove voting --without votes_are_safe", shows=r"^votes_are_safe\b"
    ),
    "the run of each rule": Advice("break paxos", r"^ +ionian (break .*)", shows="^VIOLATED"),
    "a search for lemmas that gives up": Advice(
        "prove 'my files/commit.py' --suggest --max-time 0.01",
        r"next: run it without (--suggest)",
        "prove 'my files/commit.py'",
        shows="Counterexample to induction",
        status=3,
    ),
    "the lines that a proof excludes": Advice("prove impl paxos", shows=r"\.py: \d"),
    "a skeleton": Advice(
        "refine impl 'my files/node.py:Node' --skeleton", shows="my_raft", status=2
    ),
    "drift without leases": leaving_out(
        "run raft --duration 1 --drift 1 --no-leases", shows="LINEARIZABLE"
    ),
    "all latencies": adding(
        "latency --operations 1 --crashes 1", r"(--stats) shows all", shows="(?m)^zone-c zone-c"
    ),
    "more seeds": Advice(
        "refine impl paxos --nodes 1 --seeds 1", then="{0} --seeds 2", lacks=r"CONFORMS  (\d+) runs"
    ),
    "a comparison without a revision": Advice(
        "refine impl paxos --same", r"as in (--against \w+)", "{same} {0} --nodes 1 --seeds 1"
    ),
}


def without(words, option):
    """The words without an option and its value."""
    name = option.split()[0]
    at = words.index(name)
    has_value = words[at + 1 : at + 2] and not words[at + 1].startswith("--")
    return [*words[:at], *words[at + 1 + bool(has_value) :]]


@pytest.fixture
def ionian(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("COLUMNS", "1000")
    Path("my files").mkdir()
    shutil.copy(ROOT / "docs/two_phase_commit.py", "my files/commit.py")
    Path("ends.py").write_text(Path("my files/commit.py").read_text().replace("@may_end", ""))

    def ask(command):
        status = run(shlex.split(command))
        return status, "".join(capsys.readouterr())

    return ask


def follow(advice, ionian):
    _, report = ionian(advice.command)
    found = re.search(advice.says, report, re.MULTILINE)
    assert found, report
    rest = shlex.split(advice.command)
    rest = without(rest, found[1]) if "{rest}" in advice.then else rest
    command = advice.then.format(*found.groups(), same=advice.command, rest=shlex.join(rest))
    status, followed = ionian(command)
    assert status == advice.status, f"{command}\n{followed}"
    if advice.shows:
        assert not re.search(advice.shows, report, re.MULTILINE), report
        assert re.search(advice.shows, followed, re.MULTILINE), followed
    if advice.lacks:
        before = re.search(advice.lacks, report)
        assert before, report
        assert before[0] not in followed, followed


CHEAP = [
    "why, several names",
    "another word for a size",
    "all variables",
    "a page",
    "a saved search in CPython",
    "a simulated history",
]


@pytest.mark.slow
@pytest.mark.parametrize("case", long_except(CHEAP, CASES))
def test_the_advice_does_what_it_promises(case, ionian):
    follow(CASES[case], ionian)


@pytest.mark.slow
@pytest.mark.parametrize("options", ["", "--continue"])
def test_the_shell_command_shows_the_invalid_line(ionian, options):
    file = shutil.copy(ROOT / "tests/data/etcd/bad-ack-plus-one-line289.ndjson.gz", "my files")
    _, report = ionian(f"trace validate {shlex.quote(file)} {options}")
    command = re.search(r"^next: .*\n +(.*)", report, re.MULTILINE)[1]
    shown = subprocess.run(command, shell=True, capture_output=True, text=True, check=True).stdout
    invalid = gzip.decompress(Path(file).read_bytes()).decode().splitlines()[289 - 1]
    assert shown.splitlines()[-1] == invalid


@pytest.mark.slow
def test_more_time_locates_a_violation(ionian, monkeypatch):
    def needs_a_minute(operations, model, stuck, deadline):
        if deadline < time.monotonic() + 60:
            raise Timeout
        return explain(operations, model, stuck, deadline)

    monkeypatch.setattr(checker, "explain", needs_a_minute)
    Path("history").write_text("1 :invoke :read nil\n1 :ok :read 7\n")
    says = r"next: .* with (--max-time) SECONDS"
    command = "linearize history --model register"
    follow(Advice(command, says, "{same} {0} 600", shows="does not fit", status=1), ionian)


@pytest.mark.long
def test_a_random_lasso_leads_to_a_short_one(ionian):
    spec = (ROOT / "docs/lock_service.py").read_text(encoding="utf-8")
    Path("my files/lock.py").write_text(spec.replace('"grant(c)", "release"', '"grant(c)",'))
    follow(Advice("prove 'my files/lock.py' --liveness", lacks="next, for", status=1), ionian)


@pytest.mark.long
def test_interrupted_runs_continue_with_the_rest(ionian, monkeypatch):
    simulate, seeds = Simulation.run, []

    def interrupted_once(self, until):
        seeds.append(self.seed)
        if seeds.count(2) == 1 and self.seed == 2:
            raise KeyboardInterrupt
        simulate(self, until)

    monkeypatch.setattr(Simulation, "run", interrupted_once)
    follow(Advice("run paxos --duration 1 --runs 4", shows="LINEARIZABLE  2 runs"), ionian)
    assert set(seeds) == {0, 1, 2, 3}


@pytest.mark.long
def test_an_interrupted_proof_continues(ionian):
    def interrupt(proof):
        if proof.outcomes:
            raise KeyboardInterrupt

    report = str(CodeProofResult(prove_code("paxos", 2, Settings(seed=7), interrupt)))
    status, followed = ionian(re.search(NEXT, report, re.MULTILINE)[1])
    assert (status, "\nPROVED" in f"\n{followed}") == (0, True)


def in_a_clone(folder, edit):
    """Runs commands on a copy of `impl` with an uncommitted change."""
    repository = Repository(folder / "clone")
    repository.edit(*edit)
    repository.environment["COLUMNS"] = "1000"

    def ionian(command):
        printed = repository.ionian(command)
        return printed.status, printed.screen

    return ionian


@pytest.mark.long
def test_a_refuted_refactor_leads_to_the_call(tmp_path):
    promise = "self.state = AcceptorState(m.ballot, vote)"
    rare = f"if m.ballot.round == 5_000_000:\n            vote = None\n        {promise}"
    command = "refine impl paxos --against HEAD --seeds 1 --nodes 2"
    advice = Advice(command, shows="next: ionian refine impl paxos", status=1)
    follow(advice, in_a_clone(tmp_path, ("impl/paxos/acceptor.py", promise, rare)))


@pytest.mark.long
def test_a_difference_leads_to_its_run(tmp_path):
    edit = "impl/multi_paxos/node.py", "raise NotLeader(self.leader)", "raise NotLeader(None)"
    command = "refine impl multi-paxos --against HEAD --seed 2 --nodes 2"
    advice = adding(command, rf"next: add {FULL}", shows="import MultiPaxosCluster")
    follow(advice, in_a_clone(tmp_path, edit))


@pytest.mark.long
@pytest.mark.parametrize(
    "advice",
    [
        Advice("refine impl paxos --nodes 3", shows="import PaxosCluster", status=1),
        Advice("refine impl paxos --against HEAD", lacks="next: .*--full", status=1),
        Advice("prove impl paxos", shows="^DIVERGES", status=1),
        Advice("run paxos --runs 200 --duration 1", lacks="next: ", status=1),
    ],
    ids=lambda advice: advice.command,
)
def test_the_advice_after_a_bug_in_the_code(advice, tmp_path):
    follow(advice, in_a_clone(tmp_path, WRONG_PAXOS))
