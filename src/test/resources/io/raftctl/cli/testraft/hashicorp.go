// A node on hashicorp/raft. It sends the library's own requests and responses.
package main

import (
	"encoding/json"
	"errors"
	"io"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

const rpcTimeout = 300 * time.Millisecond

var (
	node     *raft.Raft
	requests = make(chan raft.RPC)
	lock     sync.Mutex
	lastID   int
	waiting  = map[int]chan json.RawMessage{}
)

func start(names []string) {
	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(self)
	config.HeartbeatTimeout = 400 * time.Millisecond
	config.ElectionTimeout = 400 * time.Millisecond
	config.LeaderLeaseTimeout = 400 * time.Millisecond
	var members raft.Configuration
	for _, name := range names {
		members.Servers = append(members.Servers, raft.Server{ID: raft.ServerID(name), Address: raft.ServerAddress(name)})
	}
	log, snapshots := raft.NewInmemStore(), raft.NewInmemSnapshotStore()
	check(raft.BootstrapCluster(config, log, log, snapshots, transport{}, members))
	var err error
	node, err = raft.NewRaft(config, machine{}, log, log, snapshots, transport{})
	check(err)
}

func propose(command []byte) bool {
	if node.State() != raft.Leader {
		return false
	}
	go node.Apply(command, 0)
	return true
}

func receive(in message, head header) {
	if head.InReplyTo > 0 {
		lock.Lock()
		defer lock.Unlock()
		if caller := waiting[head.InReplyTo]; caller != nil {
			delete(waiting, head.InReplyTo)
			caller <- in.Body
		}
		return
	}
	var request any = &raft.AppendEntriesRequest{}
	if head.Type == "RequestVote" {
		request = &raft.RequestVoteRequest{}
	}
	check(json.Unmarshal(in.Body, request))
	response := make(chan raft.RPCResponse, 1)
	requests <- raft.RPC{Command: request, RespChan: response}
	send(in.Src, with((<-response).Response, fields{"type": head.Type + "Response", "in_reply_to": head.MsgID}))
}

func call(target raft.ServerID, kind string, request any, response any) error {
	answer := make(chan json.RawMessage, 1)
	lock.Lock()
	lastID++
	id := lastID
	waiting[id] = answer
	lock.Unlock()
	send(string(target), with(request, fields{"type": kind, "msg_id": id}))
	select {
	case body := <-answer:
		return json.Unmarshal(body, response)
	case <-time.After(rpcTimeout):
		return errors.New("timeout")
	}
}

// with adds the fields of a struct to a body.
func with(value any, body fields) fields {
	check(json.Unmarshal(encode(value), &body))
	return body
}

// transport has the RPCs of Figure 2. The runs are too short for snapshots.
type transport struct{ raft.Transport }

func (transport) Consumer() <-chan raft.RPC          { return requests }
func (transport) LocalAddr() raft.ServerAddress      { return raft.ServerAddress(self) }
func (transport) SetHeartbeatHandler(func(raft.RPC)) {}

func (transport) EncodePeer(_ raft.ServerID, address raft.ServerAddress) []byte {
	return []byte(address)
}

func (transport) DecodePeer(address []byte) raft.ServerAddress {
	return raft.ServerAddress(address)
}

func (transport) AppendEntriesPipeline(raft.ServerID, raft.ServerAddress) (raft.AppendPipeline, error) {
	return nil, raft.ErrPipelineReplicationNotSupported
}

func (transport) AppendEntries(id raft.ServerID, _ raft.ServerAddress, request *raft.AppendEntriesRequest, response *raft.AppendEntriesResponse) error {
	return call(id, "AppendEntries", request, response)
}

func (transport) RequestVote(id raft.ServerID, _ raft.ServerAddress, request *raft.RequestVoteRequest, response *raft.RequestVoteResponse) error {
	return call(id, "RequestVote", request, response)
}

type machine struct{}

func (machine) Apply(entry *raft.Log) any {
	apply(entry.Data)
	return nil
}

func (machine) Snapshot() (raft.FSMSnapshot, error) { return nil, errors.New("no snapshots") }
func (machine) Restore(io.ReadCloser) error         { return errors.New("no snapshots") }
