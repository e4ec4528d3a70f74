#!/usr/bin/env python3
"""Solves the `broadcast` workload, despite partitions and lost messages.

A node resends each value to each neighbor until that neighbor acknowledges it. Values are only kept in memory, so
`--nemesis kill` loses them.
"""

from collections import defaultdict

from node import Node

GOSSIP_INTERVAL_SECONDS = 0.1

node = Node()
seen = set()
neighbors = []
# The values that each peer is known to have.
acknowledged = defaultdict(set)


@node.on
def topology(request):
    neighbors[:] = request["body"]["topology"][node.id]
    node.reply(request, {"type": "topology_ok"})


@node.on
def broadcast(request):
    seen.add(request["body"]["message"])
    node.reply(request, {"type": "broadcast_ok"})


@node.on
def read(request):
    node.reply(request, {"type": "read_ok", "messages": list(seen)})


@node.on
def gossip(message):
    values = message["body"]["messages"]
    seen.update(values)
    acknowledged[message["src"]].update(values)
    node.send(message["src"], {"type": "gossip_ok", "messages": values})


@node.on
def gossip_ok(message):
    acknowledged[message["src"]].update(message["body"]["messages"])


def send_gossip():
    for neighbor in neighbors:
        if missing := seen - acknowledged[neighbor]:
            node.send(neighbor, {"type": "gossip", "messages": list(missing)})


node.every(GOSSIP_INTERVAL_SECONDS, send_gossip)
node.run()
