// Broadcast solves the broadcast workload, despite partitions and lost messages.
//
// A node resends each value to each neighbor until that neighbor acknowledges it. Values are only kept in memory, so
// --nemesis kill loses them.
package main

import (
	"time"

	"example/node"
)

const gossipInterval = 100 * time.Millisecond

type set map[int]bool

// except returns the values that aren't in other.
func (s set) except(other set) []int {
	// Not a nil slice, which would be sent as null.
	values := []int{}
	for value := range s {
		if !other[value] {
			values = append(values, value)
		}
	}
	return values
}

func main() {
	n := node.New()
	seen := set{}
	var neighbors []string
	// The values that each peer is known to have.
	acknowledged := map[string]set{}

	// Gossip and its acknowledgment both list values that their sender has.
	learn := func(message node.Message) []int {
		var body struct{ Messages []int }
		message.Decode(&body)
		if acknowledged[message.Src] == nil {
			acknowledged[message.Src] = set{}
		}
		for _, value := range body.Messages {
			seen[value] = true
			acknowledged[message.Src][value] = true
		}
		return body.Messages
	}

	n.On("topology", func(request node.Message) {
		var body struct{ Topology map[string][]string }
		request.Decode(&body)
		neighbors = body.Topology[n.ID]
		n.Reply(request, node.Body{"type": "topology_ok"})
	})
	n.On("broadcast", func(request node.Message) {
		var body struct{ Message int }
		request.Decode(&body)
		seen[body.Message] = true
		n.Reply(request, node.Body{"type": "broadcast_ok"})
	})
	n.On("read", func(request node.Message) {
		n.Reply(request, node.Body{"type": "read_ok", "messages": seen.except(nil)})
	})
	n.On("gossip", func(message node.Message) {
		n.Send(message.Src, node.Body{"type": "gossip_ok", "messages": learn(message)})
	})
	n.On("gossip_ok", func(message node.Message) { learn(message) })
	n.Every(gossipInterval, func() {
		for _, neighbor := range neighbors {
			if missing := seen.except(acknowledged[neighbor]); len(missing) > 0 {
				n.Send(neighbor, node.Body{"type": "gossip", "messages": missing})
			}
		}
	})
	n.Run()
}
