cast:
  site: { drawing: database, color: slate }
colors: { query: slate }
words:
  roles: { site: "", waits: "", alone: "", client: "", waiting: waiting }
  messages:
    write: "{text}"
    read: Read
    saved: Saved
    answer: "{text}"
    update: "Copy {text}"
    query: Any change?
    holds: "Have {text}"
  cells: { has: value, told: got }
  no-timers: true
rules:
  Each replica:
    - id: check
      text: Answer _
      cites: [coordinate, reply, reply-immediately]
      safety: true
      knob: coordinate
      choices: { "on": after checking with the other, "off": at once }
    - { id: version, text: Give a write a version above the one I hold. Replica names break ties, safety: true }
    - { id: once, text: "Save each write’s ID with its version, and ignore a duplicate", safety: true }
    - id: confirm
      text: Say “Saved” once both of us have that version, or a higher one
      when: { coordinate: "on" }
      safety: true
    - id: read
      text: For a read, take the higher of our versions, and return it once both of us have it
      when: { coordinate: "on" }
      safety: true
    - { id: store, text: "Replace my value only with a higher version, and save it to disk before sending it", safety: true }
    - { id: match, text: Count only the other’s replies to this request, when: { coordinate: "on" }, safety: true }
    - { id: resend, text: Resend each write until the other has it, cites: [resend, apply] }
  When cut off:
    - { id: first, text: The first replica _, cites: [first-cut-off], knob: first-site, choices: { wait: waits, answer: answers alone }, safety: true }
    - { id: other, text: The other replica _, cites: [other-cut-off], knob: other-sites, choices: { wait: waits, answer: answers alone }, safety: true }
sandbox:
  clocks: A site’s clock decides when it stops expecting an answer, so a fast one can take a slow link for a partition.
  about: Ana writes at one site, and Bo reads at the other. Each checks with the other before it answers. Partition them.
  counts: [site, sites]
  sizes: [2, 3]
  resized:
    - nodes: 3
      about: Ana writes at one site, and Bo reads at another. Each checks with the others before it answers. Partition them.
      set: { name-S3: Lima }
      layout: { map: { wide: ["Ana . Lima . Bo", ". Oslo . Rome ."], tall: ["Oslo . Rome", "Ana Lima Bo"] } }
  situations:
    - { title: Only one side answers, dare: one-side }
    - { title: Both sides answer, dare: stale-read }
