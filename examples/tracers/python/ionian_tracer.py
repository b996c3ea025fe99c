"""A tracer to copy into your Raft. docs/how-to/test-another-system.md says where to call it.

A state is a dictionary with term, voted_for, role, last_log_index, last_log_term and commit_index,
and snapshot_index if there is a snapshot. A message is one with kind, from, to, term, and the
fields of its kind.
"""

import json
import threading


class Tracer:
    """Write the trace of all nodes of a process.

    The lock protects only the file: add no lock to your Raft for it.

    An old file is overwritten, so give a restarted process a new one. Other fields of the header,
    such as voters, may follow the nodes.
    """

    def __init__(self, path, nodes, **header):
        self.lock, self.last = threading.Lock(), {}
        self.file = open(path, "w", encoding="utf-8", buffering=1)  # noqa: SIM115 - each line is flushed
        self._write({"format": "ionian", "version": 1, "nodes": list(nodes), **header})

    def start(self, node, state):
        """Log a node that has read its disk."""
        self._log("start", node, state)

    def step(self, node, state, entries=()):
        """Log a node that has done anything but handle a message.

        A step without a change is left out.

        The entries, each [term, command], are those that the node appended as leader.
        """
        self._log("step", node, state, entries=entries)

    def receive(self, node, state, message, entries=()):
        """Log a node that has handled a message, even if it ignored it."""
        self._log("receive", node, state, message, entries)

    def receive_elsewhere(self, node, message):
        """Log a message that was handled outside the thread that owns the state.

        It repeats the owner's last state.
        """
        self._log("receive", node, None, message)

    def send(self, message):
        """Log a message. Call this before the message goes to the network."""
        with self.lock:
            self._write({"event": "send", "node": message["from"], "message": message})

    def _log(self, event, node, state, message=None, entries=()):
        with self.lock:
            last = self.last.get(node)
            state = last if state is None else state
            if event == "step" and not entries and state == last:
                return
            self.last[node] = state
            line = {"event": event, "node": node, **state}
            if message:
                line["message"] = message
            if entries:
                line["entries"] = list(entries)
            self._write(line)

    def _write(self, line):
        self.file.write(json.dumps(line) + "\n")
