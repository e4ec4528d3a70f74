cast:
  deployer: { hidden: true }
  database: { shows: [], links: [S1, S2] }
  client: { shows: [next], links: [S1, S2] }
words:
  roles: { database: "", deployer: "", client: "", waiting: "", starting: starting, v1: v1, v2: v2, v3: v3, v4: v4, v5: v5 }
  messages: { save: "{text}", load: Reload, Reply: "{text}", Decline: Not now, Error: Error, Get: "", Found: "{text}", Put: "{text}", Stored: "" }
  cells: { next: next }
  no-timers: true
  reasons: [encode, decode, unsupported, keep-unknown, drop-unknown, reject-unknown, backfill]
rules:
  Every server:
    - { id: edit, text: "Read, edit and rewrite the record", cites: [encode, decode] }
    - id: conditional
      text: "Write it atomically, and only if it’s unchanged since the read. Otherwise, reread"
      cites: [store]
      indent: true
      safety: true
    - { id: once, text: "Skip an edit if it, or a later one from the same client, has already been stored", indent: true, safety: true }
    - id: unknown
      text: If a field is unknown, _
      cites: [keep-unknown, drop-unknown, reject-unknown]
      knob: unknown-fields
      choices: { keep: keep it, drop: leave it out, reject: return an error }
      safety: true
    - { id: reread, text: "After an upgrade or a rollback, discard anything read before it", safety: true }
    - { id: flag, text: Offer sides once v2 is everywhere, cites: [unsupported], when: { feature-flag: on } }
  Releases:
    - id: v2
      text: "v2: _"
      cites: [install-2]
      knob: v2
      choices:
        add-side: add the field “side”
        rename: write “item”, and read either name
        backfill: backfill “item”
        write-both: write both fields
        write-both-and-backfill: write both, and backfill
        write-both-and-prefer-new: write both, and read “item” if it’s there
        other: $
      safety: true
    - { id: read-old, text: "Keep reading only “drink”", cites: [install-2], indent: true, when: { v2: write-both }, safety: true }
    - id: v3
      text: "v3: _"
      cites: [install-3]
      knob: v3
      choices:
        rename: write “item”, and read it first
        backfill: backfill “item”
        write-both: write both fields
        read-new: read “item”
        other: $
      safety: true
    - id: overwrite
      text: "Copy “drink” in every record, overwriting any “item”, which may be stale"
      cites: [backfill]
      indent: true
      when: { v3: backfill }
      safety: true
    - id: atomic-copy
      text: "Read and write each record in one atomic step, which counts as a change"
      cites: [backfill]
      indent: true
      when: { v3: backfill }
      safety: true
    - id: v4
      text: "v4: _"
      cites: [install-4]
      knob: v4
      choices: { read-new: read “item”, write-new: write only “item”, other: $ }
      safety: true
    - { id: keep-writing, text: "Keep writing both fields", cites: [install-4], indent: true, when: { v4: read-new }, safety: true }
    - id: v5
      text: "v5: _"
      cites: [install-5]
      knob: v5
      choices: { read-new: read “item”, write-new: write only “item”, nothing: not needed, other: $ }
      safety: true
  Rollout:
    - { id: finish, text: Finish each release before the next, cites: [upgrade], safety: true }
    - id: confirmed
      text: "It’s finished once every server has confirmed it, and its backfill is done"
      cites: [track]
      indent: true
      safety: true
    - id: back
      text: A rollback can undo _
      cites: [roll-back]
      knob: limit-rollback
      choices: { on: only the newest release, off: any release }
      safety: true
    - { id: one-back, text: "Never go back two releases, even one at a time", indent: true, safety: true }
    - id: serial
      text: "Log and number each install command, so that a server can ignore a late one"
      cites: [upgrade, roll-back]
      safety: true
sandbox:
  clocks: Clocks only time restarts and retries. Whether two versions can work together doesn’t depend on them.
  figures: { Fields: logs }
  situations:
    - { title: The upgrade is complete, dare: contract }
    - { title: A rollback too far, dare: too-far-back }
