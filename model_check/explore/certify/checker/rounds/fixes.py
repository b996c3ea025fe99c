"""What a user can write instead, for each condition of the search by rounds that a spec breaks."""

from enum import StrEnum


class Fix(StrEnum):
    """Each value continues the sentence "Instead, ..."."""

    NONE = ""
    """The method is not meant for such a spec, or no edit is known to help."""
    CHECK_APART = (
        "check that property in a smaller scope, and name the other properties with --property"
    )
    ONE_START = "begin with one state, in which all nodes are alike and no message has been sent"
    RECORDS = "declare a @record for the messages of that set"
    MAP_HISTORY = "map a `History` variable that records only what the abstract spec needs"
    ONE_NODE = "give the action a parameter for its node, and change only that node's variables"
    ASK_BY_MESSAGE = "let the other node send that value in a message"
    ONLY_SEND = "only add messages; their delivery is optional"
    ONE_MESSAGE = "receive one message in each step, and collect the senders in a variable"
    SMALL_SET = "keep that data in a map from nodes, or give its members fewer fields"
    RANK_RISES = "never lower that variable"
    SEND_RANK = "put the node's own value into each message, after the step has changed it"
    CATCH_UP = "raise the node's own value to that of the message first, or refuse the message"
    IGNORE_OLD = "leave a node unchanged if the message is older than its round"
    ANY_LAG = "let a node that enters a round act alike, however far behind it was"
    ONLY_RECORD = "keep what an action needs in its node's own variables"
    RECORD_IN_ANY_ORDER = "record in a set, or keep a maximum, so that the order does not matter"
    GUARD = "add a guard that excludes this case, and reads only the node's own variables"
    STRENGTHEN = "add the invariants from which it follows, or check it in a smaller scope"
