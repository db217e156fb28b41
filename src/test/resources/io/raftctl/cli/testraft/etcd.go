// A node on etcd's Raft library, with PreVote and CheckQuorum. It sends the library's own messages.
package main

import (
	"encoding/json"
	"fmt"
	"sync"
	"time"

	"go.etcd.io/etcd/raft"
	"go.etcd.io/etcd/raft/raftpb"
)

var (
	lock    sync.Mutex
	node    *raft.RawNode
	storage = raft.NewMemoryStorage()
)

func start(names []string) {
	config := raft.Config{
		ElectionTick: 10, HeartbeatTick: 1, Storage: storage, MaxSizePerMsg: 1 << 20,
		MaxInflightMsgs: 256, PreVote: true, CheckQuorum: true, DisableProposalForwarding: true,
	}
	first := raftpb.SnapshotMetadata{Index: 1, Term: 1}
	for i, name := range names {
		first.ConfState.Voters = append(first.ConfState.Voters, uint64(i+1))
		if name == self {
			config.ID = uint64(i + 1)
		}
	}
	check(storage.ApplySnapshot(raftpb.Snapshot{Metadata: first}))
	check(storage.SetHardState(raftpb.HardState{Term: 1, Commit: 1}))
	var err error
	node, err = raft.NewRawNode(&config)
	check(err)
	go func() {
		for range time.Tick(40 * time.Millisecond) {
			turn(node.Tick)
		}
	}()
}

func propose(command []byte) (accepted bool) {
	turn(func() { accepted = node.Propose(command) == nil })
	return accepted
}

func receive(in message, _ header) {
	var body struct{ Message raftpb.Message }
	check(json.Unmarshal(in.Body, &body))
	turn(func() { _ = node.Step(body.Message) })
}

func turn(input func()) {
	lock.Lock()
	defer lock.Unlock()
	input()
	for node.HasReady() {
		ready := node.Ready()
		check(storage.Append(ready.Entries))
		for _, out := range ready.Messages {
			send(fmt.Sprintf("n%d", out.To-1), fields{"type": "raft", "message": out})
		}
		for _, entry := range ready.CommittedEntries {
			if len(entry.Data) > 0 {
				apply(entry.Data)
			}
		}
		node.Advance(ready)
	}
}
