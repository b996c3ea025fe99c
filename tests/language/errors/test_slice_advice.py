"""The warning about a lower bound, and the advice for the forms of `del` that are refused."""

import pytest

from ionian import Scope, SpecError
from ionian.language.introspection.parse_record import reading_of
from tests.language.errors.refusals import in_action

SPEC = """
from ionian import *

class Term(Ordered): pass
class Index(Position): pass

class P(Protocol):
    log: Seq[Index, Term]
    rows: Map[Term, Map[Term, Seq[Index, Term]]]

    def init(self) -> None:
        self.log = [0, 1, 2]
        self.rows = {a: {b: [0, 1, 2] for b in Term} for a in Term}

    @action
    def act(self, t: Term) -> None:
        """


def warnings_of(spec):
    return reading_of(spec).warnings


def log_after(spec):
    protocol = spec(Scope(term=3, index=3))
    (_, after), *_ = protocol.successors(protocol.initial_states()[0])
    return list(after.log)


@pytest.mark.parametrize("line", ["x = self.log[t:]", "x = list(self.log[t:])", "del self.log[t:]"])
def test_a_lower_bound_from_the_front_gets_one_warning(line, load_spec):
    (warning,) = warnings_of(load_spec(SPEC + line).P)
    assert warning.found.startswith("`self.log[t:]` begins after position `t`")
    assert warning.line == SPEC.count("\n") + 1


def test_other_bounds_get_no_warning(load_spec):
    line = "x = self.log[:t], self.log[0:t], self.log[-2:t], self.log[-t:]; del self.log[:t]"
    assert not warnings_of(load_spec(SPEC + line).P)


def test_the_advice_of_the_warning_keeps_the_meaning_and_ends_it(load_spec):
    warned = load_spec(SPEC + "del self.log[1:]").P
    advised = load_spec(SPEC + warnings_of(warned)[0].instead.split("`")[1]).P
    assert log_after(warned) == log_after(advised) == [0]
    assert not warnings_of(advised)


def test_a_sequence_in_an_inner_map_is_truncated(load_spec):
    line = "del self.rows[t][t][2:]; self.log = self.rows[t][t]"
    assert log_after(load_spec(SPEC + line).P) == [0, 1]


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ("del self.log[0]", [1, 2]),
        ("del self.log[2]", [0, 2]),
        ("del self.log[-1]", [0, 1]),
        ("del self.log[-3]", [1, 2]),
        ("del self.log[1:2]", [0, 2]),
        ("self.log[1:] = [2]", [0, 2]),
        ("self.log[:2] = [2]", [2, 2]),
        ("self.log[1:2] = [2] if t > 0 else [0]", [0, 0, 2]),
        ("q = self.log[:]; del q[1:]; self.log = q", [0]),
    ],
)
def test_the_advice_for_another_change_makes_that_change(line, expected, load_spec):
    with pytest.raises(SpecError) as caught:
        load_spec(SPEC + line)
    assert caught.value.line == SPEC.count("\n") + 1
    refused = line[caught.value.column - 9 :].partition(";")[0]
    advised = line.replace(refused, caught.value.message.rpartition("write ")[2])
    assert log_after(load_spec(SPEC + advised).P) == expected


@pytest.mark.parametrize(
    ("lines", "advice"),
    [
        ("del self.log[::2]", "there is no rewrite"),
        ("del self.term[n]", r"let it hold Options, and write self.term\[n\] = None"),
        ("del self.log[1:], self.log[:1]", "one `del` on each line"),
        ("old = self.log\ndel old[1:]", "`old` is another name for `self.log`"),
        ("old = self.log\ndel self.log[1:]\nself.flag = bool(old)", r"\.copy\(\)"),
    ],
)
def test_other_deletions_are_refused(lines, advice, load_spec):
    with pytest.raises(SpecError, match=advice):
        load_spec(in_action(lines))


MAPPING = """self.log = self.log[:0]

class Q(P):
    @refines(P)
    def image(self) -> State:
        return P.state_of(log=LOG, rows=self.rows)
"""


@pytest.mark.parametrize("advised", ["self.log[:i]", "self.log.part(i, self.log.last)"])
def test_a_refinement_mapping_is_told_which_slices_it_can_use(advised, load_spec):
    with pytest.raises(SpecError) as caught:
        load_spec(SPEC + MAPPING.replace("LOG", "self.log[1:]"))
    assert advised.replace("self.log", "s") in caught.value.message
    assert caught.value.line == (SPEC + MAPPING).count("\n")
    followed = advised.replace("i", "self.rows[0][0].last")
    assert load_spec(SPEC + MAPPING.replace("LOG", followed)).Q.ir.refinements
