"""The report shows values in their own script."""

import json

from hypothesis import given
from hypothesis import strategies as st

from ionian.model_check.histories.history import shown
from tests.model_check.histories.commands import linearize, op


def test_values_keep_their_script_and_control_characters_are_escaped(tmp_path):
    lines = [
        op("客户", "write", ["Здравствуйте"], 1, key="κλειδί"),
        op(2, "read", [], 3, key="κλειδί", result="\x1b[2J\x7f\x9b\u202e\ud800"),
    ]
    said = linearize(tmp_path, lines).said
    assert 'the value of key "κλειδί" is "Здравствуйте"' in said
    assert 'client "客户"' in said
    assert r'"\u001b[2J\u007f\u009b\u202e\ud800"' in said
    assert shown("می\u200cشود a\u200c") == '"می\u200cشود a\\u200c"'


@given(st.text('ж"\\u0\n\x00\x9b\U000e0001', min_size=10, max_size=60))
def test_a_long_value_is_never_cut_within_an_escape(value):
    text = shown(value, 20)
    head, _, tail = json.loads(text).partition("...")
    assert (text.isprintable(), value.startswith(head), value.endswith(tail)) == (True, True, True)
    assert len(text) <= 23


def test_a_cas_that_the_order_needs_is_not_said_to_have_met_its_own_value(tmp_path):
    lines = [
        op(1, "write", [1], 0),
        op(1, "cas", [1, 2], 2, 9, result=False),
        op(2, "read", [], 4, result=2),
    ]
    assert "does not fit: in this order, it has taken effect." in linearize(tmp_path, lines).said
