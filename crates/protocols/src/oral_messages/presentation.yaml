colors: { attack: amber, retreat: blue }
words:
  roles: { commander: loyal, undecided: "" }
  messages: { Order: "{text}", Relay: "{text}" }
  no-timers: true
