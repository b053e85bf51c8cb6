order: 6
begins_with: saves_the_beginning
mistakes:
  - name: saves_the_beginning
    about: >
      The node saves the beginning of its new block, and not its end. The next process begins there, and gives out
      the counts of that block again.
    fails: [2-crash]
    breaks: [unique_ids]
    edits:
      rust:
        - ['cx.save(&self.limit)', 'cx.save(&self.next)']
      go:
        - ['cx.Save(s.limit)', 'cx.Save(s.next)']
      python:
        - ['cx.save(self.limit)', 'cx.save(self.next)']
