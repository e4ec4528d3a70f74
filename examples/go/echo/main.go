// Echo solves the echo workload: it returns whatever a client sends.
package main

import "example/node"

func main() {
	n := node.New()
	n.On("echo", func(request node.Message) {
		var body struct{ Echo any }
		request.Decode(&body)
		n.Reply(request, node.Body{"type": "echo_ok", "echo": body.Echo})
	})
	n.Run()
}
