words:
  roles: { process: "", recording: "", recorded: "" }
  messages: { Pay: "€{text}", Save: Record, Marker: Marker }
  cells: { balance: balance, held back: held back }
  requests: { pay: "sends €{value}", snapshot: records its balance }
  no-timers: true
