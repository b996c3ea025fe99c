"""A variant that appends in a new step gets all that `client_request` records."""

import pytest

from ionian.model_check.explore.saved.spec_digest import spec_digest
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.shipped_proofs.inherited import with_inherited

pytestmark = pytest.mark.slow

VARIANT = """
from ionian import action, require
from ionian.spec.raft import Entry, Node, Role, Value
from {module} import {name} as Base

class Mine(Base, variant=True):
    optional_parts = Base.optional_parts

    @action
    def {action}(self, n: Node, v: Value) -> None:
        require(self.role[n] == Role.LEADER)
        {line}
"""


def joined(load_spec, name, action, line):
    base = find_protocol(name)
    text = VARIANT.format(module=base.__module__, name=base.__name__, action=action, line=line)
    spec = load_spec(text).Mine
    return with_inherited(lambda: spec).ir


@pytest.mark.parametrize("name", ["raft", "durable-raft"])
def test_the_helper_does_what_a_client_request_does(name, load_spec):
    proof = joined(load_spec, name, "append_no_op", "self.append_next_entry(n, v)")
    own, inherited = proof.action("append_no_op"), proof.action("client_request")
    assert spec_digest(own.body) == spec_digest(inherited.body)


def test_a_replaced_client_request_needs_no_helper(load_spec):
    line = "self.log[n] = self.log[n].append(Entry(self.current_term[n], v))"
    proof = joined(load_spec, "raft", "client_request", line)
    expected = joined(load_spec, "raft", "append_no_op", "self.append_next_entry(n, v)")
    assert proof.action("client_request").body == expected.action("append_no_op").body
