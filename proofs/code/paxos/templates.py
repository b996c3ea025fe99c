"""Builds a new machine for arbitrary ids, options and quorum sizes: the template of a pre-state.

The proof must hold for each Config that a caller can make. So the `any_` functions make its
arguments as variables, and `Template.of` runs the real constructors on them. A path on which they
refuse those arguments ends, because no such machine exists.

`PaxosHost` runs all three machines on every node, even where the Config gives it only one role. So
this file also makes such unlisted machines, whose constructors may refuse to start.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import partial

from ionian.impl.paxos import (
    Acceptor,
    AcceptorState,
    Ballot,
    Config,
    ConfigError,
    Learner,
    PaxosError,
    Proposer,
    ProposerState,
)
from ionian.model_check.prove_code.code import hooks
from ionian.model_check.prove_code.proving.obligations import (
    Random,
    Refused,
    call,
    result,
)
from ionian.model_check.prove_code.shapes.constants import frozen
from ionian.model_check.prove_code.shapes.ids import (
    any_ids,
)
from ionian.model_check.prove_code.values.choices import resolve
from ionian.model_check.prove_code.values.clusters import (
    LIMIT,
    Cluster,
    is_member,
)
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import PathEnd, Unanswered
from ionian.model_check.prove_code.values.terms import (
    any_of,
    flag,
    ids_are_below,
    implies,
    ite,
    least,
    not_,
    number,
)
from ionian.proofs.code.config_caches import fill_caches
from ionian.proofs.code.paxos.scope import MAX_PROMISES, NEEDS_A_ROLE, OPTIONS, SIZES
from ionian.proofs.code.paxos.world import IDS

ROLES: dict[type, str] = {Proposer: "Proposer", Acceptor: "Acceptor", Learner: "Learner"}
STATES: dict[type, type] = {Proposer: ProposerState, Acceptor: AcceptorState}
REFUSALS = (PaxosError, ValueError, LookupError, AssertionError)
"""How a machine may refuse a node without its role. Others may come from a gap in a model."""


@dataclass(frozen=True)
class Template:
    """A new machine, and the arguments that have made it. An arbitrary one copies its constants.

    `Receiver.__init__` computes `_senders`, and `Config` computes `is_quorum`. Taking them from the
    real constructors puts those lines under the proof. With values of the proof's own, a majority
    of the wrong role would be proved.
    """

    machine: object
    config: Config
    others: tuple[Random, ...]

    @classmethod
    def of(
        cls, role: type, is_listed: bool, *nodes: object, _stored: object = None, **options: object
    ) -> Template:
        """Raises PathEnd if the code refuses these nodes or options, also with a stored state."""
        try:
            made = hooks.callee(Config)(*nodes, **options)
        except ConfigError:
            raise PathEnd from None
        config = frozen(fill_caches(made))  # a node's machines share it
        random = Random()
        others = (random,) if role is Proposer else ()
        if role is Learner and _refuses_an_unlisted_learner(config, nodes):
            raise PathEnd
        if is_listed:
            machine = result(role, config, *others)
        else:
            machine = _unlisted_machine(role, config, others, _stored)
        random.is_fixed = False
        return cls(machine, config, others)


def _unlisted_machine(
    role: type, config: Config, others: tuple[Random, ...], stored: object
) -> object:
    """A constructor may refuse a node that lacks its role, perhaps only with some states.

    Any start that succeeds can be the template, because `first start` and `restart` compare all
    others with it. But without a template, no path covers these options, so none may succeed.
    """
    start = partial(call, role, config, *others, may_raise=REFUSALS, quietly=True)
    for state in _sample_states(role, config.id):
        if not isinstance(found := start(*state), Refused):
            return resolve(found)
    for random in others:
        random.is_fixed = False
    states = [*_sample_states(role, config.id), *([] if stored is None else [(stored,)])]
    if all(isinstance(start(*state), Refused) for state in states):
        raise PathEnd
    reason = "an unlisted machine starts only with certain states or random numbers"
    doubt = Unanswered(reason, "let this refusal depend only on the Config")
    raise doubt.with_traceback(found.error.__traceback__)


def _sample_states(role: type, me: int) -> Iterator[tuple[object, ...]]:
    """As arguments: no state, the default one that `PaxosHost` passes, and a used one."""
    yield ()
    yield (result(STATES[role]),)
    used = {"round": 1} if role is Proposer else {"max_bal": result(Ballot, 1, me)}
    yield (call(STATES[role], keywords=used, quietly=True),)


def _refuses_an_unlisted_learner(config: Config, nodes: Sequence[object]) -> bool:
    """Whether this learner is unlisted, and its constructor refuses that.

    The constructor runs first, so that the path forks only if it may refuse.
    """
    me, *_, learners = nodes
    found = call(Learner, config, may_raise=REFUSALS, quietly=True)
    return isinstance(found, Refused) and not hooks.in_(me, learners)


def any_nodes(role: type, count: int) -> tuple[int, ...]:
    """The ids of the nodes that have a role."""
    at_least = 0 if role is Learner else 1
    ids = any_ids(ROLES[role].lower(), count, lowest=0, at_least=at_least)
    if isinstance(ids, Cluster):
        ids.has_a_spare = role is not Proposer  # a machine takes no message from its own role
        now.run.define(ids_are_below(IDS))
        if role is Proposer:
            _watch_the_lowest(ids)
    return ids


def _watch_the_lowest(ids: Cluster) -> None:
    """The call names only the first proposer. So let the second be the lowest of the others."""
    first, second, third = ids
    now.run.define(implies(ids.present[2], second < third))
    ids.lowest = ite(ids.present[1], least(first, second), first)


def _is_a_node(n: int, ids: Mapping[type, Sequence[int]]) -> bool:
    return any_of(*[is_member(each, n) for each in ids.values()]) if NEEDS_A_ROLE else n < LIMIT


def any_learner(listed: int, ids: Mapping[type, Sequence[int]]) -> int:
    """The id of the learner under proof: a listed one, or that of any other node.

    A learner may run on any node. `PaxosHost` has one even if the Config does not list it.
    """
    me = ite(flag("is an unlisted learner"), number("id of the learner"), listed)
    now.run.define(_is_a_node(me, ids))
    now.run.define(implies(is_member(ids[Learner], me), me == listed))
    now.run.wish(lambda _: [is_member(ids[Learner], me)])  # its constructor may refuse any other
    return me


def any_unlisted(role: type, ids: Mapping[type, Sequence[int]]) -> tuple[bool, int]:
    """Whether a proposer or an acceptor runs on a node that has only other roles, and its id."""
    if role is Learner:  # the spec has none, so it needs no case of its own
        return False, 0
    name = f"unlisted {ROLES[role].lower()}"
    is_unlisted = flag(f"is an {name}")
    me = number(f"id of the {name}")
    now.run.define(implies(is_unlisted, _is_a_node(me, ids), not_(is_member(ids[role], me))))
    return is_unlisted, me


def inputs_of_an_unlisted(role: type, me: int) -> dict[str, int]:
    """The inputs with which a replay has a machine on a node that lacks its role."""
    name = f"unlisted {ROLES[role].lower()}"
    return {f"is an {name}": True, f"id of the {'learner' if role is Learner else name}": me}


def any_options(config: str) -> dict[str, object]:
    """Any values for the options, as inputs whose names begin with `config`."""
    return {name: shape.any(f"{config}.{name}") for name, shape in OPTIONS.items()}


def any_sizes(acceptors: int, count: int, has_sizes: bool) -> dict[str, int]:
    """Any quorum sizes that the obligation `config` lets pass, within `FEW_PROMISES`."""
    sizes = {name: number(f"config.{name}", 1) for name in SIZES}
    are_safe = [size <= acceptors for size in sizes.values()]
    if count > MAX_PROMISES:
        are_safe.append(sizes["phase_1_quorum"] <= max(MAX_PROMISES, count // 2 + 1))
    now.run.define(implies(has_sizes, *are_safe, sum(sizes.values()) > acceptors))
    return sizes
