"""Takes the headers of requests out of a client's bytes, before libnghttp2 sees them.

That library refuses a request whose `:authority` is not a host, and ngh2 has no option to allow
that. But etcd's clients send URLs and lists there. So the library gets the same stand-in for each
request, and the application gets the real headers. All other frames pass unchanged.

The formats are those of RFC 9113, sections 4.1 and 6.2, and of RFC 7541, section 6.
"""

import struct
from functools import lru_cache

from hpack import HPACKError
from hpack.hpack import decode_integer
from hpack.huffman_table import decode_huffman
from hpack.table import HeaderTable

from ionian.service.etcd.ports.http.site import HEADER_BYTES, Header

BLOCK_BYTES = 4 * HEADER_BYTES
"""A longer block is not decoded. That ends the connection, since later blocks depend on it."""
_KNOWN_BLOCKS, _KNOWN_BYTES = 16, 128
_FRAME_BYTES = 16_384
_FRAME = struct.Struct(">BHBBI")
"""The high and low parts of the length, the type, the flags, and the stream."""
_HEADERS, _CONTINUATION = 1, 9
_END_STREAM, _END_HEADERS, _PADDED, _PRIORITY = 1, 4, 8, 32
_STAND_IN = b"\x83\x86\x84\x01\x01a\x00\x08priority\x01i"
"""POST http://a/. With this priority streams take turns, so a large response delays no renewal."""
_decode_short = lru_cache(256)(decode_huffman)


class Malformed(Exception):
    """A protocol error that ends the connection."""


class HeaderBlocks:
    """Filters the bytes of one connection, after its preface."""

    def __init__(self) -> None:
        self.requests: dict[int, list[Header] | None] = {}
        """By stream: the headers that the last bytes have completed. None if they are too large."""
        self._table = HeaderTable()
        self._known: dict[bytes, list[Header] | None] = {}
        """Short blocks since the table has last changed. Clients repeat a few."""
        self._rest = b""
        self._last_stream = 0
        self._block: bytearray | None = None
        self._block_stream = 0
        self._block_flags = 0

    @property
    def is_halfway(self) -> bool:
        """Whether a frame or a block has only begun."""
        return bool(self._rest) or self._block is not None

    def filter(self, data: bytes) -> bytes:
        """The frames that are whole by now, with stand-ins. Raises Malformed."""
        self.requests = {}
        data = self._rest + data
        passed = []
        start = 0
        while (payload := start + _FRAME.size) <= len(data):
            high, size, kind, flags, stream = _FRAME.unpack_from(data, start)
            if high or size > _FRAME_BYTES:
                raise Malformed("a frame is too large")
            end = payload + size
            if end > len(data):
                break
            if kind == _HEADERS or self._block is not None:
                passed.append(self._gather(kind, flags, stream & 0x7FFFFFFF, data[payload:end]))
            else:
                passed.append(data[start:end])
            start = end
        self._rest = data[start:]
        return b"".join(passed)

    def _gather(self, kind: int, flags: int, stream: int, payload: bytes) -> bytes:
        if self._block is None:
            if flags == _END_HEADERS:
                return self._replace(payload, flags, stream)
            if flags & (_PADDED | _PRIORITY):
                payload = _unwrapped(flags, payload)
            self._block = bytearray()
            self._block_stream = stream
            self._block_flags = flags & _END_STREAM | _END_HEADERS
        elif kind != _CONTINUATION or stream != self._block_stream:
            raise Malformed("a header block is interrupted")
        self._block += payload
        if len(self._block) > BLOCK_BYTES:
            raise Malformed("a header block is too large")
        if not flags & _END_HEADERS:
            return b""
        block, self._block = bytes(self._block), None
        return self._replace(block, self._block_flags, stream)

    def _replace(self, block: bytes, flags: int, stream: int) -> bytes:
        headers = self._known.get(block) or self._learn(block)
        if stream <= self._last_stream:  # trailers, which nobody reads
            return _FRAME.pack(0, 0, _HEADERS, flags, stream)
        self._last_stream = stream
        self.requests[stream] = headers
        return _FRAME.pack(0, len(_STAND_IN), _HEADERS, flags, stream) + _STAND_IN

    def _learn(self, block: bytes) -> list[Header] | None:
        try:
            headers, has_changed_table = _decode(block, self._table)
        except HPACKError as error:
            raise Malformed("a header block cannot be decoded") from error
        if has_changed_table or len(self._known) == _KNOWN_BLOCKS:
            self._known.clear()
        elif len(block) <= _KNOWN_BYTES:
            self._known[block] = headers
        return headers


def _unwrapped(flags: int, payload: bytes) -> bytes:
    start = bool(flags & _PADDED) + 5 * bool(flags & _PRIORITY)
    padding = int.from_bytes(payload[:1]) if flags & _PADDED else 0
    if start + padding > len(payload):
        raise Malformed("a frame is shorter than its padding")
    return payload[start : len(payload) - padding]


def _decode(block: bytes, table: HeaderTable) -> tuple[list[Header] | None, bool]:
    """The headers, and whether they have changed the table.

    `hpack.Decoder` takes too long for each call, and gives up at large headers.
    """
    has_changed = False
    headers: list[Header] = []
    position = size = 0
    while position < len(block):
        first = block[position]
        if first & 0x80:  # a header of the table
            index, position = _integer(block, position, 7)
            header = table.get_by_index(index)
        elif first & 0x60 == 0x20:  # a new size for the table
            table.maxsize, position = _integer(block, position, 5)
            if headers or table.maxsize > HeaderTable.DEFAULT_SIZE:
                raise HPACKError
            has_changed = True
            continue
        else:
            is_kept = first & 0x40
            index, position = _integer(block, position, 6 if is_kept else 4)
            if index:
                name, _ = table.get_by_index(index)
            else:
                name, position = _text(block, position)
            value, position = _text(block, position)
            header = (name, value)
            if is_kept:
                table.add(name, value)
                has_changed = True
        headers.append(header)
        size += len(header[0]) + len(header[1]) + 32
    return headers if size <= HEADER_BYTES else None, has_changed


def _integer(block: bytes, position: int, bits: int) -> tuple[int, int]:
    """The number that begins in the low bits of a byte, and the position after it."""
    mask = (1 << bits) - 1
    if (value := block[position] & mask) < mask:
        return value, position + 1
    value, length = decode_integer(block[position : position + 6], bits)
    return value, position + length


def _text(block: bytes, position: int) -> tuple[bytes, int]:
    """A name or a value, and the position after it."""
    if position == len(block):
        raise HPACKError
    length, start = _integer(block, position, 7)
    text = block[start : start + length]
    if len(text) < length:
        raise HPACKError
    if block[position] & 0x80:
        text = _decode_short(text) if length < 100 else decode_huffman(text)
    return text, start + length
