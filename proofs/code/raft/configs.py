"""Makes the Config of a pre-state, whose options are variables, so that a proof covers them all.

It is built from any values of its fields, which is quicker than running its checks on each path.
If its constructor derives further attributes, only that constructor can supply them, so it runs.

Skipping the checks can only add Configs. That none is missing is the obligation `config` in
`data_classes.py`.
"""

from contextlib import suppress
from dataclasses import fields

from ionian.impl.raft import Config, ConfigError
from ionian.model_check.prove_code.proving.obligations import Refused, call
from ionian.model_check.prove_code.shapes.constants import constant
from ionian.model_check.prove_code.shapes.kinds import build, compare_names
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import PathEnd
from ionian.model_check.prove_code.values.writes import fields_of
from ionian.proofs.code.config_caches import caches_of, fill_caches
from ionian.proofs.code.raft.scope import OPTIONS

_ARGUMENTS = [each.name for each in fields(Config) if each.init]


def _derived_attributes() -> list[str]:
    names = {*caches_of(Config).values()}
    with suppress(Exception):  # the obligation `config` reports it
        names |= fields_of(Config(1, (1,))).keys()
    return sorted(names.difference(_ARGUMENTS))


DERIVED = _derived_attributes()
"""The attributes that the constructor of a sample Config adds to its arguments.

If the sample has none, the obligation `config` shows that no Config has any.
"""


def any_config(**given: object) -> Config:
    """A Config with any options, except for the given ones."""
    values = {n: shape.any(f"config.{n}") for n, shape in OPTIONS.items() if n not in given}
    if not DERIVED:
        return build(Config, **values, **given)
    compare_names(Config, _ARGUMENTS, [*values, *given])
    now.run.define(values["election_ticks"] > values["heartbeat_ticks"])

    def construct() -> Config:
        made = call(Config, keywords=values | given, may_raise=(ConfigError,), quietly=True)
        if isinstance(made, Refused):
            raise PathEnd
        return fill_caches(made)

    return constant("config", construct)
