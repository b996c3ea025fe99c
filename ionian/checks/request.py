"""What a caller asks of `check_spec`."""

from collections.abc import Collection, Mapping
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import Any

from ionian.checks.stages import Stage
from ionian.language.parsing.recovery import checks_recovery, opts_out
from ionian.model_check.checking.check import request_for
from ionian.model_check.explore.common.contract import Options
from ionian.model_check.explore.common.scope_lists import ScopeList
from ionian.model_check.shared.loading.conditions import Claim
from ionian.spec.language import Protocol, Scope

_FOR_ALL_STAGES = ("workers", "max_time", "max_memory", "max_depth", "properties", "constraints")


@dataclass(frozen=True, kw_only=True)
class CheckRequest:
    """One check of a spec."""

    spec: type[Protocol]
    """The class as the user has written it."""
    protocol: Protocol
    """That class with the claims of a question, at the given or the default scope."""
    has_sizes: bool
    """Whether the user has chosen that scope. Only it is then searched, and nothing is proved."""
    settings: Mapping[str, Any] = field(default_factory=dict)
    """The arguments of `check`, for each search."""
    start_file: str | None = None
    """The file that the setting `start` comes from."""
    claims: tuple[Claim, ...] = ()
    thorough: bool = False
    strict: bool = False
    estimates: bool = False
    proves: bool = True
    walks: bool = True
    """Whether random walks follow if a property is not proved."""
    checks_recovery: bool = True
    unreached: Collection[str] | None = None
    """For an assertion: the only witnesses and actions that the searches need not reach."""
    asked_scope: Scope | None = None
    """A scope that the caller has named beside the protocol. The two must agree."""
    only_safety: bool = False
    effort: float | None = None
    """The nominal seconds of each search, the first one too. None for the usual limits."""
    in_this_process: bool = False
    """Whether the stages must start no process. Each then waits for its turn."""

    @property
    def is_witness(self) -> bool:
        """Whether a violation is the run that the user has asked for."""
        return any(claim.condition.kind == "witness" for claim in self.claims)

    @property
    def of_one_search(self) -> list[str]:
        """The given options that belong to one search or to one size, apart from the sizes."""
        save = self.settings.get("save")
        given = {
            "--quorums": self.protocol.quorum_systems,
            "--from": self.settings.get("start") is not None,
            "--resume" if save and save.resume else "--save": save,
            "--on": self.settings.get("on"),
            "--estimate": self.estimates,
        }
        return [option for option, value in given.items() if value]

    @property
    def has_one_scope(self) -> bool:
        """Whether the spec's further scopes, its proof and the walks are left out."""
        return not self.thorough and (self.has_sizes or bool(self.of_one_search))

    @property
    def stages(self) -> tuple[Stage, ...]:
        """The stages that this check must pass, unless the user waives them."""
        stages = [Stage.SETTINGS, Stage.SCOPES]
        if not self.has_one_scope:
            stages += [Stage.PROOF, Stage.SWITCHES, Stage.WALKS]
            if checks_recovery(self.spec) or opts_out(self.spec):
                stages.append(Stage.RECOVERY)
        # For a witness, "not reached" is the right answer even if the protocol does little.
        if not self.is_witness:
            stages.append(Stage.WITNESSES)
        if self._looks_for_branches:
            stages.append(Stage.BRANCHES)
        return tuple(stages)

    @property
    def _looks_for_branches(self) -> bool:
        """A question is about something else, and a bounded search is meant to miss some runs."""
        options = self.options
        is_bounded = options.constraints or options.max_depth is not None
        is_special = {*self.of_one_search} - {"--quorums"}
        return not (self.claims or self.only_safety or is_bounded or is_special)

    @cached_property
    def options(self) -> Options:
        """What the proof and the walks obey too. Raises IonianError for a wrong name."""
        given = {name: self.settings[name] for name in _FOR_ALL_STAGES if name in self.settings}
        return request_for(self.protocol, Options(**given, deadlock=True)).options

    def showing_removed_rules(self) -> CheckRequest:
        """The request with a first scope in which a removed rule matters, unless one is chosen."""
        protocol = self.protocol
        is_chosen = self.has_sizes or {*self.of_one_search} - {"--on", "--estimate"}
        # Without the spec's reductions, a listed scope may be too large.
        if not protocol.without or is_chosen or not self._has_default_reductions():
            return self
        spec = type(protocol)
        scope = ScopeList.of(spec).with_initial_states().scope_for(protocol.without, protocol.scope)
        return replace(self, protocol=spec(scope, without=tuple(protocol.without)))

    def _has_default_reductions(self) -> bool:
        """Covering belongs to `eager`, and needs the compiled engine."""
        turned_off = {name for name, value in self.settings.items() if value is False}
        is_interpreted = self.settings.get("engine", "native") != "native"
        lacks_boxes = "boxes" in turned_off and self.settings.get("on")
        if "cover" in turned_off or is_interpreted or lacks_boxes:
            turned_off.add("eager")
        return turned_off.isdisjoint(self.protocol.default_reductions)
