"""The audit alone keeps a search from HOLDS: each test injects a bug into an engine."""

import importlib

import pytest

from ionian import Scope, check
from ionian.model_check.explore.native.generating import ranges, refinement
from ionian.model_check.explore.native.generating.emitter import Writer
from ionian.model_check.explore.native.generating.expressions import Translator
from ionian.model_check.explore.prepare.reduction import messages
from ionian.model_check.explore.prepare.reduction.abstract_run import Possibilities, _exceeds
from ionian.model_check.explore.prepare.reduction.abstract_values import values
from ionian.model_check.explore.search.audit.sample import Sample
from ionian.model_check.explore.search.program.codegen import Program
from ionian.spec.language import NotEnabled, Protocol
from ionian.spec.paxos import Paxos

PAXOS = "check paxos --ballots 2 --workers 1"


@pytest.fixture(autouse=True)
def own_cache(monkeypatch, tmp_path):
    """What a broken engine has computed must not reach other tests."""
    monkeypatch.setenv("IONIAN_CACHE_DIR", str(tmp_path / "cache"))


@pytest.fixture
def caught(ionian):
    def demand(command, status, finding):
        found, text = ionian(command)
        assert "the audit finds that" in text
        assert finding in text
        assert found == status

    return demand


@pytest.fixture
def rejected(ionian, caught):
    """The certificate is rejected. Without one, the audit objects."""

    def demand(command, finding):
        status, text = ionian(command)
        assert (status, "was rejected" in text) == (1, True)
        caught(f"{command} --no-certify", 1, finding)

    return demand


@pytest.fixture
def miscompile(monkeypatch):
    def inject(old, new):
        original = Program._text

        def text(self):
            source = original(self)
            assert old in source
            return source.replace(old, new)

        monkeypatch.setattr(Program, "_text", text)
        monkeypatch.setattr(
            "ionian.model_check.explore.search.interpreted_searches._AFTER_FAILED_AUDIT", 0.0
        )

    return inject


def test_a_number_that_overflows(monkeypatch, caught):
    monkeypatch.setattr(ranges, "_WORD", 2**200)
    caught("check overflow.py", 1, "`capped` is false")


def test_a_wrong_row_of_a_table(monkeypatch, caught):
    monkeypatch.setattr(
        "ionian.model_check.explore.native.generating.expressions.beyond_scope", lambda *_: False
    )
    table = Writer.table
    # The memory after a table may hold anything. Here, all bits are set.
    monkeypatch.setattr(Writer, "table", lambda self, name, rows: table(self, name, [*rows, 15]))
    caught("check beyond_table.py", 1, "takes `act` differently")


def test_two_tables_with_one_name(monkeypatch, caught):
    def table(self, name, rows):
        self.tables[name] = rows
        return name

    monkeypatch.setattr(Writer, "table", table)
    caught("refine same_record_name.py voting", 1, "`as_voting` is false for a step")


def test_an_abstract_step_without_a_value(monkeypatch, ionian):
    careless = refinement._ALLOWED.replace(" or counts[UNDEFINED] != 0", "")
    assert careless != refinement._ALLOWED
    monkeypatch.setattr(refinement, "_ALLOWED", careless)
    status, text = ionian("refine abstract_undefined.py:Shop abstract_undefined.py:Stock")
    assert (status, "sell() is undefined" in text) == (2, True)


def test_a_mapping_that_allows_everything(monkeypatch, caught, changed):
    monkeypatch.setattr(refinement, "_ALLOWED", "    return True")
    path = changed("mapping_by_helper_true.py", {"t in self.done for t": "True for t"})
    caught(f"refine {path}:Forwards {path}:InOrder", 1, "`in_order` is false for a step")


def test_a_deadlock_that_looks_like_a_bound_of_the_scope(monkeypatch, caught, changed):
    monkeypatch.setattr(
        "ionian.model_check.explore.search.program.codegen.guard_follows_store", lambda *_: False
    )
    body = "require(self.tries + 1 <= 2)\n        self.tries += 1"
    late = changed(
        "guard_after_sum.py", {body: "self.tries += 1\n        require(self.tries <= 2)"}
    )
    caught(f"check {late}", 1, "is a deadlock")


def test_symmetry_that_does_not_hold(monkeypatch, caught):
    outcome = Protocol.outcome

    def favours_a_node(self, state, step):
        is_refused = str(step) == "overtake(n=n1)"
        return NotEnabled() if is_refused else outcome(self, state, step)

    monkeypatch.setattr(Protocol, "outcome", favours_a_node)
    caught("check edge_symmetry.py --symmetry --engine interpreter", 1, "symmetry is unsound")


@pytest.mark.parametrize("engine", ["native", "interpreter"])
def test_a_local_name_after_skipped_stores(engine, monkeypatch, rejected, changed):
    let = Possibilities._let

    def stale(self, s, rest, branch):
        fitting = (after for value, after in self.value(s.value, branch) if not _exceeds(value))
        return [found for after in fitting for found in let(self, s, rest, after)]

    monkeypatch.setattr(Possibilities, "_let", stale)
    path = changed("eager_stale_cell.py")
    rejected(f"check {path} --eager --engine {engine}", "drops a message that matters to `reset`")


def test_a_large_sort_that_seems_empty(monkeypatch, rejected, changed):
    neighbour = Possibilities._Neighbour

    def lost(self, e, branch):
        return neighbour(self, e, branch) if values(self.protocol, e.type) else []

    monkeypatch.setattr(Possibilities, "_Neighbour", lost)
    rejected(f"check {changed('eager_large_sort.py')} --eager", "drops a message")


def test_a_message_that_disables_a_step(monkeypatch, rejected, changed):
    path = changed(
        "eager_stale_cell.py",
        {"        self.was_reset = True\n": ""},
        "\n    @action\n    def give_up(self) -> None:\n"
        "        require(len(self.resets) == 0)\n        self.was_reset = True\n",
    )
    for module in (messages, importlib.import_module("ionian.model_check.explore.prepare.stage")):
        monkeypatch.setattr(module, "message_sets", lambda _, o: frozenset(["resets"] * o.eager))
    rejected(f"check {path} --eager --no-cover", "first changes `give_up`")
    rejected(f"check {path} --eager", "first changes `give_up`")


@pytest.mark.parametrize("options", ["", "--symmetry", "--save {}/search"])
def test_fingerprints_that_merge_states(options, miscompile, caught, tmp_path):
    miscompile("fingerprint_of(after, at, left, Hash(hashes[k]))", "np.uint64(7)")
    caught(f"{PAXOS} {options.format(tmp_path)}", 4, "merges two different states")


def test_a_state_that_is_lost(miscompile, caught):
    miscompile(
        "Hash(extras[i])\n",
        "Hash(extras[i])\n            if worker.steps.origins[numbers[i]] >> 40: continue\n",
    )
    caught(PAXOS, 4, "has lost a successor")


def test_a_fault_that_shows_only_deep_in_a_search(miscompile, caught):
    last = len(Paxos.ir.actions) - 1
    miscompile(f"\n    act_{last}_", f"\n    pass  # act_{last}_")
    caught("check paxos", 4, f"`{Paxos.ir.actions[last].name}` differently")


def test_a_wrong_predicate_of_liveness(monkeypatch, caught):
    monkeypatch.setattr(Translator, "_Compare", lambda *_: "True")
    caught("check passing.py", 1, "gives a wrong value for `served`")


def test_the_sample_is_the_same_for_any_number_of_workers():
    one, two = (check(Paxos(Scope(acceptor=3, ballot=2, value=2)), workers=n) for n in (1, 2))
    assert one.sample == two.sample
    assert one.to_json()["audited_states"] > 20


def test_the_sample_has_the_first_states_and_some_of_every_depth():
    sample = Sample()
    sample.offer(10**9, int)
    order = list(sample)
    assert order[:20:2] == list(range(10))
    assert {len(str(number)) for number in order[1:200:2]} == set(range(3, 10))
