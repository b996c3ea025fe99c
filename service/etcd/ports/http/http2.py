"""HTTP/2 on one connection. libnghttp2 handles frames, stream states and flow control."""

import asyncio
import math
from contextlib import suppress
from time import monotonic

import ngh2

from ionian.service.etcd.ports.http.connection import PREFACE, WRITE_BYTES, Connection
from ionian.service.etcd.ports.http.header_blocks import HeaderBlocks, Malformed
from ionian.service.etcd.ports.http.site import HEADER_BYTES
from ionian.service.etcd.ports.http.stream import Stream

_WINDOW_BYTES = 4 << 20
"""What a client may send before the application has read it."""
_TURN_BYTES = 128 << 10
"""After this many bytes, a client is not read until its responses could be written."""
_NO_LIMIT = (1 << 60, 1 << 30)
_CONFIGURATION = ngh2.Configuration(
    auto_window_update=False,
    # A cancellation frees its call at once, so it costs no more than any other call.
    stream_reset_rate_limit=_NO_LIMIT,
    # A frame that crosses the end of its stream counts as a glitch.
    glitch_rate_limit=_NO_LIMIT,
)


class Http2:
    """A `Session`. It runs a task for each stream, and writes once in each turn of the loop."""

    def __init__(self, connection: Connection) -> None:
        self.site = connection.site
        self.h2 = ngh2.Connection(ngh2.Role.SERVER, _CONFIGURATION)
        self.draining: set[Stream] = set()
        """The streams that wait for the next write."""
        self._connection = connection
        self._loop = asyncio.get_running_loop()
        self._blocks = HeaderBlocks()
        self._streams: dict[int, Stream] = {}
        self._idle_since = monotonic()
        self._unanswered_bytes = 0
        self._has_preface = False
        self._will_flush = False
        self._is_stopping = False
        self._lingers = False
        settings = {
            # At this limit a client would wait in silence. `Quotas` refuses it earlier.
            ngh2.Setting.MAX_CONCURRENT_STREAMS: 2 * self.site.limits.calls,
            # A stalled stream must not stop the others.
            ngh2.Setting.INITIAL_WINDOW_SIZE: _WINDOW_BYTES // 4,
            ngh2.Setting.MAX_HEADER_LIST_SIZE: HEADER_BYTES,
        }
        self.h2.initiate_connection(settings)
        self.h2.set_local_window_size(_WINDOW_BYTES)
        self.h2.receive_data(PREFACE)

    # --- From the client

    def receive(self, data: bytes) -> None:
        """Handle the next bytes."""
        connection = self._connection
        if not self._has_preface:
            self._has_preface = True
            data = data.removeprefix(PREFACE)
        try:
            frames = self._blocks.filter(data)
            self.h2.receive_data(frames)
        except Malformed, ngh2.NGH2Error:
            self._fail()
            return
        if frames:
            connection.deadline = math.inf
        if self._blocks.is_halfway and connection.deadline == math.inf:
            connection.expect_bytes()
        self._take_events()
        self._unanswered_bytes += len(data)
        if self._unanswered_bytes > _TURN_BYTES and connection.is_open:
            connection.transport.pause_reading()
            self.flush_soon()
        elif self.h2.want_write:
            self.flush_soon()

    def _take_events(self) -> None:
        streams = self._streams
        for event in self.h2.events():
            if type(event) is ngh2.RequestReceived:
                opened = streams[event.stream_id] = Stream(self, event.stream_id)
                if event.end_stream:
                    opened.take(b"", is_last=True)
                headers = self._blocks.requests.pop(event.stream_id)
                self._loop.create_task(opened.run(headers, self._loop))
            elif type(event) is ngh2.DataReceived:
                streams[event.stream_id].take(event.data, is_last=event.end_stream)
            elif type(event) is ngh2.StreamClosed:
                if stream := streams.pop(event.stream_id, None):
                    stream.close()
                if not streams:
                    self._idle_since = monotonic()
            else:
                self._take_rare(event)

    def _take_rare(self, event: ngh2.Event) -> None:
        match event:
            case ngh2.WindowUpdated(number) if number in self._streams:
                self._streams[number].notice_window()
            case ngh2.SettingsReceived(settings) if ngh2.Setting.INITIAL_WINDOW_SIZE in settings:
                for stream in self._streams.values():
                    stream.notice_window()
            case ngh2.StreamReset(number) if number in self._streams:
                self._streams[number].cancel()
            case ngh2.TrailersReceived(number):
                self._streams[number].take(b"", is_last=True)
            case ngh2.ConnectionClosed():
                self._close()

    def receive_end(self) -> None:
        """The client has left."""
        self._lingers = False
        self._close()

    # --- To the client

    def flush_soon(self) -> None:
        """Write after the other calls of this turn have added their frames."""
        if not self._will_flush:
            self._will_flush = True
            self._loop.call_soon(self._flush)

    resume = flush_soon

    def finish_call(self) -> None:
        """A call has ended. A lone one has no others to wait for."""
        if len(self._streams) == 1 and not self._will_flush:
            self._flush()
        else:
            self.flush_soon()

    def _flush(self) -> None:
        self._will_flush = False
        connection = self._connection
        if connection.blocked_since is not None or not connection.is_open:
            return
        if self._unanswered_bytes > _TURN_BYTES:
            connection.transport.resume_reading()
        self._unanswered_bytes = 0
        data = self.h2.data_to_send(WRITE_BYTES)
        connection.transport.write(data)
        self._take_events()
        if self.draining:
            self.draining = {stream for stream in self.draining if stream.keeps_draining()}
        if len(data) == WRITE_BYTES:
            self.flush_soon()
        elif self._is_stopping and all(stream.is_done() for stream in self._streams.values()):
            self._close()

    # --- The end

    def check(self, now: float) -> None:
        """End the streams that are stuck, or the connection if it is idle."""
        for stream in self._streams.values():
            if not stream.is_endless:
                stream.check(now)
        if not self._streams and now > self._idle_since + self.site.limits.idle_seconds:
            self.stop()

    def stop(self) -> None:
        """Tell the client which calls were begun. It can safely repeat the others elsewhere."""
        if not self._is_stopping:
            self._is_stopping = True
            self._lingers = bool(self._streams)
            with suppress(ngh2.NGH2Error):
                self.h2.send_goaway()
            self.flush_soon()

    def _fail(self) -> None:
        with suppress(ngh2.NGH2Error):
            self.h2.terminate_connection(ngh2.ErrorCode.PROTOCOL_ERROR)
        self._close()

    def _close(self) -> None:
        if self._connection.is_open:
            with suppress(ngh2.NGH2Error):
                self._connection.transport.write(self.h2.data_to_send(WRITE_BYTES))
        self._connection.close(lingers=self._lingers)
        for stream in self._streams.values():
            stream.close()
        self._streams.clear()
        self.draining.clear()
