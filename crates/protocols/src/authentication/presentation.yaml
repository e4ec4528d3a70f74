cast:
  bank: { shows: [paid] }
words:
  roles: { customer: "", attacker: "", bank: "" }
  messages: { send: "{text}" }
  cells: { paid: paid, seen: seen, expects: expects, logged in: user }
  no-timers: true
  reasons: [pay, check-seal, check-replay, window, challenge, answer, log-in, unexpected, check-name, no-key, impossible]
rules:
  Payments:
    - id: protect
      text: Ana sends each order _
      cites: [send-order]
      safety: true
      knob: protection
      choices: { off: as plain text, hash: with its hash, encrypt: locked for the bank, mac: under her seal }
    - id: counter
      text: "The seal also covers a nonce: a counter that she raises and saves to disk first"
      indent: true
      cites: [send-order]
      when: { freshness: sealed-nonce }
      safety: true
    - id: pay
      text: The bank pays _
      cites: [pay, check-seal]
      safety: true
      knob: protection
      choices: { off: any order, hash: if the hash matches, encrypt: any order it can open, mac: if the seal matches }
    - id: fresh
      text: It checks that _
      cites: [pay, check-replay]
      safety: true
      unless: { freshness: off }
      knob: freshness
      choices: { contents: the seal is new, unsealed-nonce: the unsealed nonce is new, sealed-nonce: the sealed nonce is new }
    - id: remember
      text: It remembers _
      cites: [pay]
      knob: remembered
      choices: { "0": no earlier orders, other: the last $ orders that it paid }
    - { id: window, text: It refuses nonces up to the highest it forgot, cites: [window], when: { window: on }, safety: true }
    - id: atomic
      text: It checks and records the nonce atomically with the payment, on disk
      cites: [pay]
      when: { freshness: sealed-nonce }
      safety: true
  Logins:
    - id: lock
      text: Each message is one box, locked for its receiver. Both nonces are new and random
      cites: [hello]
      when: { answer-lock: receiver, challenge-nonce: random }
      safety: true
    - { id: hello, text: "Hello has Ana’s nonce and name", cites: [hello], safety: true }
    - id: challenge
      text: Challenge has Ana’s nonce and _
      cites: [challenge]
      safety: true
      knob: challenge-nonce
      choices: { counter: a counter, random: a random nonce, fixed: a fixed secret }
    - id: name
      text: Challenge must name _
      cites: [challenge, check-name]
      safety: true
      knob: challenge-name
      choices: { nobody: nobody, caller: its receiver, sender: its sender }
    - id: check
      text: Ana answers once, and only if the Challenge has her nonce and names the party that she called
      cites: [answer]
      when: { challenge-name: sender }
      safety: true
    - id: answer
      text: Answer returns the bank’s nonce _
      cites: [answer, log-in]
      safety: true
      knob: answer-lock
      choices: { off: unlocked, sender: locked for its sender, receiver: locked for its receiver }
    - id: log-in
      text: The bank accepts that nonce once, and logs in only the user that it was locked for
      cites: [log-in]
      safety: true
sandbox:
  clocks: "Clocks are used for nothing: nonces, not timestamps, show that a message is fresh."
  figures: { Messages: letters }
  words: { roles: { attacker: attacker } }
  situations:
    - { title: Eve in the middle, dare: caught, until: invoke Eve send Ana }
    - { title: An order to replay, dare: renumber, until: invoke Eve renumber }
