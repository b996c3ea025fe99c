"""Completes the header of an encoded response, without decoding the response.

The store is the same on all members, so its headers have only the revision. The member that
answers adds the rest. It must not append a second header: Go and Python would merge the two, but
protobuf.js keeps only the last one. Node's client would then see revision 0, and elect everybody.
"""

from ionian.service.etcd.api import messages as pb
from ionian.service.etcd.api.long_responses import LongResponse, Response

_HEADER_TAG = b"\x0a"
"""The header is field 1 of each response, so it comes first. Its length always fits one byte."""


class HeaderFields:
    """The fields that one member adds to each header, during one term."""

    def __init__(self, cluster_id: int, member_id: int, term: int) -> None:
        ids = pb.ResponseHeader(cluster_id=cluster_id, member_id=member_id)
        self._before_revision = ids.SerializeToString()
        self._after_revision = pb.ResponseHeader(raft_term=term).SerializeToString()

    def sign(self, response: Response) -> Response:
        """The response with a complete header. A response without a header gets none."""
        if isinstance(response, LongResponse):
            response.replace_first(self._signed)
            return response
        return self._signed(response)

    def _signed(self, response: bytes) -> bytes:
        if not response.startswith(_HEADER_TAG):
            return response
        body_start = 2 + response[1]
        revision = response[2:body_start]
        fields = self._before_revision + revision + self._after_revision
        return b"%b%c%b" % (_HEADER_TAG, len(fields), fields) + memoryview(response)[body_start:]
