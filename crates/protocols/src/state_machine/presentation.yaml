cast:
  replica: { drawing: database, color: slate }
words:
  roles: { replica: "", sequencer: sequencer }
  messages: { apply: "{text}", submit: "{text}", order: "#{text}", missing: Resend }
  cells: { balance: balance, held back: holding }
  requests: { deposit: "gets a deposit of {value}", interest: "adds {value}% interest" }
  no-timers: true
