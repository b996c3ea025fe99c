"""`--show` for the run of an implementation."""

import gzip
import json
import re
from dataclasses import replace

import pytest

from ionian import IonianError, values_along
from ionian.cli.main import run
from ionian.explorer.address import read_recorded
from ionian.explorer.behaviours import Behaviours
from ionian.explorer.files import open_file
from ionian.explorer.view import recorded_view
from ionian.model_check.traces.validate import check_trace
from ionian.report.implementations.traces import recording_of
from ionian.spec.raft import Raft
from tests.conformance.mutants.catalogue import named
from tests.docs.pages import DOCS

pytestmark = [pytest.mark.inside, pytest.mark.slow]

CONSUL = DOCS.parent / "tests/data/consul/stale-commit.ndjson.gz"
ETCD = DOCS.parent / "tests/data/etcd/bad-leader-minority-line108.ndjson.gz"
LINES = [json.loads(line) for line in gzip.decompress(CONSUL.read_bytes()).splitlines()]


@pytest.fixture
def ionian(capsys, monkeypatch):
    monkeypatch.setenv("COLUMNS", "80")

    def report(*words, status):
        assert run([*map(str, words)]) == status
        return "".join(capsys.readouterr())

    return report


@pytest.fixture(scope="module")
def result():
    return check_trace(CONSUL, most_steps=500)


def column(report):
    return re.findall(r"^  (\d+) +line (\d+):", report, re.MULTILINE)


def changes_of_term(node):
    """The lines of the file that give a node a new term."""
    found, term = [], 0
    for number, line in enumerate(LINES[:122], start=1):
        if line.get("node") == node and line.get("term", term) != term:
            term = line["term"]
            found.append((str(term), str(number)))
    return found


def test_a_column_has_the_values_that_the_trace_logs(ionian, tmp_path):
    page = tmp_path / "run.html"
    words = ("trace", "validate", CONSUL, "--show", "current_term[b]", "--html", page)
    report = ionian(*words, status=1)
    assert column(report) == changes_of_term("b") != changes_of_term("c")
    assert report.index("current_term[b]") < report.index("INVALID")
    assert '"answer">current_term[b]</th>' in page.read_text("utf-8")


def test_the_names_of_a_trace_win_over_those_of_the_spec(ionian, tmp_path):
    text = "\n".join(map(json.dumps, LINES))
    for old, new in zip("abc", ("n0", "n1", "n2"), strict=True):
        text = text.replace(f'"{old}"', f'"{new}"')
    (file := tmp_path / "trace.ndjson").write_text(text)
    report = ionian("trace", "validate", file, "--show", "current_term[n1]", status=1)
    assert column(report) == changes_of_term("b") != changes_of_term("a")


def test_a_wide_expression_gets_lines(ionian):
    wide = " and ".join(["role[a] == Role.LEADER"] * 2)
    report = ionian("trace", "validate", CONSUL, "--show", wide, status=1)
    assert re.findall(rf"{re.escape(wide)}: (\w+)", report) == ["false", "true", "false"]


def test_a_trace_of_etcd(ionian):
    report = ionian("trace", "validate", ETCD, "--show", "term[n]", status=1)
    assert re.search(r"^  1=\d+ 2=\d+ .* line \d+: ", report, re.MULTILINE)


@pytest.mark.parametrize(
    "text", ["set(Term)", "max(Term)", "is_quorum(set(), Value)", "enabled(self.client_request)"]
)
def test_a_loop_without_an_end_is_refused(result, text):
    with pytest.raises(IonianError, match="but in this run, these have no bound"):
        values_along(result.behaviour, text)


def test_the_proof_is_refused(result):
    with pytest.raises(IonianError, match="it needs the proof"):
        values_along(result.behaviour, "started(1)")


def test_a_set_that_lacks_members_is_refused(result, monkeypatch):
    assert values_along(result.behaviour, "len(append_requests)")[-1] > 3
    monkeypatch.setattr("ionian.model_check.shared.given_steps.run._LARGE_SET", 3)
    shortened = check_trace(CONSUL, most_steps=5).behaviour
    saved = open_file(Behaviours(Raft()), "run", recording_of(result).to_itf().encode())
    for each in (shortened, shortened.until(2), saved.trace(saved.end)):
        with pytest.raises(IonianError, match="may lack older members of `append_requests`"):
            values_along(each, "len(append_requests)")


def test_the_explorer_keeps_the_column_and_the_divergence():
    opened = open_file(Behaviours(Raft()), "run", CONSUL.read_bytes())
    address = read_recorded({}, opened.end.recorded, ["current_term[b]"])
    page = recorded_view(opened, address)
    assert page["end"] == address
    assert re.findall(r'"answer new">(\d+)<', page["steps"]) == ["0", "1", "2"]
    refused = recorded_view(opened, replace(address, show=("max(Term)",)))["refused_questions"]
    assert "no bound" in refused["max(Term)"]


def test_a_run_that_diverges(ionian):
    words = ("refine", "impl", "raft", "--seed", 0, "--nodes", 2, "--workers", 1)
    with named("a leader commits with one copy too few").in_place():
        report = ionian(*words, "--show", "role[n]", status=1)
    assert re.search(r"n\d=leader .*event \d+: ", report)
    assert report.index("role[n]") < report.index("\nDIVERGES")


def test_a_wrong_expression_is_refused_before_the_runs(ionian):
    report = ionian("refine", "impl", "paxos", "--show", "max_ball[a]", status=2)
    assert "did you mean `max_bal`?" in " ".join(report.split())


def test_a_simulated_cluster_has_no_spec(ionian):
    assert "needs the states of a spec" in ionian("run", "raft", "--show", "log[n]", status=2)
