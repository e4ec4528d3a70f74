cast:
  server: { drawing: database, color: slate }
  master: { hidden: true }
words:
  roles: { client: "", waiting: "", master: "" }
  messages:
    write: "{value}"
    Update: "{value}"
    read: Read
    answer: "{value}"
    saved: Saved
    the tail has: Ack
    which version?: Which one?
    up to: "v{text}"
    Ping: ""
    Pong: ""
    Chain: ""
  cells: { clean: clean, dirty: dirty, told: got }
  no-timers: true
rules:
  Writes:
    - { id: number, text: "Only the head numbers writes. A retry has the same unique ID, and keeps its number", safety: true }
    - { id: in-order, text: Accept a write only if its number is the next one, safety: true }
    - { id: forward, text: "Store it as dirty, and pass it down", cites: [forward], safety: true }
    - id: confirm
      text: Say “Saved” once _
      cites: [commit, confirm-early]
      safety: true
      knob: confirmer
      choices: { head: the head has it, middle: a majority has it, tail: the tail has it }
    - { id: clean, text: "At the tail or on an ack, mark it clean", cites: [mark-clean], safety: true }
    - { id: close, text: "After a crash, close up and resend", cites: [resend, resend-request], safety: true }
    - id: new-tail
      text: Keep the servers’ order. A new tail marks all its writes clean, and confirms them
      indent: true
      safety: true
    - id: removed
      text: Follow only the newest chain. A server that’s removed or restarts serves nothing
      indent: true
      safety: true
  Reads:
    - { id: local, text: "If nothing is dirty, answer at once", cites: [read-committed], safety: true }
    - id: dirty
      text: If a version is dirty, _
      cites: [read-dirty, read-clean, query-tail, query-successor, read-reported, defer-read]
      safety: true
      unless: { reads: tail }
      knob: reads
      choices:
        latest: return it anyway
        head: return it, but only at the head
        clean: return the last clean one
        next: ask the next server
        any: ask the tail
        retry: wait until it’s clean
    - { id: only-tail, text: Answer that question only once I know that I’m the tail, indent: true, when: { reads: any }, safety: true }
    - id: version
      text: Return the version that the tail names, or a newer clean one
      indent: true
      when: { reads: any }
      safety: true
sandbox:
  clocks: The master’s clock decides when a silent server has failed, and the chain is safe only if that is never wrong.
  sizes: [2, 3, 4]
  figures: { Logs: logs }
  about: Each of Ana’s writes passes from head to tail. Bo reads the head, and Cleo the tail.
  cast: { master: { hidden: false } }
  layout: { map: { wide: ["Bo Master Cleo", "S1 S2 S3"] } }
  situations:
    - { title: Reading an uncommitted write, dare: old-room }
    - { title: The head and the tail crash, dare: last-server, until: run }
