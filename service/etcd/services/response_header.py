"""Completes the header of an encoded response, without decoding the response.

The store is the same on all members, so its headers have only the revision. The member that
answers adds the rest. It must not append a second header: Go and Python would merge the two, but
protobuf.js keeps only the last one. Node's client would then see revision 0, and elect everybody.
"""

import asyncio
from io import BytesIO

from ionian.service.etcd.api import messages as pb

_HEADER_TAG = b"\x0a"
"""The header is field 1 of each response, so it comes first. Its length always fits one byte."""
_SHORT_BYTES = 4 << 20
"""The bytes that are copied in one step.

A longer step would hold the GIL, and delay heartbeats.
"""


class HeaderFields:
    """The fields that one member adds to each header, during one term."""

    def __init__(self, cluster_id: int, member_id: int, term: int) -> None:
        ids = pb.ResponseHeader(cluster_id=cluster_id, member_id=member_id)
        self._before_revision = ids.SerializeToString()
        self._after_revision = pb.ResponseHeader(raft_term=term).SerializeToString()

    async def sign(self, response: bytes) -> bytes:
        """The response with a complete header. A response without a header gets none."""
        if not response.startswith(_HEADER_TAG):
            return response
        body_start = 2 + response[1]
        revision = response[2:body_start]
        fields = self._before_revision + revision + self._after_revision
        header = b"%b%c%b" % (_HEADER_TAG, len(fields), fields)
        body = memoryview(response)[body_start:]
        if len(body) > _SHORT_BYTES:
            return await asyncio.to_thread(_joined_in_steps, header, body)
        return header + body


def _joined_in_steps(header: bytes, body: memoryview) -> bytes:
    """Join in steps. Given a view, `bytes.join` holds the GIL for the whole copy."""
    joined = BytesIO()
    joined.write(header)
    for start in range(0, len(body), _SHORT_BYTES):
        joined.write(body[start : start + _SHORT_BYTES])
    return joined.getvalue()
