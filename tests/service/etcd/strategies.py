"""Random requests, as the fields of messages. Few keys and values, so that requests meet."""

from hypothesis import strategies as st

KEYS = [b"a", b"a\0", b"ab", b"b", b"c", b"\xff"]
LEASES = [1, 2, -3]


def mostly(usual, rare, odds=7):
    return st.integers(0, odds).flatmap(lambda number: rare if number == odds else usual)


def fields(required, **rare):
    """Each of the rare fields is in about one request of four."""
    drawn = st.fixed_dictionaries(
        required | {name: mostly(st.none(), value, 3) for name, value in rare.items()}
    )
    return drawn.map(
        lambda found: {name: value for name, value in found.items() if value is not None}
    )


yes = st.just(True)
keys = mostly(st.sampled_from(KEYS), st.sampled_from([b"\0", b"\0", b""]), 15)
ends = st.sampled_from([b"", b"\0", b"\0", b"b", b"d", b"a", b"ab"])
values = st.sampled_from([b"", b"x", b"y", b"\0\xff"])
leases = st.sampled_from(LEASES)


class Ago(int):
    """A revision, counted back from the current one."""


revisions = mostly(st.integers(-1, 6).map(Ago), st.sampled_from([-2, -1, 1, 2**62]))
bounds = {
    f"{end}_{kind}_revision": mostly(st.none(), revisions, 1)
    for end in ("min", "max")
    for kind in ("mod", "create")
}
ranges = fields(
    {"key": keys, "range_end": ends},
    limit=st.sampled_from([1, 2, 3, -1, 2**63 - 1]),
    revision=revisions,
    sort_order=st.integers(1, 2),
    sort_target=st.integers(1, 4),
    serializable=yes,
    keys_only=yes,
    count_only=st.booleans(),
    **bounds,
)
puts = mostly(
    fields({"key": keys, "value": values}, lease=leases, prev_kv=yes),
    fields(
        {"key": keys, "ignore_value": st.booleans(), "ignore_lease": st.booleans()},
        value=values,
        lease=leases,
        prev_kv=yes,
    ),
    4,
)
deletions = fields({"key": keys}, range_end=ends, prev_kv=yes)
_operands = {
    "version": st.integers(0, 2),
    "create_revision": revisions,
    "mod_revision": revisions,
    "value": values,
    "lease": leases,
}
_targets = st.sampled_from(list(enumerate(_operands)))
compares = _targets.flatmap(
    lambda target: fields(
        {
            "key": keys,
            "result": st.integers(0, 3),
            "target": mostly(st.just(target[0]), st.integers(0, 4)),
            target[1]: _operands[target[1]],
        },
        range_end=ends,
    )
)


def _txns(depth):
    kinds = {"request_range": ranges, "request_put": puts, "request_delete_range": deletions}
    if depth:
        kinds["request_txn"] = _txns(depth - 1)
    operation = mostly(
        st.one_of([st.fixed_dictionaries({name: kind}) for name, kind in kinds.items()]),
        st.just({}),
        40,
    )
    operations = st.lists(operation, max_size=3)
    return st.fixed_dictionaries(
        {"compare": st.lists(compares, max_size=2), "success": operations, "failure": operations}
    )


txns = _txns(2)
watches = fields(
    {"key": keys, "range_end": ends, "prev_kv": st.booleans()},
    filters=st.lists(st.integers(0, 1), max_size=2),
    watch_id=st.sampled_from([1, 2, 7]),
    fragment=yes,
)


def resolved(value, revision):
    """A request with real revisions."""
    if isinstance(value, Ago):
        return max(revision - value, 0)
    if isinstance(value, dict):
        return {name: resolved(item, revision) for name, item in value.items()}
    return [resolved(item, revision) for item in value] if isinstance(value, list) else value


def operations(txn):
    """Of all branches."""
    for operation in (*txn["success"], *txn["failure"]):
        yield from (
            operations(operation["request_txn"]) if "request_txn" in operation else [operation]
        )
