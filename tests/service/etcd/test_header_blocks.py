"""Fuzzes the HTTP bytes that Ionian parses itself, with hpack and hyperframe as oracles."""

import asyncio
import itertools
from random import Random

import hpack
import pytest
from h2.connection import H2Connection
from hyperframe import frame
from starlette.responses import Response

from ionian.service.etcd.ports.http.connection import PREFACE, Connection
from ionian.service.etcd.ports.http.header_blocks import BLOCK_BYTES, HeaderBlocks, Malformed
from ionian.service.etcd.ports.http.site import HEADER_BYTES, Site
from ionian.service.etcd.ports.port import session_for
from ionian.service.etcd.services.member import Limits

rounds = pytest.mark.parametrize("rounds", [300, pytest.param(10_000, marks=pytest.mark.long)])


def pieces(random, data):
    cuts = sorted(random.choices(range(len(data) + 1), k=random.randrange(4)))
    return [data[start:end] for start, end in itertools.pairwise([0, *cuts, len(data)])]


def damaged(random, data):
    data = bytearray(data)
    for _ in range(random.randrange(3)):
        place = random.randrange(len(data) + 1)
        byte = random.choice([0, 1, 3, 4, 9, 0x3F, 0x7F, 0xFF, random.randrange(256)])
        data[place : place + random.choice([0, 1, 1, 1, 9999])] = [byte]
    return bytes(data)


def some_block(random, encoder):
    if random.random() < 0.2:
        encoder.header_table_size = random.choice([0, 60, 500, 4096])
    names = [b":authority", b":path", b"te", b"via", random.randbytes(3)]
    values = [b"", b"/", b"http://a:1", random.randbytes(random.choice([5, 126, 127, 128]))]
    headers = [
        (random.choice(names), random.choice(values), random.random() < 0.2)
        for _ in range(random.randrange(6))
    ]
    return encoder.encode(headers, huffman=random.random() < 0.5)


def framed(stream, parts, flags=()):
    padding = 3 * ("PADDED" in flags)
    frames = [frame.HeadersFrame(stream, parts[0], flags=flags, pad_length=padding)]
    frames += [frame.ContinuationFrame(stream, part) for part in parts[1:]]
    frames[-1].flags.add("END_HEADERS")
    return b"".join(each.serialize() for each in frames)


@rounds
def test_blocks_mean_what_they_mean_to_hpack(rounds):
    refused = 0
    for random in map(Random, range(rounds)):
        encoder, decoder, blocks = hpack.Encoder(), hpack.Decoder(), HeaderBlocks()
        for stream in range(1, 12, 2):
            block = some_block(random, encoder)
            block = damaged(random, block) if stream > 7 else block
            flags = random.sample(["PADDED", "PRIORITY", "END_STREAM"], random.randrange(4))
            other = frame.DataFrame(stream, random.randbytes(20)).serialize()
            data = framed(stream, pieces(random, block), flags) + other
            try:
                expected = decoder.decode(block, raw=True)
            except hpack.HPACKError:
                with pytest.raises(Malformed):
                    blocks.filter(data)
                refused += 1
                break
            passed, requests = b"", {}
            for piece in pieces(random, data):
                passed += blocks.filter(piece)
                requests |= blocks.requests
            stand_in, length = frame.Frame.parse_frame_header(passed[:9])
            assert requests == {stream: expected}
            assert stand_in.stream_id == stream
            assert set(stand_in.flags) == {"END_HEADERS", *flags} - {"PADDED", "PRIORITY"}
            assert passed[9 + length :] == other
            assert not blocks.is_halfway
    assert rounds / 10 < refused < rounds


def test_a_repeated_block_means_what_the_table_says_now():
    newest, first, second, emptying = b"\xbe", b"\x40\1a\1x", b"\x40\1a\1y", b"\x20\x82"
    decoder, blocks = hpack.Decoder(), HeaderBlocks()
    sent = [first, newest, newest, second, newest, first, newest, emptying]
    for stream, block in enumerate(sent, 1):
        blocks.filter(framed(stream, [block]))
        assert blocks.requests == {stream: decoder.decode(block, raw=True)}
    with pytest.raises(Malformed):
        blocks.filter(framed(99, [newest]))


@pytest.mark.parametrize("excess", [0, 1])
def test_the_limit_counts_decoded_bytes(excess):
    headers = [(b"a", bytes(HEADER_BYTES // 32 - 33))] * 32
    headers[0] = (b"a" * (1 + excess), headers[0][1])
    blocks = HeaderBlocks()
    blocks.filter(framed(1, [hpack.Encoder().encode(headers, huffman=False)]))
    assert blocks.requests == {1: None if excess else headers}


@pytest.mark.parametrize(
    ("data", "words"),
    [
        (b"\0\x40\1" + bytes(6), "frame is too large"),
        (b"\1" + bytes(8), "frame is too large"),
        (framed(1, [bytes(1 << 14)] * (BLOCK_BYTES // (1 << 14) + 1)), "block is too large"),
        (frame.HeadersFrame(1).serialize() + frame.DataFrame(1).serialize(), "interrupted"),
        (frame.HeadersFrame(1).serialize() + frame.ContinuationFrame(3).serialize(), "interrupted"),
        (b"\0\0\1\1\x0c\0\0\0\1\1", "padding"),
        (framed(1, [b"\xff" * 1000]), "decoded"),
        (framed(1, [b"\x3f\xe2\x1f"]), "decoded"),  # a table of 4,097 bytes
    ],
    ids=itertools.count(),
)
def test_malformed_frames(data, words):
    with pytest.raises(Malformed, match=words):
        HeaderBlocks().filter(data)


class Transport:
    def __init__(self):
        self.written = b""
        self.is_closed = False
        self.pause_reading = self.resume_reading = self.can_write_eof = lambda: False

    def write(self, data):
        assert not self.is_closed
        self.written += data

    def close(self):
        self.is_closed = True

    def is_closing(self):
        return self.is_closed

    abort = close


async def application(scope, receive, send):
    while scope["path"] != "/early" and (await receive()).get("more_body"):
        pass
    await Response(b"answered" * (10_000 if scope["path"] == "/large" else 1))(scope, receive, send)


def conversation_of_http2():
    client = H2Connection()
    client.initiate_connection()
    for stream, path in ((1, "/"), (3, "/large"), (5, "/early"), (7, "/")):
        client.send_headers(
            stream, [(":method", "POST"), (":scheme", "http"), (":authority", "a"), (":path", path)]
        )
        client.send_data(stream, b"body", pad_length=2)
    client.send_headers(1, [("a", "trailer")], end_stream=True)
    client.end_stream(3)
    client.reset_stream(7)
    client.ping(bytes(8))
    client.send_data(5, b"more")
    client.increment_flow_control_window(100_000)
    client.increment_flow_control_window(100_000, 3)
    client.close_connection()
    return client.data_to_send().removeprefix(PREFACE)


HTTP1 = (
    b"POST /early HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n0\r\n\r\n"
    b"HEAD / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n0\r\n\r\n"
    b"POST / HTTP/1.1\r\nHost: a\r\nExpect: 100-continue\r\nContent-Length: 2\r\n\r\n{}\r\n"
    b"GET http://a/large?b HTTP/1.0\r\n\r\n"
)


@rounds
@pytest.mark.parametrize("version", [1, 2])
def test_damaged_conversations_raise_nothing_and_leave_nothing(version, rounds, caplog):
    preface, conversation = (b"", HTTP1) if version == 1 else (PREFACE, conversation_of_http2())

    async def turns(count):
        for _ in range(count):
            await asyncio.sleep(0)

    async def is_answered(random):
        site = Site(application, Limits(), "http")
        connection, transport = Connection(site, session_for), Transport()
        connection.connection_made(transport)
        for piece in filter(None, pieces(random, preface + damaged(random, conversation))):
            connection.data_received(piece)
            await turns(random.randrange(6))
            connection.check(0)
            if random.random() < 0.1:
                connection.stop()
        connection.connection_lost(None)
        await turns(6)
        assert not site.tasks
        return b"answered" in transport.written

    async def main():
        return sum([await is_answered(Random(seed)) for seed in range(rounds)])

    assert rounds / 4 < asyncio.run(main()) < rounds
    assert not caplog.records
