cast:
  monitor: { drawing: monitor, color: violet }
  server: { drawing: server, color: slate }
words:
  roles: { monitor: "", server: running, client: "", waiting: waiting }
  messages: { Ping: Up?, Pong: I’m up, Write: Write, Written: OK }
  cells: { sees: "" }
  no-timers: true
rules:
  Monitor:
    - { id: ask, text: "Keep asking each server, “Up?”", cites: [ping] }
    - { id: up, text: "On a heartbeat, mark it as up", cites: [reset-timeout, declare-alive] }
    - id: down
      text: After _ of silence, mark it as down
      cites: [declare-dead]
      knob: timeout
      choices: { 600ms: 0.6 s, 1s: 1 s, 1.5s: 1.5 s, 2s: 2 s, 2.1s: 2.1 s, 3s: 3 s, 4s: 4 s, 6s: 6 s, 8s: 8 s, other: $ }
  Each server:
    - { id: reply, text: "When asked, reply with a heartbeat", cites: [pong] }
    - { id: work, text: "Serve users, whatever the monitor thinks", cites: [write] }
    - { id: watch, text: Check on the other server in the same way, cites: [ping], when: { watch: all } }
sandbox:
  clocks: The monitor’s clock paces its pings and times the silence, so a fast one can take a slow reply for a crash.
  about: A monitor keeps asking two servers if they’re up. Break something, and compare its view with the truth.
  requests:
    - { id: send, by: Bo, label: Send, run: write $, values: [Hi, Thanks, Bye] }
  sizes: [2, 3]
  situations:
    - { title: An unnoticed crash, dare: too-slow-to-notice }
    - { title: The monitor is cut off, dare: blind-monitor }
