"""Variations of the cases: the order of sets, stutters, a faulty `init`, and ignored arguments."""

import pytest

from ionian import Scope, ScopeError
from ionian.spec.paxos import Paxos
from ionian.spec.quorums import explicit
from tests.model_check.traces.etcd.falsified_traces import write_lines

SUM = "any(self.term[p] + 1 == self.term[n] for p in Node)"


@pytest.mark.parametrize("command", ["check", "check --engine interpreter", "bmc --max-depth 2"])
@pytest.mark.parametrize(("test", "status"), [("t + 1 == 2", 1), ("t - 2 == 6", 2)])
def test_all_engines_visit_a_set_in_one_order(command, test, status, ionian, changed):
    edits = {
        "Scope, Sort": "Scope, Set, Sort",
        "bad: bool": "bad: bool\n    seen: Set[Term]",
        "bad = False": "bad = False\n        self.seen = Set({Term(1), Term(8)})",
        SUM: f"any({test} for t in self.seen)",
    }
    assert ionian(f"{command} {changed('edge_symmetry.py', edits)} --terms 9")[0] == status


def test_the_audit_visits_a_quorum_as_compiled_code_does(ionian, changed):
    edits = {
        "Protocol, Scope": "Protocol, Quorum, Scope",
        "overtake(self,": "overtake(self, q: Quorum[Node],",
        "for p in Node)": "for p in q - {n})",
        "not self.bad": "not self.bad or any(self.term[n] > 0 for n in Node)",
    }
    assert ionian(f"check {changed('edge_symmetry.py', edits)} --nodes 5 --no-deadlock")[0] == 0


@pytest.mark.parametrize("option", ["--cover", "--eager --no-cover"])
def test_a_dead_message_may_violate_an_action_property(option, ionian):
    status, text = ionian(f"check late_stutter.py {option}")
    assert (status, "searched without --eager" in text) == (1, True)


def test_an_init_without_a_value_is_an_error_in_a_proof(ionian, changed):
    path = changed("below_zero.py", {"Count(0)": "Count(0) - 1", "-= 1": "+= 1"})
    status, text = ionian(f"prove {path} --workers 1")
    assert (status, "init is undefined" in text) == (2, True)


def test_an_abstract_init_without_a_value_is_an_error(ionian, changed):
    path = changed(
        "abstract_undefined.py",
        {"self.left -= 1": "require(True)", "refines\n": "refines, require\n"},
    )
    path.write_text(path.read_text().replace("Count(0)", "Count(0) - 1", 1))
    status, text = ionian(f"refine {path}:Shop {path}:Stock")
    assert (status, "init is undefined" in text) == (2, True)


@pytest.mark.parametrize(("sold", "status"), [("False", 0), ("not self.sold", 1)])
def test_every_mapping_to_a_spec_is_checked(sold, status, ionian, changed):
    second = f"""
    @refines(Stock)
    def again(self) -> Stock:
        return Stock.state_of(left=self.left, sold={sold})
"""
    path = changed("abstract_undefined.py", {"-= 1": "= Count(0)"}, second)
    assert ionian(f"refine {path}:Shop {path}:Stock")[0] == status


def test_a_quorum_system_needs_a_sort():
    with pytest.raises(ScopeError, match=r"no sort `Acceptor`.*`acceptor`"):
        Paxos(Scope(acceptor=2, ballot=2, value=2), quorums={"Acceptor": explicit([1], [2])})


def test_weights_must_allow_a_quorum(ionian):
    status, text = ionian("check paxos --acceptors 3 --quorums weighted:0,0,0")
    assert (status, "give some member a weight" in text) == (2, True)


@pytest.mark.parametrize("command", ["check", "bmc --max-depth 2"])
def test_the_order_of_a_built_set_does_not_matter_to_a_sum(command, ionian, changed):
    path = changed("edge_symmetry.py", {SUM: "any(t + 1 == 2 for t in {Term(1), Term(8)})"})
    status, text = ionian(f"{command} {path} --terms 9")
    assert (status, "VIOLATED fine" in text) == (1, True)


@pytest.mark.parametrize("order", ["abc", "cba"])
@pytest.mark.parametrize(("committed", "status"), [(1, 3), (3, 1)])
def test_a_leader_has_the_older_entries_committed_in_its_term(
    order, committed, status, ionian, tmp_path
):
    follower = {"event": "start", "term": 2, "voted_for": "a", "role": "follower"}
    follower |= {"last_log_index": 1, "last_log_term": 1, "commit_index": 1}
    own = {"a": {"role": "leader"}, "b": {"last_log_index": 3, "commit_index": committed}, "c": {}}
    header = {"format": "ionian", "version": 1, "nodes": [*own]}
    lines = [header, *(follower | {"node": name} | own[name] for name in order)]
    assert ionian(f"trace validate {write_lines(lines, tmp_path / 'trace.ndjson')}")[0] == status


@pytest.mark.parametrize(
    ("command", "status"), [("bmc --max-depth 1", 0), ("bmc --max-depth 2", 1), ("induct", 1)]
)
def test_a_solver_does_not_pass_a_violation_behind_a_sum(command, status, ionian, changed):
    edits = {"tries + 1 <= 2": "tries + 2 <= 3", "action, ": "action, invariant, "}
    few = "\n    @invariant\n    def few(self) -> bool:\n        return self.tries < 2\n"
    found, text = ionian(f"{command} {changed('guard_after_sum.py', edits, few)}")
    assert (found, "VIOLATED few" in text) == (status, status == 1)


def test_a_sort_that_only_a_mapping_uses_is_refused(ionian, lock):
    more = """
class Day(Sort):
    pass

class Same(Lock):
    @refines(Lock)
    def image(self) -> Lock:
        return Lock.state_of(has=Map({n: any(self.has[n] for d in Day) for n in Node}))
"""
    path = lock(more=more)
    status, text = ionian(f"refine {path}:Same {path}:Lock")
    assert (status, "`image` uses the sort Day, which Same lacks" in text) == (2, True)
