// A tracer for Ionian. Copy this file into your Raft, change the package name, and call it where docs/how-to/test-another-system.md says.
package main

import (
	"encoding/json"
	"io"
	"sync"
)

// State is the state of Figure 2 of the Raft paper.
type State struct {
	Term         uint64 `json:"term"`
	VotedFor     any    `json:"voted_for"` // a node's name, or nil
	Role         string `json:"role"`      // follower, candidate or leader
	LastLogIndex uint64 `json:"last_log_index"`
	LastLogTerm  uint64 `json:"last_log_term"`
	CommitIndex  uint64 `json:"commit_index"`

	SnapshotIndex uint64 `json:"snapshot_index,omitempty"` // the last entry of the snapshot, if there is one
}

// Message has the fields kind, from, to and term, and those of its kind.
type Message map[string]any

// Entry is a log entry. The command must be text; a hash of it is enough.
func Entry(term uint64, command string) []any { return []any{term, command} }

// Tracer writes the trace of all nodes of a process. Its mutex protects only the file: add no lock to your Raft for it.
type Tracer struct {
	mutex sync.Mutex
	out   *json.Encoder
	last  map[string]State
}

// NewTracer writes the first line. The writer must not buffer, or a killed process leaves messages without their send.
func NewTracer(out io.Writer, nodes ...string) *Tracer {
	t := &Tracer{out: json.NewEncoder(out), last: map[string]State{}}
	t.write(map[string]any{"format": "ionian", "version": 1, "nodes": nodes})
	return t
}

// Start logs a node that has read its disk.
func (t *Tracer) Start(node string, state State) { t.log("start", node, &state, nil, nil) }

// Step logs a node that has done anything but handle a message. Call it as often as you like: a step without a change is left out.
// The entries are those that the node appended as leader.
func (t *Tracer) Step(node string, state State, entries ...[]any) {
	t.log("step", node, &state, nil, entries)
}

// Receive logs a node that has handled a message, even if it ignored it.
func (t *Tracer) Receive(node string, state State, message Message, entries ...[]any) {
	t.log("receive", node, &state, message, entries)
}

// ReceiveElsewhere logs a message that another goroutine has handled than the one that owns the state. It repeats the owner's last state.
func (t *Tracer) ReceiveElsewhere(node string, message Message) {
	t.log("receive", node, nil, message, nil)
}

// Send logs a message. Call it before the message goes to the network.
func (t *Tracer) Send(message Message) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	t.write(map[string]any{"event": "send", "node": message["from"], "message": message})
}

func (t *Tracer) log(event, node string, state *State, message Message, entries [][]any) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	if state == nil {
		last := t.last[node]
		state = &last
	}
	if event == "step" && len(entries) == 0 && t.last[node] == *state {
		return
	}
	t.last[node] = *state
	t.write(struct {
		Event string `json:"event"`
		Node  string `json:"node"`
		State
		Message Message `json:"message,omitempty"`
		Entries [][]any `json:"entries,omitempty"`
	}{event, node, *state, message, entries})
}

func (t *Tracer) write(line any) {
	if err := t.out.Encode(line); err != nil {
		panic(err) // a trace with a gap is of no use
	}
}
