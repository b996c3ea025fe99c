"""The options of each feature are drawn, and "never varied" comes from what the nodes had."""

from dataclasses import field, make_dataclass, replace
from functools import partial
from itertools import islice

import pytest

from ionian.cli.implementations.run_simulated import simulate_run
from ionian.conformance.campaign import IMPLEMENTATIONS, Campaign
from ionian.conformance.oracles.liveness import World
from ionian.conformance.scenarios.runs import Runs
from ionian.conformance.scenarios.two_clusters import two_clusters
from ionian.impl.options import CHOSEN_BY_RUNS
from ionian.impl.simulation.cluster import CONFIGS, FEATURES, check_features, check_fixed

pytestmark = [pytest.mark.inside, pytest.mark.slow]

EACH_FEATURE = [(protocol, feature) for protocol in FEATURES for feature in FEATURES[protocol]]
EACH_FEATURE.remove(("raft", "operators"))  # no Config shows whether that is on
IS_ON = {
    "members": lambda config: config.dynamic_members,
    "leases": lambda config: config.lease_ticks > 0,
    "quorums": lambda config: config.quorums is not None,
}


@pytest.fixture
def extend(monkeypatch):
    """Gives a core's Config more options. The result collects the Config of each node."""

    def extend(protocol, adjust=lambda _: None, **options):
        base, made = CONFIGS[protocol], []

        def note(config):
            base.__post_init__(config)
            adjust(config)
            made.append(config)

        more = [(name, type(part.default), part) for name, part in options.items()]
        given = {"bases": (base,), "frozen": True, "namespace": {"__post_init__": note}}
        extended = make_dataclass("Config", more, **given)
        package = protocol.replace("-", "_")
        monkeypatch.setitem(CONFIGS, protocol, extended)
        monkeypatch.setattr(f"ionian.impl.{package}.Config", extended)
        monkeypatch.setattr(f"ionian.conformance.{package}.scenarios.Config", extended)
        if protocol == "multi-paxos":
            monkeypatch.setattr("ionian.conformance.multi_paxos.lease_scenarios.Config", extended)
        return made

    return extend


@pytest.fixture
def campaign_of(monkeypatch):
    """A campaign whose random runs have their settings, and one event."""
    plan = Runs.plan

    def idle(*_):
        pass

    def campaign_of(protocol, most=None, **fixed):
        def starts(runs, *given):
            for planned in islice(
                (p for p in plan(runs, *given) if p.func == runs.generated), most
            ):
                start = planned.args[0]
                schedule = type(start)(start.nodes, start.seed, start.settings)
                yield partial(runs.generated, schedule, lambda c: c.tick(1))
            if runs.operator_calls and not most:
                yield partial(replace(runs, operator_calls=idle).with_operator_calls, *given[:2])

        monkeypatch.setattr(Runs, "plan", starts)
        campaign = Campaign(replace(IMPLEMENTATIONS[protocol.replace("-", "_")], fixed=fixed), 3)
        campaign.go([2] if most else [2, 3, 4])
        assert campaign
        return campaign

    return campaign_of


@pytest.mark.parametrize(("protocol", "feature"), EACH_FEATURE)
def test_an_option_of_a_feature_is_drawn_or_named(protocol, feature, extend, campaign_of):
    timer = "retry_ticks" if protocol == "paxos" else "election_ticks"
    of_feature = {"feature": feature}
    configs = extend(
        protocol,
        flag=field(default=False, metadata=of_feature),
        pause=field(default=-1, metadata=of_feature | {"tested": (50,), "below": timer}),
        size=field(default=8, metadata=of_feature),
    )
    assert campaign_of(protocol).never_varied == ["size"]
    is_on = IS_ON[feature]
    assert {config.flag for config in configs if is_on(config)} == {False, True}
    assert not any(config.flag for config in configs if not is_on(config))
    assert all(config.pause == getattr(config, timer) - 1 for config in configs if is_on(config))
    check_fixed(protocol, {"flag": True})


@pytest.mark.parametrize("protocol", CONFIGS)
def test_declared_values_that_no_node_had_do_not_count(protocol, extend, campaign_of):
    extend(protocol, lambda config: vars(config).update(flag=False), flag=field(default=False))
    (caveat,) = [c for c in campaign_of(protocol).caveats if c.what == "never varied"]
    assert str(caveat).startswith("never varied: flag")
    assert "unless Config allows no other value" in str(caveat)


def test_few_runs_or_a_fixed_option_leave_an_option_unvaried(campaign_of):
    assert {"pre_vote", "lease_ticks"} <= {*campaign_of("raft", most=1).never_varied}
    assert campaign_of("raft", election_ticks=2).never_varied == ["heartbeat_ticks"]


@pytest.mark.parametrize(
    ("protocol", "feature"), [("raft", "member"), ("raft", "quorums"), ("paxos", "leases")]
)
def test_a_feature_that_no_run_has_is_refused(protocol, feature, extend):
    extend(protocol, flag=field(default=False, metadata={"feature": feature}))
    with pytest.raises(
        ValueError, match=f'flag in impl/{protocol}/config.py .* "{feature}"; write'
    ):
        check_features()


def test_only_the_switch_of_a_feature_cannot_be_set():
    for protocol, name in zip(("raft", *["paxos"] * 3), CHOSEN_BY_RUNS, strict=True):
        with pytest.raises(ValueError, match="each run chooses it"):
            check_fixed(protocol, {name: True})


def test_a_second_cluster_with_fixed_members_has_no_option_for_changes(extend):
    def needs_changes(config):
        assert config.dynamic_members or not config.flag

    extend("raft", needs_changes, flag=field(default=False, metadata={"feature": "members"}))
    c = IMPLEMENTATIONS["raft"].cluster(3, spares=0, flag=False)
    two_clusters(c)
    assert c.recover(World(brief=True))


def test_the_simulator_draws_the_options_of_membership_changes(extend):
    configs = extend("raft", flag=field(default=False, metadata={"feature": "members"}))
    given = {"protocol": "raft", "nodes": 1, "seconds": 1, "model": "register", "clients": 1}
    for seed in range(4):
        simulate_run(seed, None, **given, faults=("members",), leases=False, drift=None)
    assert {config.flag for config in configs} == {False, True}
