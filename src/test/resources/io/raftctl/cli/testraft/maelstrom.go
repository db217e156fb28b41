// The part that both control programs share: Maelstrom's protocol, and the key-value store.
package main

import (
	"bufio"
	"encoding/json"
	"os"
	"sync"
)

type message struct {
	Src  string          `json:"src"`
	Dest string          `json:"dest"`
	Body json.RawMessage `json:"body"`
}

// header has the fields of a body that belong to Maelstrom.
type header struct {
	Type      string   `json:"type"`
	MsgID     int      `json:"msg_id"`
	InReplyTo int      `json:"in_reply_to"`
	NodeIDs   []string `json:"node_ids"`
}

// operation is a client's request. Reads go through the log too.
type operation struct {
	Node   string `json:"node"`
	Client string `json:"client"`
	Type   string `json:"type"`
	MsgID  int    `json:"msg_id"`
	Key    int    `json:"key"`
	Value  int    `json:"value"`
	From   int    `json:"from"`
	To     int    `json:"to"`
}

type fields = map[string]any

var (
	self   string
	output sync.Mutex
	store  = map[int]int{}
)

func main() {
	lines := bufio.NewScanner(os.Stdin)
	lines.Buffer(nil, 1<<24)
	for lines.Scan() {
		var in message
		var head header
		check(json.Unmarshal(lines.Bytes(), &in))
		check(json.Unmarshal(in.Body, &head))
		switch head.Type {
		case "init":
			self = in.Dest
			send(in.Src, fields{"type": "init_ok", "in_reply_to": head.MsgID})
			start(head.NodeIDs)
		case "read", "write", "cas":
			request := operation{Node: self, Client: in.Src}
			check(json.Unmarshal(in.Body, &request))
			if !propose(encode(request)) {
				send(in.Src, fields{"type": "error", "code": 11, "in_reply_to": head.MsgID})
			}
		default:
			receive(in, head)
		}
	}
}

// apply runs a committed operation. The node that has got it answers the client.
func apply(command []byte) {
	var request operation
	check(json.Unmarshal(command, &request))
	answer := fields{"type": request.Type + "_ok", "in_reply_to": request.MsgID}
	value, exists := store[request.Key]
	switch {
	case request.Type == "write":
		store[request.Key] = request.Value
	case !exists:
		answer["type"], answer["code"] = "error", 20
	case request.Type == "read":
		answer["value"] = value
	case value != request.From:
		answer["type"], answer["code"] = "error", 22
	default:
		store[request.Key] = request.To
	}
	if request.Node == self {
		send(request.Client, answer)
	}
}

func send(dest string, body fields) {
	output.Lock()
	defer output.Unlock()
	_, err := os.Stdout.Write(append(encode(message{self, dest, encode(body)}), '\n'))
	check(err)
}

func encode(value any) []byte {
	text, err := json.Marshal(value)
	check(err)
	return text
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
