"""The contexts of the reads with which a node asks whether it was removed, and is told so.

They are inner names of the core. But its peers depend on these bytes, so no refactor changes them.
"""

MARK = b"\xff\xff\xfe\x9d\x17\xc4 raft members "
"""A configuration begins with it, too."""
REMOVAL_QUESTION = MARK + b"am I one?"
REMOVAL_ANSWER = MARK + b"you are none"
REMOVAL_CONTEXTS = (REMOVAL_QUESTION, REMOVAL_ANSWER)
