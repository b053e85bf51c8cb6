order: 3
begins_with: acknowledges_a_gap
mistakes:
  - name: acknowledges_a_gap
    about: >
      The receiver acknowledges the highest number that it has seen, even if a lower one is missing.
      The sender treats that as an acknowledgement of all lower numbers, and never resends the lost
      message.
    fails: [2-lost-messages]
    breaks: [all_delivered]
    edits:
      rust:
        - ['number == self.received[from] + 1', 'number > self.received[from]']
      go:
        - ['message.Number == s.received[from]+1', 'message.Number > s.received[from]']
      python:
        - ['number == self.received[sender] + 1', 'number > self.received[sender]']
