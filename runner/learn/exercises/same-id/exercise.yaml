order: 6
begins_with: saves_the_beginning
mistakes:
  - name: saves_the_beginning
    about: >
      The node saves the start of its new block instead of the end. After a restart it resumes from
      there, and hands out the same block of IDs again.
    fails: [2-crash]
    breaks: [unique_ids]
    edits:
      rust:
        - ['cx.save(&self.limit)', 'cx.save(&self.next)']
      go:
        - ['cx.Save(s.limit)', 'cx.Save(s.next)']
      python:
        - ['cx.save(self.limit)', 'cx.save(self.next)']
