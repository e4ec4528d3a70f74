// Package node speaks Maelstrom's protocol: one JSON message per line, on stdin and stdout.
package node

import (
	"encoding/json"
	"io"
	"log"
	"os"
	"sync"
	"time"
)

// Body is the body of an outgoing message.
type Body map[string]any

// Message is an incoming message.
type Message struct {
	Src  string
	Body json.RawMessage
}

// Decode parses the message's body into the struct that fields points to. It exits if they don't match.
func (m Message) Decode(fields any) {
	if err := json.Unmarshal(m.Body, fields); err != nil {
		log.Fatalf("can't parse %s: %v", m.Body, err)
	}
}

type header struct {
	Type  string
	MsgID int `json:"msg_id"`
}

// Node calls handlers and timers one at a time, so they need no locks of their own.
type Node struct {
	ID       string
	NodeIDs  []string
	handlers map[string]func(Message)
	mutex    sync.Mutex
}

// New returns a node that handles only the init message.
func New() *Node {
	n := &Node{handlers: map[string]func(Message){}}
	n.On("init", func(request Message) {
		var body struct {
			NodeID  string   `json:"node_id"`
			NodeIDs []string `json:"node_ids"`
		}
		request.Decode(&body)
		n.ID, n.NodeIDs = body.NodeID, body.NodeIDs
		n.Reply(request, Body{"type": "init_ok"})
		// Stdout is only for messages. The log package writes to stderr.
		log.Printf("%s is ready", n.ID)
	})
	return n
}

// On registers the handler for a message type.
func (n *Node) On(messageType string, handler func(Message)) {
	n.handlers[messageType] = handler
}

// Every calls task once per interval.
func (n *Node) Every(interval time.Duration, task func()) {
	go func() {
		for range time.Tick(interval) {
			n.mutex.Lock()
			task()
			n.mutex.Unlock()
		}
	}()
}

// Send sends a message, which the network may lose.
func (n *Node) Send(dest string, body Body) {
	message := map[string]any{"src": n.ID, "dest": dest, "body": body}
	if err := json.NewEncoder(os.Stdout).Encode(message); err != nil {
		log.Fatal(err)
	}
}

// Reply answers a request.
func (n *Node) Reply(request Message, body Body) {
	var head header
	request.Decode(&head)
	body["in_reply_to"] = head.MsgID
	n.Send(request.Src, body)
}

// Run handles messages until stdin closes.
func (n *Node) Run() {
	input := json.NewDecoder(os.Stdin)
	for {
		var message Message
		if err := input.Decode(&message); err == io.EOF {
			return
		} else if err != nil {
			log.Fatal(err)
		}
		var head header
		message.Decode(&head)
		handler, ok := n.handlers[head.Type]
		if !ok {
			log.Fatalf("no handler for %q", head.Type)
		}
		n.mutex.Lock()
		handler(message)
		n.mutex.Unlock()
	}
}
