// Four bugs of hashicorp/raft: nodes apply a command that was never committed, or lose one that was. Nodes a and b are real. This program plays c.
//
//	apt-get install golang-go golang-github-hashicorp-raft-dev
//	export GO111MODULE=off GOPATH=/usr/share/gocode
//	go run hashicorp_raft_loss.go
package main

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/hashicorp/raft"
)

// commands is a state machine that keeps what it applied.
type commands struct{ applied []string }

func (c *commands) Apply(entry *raft.Log) interface{} {
	c.applied = append(c.applied, string(entry.Data))
	return nil
}

func (c *commands) Snapshot() (raft.FSMSnapshot, error) {
	return snapshot(strings.Join(c.applied, " ")), nil
}

func (c *commands) Restore(snapshot io.ReadCloser) error {
	data, err := io.ReadAll(snapshot)
	c.applied = strings.Fields(string(data))
	return err
}

type snapshot string

func (s snapshot) Persist(sink raft.SnapshotSink) error {
	if _, err := sink.Write([]byte(s)); err != nil {
		return err
	}
	return sink.Close()
}

func (s snapshot) Release() {}

// slowLog is a log in which one read lasts long.
type slowLog struct {
	*raft.InmemStore
	slow           uint64
	begins, mayEnd chan bool
}

func (l *slowLog) GetLog(index uint64, entry *raft.Log) error {
	if index == l.slow {
		l.slow = 0
		l.begins <- true
		<-l.mayEnd
	}
	return l.InmemStore.GetLog(index, entry)
}

var (
	members = raft.Configuration{Servers: []raft.Server{{ID: "a", Address: "a"}, {ID: "b", Address: "b"}, {ID: "c", Address: "c"}}}
	header  = raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax}
	// trailingLogs is how many entries stay in the log after a snapshot.
	trailingLogs = raft.DefaultConfig().TrailingLogs
)

func check(err error) {
	if err != nil {
		panic(err)
	}
}

// start runs a node. Its log has one entry, the members.
func start(name string, timeout time.Duration, network *raft.InmemTransport, slow uint64) (*raft.Raft, *commands, *slowLog) {
	config := raft.DefaultConfig()
	config.TrailingLogs = trailingLogs
	config.LocalID, config.LogOutput = raft.ServerID(name), io.Discard
	config.HeartbeatTimeout, config.ElectionTimeout = timeout, timeout
	store, snapshots, machine := &slowLog{raft.NewInmemStore(), slow, make(chan bool), make(chan bool)}, raft.NewInmemSnapshotStore(), &commands{}
	check(raft.BootstrapCluster(config, store, store, snapshots, network, members))
	node, err := raft.NewRaft(config, machine, store, store, snapshots, network)
	check(err)
	return node, machine, store
}

// at is an entry of the log.
type at struct{ index, term uint64 }

// send plays the leader c. It sends the commands that come after an entry.
func send(network *raft.InmemTransport, to string, term uint64, after at, committed uint64, commands ...string) {
	request := raft.AppendEntriesRequest{RPCHeader: header, Term: term, Leader: []byte("c"), PrevLogEntry: after.index, PrevLogTerm: after.term, LeaderCommitIndex: committed}
	for i, command := range commands {
		request.Entries = append(request.Entries, &raft.Log{Index: after.index + 1 + uint64(i), Term: term, Type: raft.LogCommand, Data: []byte(command)})
	}
	check(network.AppendEntries(raft.ServerID(to), raft.ServerAddress(to), &request, &raft.AppendEntriesResponse{}))
	time.Sleep(200 * time.Millisecond)
}

// connect returns the networks of a, b and c.
func connect() (a, b, c *raft.InmemTransport) {
	_, a = raft.NewInmemTransport("a")
	_, b = raft.NewInmemTransport("b")
	_, c = raft.NewInmemTransport("c")
	a.Connect("b", b)
	b.Connect("a", a)
	c.Connect("a", a)
	c.Connect("b", b)
	return a, b, c
}

func waitUntilItLeads(node *raft.Raft) {
	for node.State() != raft.Leader {
		time.Sleep(10 * time.Millisecond)
	}
}

func commitsTooMuch() {
	networkA, _, leader := connect()
	_, onA, _ := start("a", time.Minute, networkA, 0)
	send(leader, "a", 2, at{1, 1}, 1, "old")
	fmt.Printf("a receives entry 2, the command old. It is never committed. a has applied %q\n", onA.applied)
	send(leader, "a", 3, at{1, 1}, 2)
	fmt.Printf("The next leader has committed another entry 2. Its first message is empty. a has applied %q\n", onA.applied)
	send(leader, "a", 3, at{1, 1}, 2, "new")
	fmt.Printf("It sends its entry 2, the command new. a has applied %q\n", onA.applied)
}

func sendsOldEntries() {
	networkA, networkB, leader := connect()
	a, onA, _ := start("a", 2*time.Second, networkA, 0)
	_, onB, _ := start("b", time.Minute, networkB, 0)
	send(leader, "a", 2, at{1, 1}, 1, "old")
	fmt.Printf("a receives entry 2, the command old. It is never committed. a has applied %q\n", onA.applied)
	snapshot := raft.InstallSnapshotRequest{RPCHeader: header, SnapshotVersion: 1, Term: 3, Leader: []byte("c"), LastLogIndex: 2, LastLogTerm: 3,
		Configuration: raft.EncodeConfiguration(members), ConfigurationIndex: 1, Size: 3}
	check(leader.InstallSnapshot("a", "a", &snapshot, &raft.InstallSnapshotResponse{}, bytes.NewReader([]byte("new"))))
	fmt.Printf("The next leader has committed the command new, and sends a snapshot. a has applied %q\n", onA.applied)
	waitUntilItLeads(a)
	check(a.Apply([]byte("next"), time.Minute).Error())
	time.Sleep(time.Second)
	fmt.Printf("a leads, and commits a command with b. a has applied %q, b has applied %q\n", onA.applied, onB.applied)
}

func sendsTwoLogsAsOne() {
	networkA, networkB, leader := connect()
	a, onA, log := start("a", time.Second, networkA, 5)
	_, onB, _ := start("b", time.Minute, networkB, 0)
	waitUntilItLeads(a)
	check(a.Barrier(time.Minute).Error())
	last, term := at{a.LastIndex(), 2}, uint64(9)
	a.Apply([]byte("old1"), time.Minute)
	a.Apply([]byte("old2"), time.Minute)
	<-log.begins
	fmt.Println("a leads, and reads old1 and old2 from its log, to send them to b. The second read is slow")
	send(leader, "a", term, last, last.index, "new1", "new2")
	fmt.Println("Meanwhile, the next leader replaces them with new1 and new2")
	log.mayEnd <- true
	time.Sleep(time.Second)
	for _, node := range []string{"a", "b"} {
		send(leader, node, term, at{last.index + 2, term}, last.index+2)
	}
	fmt.Printf("That leader commits both. a has applied %q, b has applied %q\n", onA.applied, onB.applied)
}

func installsAnOlderSnapshot() {
	networkA, networkB, leader := connect()
	trailingLogs = 1
	a, onA, _ := start("a", 4*time.Second, networkA, 0)
	b, onB, _ := start("b", 4*time.Second, networkB, 0)
	send(leader, "a", 2, at{1, 1}, 4, "1", "2", "3")
	check(a.Snapshot().Error())
	send(leader, "a", 2, at{4, 2}, 6, "4", "5")
	send(leader, "b", 2, at{1, 1}, 6, "1", "2", "3", "4", "5", "old", "old", "old")
	check(b.Snapshot().Error())
	fmt.Printf("Both nodes take a snapshot, a earlier than b. a has applied %q, b has applied %q\n", onA.applied, onB.applied)
	send(leader, "a", 3, at{6, 2}, 6, "6")
	waitUntilItLeads(a)
	time.Sleep(3 * time.Second)
	fmt.Printf("a leads, and sends its snapshot. b has applied %q\n", onB.applied)
}

func main() {
	fmt.Println("1. A follower commits too much")
	commitsTooMuch()
	fmt.Println("2. A leader sends old entries")
	sendsOldEntries()
	fmt.Println("3. A deposed leader mixes two logs")
	sendsTwoLogsAsOne()
	fmt.Println("4. A follower installs an older snapshot")
	installsAnOlderSnapshot()
}
