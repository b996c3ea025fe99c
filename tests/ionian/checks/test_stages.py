"""Each row of the table of statuses is reached by a check, and nothing else gives a status."""

from collections.abc import Callable
from dataclasses import dataclass, field, replace

import pytest

from ionian import check
from ionian.checks import check_spec as module
from ionian.checks import conclusion, outcomes, scope_search, stages
from ionian.checks.check_spec import check_spec
from ionian.checks.request import CheckRequest
from ionian.checks.stages import TABLE, Cause, Failed, Open, Passed, Stage, Waived, status_of
from ionian.generate import check_statuses
from ionian.model_check.checking.branches.search import MissedBranch
from ionian.model_check.checking.vacuity import Lack
from ionian.model_check.explore.common.effort import EFFORT_SPENT
from ionian.model_check.explore.search.walks import on_their_own
from ionian.model_check.prove import for_a_check
from ionian.model_check.prove.solving.prover import Discharge
from ionian.model_check.recovery import check as recovery
from ionian.model_check.recovery.result import Finding, RecoveryResult
from ionian.model_check.shared.running.trace import Origin
from ionian.model_check.shared.verdicts.verdict import EXIT_STATUS
from ionian.model_check.shared.words.caveats import Caveat
from ionian.platforms.reasons import BY_THE_CLOCK
from tests.ionian.checks.proved_locks import ACCEPTS, FREE, INIT, LOCK, WEAK_LEMMA, WRONG_FOR_THREE
from tests.model_check.checking.test_vacuity import VOTE

UNPROVED = LOCK.partition("    @lemma")[0]
LISTED = "    thorough_scopes = (ThoroughScope(Scope(node=3), by_default=True),)\n"
RECOVERY = '    recovery_check = Recovery(nodes=Node, goal="is_entered", max_down=0)\n'
UNSAFE = UNPROVED.replace(FREE, "return True")


def member(decorator, name, body):
    return f"\n    @{decorator}\n    def {name}(self) -> bool:\n        return {body}\n"


def with_switches(text, names):
    return text.replace("    holder:", "".join(f"    {n}: Switch\n" for n in names) + "    holder:")


ENTERED = member("witness", "is_entered", "self.holder is not None")
NEVER = member("witness", "is_crowded", "len(self.inside) == 2")
RECOVERING = UNPROVED + ENTERED + RECOVERY
NEVER_WAITS = """
class Variant(Lock, variant=True):
    @action
    def wait(self, n: Node) -> None:
        pass
"""
ONLY_FOR_TWO = UNPROVED.replace("require(", "require(len(Node) == 2); require(").replace(
    "self.waiting |=", "require(len(Node) == 2); self.waiting |="
)


def interrupt(*_, **__):
    raise KeyboardInterrupt


def patching(target, name, value):
    return lambda monkeypatch: monkeypatch.setattr(target, name, value)


def stopping(is_large, reason=EFFORT_SPENT):
    def search(protocol, **settings):
        result = check(protocol, **settings)
        return replace(result, stopped=reason) if is_large(protocol.scope.sizes) else result

    return patching(scope_search, "check", search)


def finding(found, **others):
    def result(protocol, **_):
        return RecoveryResult(origin=Origin.of(protocol), finding=found, **others)

    def patch(monkeypatch):
        monkeypatch.setattr(recovery, "check_recovery", result)
        monkeypatch.setattr(module, "planned_starts", lambda request: [request.protocol])

    return patch


def branch(*, never):
    missed = [MissedBranch("lock.py", 1, "x", outcome=True, never=never)]
    return patching(module, "missed_branches", lambda *_: missed)


def by_the_clock(_task, obligations, *_):
    return Discharge(obligations[0], "unknown", reason=BY_THE_CLOCK)


@dataclass
class Case:
    stage: Stage
    cause: object
    statuses: tuple[int, int]
    text: str
    patch: Callable = lambda _: None
    request: dict = field(default_factory=dict)
    settings: dict = field(default_factory=dict)


SMALL = (Caveat("skipped", "one node", effect="not_green"),)
FAST = with_switches(UNPROVED, ["fast"])
CASES = [
    Case(Stage.SCOPES, Cause.VIOLATION, (1, 1), UNSAFE),
    Case(Stage.SWITCHES, Cause.VIOLATION, (1, 1), FAST.replace(FREE, f"{FREE} or self.fast")),
    Case(Stage.WALKS, Cause.VIOLATION, (1, 1), WRONG_FOR_THREE),
    Case(Stage.RECOVERY, Finding.NEVER, (1, 1), RECOVERING, finding(Finding.NEVER)),
    *(
        Case(Stage.RECOVERY, each, (3, 3), RECOVERING, finding(each))
        for each in (
            Finding.NOT_WITHIN_BOUNDS,
            Finding.FEWER_FAULTS,
            Finding.UNCONFIRMED,
            Finding.NEEDS_DECLARATION,
        )
    ),
    Case(Stage.SCOPES, Cause.LIMIT, (3, 3), UNPROVED, settings={"max_memory": 1}),
    Case(Stage.PROOF, Cause.LIMIT, (3, 3), LOCK, patching(for_a_check, "first_open", interrupt)),
    Case(Stage.SWITCHES, Cause.LIMIT, (3, 3), FAST, stopping(lambda s: "fast" in s, "interrupted")),
    Case(Stage.WALKS, Cause.LIMIT, (3, 3), FAST, patching(on_their_own, "walk", interrupt)),
    Case(
        Stage.RECOVERY,
        Cause.LIMIT,
        (3, 3),
        RECOVERING,
        finding(Finding.NOT_COVERED, reason="interrupted", is_stopped=True),
    ),
    Case(
        Stage.SCOPES,
        Cause.NOTHING_CHECKED,
        (3, 3),
        ONLY_FOR_TWO.replace("node=2", "node=1"),
        settings={"deadlock": False},
    ),
    Case(
        Stage.SCOPES,
        Cause.SMALL_DEFAULT_SCOPE,
        (3, 3),
        UNPROVED,
        patching(outcomes, "limits_of_default_scope", lambda _: SMALL),
    ),
    Case(Stage.WITNESSES, Lack.NO_WITNESS, (3, 3), UNPROVED + NEVER),
    Case(
        Stage.WITNESSES,
        Lack.LOST_WITNESS,
        (3, 3),
        UNPROVED + ENTERED + member("witness", "waits", "len(self.waiting) > 0") + NEVER_WAITS,
    ),
    Case(Stage.PROOF, Cause.LOST_PROOF, (3, 3), WEAK_LEMMA),
    Case(Stage.PROOF, Cause.CLOCK, (3, 3), LOCK, patching(for_a_check, "first_open", by_the_clock)),
    Case(
        Stage.SCOPES, Cause.TOO_LARGE, (3, 3), UNPROVED + LISTED, stopping(lambda s: s["node"] > 2)
    ),
    Case(Stage.SWITCHES, Cause.TOO_LARGE, (3, 3), FAST, stopping(lambda s: "fast" in s)),
    Case(
        Stage.WITNESSES,
        Cause.UNREACHED_IN_ASSERTION,
        (3, 3),
        UNPROVED + ENTERED + NEVER,
        request={"unreached": ()},
    ),
    Case(Stage.WITNESSES, Lack.MISSED_WITNESS, (0, 3), UNPROVED + ENTERED + NEVER),
    Case(Stage.WITNESSES, Lack.EMPTY_SCOPE, (0, 3), VOTE),
    Case(Stage.BRANCHES, Cause.BRANCH_NEVER_RAN, (0, 3), UNPROVED, branch(never=True)),
    Case(Stage.RECOVERY, Finding.NOT_COVERED, (0, 3), RECOVERING, finding(Finding.NOT_COVERED)),
    Case(Stage.RECOVERY, Cause.OTHER_ENGINE, (0, 3), RECOVERING),
    Case(Stage.SETTINGS, Cause.MISSPELLED, (0, 3), UNPROVED + "    require_proof = False\n"),
    Case(Stage.SETTINGS, Cause.MISSPELLED, (0, 3), UNPROVED + "    side_condition = ()\n"),
    Case(Stage.PROOF, Cause.NO_PROOF, (0, 0), UNPROVED),
    Case(
        Stage.PROOF,
        Cause.ADDED_PROPERTY,
        (0, 0),
        LOCK + "\nclass Variant(Lock):" + member("invariant", "is_small", "len(Node) < 9"),
    ),
    Case(
        Stage.SCOPES,
        Cause.TOO_LARGE_BUT_PROVED,
        (0, 0),
        LOCK + LISTED,
        stopping(lambda s: s["node"] > 2),
    ),
    Case(
        Stage.SCOPES,
        Cause.NOTHING_CHECKED_IN_FURTHER_SCOPE,
        (0, 0),
        ONLY_FOR_TWO + LISTED,
        settings={"deadlock": False},
    ),
    Case(
        Stage.SWITCHES,
        Cause.MANY_SWITCHES,
        (0, 0),
        with_switches(UNPROVED, "abcd"),
        request={"walks": False},
    ),
    Case(
        Stage.WALKS,
        Cause.CANNOT_WALK,
        (0, 0),
        with_switches(UNPROVED, ["costly"]),  # the cache has the walks of the other specs
        patching(on_their_own, "is_costly", bool),
    ),
    Case(Stage.BRANCHES, Cause.BRANCH_NOT_SEEN, (0, 0), UNPROVED, branch(never=False)),
]


@pytest.fixture
def checked(load_spec):
    def result(text, settings=(), **request):
        names = vars(load_spec(text))
        spec = names.get("Variant") or names.get("Lock") or names["Vote"]
        settings = {"engine": "interpreter", "workers": 1, **dict(settings)}
        given = {"spec": spec, "protocol": spec(), "settings": settings, "in_this_process": True}
        return check_spec(CheckRequest(has_sizes=False, **given, **request))

    return result


@pytest.mark.slow
@pytest.mark.parametrize("case", CASES, ids=lambda case: f"{case.stage}-{case.cause.name}")
def test_a_row_gives_its_status(case, checked, monkeypatch):
    case.patch(monkeypatch)
    for strict, status in zip((False, True), case.statuses, strict=True):
        found = checked(case.text, case.settings, strict=strict, **case.request)
        outcome = found.outcomes[case.stage]
        assert (type(outcome), outcome.cause) == (Failed if status == 1 else Open, case.cause)
        assert EXIT_STATUS[found.verdict] == status_of(case.stage, outcome, strict=strict) == status
        assert bool(found.objection or found.stopped) == (status == 3)
        assert ("--strict" in found.objection) == (status > case.statuses[0])


def test_every_row_has_a_case():
    assert {stages.row_for(case.stage, case.cause) for case in CASES} == set(TABLE)


def test_every_cause_has_a_row():
    without = {*Cause, *Finding, *Lack} - {row.cause for row in TABLE}
    assert without == {Cause.NOT_RUN, Finding.RECOVERS}


def test_the_reference_has_the_table():
    page = check_statuses.PAGE.read_text(encoding="utf-8")
    assert page == check_statuses.renewed(page), "run: python -m ionian.generate pages"


@pytest.mark.slow
def test_a_cause_without_a_row_does_not_pass(checked, monkeypatch):
    others = tuple(row for row in TABLE if row.cause is not Cause.NO_PROOF)
    monkeypatch.setattr(stages, "TABLE", others)
    found = checked(UNPROVED)
    assert (found.verdict, found.objection) == ("inconclusive", "the stage `proof` has no answer")
    assert found.searched.verdict == "inconclusive", "the report of one scope prints this"


@pytest.mark.slow
@pytest.mark.parametrize("work", ["_prove", "_search_switches", "_walk", "_check_recovery"])
def test_a_stage_that_is_left_out_does_not_pass(work, checked, monkeypatch):
    assert checked(RECOVERING, checks_recovery=False)
    monkeypatch.setattr(module, work, lambda *_: None)
    assert checked(RECOVERING, checks_recovery=False).verdict == "inconclusive"


@pytest.mark.slow
def test_a_remark_decides_no_status(checked, monkeypatch):
    monkeypatch.setattr(conclusion, "_of_walks", lambda _: SMALL)
    assert checked(LOCK).verdict == "holds"
    monkeypatch.setattr(conclusion, "_objections", lambda *_, **__: {})
    assert checked(WEAK_LEMMA).verdict == "inconclusive"


@pytest.mark.slow
def test_the_user_waives_a_stage_even_with_strict(checked):
    found = checked(
        WEAK_LEMMA + ENTERED + RECOVERY, strict=True, proves=False, checks_recovery=False
    )
    assert found
    assert found.outcomes == dict.fromkeys(Stage, Passed()) | {
        Stage.PROOF: Waived("--no-proof"),
        Stage.WALKS: Waived("--no-proof"),
        Stage.RECOVERY: Waived("--no-recovery"),
    }
    accepted = checked(WEAK_LEMMA + ACCEPTS, strict=True, walks=False)
    assert (bool(accepted), accepted.outcomes[Stage.PROOF]) == (True, Waived(ACCEPTS.strip()))


def unsafe_if(condition, names, default=""):
    text = with_switches(UNPROVED, names).replace(FREE, f"{FREE} or ({condition})")
    return text.replace("node=2", f"node=2{default}")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("text", "on"),
    [
        (unsafe_if("self.a and self.b", "ab"), "ab"),
        (unsafe_if("self.a and self.c and not self.b", "abc"), "ac"),
        (unsafe_if("not self.a", "a", ", a=1"), ""),
        (unsafe_if("self.b and not self.a", "ab", ", a=1"), "b"),
        (unsafe_if("self.a and self.d", "abcd"), "abcd"),
        (unsafe_if("not self.a", "abcd", ", a=1"), ""),
    ],
    ids=["both", "two-of-three", "off", "swapped", "all-on", "all-off"],
)
def test_switches_are_searched_in_combination(text, on, checked):
    found = checked(text, walks=False)
    assert (found.verdict, set(found.origin.scope.sizes)) == ("violated", {"node", *on})


@pytest.mark.slow
def test_the_combinations_that_are_not_searched_are_named(ionian_check):
    many = unsafe_if("self.a and self.b and not self.c", "abcd")
    status, report, _ = ionian_check(many, "--no-walks")
    assert (status, "other combinations of a, b, c and d" in report) == (0, True)
    guard = f"{INIT}require(not (self.a and self.b)); "
    status, report, _ = ionian_check(unsafe_if("self.a and self.b", "ab").replace(INIT, guard))
    assert (status, "excluded by `init`: --a 1 --b 1" in report) == (0, True)


@pytest.mark.slow
def test_a_named_property_is_not_switched_off(ionian_check):
    part = member("invariant", "of_the_part", "not self.a or len(self.inside) < 2")
    text = unsafe_if("False", "a", ", a=1") + part
    assert ionian_check(text, "--property", "of_the_part", "--no-walks")[0] == 0


@pytest.mark.slow
@pytest.mark.parametrize(
    ("guard", "default", "verdict"),
    [("self.a", ", a=1", "holds"), ("not self.a", "", "inconclusive")],
)
def test_only_a_setting_that_turns_a_switch_off_may_have_no_step(guard, default, verdict, checked):
    text = unsafe_if("False", "a", default).replace("require(", f"require({guard}); require(")
    text = text.replace("self.waiting |=", f"require({guard}); self.waiting |=")
    found = checked(text, {"deadlock": False}, walks=False)
    (other,) = found.switched
    assert (found.verdict, other.objection.startswith("no step")) == (verdict, True)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("setting", "verdict"), [("weakly_fair", "holds"), ("weak_fair", "inconclusive")]
)
def test_an_attribute_that_a_setting_reads_is_not_misspelled(setting, verdict, checked):
    lines = f'    fair_steps = ("enter",)\n    {setting} = (*fair_steps, "leave")\n'
    assert checked(UNPROVED + lines, strict=True).verdict == verdict
