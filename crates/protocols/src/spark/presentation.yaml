cast:
  driver: { name: Result, color: green }
  storage: { hidden: true }
  worker: { color: slate, volatile: true }
words:
  roles: { worker: "", driver: "" }
  messages: { Launch: "", Done: "", Fetch: "", Block: "{text}", NotFound: "", FetchFailed: "", Checkpoint: "", Checkpointed: "", Ping: "", Pong: "" }
  no-timers: true
  cells: { result: "", cached: "" }
  reasons: [read-storage, deal-unsorted, sort]
rules:
  Each worker:
    - { id: load, text: "Load a part of the file, and run the steps", cites: [read-storage] }
    - { id: deterministic, text: "Use only deterministic steps, and never change the file or an RDD", indent: true, safety: true }
    - { id: shuffle, text: "For a shuffle, fetch rows from every worker", cites: [fetch-shuffle], safety: true }
    - { id: once, text: "Take each parent partition’s rows exactly once", cites: [fetch-shuffle, receive], indent: true, safety: true }
    - id: missing
      text: "If any are missing, fail the task rather than skip them"
      cites: [fetch-shuffle, fetch-failed]
      indent: true
      when: { fail-on-missing: on }
      safety: true
    - id: deal
      text: Deal rows out _
      cites: [sort, deal-unsorted]
      knob: sort-first
      choices: { off: in the order they arrived, on: in sorted order }
      safety: true
    - id: cache
      text: After a pass, _
      cites: [return, read-cache]
      knob: cache
      choices: { off: discard the rows, on: keep the rows in memory }
    - { id: checkpoint, text: Save one RDD to stable storage, cites: [checkpoint], unless: { checkpoint: none } }
  After a crash:
    - id: redo
      text: Redo the lost boxes, starting from _
      cites: [worker-lost, resubmit]
      knob: checkpoint
      choices: { none: what’s left, other: the checkpoint }
      safety: true
  Scheduler:
    - id: stage
      text: "Start the fetches for a shuffle only once every parent partition is ready"
      cites: [fetch-shuffle]
      safety: true
    - id: deduplicate
      text: "Count one result per partition, and ignore any from another pass"
      cites: [record, deduplicate]
      when: { deduplicate: on }
      safety: true
    - { id: complete, text: "Finish a pass only once every partition has a result", cites: [finish-pass], safety: true }
sandbox:
  clocks: Clocks time the driver’s checks on its workers, and here also how long a task takes.
  counts: [worker, workers]
  sizes: [2, 3, 4]
  figures: { Lineage: graph }
  cast: { driver: { hidden: false } }
  layout: auto
  words: { messages: { Launch: "Task {text}" } }
  requests:
    - { id: run, by: Driver, label: Run, run: collect }
  situations:
    - { title: A worker crashes, dare: recompute, until: run until recovery }
    - { title: A crash after a checkpoint, dare: from-checkpoint, until: run until recovery }
