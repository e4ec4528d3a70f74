"""A node that speaks Maelstrom's protocol: one JSON message per line, on stdin and stdout."""

import json
import sys
import threading
import time


class Node:
    """Calls handlers and timers one at a time, so they need no locks of their own."""

    def __init__(self):
        self.id = None
        self.node_ids = []
        self._handlers = {"init": self._init}
        self._lock = threading.Lock()

    def on(self, handler):
        """Registers a function as the handler for the message type that it's named after."""
        self._handlers[handler.__name__] = handler
        return handler

    def every(self, seconds, task):
        """Calls `task` repeatedly, with a pause of `seconds` between calls."""

        def repeat():
            while True:
                time.sleep(seconds)
                with self._lock:
                    task()

        threading.Thread(target=repeat, daemon=True).start()

    def send(self, dest, body):
        """Sends a message, which the network may lose."""
        # Without the flush, the message would wait in a buffer, because stdout is a pipe.
        print(json.dumps({"src": self.id, "dest": dest, "body": body}), flush=True)

    def reply(self, request, body):
        """Answers `request`."""
        self.send(request["src"], {**body, "in_reply_to": request["body"].get("msg_id")})

    def run(self):
        """Handles messages until stdin closes."""
        for line in sys.stdin:
            message = json.loads(line)
            with self._lock:
                self._handlers[message["body"]["type"]](message)

    def _init(self, request):
        self.id = request["body"]["node_id"]
        self.node_ids = request["body"]["node_ids"]
        self.reply(request, {"type": "init_ok"})
        # Stdout is only for messages, so logs go to stderr.
        print(f"{self.id} is ready", file=sys.stderr)
