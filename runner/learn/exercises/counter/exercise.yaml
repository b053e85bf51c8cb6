order: 2
mistakes:
  - name: drops_sign
    about: >
      A node gets its own sum wrong: it ignores or mishandles a negative `delta`.
    fails: [1-one-node]
    breaks: [right_sum]
    edits:
      rust:
        - ['value += added - subtracted', 'value += added + subtracted']
  - name: one_maximum
    about: >
      Additions on different nodes overwrite each other or are counted twice, or an old message
      rolls a total back. Each node needs a separate total for every node, and a merge must keep the
      newer of two totals.
    fails: [2-three-nodes]
    breaks: [right_sum]
    edits:
      rust:
        - ['&mut self.totals[cx.me]', '&mut self.totals[0]']
  - name: maximum_of_sums
    about: >
      Nodes merge totals by taking the maximum, but a total can decrease, so a subtraction looks
      like stale data. Keep separate totals for additions and subtractions, or add a version.
    fails: [3-subtractions]
    breaks: [right_sum]
    edits:
      rust:
        - ['*(if delta > 0 { added } else { subtracted }) += delta.abs()', '*added += delta']
  - name: sends_once
    about: >
      A node sends a change only once, or only a few times, so it never recovers from lost messages.
    fails: [4-lost-messages]
    breaks: [right_sum]
    edits:
      rust:
        - ['cx.save(&self.totals);', 'cx.save(&self.totals); self.on_timer(cx, "");']
        - ["}\n        cx.set_timer(\"gossip\", 250);", '}']
  - name: adds_messages
    about: >
      A message changes the sum every time it arrives, or an old message replaces a newer total.
      Merging must be idempotent and independent of order.
    fails: [5-copies]
    breaks: [right_sum]
    edits:
      rust:
        - - 'let Message::Gossip(totals) = message;'
          - 'let Message::Gossip(mut totals) = message; let news = totals[from].0 - self.totals[from].0; if news < 0 { totals[from].0 -= 2 * news; }'
  - name: waits_for_peers
    about: >
      A node replies only after hearing from other nodes, so it is unavailable during a partition.
    fails: [6a-partition]
    breaks: [answered_within]
    edits:
      rust:
        - ["totals: Vec<(i64, i64)>,\n    // END", "totals: Vec<(i64, i64)>, heard: u64,\n    // END"]
        - ['let Message::Gossip(totals) = message;', 'let Message::Gossip(totals) = message; self.heard = cx.now();']
        - - 'let mut value: i64 = 0;'
          - 'let mut value: i64 = 0; if cx.nodes > 1 && cx.now() > self.heard + 1200 { return; }'
  - name: gives_up
    about: >
      A node stops gossiping after a few rounds, or backs off without limit, even though no peer has
      confirmed receiving its state. A partition can outlast any fixed number of attempts.
    fails: [6b-long-partition]
    breaks: [right_sum]
    edits:
      rust:
        - ["}\n        cx.set_timer(\"gossip\", 250);", '} if cx.now() < 5000 { cx.set_timer("gossip", 250); }']
  - name: forgets_totals
    about: >
      A node does not save an addition before replying, saves only some of its totals, or does not
      load them again. After a restart, its own total starts from zero, which hides or loses
      additions.
    fails: [7-crash]
    breaks: [right_sum]
    edits:
      rust:
        - ['cx.load().unwrap_or(vec![(0, 0); cx.nodes])', 'vec![(0, 0); cx.nodes]']
  - name: replies_first
    about: >
      A node acknowledges an addition before it is on disk.
    fails: [8a-crash-in-a-step]
    breaks: [right_sum]
    edits:
      rust:
        - ['cx.save(&self.totals);', '']
        - ['cx.reply(&client, json!({}));', 'cx.reply(&client, json!({})); cx.save(&self.totals);']
  - name: sends_first
    about: >
      A node sends an addition to other nodes before it is on its own disk. After a crash, it counts
      up from an older total, so its next additions are masked by the higher total that the others
      already have.
    fails: [8b-sent-and-forgotten]
    breaks: [right_sum]
    edits:
      rust:
        - ['cx.save(&self.totals);', 'self.on_timer(cx, ""); cx.save(&self.totals);']
  - name: silent_after_restart
    about: >
      A restarted node does not gossip the totals that it loaded from disk until it receives another
      addition.
    fails: [9-swarm]
    breaks: [right_sum]
    edits:
      rust:
        - ["vec![(0, 0); cx.nodes]);\n        cx.set_timer(\"gossip\", 250);", 'vec![(0, 0); cx.nodes]);']
        - - 'cx.save(&self.totals);'
          - 'cx.save(&self.totals); if self.totals[cx.me] != (0, 0) { self.on_timer(cx, ""); }'
