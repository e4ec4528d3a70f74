cast:
  coordinator: { color: slate, shows: [] }
  storage: { name: Output, color: slate, shows: [] }
  worker: { color: blue, shows: [] }
words:
  roles: { map phase: "", reduce phase: "", done: "", idle: "", mapping: "", shuffling: "", reducing: "", committing: "", storage: "" }
  messages: { Map: "{detail}", Reduce: "", Done: "", Fetch: "", Pairs: "{text}", FetchFailed: "", Write: Totals, Append: Append, Written: "", Rename: "", Committed: "", Register: "", Ping: "", Pong: "" }
  no-timers: true
  reasons: [map, group, reduce, deadline, re-execute, backup-task]
rules:
  Worker:
    - { id: map, text: "Map: turn each word into a pair, “word: 1”", cites: [map] }
    - { id: partition, text: "Pick each word’s reducer with the same hash on every worker", cites: [map], indent: true, safety: true }
    - { id: shuffle, text: "Shuffle: fetch every pair for my words", cites: [fetch, group], safety: true }
    - id: once
      text: "Take each page’s pairs exactly once, from one finished copy of its task"
      cites: [group]
      indent: true
      safety: true
    - id: missing
      text: "If any can’t be fetched, give up the task rather than skip them"
      cites: [fetch, abandon]
      indent: true
      safety: true
    - { id: reduce, text: "Reduce: add them up", cites: [reduce] }
    - id: save
      text: Save the totals by _
      cites: [atomic-rename, append]
      knob: atomic-rename
      choices: { off: adding to my file, on: replacing my file }
      safety: true
    - id: rename
      text: "Write a private temporary file, rename it atomically, and only then report"
      cites: [commit, atomic-rename]
      indent: true
      when: { atomic-rename: on }
      safety: true
    - { id: deterministic, text: "Given the same input, produce the same output, with no side effects", safety: true }
  Coordinator:
    - id: deadline
      text: At the deadline, _
      cites: [deadline, extend-deadline, barrier]
      when: { barrier: off }
      knob: on-deadline
      choices: { reduce: start reducing, majority: reduce if most pages are mapped, fail: fail the job if a page is late }
    - { id: barrier, text: Start reducing once every page is mapped, cites: [barrier], when: { barrier: on }, safety: true }
    - { id: backup, text: "If a task is slow, start a second copy", cites: [backup-task], when: { backup-tasks: on } }
    - { id: first, text: "Record the first copy of a task to finish, and ignore the others", cites: [record, duplicate], safety: true }
    - { id: cancel, text: Tell a replaced worker to stop, cites: [reschedule, re-execute], when: { cancel-commits: on } }
    - { id: redo, text: "If a worker goes silent, redo its lost work", cites: [re-execute, reschedule] }
    - id: redo-maps
      text: "That includes its finished map tasks, but not its saved totals"
      cites: [re-execute]
      indent: true
      when: { re-execution: on }
      safety: true
sandbox:
  clocks: The coordinator times its pings and each task, so a fast clock there can rerun work that was going well.
  counts: [worker, workers]
  sizes: [2, 3, 4, 5]
  figures: { Counts: logs, Tasks: lanes }
  cast: { worker: { shows: [task] } }
  situations:
    - { title: A worker crashes, dare: redo, until: run }
    - { title: A straggler, dare: backup, until: run 2s }
