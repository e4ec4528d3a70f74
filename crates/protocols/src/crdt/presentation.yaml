cast:
  replica: { drawing: phone }
colors: { State: teal }
words:
  roles: { replica: "", unsynced: "" }
  messages: { state: "{text}", increment: Add 1, add: "Add {text}", remove: "Remove {text}", ack: "" }
  no-timers: true
  reasons: [merge, no-change]
rules:
  On an edit:
    - id: count
      text: To add one, raise _
      cites: [increment]
      safety: true
      knob: per-replica-counts
      choices: { off: the shared count, on: my “added” count }
    - id: take
      text: To take one off, _
      cites: [decrement]
      safety: true
      knob: decrements
      choices: { lower: lower my “added” count, separate: raise my “taken” count, shared: raise a shared “taken” count }
    - { id: tag, text: Give each added item a new tag, cites: [insert], safety: true }
    - id: unique
      text: A tag is my unique name and a number that I never reuse for that item
      indent: true
      cites: [insert]
      when: { removal: add-wins }
      safety: true
    - { id: remove, text: "To remove it, cross out the tags I’ve seen", cites: [remove], safety: true }
    - { id: save, text: Save the edit to disk before confirming or sending it, safety: true }
    - id: send
      text: Send _
      cites: [update, resend]
      safety: true
      knob: replication
      choices: { operation: "only the edit, once", state: "all that I store, until it arrives" }
  On a message:
    - { id: apply, text: Repeat the edit, cites: [apply-operation], when: { replication: operation } }
    - { id: early, text: Keep an early remove for the next add, cites: [apply-operation], when: { keep-early-removes: on } }
    - id: merge
      text: To merge counts, _
      cites: [merge, no-change]
      safety: true
      when: { replication: state }
      knob: merge
      choices: { sum: add them up, sender: copy the sender’s own, max: keep the higher of each }
    - { id: union, text: Keep every item and every crossing-out, cites: [merge], when: { replication: state }, safety: true }
    - id: ack
      text: Save the merge, and then ack. An ack counts only for the state that it answers
      when: { replication: state }
      safety: true
  On a read:
    - id: total
      text: A counter is the sum of the “added” counts, minus the sum of the “taken” counts
      cites: [increment]
      safety: true
    - { id: present, text: An item is on the list if any of its tags isn’t crossed out, cites: [insert], safety: true }
sandbox:
  clocks: Merging never looks at the time. Clocks only decide when to resend.
  figures: { Copies: logs }
  about: Each phone edits its own copy of a list, and merges what the other sends. Partition them, edit, and heal.
  counts: [replica, replicas]
  sizes: [2, 3]
  resized:
    - nodes: 3
      about: Each phone edits its own copy of a list, and merges what the others send. Partition them, edit, and heal.
      set: { name-S3: Cleo }
      layout: { map: { wide: [". Cleo .", "Ana . Bo"] } }
      cast: { Cleo: { drawing: cleo, color: teal, screen: { app: list, title: Groceries } } }
      requests:
        - { id: ana-adds, by: Ana, label: Add milk, run: add milk, when: { observe: { name: replica1.items, is: 0 } } }
        - { id: ana-removes, by: Ana, label: Remove, run: remove milk, when: { observe: { name: replica1.items, is: 1 } } }
        - { id: bo-adds, by: Bo, label: Add milk, run: add milk, when: { observe: { name: replica2.items, is: 0 } } }
        - { id: bo-removes, by: Bo, label: Remove, run: remove milk, when: { observe: { name: replica2.items, is: 1 } } }
        - { id: cleo-adds, by: Cleo, label: Add milk, run: add milk, when: { observe: { name: replica3.items, is: 0 } } }
        - { id: cleo-removes, by: Cleo, label: Remove, run: remove milk, when: { observe: { name: replica3.items, is: 1 } } }
  situations:
    - { title: Editing offline, dare: merge, until: heal }
    - { title: An add races a remove, dare: milk-returns, until: run 5s }
