words:
  roles: { sender: "", receiver: "", awaiting ack: no ack yet, sees a gap: sees a gap }
  messages: { Message: "{text}", Ack: "Ack {text}", Nack: "Missing {text}" }
  cells: { sent: sent, inbox: inbox }
  no-timers: true
rules:
  Sender:
    - id: send
      text: Send each text _
      cites: [send]
      knob: sequence-numbers
      choices: { "on": with the next number, "off": without a number }
    - { id: end, text: "Send “END” last, to reveal a gap", cites: [send-end-marker, detect-gap], when: { end-marker: "on" } }
    - { id: tick, text: "When its ack arrives, check it off", cites: [final-ack], unless: { ack-depth: "0" } }
    - id: resend
      text: Resend it _
      cites: [retry, resend-on-request, send-twice]
      knob: resend
      choices: { on-timeout: whenever its ack is late, on-request: if it’s reported missing, immediately: "once, right away" }
      unless: { retries: "0" }
    - id: number
      text: Give the copy _
      cites: [retry, resend-on-request, send-twice]
      knob: resend-number
      choices: { same: the same number, new: the next number }
      when: { sequence-numbers: "on" }
      unless: { retries: "0" }
      indent: true
      safety: true
  Receiver:
    - { id: show, text: Show each new text, cites: [receive] }
    - { id: ack, text: Confirm it with an ack, cites: [acknowledge], unless: { ack-depth: "0" }, indent: true }
    - id: gap
      text: If a number is skipped, _
      cites: [detect-gap]
      knob: resend
      choices: { on-request: report it missing, other: mark the gap }
      when: { sequence-numbers: "on" }
    - id: repeat
      text: If a number repeats, _
      cites: [resend-ack, duplicate, accept-duplicate]
      knob: on-duplicate
      choices: { ack: only ack it, ignore: ignore it, accept: show and ack it }
      when: { sequence-numbers: "on" }
      safety: true
    - { id: ack-number, text: Put the text’s number in every ack, cites: [acknowledge], when: { sequence-numbers: "on" }, safety: true }
  Both:
    - { id: answer, text: Answer each message but the last, cites: [confirm, send-last], when: { mode: generals } }
    - { id: go, text: Go once you send or get the last one, cites: [send-last, attack], when: { mode: generals } }
    - { id: stay, text: "If you give up waiting, stay home", cites: [wait], when: { mode: generals } }
sandbox:
  clocks: The sender’s clock paces its texts and times each ack, so a fast one resends texts that weren’t lost.
  about: Ana keeps texting Bo, and resends a text if its ack doesn’t come. Drop a text, or its ack.
  requests:
    - { id: send, by: Ana, label: Send, run: send $, values: [Hi, Thanks, Bye] }
  situations:
    - { title: "A lost ack, and no retries", dare: give-up, until: run 1500ms }
    - { title: A text arrives twice, dare: twice }
