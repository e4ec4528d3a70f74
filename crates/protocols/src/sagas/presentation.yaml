cast:
  orchestrator: { color: violet, shows: [] }
  Shipping: { shows: [] }
words:
  roles: { orchestrator: "", service: "", customer: "" }
  messages: { Order: Order, Reserve: Reserve, Charge: Charge, Ship: Ship, Done: Done, Released: Done, Refunded: Done, Failed: Failed, Refund: Refund, Release: Release, Check: Any left?, InStock: "{text}" }
  cells: { in stock: lamps, Ana: Ana, pending: pending }
  no-timers: true
  reasons: [recover, reject-step, commit-compensation, idempotent-compensations, nothing-to-undo, defer-compensation, record-cancellation, refuse-late-step]
rules:
  Orchestrator:
    - { id: one-saga, text: "Run one saga per order number, and never reuse a number", safety: true }
    - { id: run, text: "Reserve, then Charge, then Ship", cites: [log-progress], safety: true }
    - id: log
      text: "Log each request, an undo too, as pending before sending it"
      cites: [log-progress, compensate]
      indent: true
      when: { log-progress: on }
      safety: true
    - { id: match, text: "Wait for the pending request’s reply, and ignore any other", indent: true, safety: true }
    - id: undo
      text: If a step fails, _
      cites: [compensate, reject-step]
      knob: compensate
      choices: { off: stop, on: undo the earlier ones in reverse }
      safety: true
    - id: recover
      text: After a reboot, _
      cites: [recover]
      knob: log-progress
      choices: { off: resend nothing, on: resend what’s pending }
      safety: true
    - { id: cancel, text: "If Reserve or Charge times out, undo it too", cites: [give-up], safety: true }
    - { id: retry-undo, text: "Resend an undo until it’s answered", cites: [compensate, retry], safety: true }
    - id: pivot
      text: If Ship times out, _
      cites: [retry-pivot, guess-pivot]
      knob: pivot-timeout
      choices: { compensate: cancel and refund, retry: send it again, complete: assume it shipped }
      safety: true
  Each service:
    - { id: commit, text: "Commit at once, and keep no locks", cites: [commit-step, commit-compensation] }
    - id: record
      text: "Save the order number and result in the same transaction, before replying"
      cites: [commit-step, reject-step, commit-compensation]
      indent: true
      safety: true
    - id: repeat-step
      text: "On a repeated step, only repeat the reply, even if it was Failed"
      when: { idempotent-steps: on }
      safety: true
    - { id: relative, text: "Undo only a step that committed, by adding back what it took", cites: [commit-compensation], safety: true }
    - id: repeat
      text: On a repeated Refund, _
      cites: [idempotent-compensations]
      knob: idempotent-compensations
      choices: { off: pay it, on: only reply }
      safety: true
    - id: remember
      text: Keep refunded orders _
      cites: [idempotent-compensations]
      indent: true
      when: { idempotent-compensations: on }
      knob: durable-compensations
      choices: { off: in memory, on: in the database }
      safety: true
    - id: early
      text: If Refund finds no Charge, _
      cites: [nothing-to-undo, defer-compensation, record-cancellation, refuse-late-step]
      knob: early-compensation
      choices: { ignore: just reply Done, defer: don’t reply until it does, record: refuse a late Charge }
      safety: true
    - { id: release, text: "Treat Release and Reserve just like Refund and Charge", safety: true }
sandbox:
  clocks: The orchestrator times each reply, so a fast clock there can cancel orders that would have succeeded.
  layout: { map: { wide: [". . Stock", "Ana Orchestrator Payment", ". . Shipping"], tall: ["Ana . Orchestrator .", "Stock Payment Shipping"] } }
  figures: { Steps: logs }
  about: Ana keeps ordering lamps. If a service replies too late, the orchestrator undoes the order. Drop a reply.
  requests:
    - { id: order, by: Ana, label: Order, run: order }
  situations:
    - { title: A lost reply, dare: refund, until: run until saga }
    - { title: A charge after its refund, dare: late-charge }
