"""Answers "can this happen?" and "is this always true?" with an ordinary check.

`model_check/shared/loading/conditions.py` turns each question into a safety property. This module
reads the result of checking it. For a witness, a violation means yes.
"""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any

from ionian.checks.check_spec import check_spec
from ionian.checks.request import CheckRequest
from ionian.checks.result import CheckResult
from ionian.language import ir
from ionian.model_check.checking.several_scopes import NOT_MEANT
from ionian.model_check.checking.thorough import EXPECTS_A_VIOLATION
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.shared.explaining.explain import Explanation, explain_value
from ionian.model_check.shared.loading.conditions import (
    Claim,
    Condition,
    claims_for,
    errors_in,
    with_claims,
)
from ionian.model_check.shared.loading.scope_limits import searchable
from ionian.model_check.shared.running.derived import instance_like
from ionian.model_check.shared.running.history import projected
from ionian.model_check.shared.running.switches import (
    refuse_switched_off,
    refuse_switched_off_variables,
    switched_off_reads,
)
from ionian.model_check.shared.running.trace import Origin, Trace, short
from ionian.model_check.shared.verdicts.spec_caveats import UNASKED
from ionian.model_check.shared.verdicts.verdict import BaseResult, as_json
from ionian.model_check.shared.words.caveats import Caveat, not_covered
from ionian.model_check.shared.words.shown import Shown
from ionian.platforms.engine_lock import exclusive
from ionian.platforms.time_limit import in_time
from ionian.shipped_proofs.proof_names import with_names_for
from ionian.spec.language import IonianError, Protocol, ScopeError


@dataclass(frozen=True, kw_only=True, repr=False)
class Answer(BaseResult, Shown):
    """The answer for one witness, or for some invariants. It is true if the answer is yes."""

    claims: tuple[Claim, ...]
    checked: CheckResult
    """The check of the claims. For a witness, its verdict is about "this never happens"."""
    trace: Trace | None = None
    """The run that reaches the witness, or violates an invariant. It is one of the spec itself."""
    explanation: Explanation | None = None
    """The part of the condition that decides it at the end of that run, and the values."""
    idle_variables: tuple[Caveat, ...] = ()
    """The variables that the question reads, although their part of the spec is switched off."""

    __repr__ = short

    @property
    def origin(self) -> Origin:
        """The spec and the scope."""
        return self.checked.origin

    @property
    def witness(self) -> Claim | None:
        """The claim for the witness. None if the question is about invariants."""
        return next((each for each in self.claims if each.condition.kind == "witness"), None)

    @property
    def violated(self) -> Claim | None:
        """The claim that the run refutes, if any."""
        return next((each for each in self.claims if each.name == self.checked.property), None)

    @property
    def verdict(self) -> str:
        """For a witness: `reached`, `not_reached` or `inconclusive`. Else that of the check."""
        if self.witness and self.violated:
            return "reached"
        if self.witness and self.checked:
            return "not_reached"
        return self.checked.verdict

    @property
    def is_proved(self) -> bool:
        """Whether the spec's proof has shown all that was asked."""
        proof = self.checked.proof
        return proof is not None and all(each.name in proof.properties for each in self.claims)

    @property
    def searches(self) -> list[Result]:
        """The result for each scope that was searched."""
        return self.checked.searches

    @property
    def passed(self) -> list[Result]:
        """The results of the scopes in which no claim has a counterexample."""
        if isinstance(searched := self.checked.searched, Result):
            return [searched] if searched.found_nothing else []
        return self.checked.passed

    @property
    def caveats(self) -> tuple[Caveat, ...]:
        """Those of the check, except about rules: one question is not meant to test them."""
        kept: list[Caveat] = []
        for caveat in self.checked.caveats:
            if caveat.what == UNASKED:
                kept += not_covered("skipped", "the spec's other properties")
            elif self.witness and NOT_MEANT in caveat.what:
                continue  # the run is what the user has asked for
            elif not _is_about_rules(caveat):
                kept.append(caveat)
        return (*self.idle_variables, *kept)

    def to_json(self) -> dict[str, Any]:
        """The result of the check, with the questions and with the verdict on them."""
        found = {
            "verdict": self.verdict,
            "explanation": self.explanation,
            "caveats": self.caveats,
        }
        return {**self.checked.to_json(), **as_json(found)}


def _is_about_rules(caveat: Caveat) -> bool:
    """Whatever else a search has not reached is a finding, and not routine."""
    if caveat.what.startswith(EXPECTS_A_VIOLATION):
        return True
    return caveat.kind == "never_reached" and caveat.routine


@exclusive
def reach(protocol: Protocol | type[Protocol], witness: str, **options: Any) -> Answer:
    """Look for a run to a witness, which is the name of a `@witness` or an expression.

    An example is `reach(Paxos, "a_value_is_chosen").trace`. The expression may use the helpers and
    history variables of the spec's proof. The options are those of `check`, except `properties` and
    `deadlock`. Raises SpecError for a wrong name or expression.
    """
    if refused := sorted(options.keys() & {"properties", "deadlock"}):
        raise IonianError(f"`reach` checks only its witness; remove the argument `{refused[0]}`")
    conditions = [Condition("witness", witness)]
    protocol = with_names_for(searchable(protocol), conditions)
    claims = claims_for(type(protocol), conditions)
    with errors_in(claims):
        request = CheckRequest(
            spec=type(protocol),
            protocol=claiming(protocol, claims),
            has_sizes=True,  # like `check`, it searches one scope
            settings={"prover": None, "progress": None, **options, "properties": (claims[0].name,)},
            claims=claims,
        )
        checked = check_spec(request)
    return answer_of(request.spec, checked)


def claiming(protocol: Protocol, claims: Sequence[Claim]) -> Protocol:
    """The protocol with some claims. Raises ScopeError if one names a part that is switched off."""
    for claim in claims:
        refuse_switched_off(protocol, claim.about)
    asking = with_claims(type(protocol), claims)
    try:
        return instance_like(protocol, asking)
    except ScopeError:
        # The variables of an optional part bring its sorts, for which this scope has no sizes.
        refuse_switched_off_variables(protocol, _properties_for(claims, asking.ir))
        raise


def answer_of(spec: type[Protocol], checked: CheckResult) -> Answer:
    """What a check of some claims says about the spec to which they were added."""
    claims = checked.request.claims
    answer = Answer(claims=claims, checked=checked, explanation=checked.explanation)
    run = checked.trace
    if run is None:
        asking = checked.origin.protocol
        assert asking is not None
        idle = switched_off_reads(instance_like(asking, spec), _properties_for(claims, asking.ir))
        return replace(answer, idle_variables=idle)
    answer = replace(answer, trace=as_run_of(spec, run))
    claim = answer.violated
    if claim is None or not (claim.body and (claim.about or answer.witness)):
        return answer
    max_time = checked.request.settings.get("max_time")
    return replace(answer, explanation=in_time(max_time, lambda: _explained(claim, run)))


def _properties_for(claims: Sequence[Claim], asking: ir.ProtocolIR) -> list[ir.Property]:
    names = {claim.name for claim in claims}
    return [each for each in asking.properties if each.name in names]


def as_run_of(spec: type[Protocol], run: Trace) -> Trace:
    """The run without the added claims, so that every command can read it from a file."""
    assert run.origin.protocol is not None
    protocol = instance_like(run.origin.protocol, spec)
    added = {each.name for each in run.origin.protocol.ir.properties}
    added -= {each.name for each in spec.ir.properties}
    # A claim may have kept a variable of a part that is switched off.
    return replace(
        run,
        origin=Origin.of(protocol),
        initial=projected(run.initial, protocol),
        steps=tuple((step, projected(state, protocol)) for step, state in run.steps),
        violates="" if run.violates in added else run.violates,
    )


def _explained(claim: Claim, run: Trace) -> Explanation:
    """Explain what the user has written or named, and not the negation around it."""
    protocol = run.origin.protocol
    assert protocol is not None
    states = run.states[-2:] if claim.on_step else run.states[-1:]
    if claim.about:
        return explain_value(protocol, claim.about, states)
    return explain_value(protocol, claim.name, states, below_not=True)
