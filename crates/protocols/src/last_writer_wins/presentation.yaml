cast:
  replica: { drawing: database, color: slate }
clocks: analog
words:
  roles: { replica: "", client: "" }
  messages: { Replicate: "{text}", Request: "", Response: "" }
  cells: { x: "" }
  no-timers: true
rules:
  Each replica:
    - id: stamp
      text: Stamp a write _
      cites: [stamp]
      knob: timestamp-source
      choices:
        replica: by my own clock
        client: by the phone’s clock
        max: no earlier than any I’ve seen
        hybrid: later than any I’ve seen
    - id: round
      text: Stamps count whole _
      cites: [stamp]
      knob: resolution
      choices: { 1s: seconds, 1ms: milliseconds, other: steps of $ }
      indent: true
    - { id: retry, text: "Confirm a retried write again, but never stamp it twice", safety: true }
    - { id: reply, text: "Always reply “Saved”", cites: [stamp] }
    - { id: disk, text: "But first, put the winning value, its stamp and the request’s ID on disk", indent: true, safety: true }
    - { id: share, text: "If I keep it, send it to the other replica", cites: [accept] }
    - { id: original, text: "Include its stamp and the replica that stamped it, which never change", indent: true, safety: true }
  Given two writes:
    - { id: keep, text: Keep the one with the later stamp, cites: [adopt, reject, discard-client-write], safety: true }
    - id: tie
      text: In a tie, keep _
      cites: [tie-undetected, tie-keep, tie-incoming, tie-higher, tie-lower, tie-both]
      knob: tie
      choices: { node-id: the higher node ID’s, incoming: the one that just arrived, both: both, keep: the one I already have, none: the first }
      safety: true
    - id: delete
      text: If a delete wins, _
      cites: [keep-tombstone, delete-without-tombstone]
      knob: tombstones
      choices: { "on": store it with its stamp, "off": forget the value and its stamp }
      safety: true
sandbox:
  clocks: Each write is stamped with its replica’s time of day, so a clock that is ahead can make an older write win.
  figures: { Timestamps: stamps }
  title: Clocks that agree
  about: Ana and Bo pick a color, and the later timestamp wins. Set one clock ahead, and let them both pick again.
  words: { messages: { write: "{value}", answer: "{value}" } }
  counts: [replica, replicas]
  sizes: [2, 3]
  resized:
    - nodes: 3
      set: { name-C: Lima }
      layout: { map: { wide: ["C1 . Lima . C2", ". Oslo . Rome ."], tall: ["C1 Lima C2", "Oslo Rome"] } }
      cast: { C3: { hidden: true } }
  situations:
    - title: A write from the future
      about: Oslo’s clock is 15 seconds ahead, and Ana has just written. Pick blue for Bo.
      dare: two-in-a-row
      until: invoke C2
    - title: A lost copy
      about: Bo’s write never reached Oslo, and nothing resends it.
      dare: disagree
