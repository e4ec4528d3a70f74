cast:
  monitor: { drawing: monitor, color: violet }
  peer: { drawing: server, color: blue, shows: [] }
words:
  roles: { peer: "", trusting: "", suspecting: alarm, paused: frozen }
  messages: { Heartbeat: heartbeat }
  no-timers: true
  reasons: [timeout, suspect]
rules:
  Server:
    - { id: beat, text: Send a heartbeat _, cites: [send-heartbeat], knob: interval, choices: { 1s: every second, other: regularly } }
  Monitor:
    - { id: reset, text: "On a heartbeat, restart the countdown", cites: [receive-heartbeat, trust-again] }
    - { id: learn, text: Remember the gaps between heartbeats, cites: [receive-heartbeat, trust-again], when: { distribution: normal } }
    - id: timeout
      text: Raise an alarm after _ of silence
      cites: [timeout]
      knob: timeout
      choices: { 1.5s: 1.5 s, 2.5s: 2.5 s, 3.5s: 3.5 s, 4.5s: 4.5 s, 5.5s: 5.5 s, other: $ }
    - id: alarm
      text: Raise an alarm if a silence _
      cites: [timeout, suspect]
      knob: distribution
      choices: { exponential: outlasts the timeout, normal: is too unusual }
    - { id: trust, text: "If a heartbeat comes after all, end the alarm", cites: [trust-again] }
sandbox:
  clocks: Clocks pace the heartbeats and time the silence, so a slow sender or a fast monitor can raise a false alarm.
  figures: { Heartbeats: pulses }
  about: Each heartbeat refills a bar, and an empty bar raises an alarm. Can the monitor tell a pause from a crash?
  counts: [machine, machines]
  sizes: [2, 3, 4]
  resized:
    - { nodes: 2, set: { name-WAN: "" }, layout: { tiers: [[A], [Monitor]] } }
    - { nodes: 4, set: { name-Flaky: C }, cast: { C: { color: amber } }, layout: { map: { wide: [A Monitor, B Monitor, C Monitor] } } }
  situations:
    - { title: A false alarm, dare: frame }
    - { title: An unnoticed crash, dare: hide, until: run }
