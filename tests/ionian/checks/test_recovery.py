"""When a check asks whether the cluster can recover, and what its report and status then are."""

import json
from dataclasses import replace
from functools import partial

import pytest

from ionian import assert_holds
from ionian.cli.main import run
from ionian.explorer.site import Site
from ionian.explorer.uploads import Upload
from ionian.model_check.recovery import alarms, check
from ionian.model_check.recovery.result import Finding, Undecided
from ionian.model_check.recovery.stuck_starts import StartSearch
from ionian.model_check.shared.loading.specs import find_protocol
from tests.ionian.explorer.site_in_process import text_of
from tests.model_check.recovery import primary

pytestmark = pytest.mark.slow

SPECS = f"""
from ionian import Recovery, Scope, Set, Switch, action, constraint, require
from {primary.__name__} import Node, Primary


class Pair(Primary):
    default_scope = Scope(node=2)

    @constraint
    def always(self) -> bool:
        return True


class Stuck(Pair, variant=True):
    @action
    def send(self, n: Node) -> None:
        require(True, rule="a rule")
        super().send(n)
        self.has_sent[n] = True


class MeantToStop(Stuck):
    recovery_check = None


class StuckIfThrifty(Pair, variant=True):
    thrifty: Switch

    @action
    def send(self, n: Node) -> None:
        super().send(n)
        self.has_sent[n] = self.thrifty


class NeedsAll(Primary, variant=True):
    @action
    def finish(self, n: Node) -> None:
        require(len(self.acked[n]) == len(Node))
        super().finish(n)


class NeedsAllByDesign(NeedsAll):
    recovery_check = Recovery(max_down=0)


class Undeclared(Stuck):
    recovery_check = Recovery(nodes=Node, goal="all_have_finished", request="write")


class Misspelt(Pair):
    recovery_check = Recovery(messages=("copy",))
"""


@pytest.fixture
def command(tmp_path, monkeypatch, capsys):
    (tmp_path / "specs.py").write_text(SPECS)
    monkeypatch.chdir(tmp_path)

    def status_and_text(words):
        status = run(words.split())
        captured = capsys.readouterr()
        assert max(map(len, captured.out.splitlines()), default=0) <= 80
        return status, " ".join((captured.out + captured.err).split())

    return status_and_text


def test_a_pass_names_its_scope(command, tmp_path):
    status, text = command("check specs.py:Pair --json out.json")
    assert status == 0
    assert "RECOVERS with no node down; scope: 2 nodes, 2 versions" in text
    assert "nothing calls" not in text
    (result,) = json.loads((tmp_path / "out.json").read_text())["recovery"]
    assert (result["finding"], result["lost"]) == ("recovers", ["copies", "acks"])


def test_an_alarm_has_a_run_that_can_be_saved_and_replayed(command, tmp_path):
    files = "--itf run.itf --html run.html --json out.json"
    status, text = command(f"check specs.py:Stuck --no-proof {files}")
    assert status == 1
    assert "n1 and n2 can never recover" in text
    assert "needs not self.has_sent[n]" in text
    assert "add to the class: recovery_check = None" in text
    assert "can never recover. After this run, all" in (tmp_path / "run.html").read_text()
    site = Site(find_protocol("specs.py:Stuck")())
    link = site.open(Upload("run.itf", (tmp_path / "run.itf").read_bytes()))
    assert "n1 and n2 can never recover" in text_of(site, link)
    saved = json.loads((tmp_path / "out.json").read_text())
    assert (saved["verdict"], saved["property"]) == ("violated", "recovery_check")
    assert saved["trace"][-1]["action"] == "send"

    status, text = command("replay run.itf")
    assert (status, "can never recover" in text) == (0, True)
    document = json.loads((tmp_path / "run.itf").read_text())
    del document["states"][1:]
    (tmp_path / "short.itf").write_text(json.dumps(document))
    status, text = command("replay short.itf --html short.html")
    assert (status, "does not violate recovery_check" in text) == (1, True)
    assert "short.html is not written" in text


@pytest.mark.parametrize(
    ("words", "reason"),
    [
        ("MeantToStop", "the spec opts out"),
        ("Stuck --no-recovery", "skipped with --no-recovery"),
        ("Stuck --without a-rule", "skipped with --without"),
        ("Stuck --constraint always", "skipped with --constraint"),
        ("Stuck --quorums explicit:1", "skipped with --quorums"),
    ],
)
def test_a_skipped_check_is_named(command, words, reason):
    status, text = command(f"check specs.py:{words} --no-deadlock")
    assert status == 0
    assert f"recovery ({reason})" in text.partition("not covered:")[2]


def test_a_question_is_not_about_recovery(command):
    status, text = command("check specs.py:Stuck --invariant only_writers_count")
    assert status == 0
    assert "recovery" in text.partition("not covered:")[2]


def test_sizes_need_the_option_liveness(command):
    assert command("check specs.py:Stuck --versions 3")[0] == 0
    status, text = command("check specs.py:Stuck --versions 3 --liveness")
    assert (status, "scope: 2 nodes, 3 versions" in text) == (1, True)
    status, text = command("check specs.py:Pair --nodes 3 --liveness")
    assert status == 0
    assert "RECOVERS with 1 node down; scope: 3 nodes" in text


@pytest.mark.long
@pytest.mark.parametrize("spec", ["paxos", "flexible-paxos"])
def test_liveness_checks_the_named_spec_and_not_its_proof_or_parent(command, spec):
    status, text = command(f"check {spec} --liveness --acceptors 2")
    assert status == 0
    assert f"{spec} --acceptors 2 --ballots 2 --values 2 RECOVERS" in text


def test_each_switch_is_turned_on(command):
    status, text = command("check specs.py:StuckIfThrifty")
    assert status == 1
    assert "thrifty = 1" in text.partition("VIOLATED")[2]


def test_fewer_faults_are_named_with_the_line_that_accepts_them(command):
    status, text = command("check specs.py:NeedsAll")
    assert status == 3
    assert "NeedsAll tolerates fewer faults than Primary" in text
    assert "recovery_check = Recovery(max_down=0)" in text
    assert command("check specs.py:NeedsAllByDesign")[0] == 0


def test_the_page_of_fewer_faults_needs_no_second_search(command, tmp_path, monkeypatch):
    original = check.check_recovery

    def only_the_first(protocol, **options):
        assert "after" not in options
        return original(protocol, **options)

    with monkeypatch.context() as patched:
        patched.setattr(check, "check_recovery", only_the_first)
        status, text = command("check specs.py:NeedsAll --html run.html --itf run.itf")
    assert (status, "tolerates fewer faults" in text) == (3, True)
    assert "tolerates fewer faults" in (tmp_path / "run.html").read_text()
    status, text = command("replay run.itf")
    assert (status, "tolerates fewer faults" in text) == (0, True)


def test_the_last_screen_has_the_verdict_the_edit_and_the_next_step(tmp_path, capsys):
    (tmp_path / "specs.py").write_text(SPECS)
    assert run(["check", f"{tmp_path}/specs.py:Stuck"]) == 1
    screen = " ".join(" ".join(capsys.readouterr().out.splitlines()[-23:]).split())
    for part in ("VIOLATED stuck after", "you have edited send (", "recovery_check = None"):
        assert part in screen


def test_an_undeclared_set_gives_status_3_and_a_question(command):
    status, text = command("check specs.py:Undeclared --no-proof")
    assert status == 3
    assert "do they hold messages, or are they durable?" in text
    assert """add to the class's Recovery(...): durable=("copies", "acks")""" in text


@pytest.mark.parametrize(("owner", "part"), [(StartSearch, "run_to"), (alarms, "is_certified")])
def test_a_stuck_start_that_is_not_confirmed_gives_status_3(command, monkeypatch, owner, part):
    def fail(*_):
        raise Undecided("an obstacle")

    monkeypatch.setattr(owner, part, fail)
    status, text = command("check specs.py:Stuck --no-proof")
    assert status == 3
    assert "a start seems stuck" in text.partition("INCONCLUSIVE")[2]


def test_a_stuck_start_without_a_run_hides_no_run_of_a_later_scope(command, monkeypatch):
    original = check.check_recovery

    def unconfirmed_at_first(protocol, **options):
        found = original(protocol, **options)
        return found if found.is_stuck else replace(found, finding=Finding.UNCONFIRMED, reason="?")

    monkeypatch.setattr(check, "check_recovery", unconfirmed_at_first)
    status, text = command("check specs.py:StuckIfThrifty --no-proof")
    assert (status, "can never recover" in text) == (1, True)


def test_the_status_stays_if_the_effort_runs_out(command, monkeypatch):
    monkeypatch.setattr(check, "check_recovery", partial(check.check_recovery, effort_seconds=0))
    status, text = command("check specs.py:Stuck")
    assert status == 0
    assert "recovery is not covered: the effort for this scope is used up" in text
    assert "RECOVERS" not in text
    monkeypatch.setattr(check, "check_recovery", check.check_recovery.func)
    advice = text.partition("to see it: ionian ")[2].partition("--liveness")[0]
    assert command(advice.replace("\\", "") + "--liveness")[0] == 1


def test_a_mistake_in_the_declaration_is_an_error(command):
    status, text = command("check specs.py:Misspelt")
    assert (status, "specs.py:" in text, "`copy`" in text) == (2, True, True)


class SendsOnce(primary.Primary):
    default_scope = primary.Primary.default_scope.replace(node=2, sends_once=1)


def test_assert_holds():
    with pytest.raises(AssertionError, match="can never recover"):
        assert_holds(SendsOnce)
    assert assert_holds(SendsOnce, recovery=False)
