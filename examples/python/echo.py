#!/usr/bin/env python3
"""Solves the `echo` workload: returns whatever a client sends."""

from node import Node

node = Node()


@node.on
def echo(request):
    node.reply(request, {"type": "echo_ok", "echo": request["body"]["echo"]})


node.run()
