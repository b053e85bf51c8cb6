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
      Additions on different nodes overwrite each other or are counted twice, or an older message rolls a total
      back. A node needs a total for each node, and a merge takes only the newer of two.
    fails: [2-three-nodes]
    breaks: [right_sum]
    edits:
      rust:
        - ['&mut self.totals[cx.me]', '&mut self.totals[0]']
  - name: maximum_of_sums
    about: >
      Nodes merge a total that can fall by taking the maximum, so a subtraction looks like old news. Additions and
      subtractions need separate totals, or a version.
    fails: [3-subtractions]
    breaks: [right_sum]
    edits:
      rust:
        - ['*(if delta > 0 { added } else { subtracted }) += delta.abs()', '*added += delta']
  - name: sends_once
    about: >
      A node sends a change only once, or only a few times, so a lost message is never made up for.
    fails: [4-lost-messages]
    breaks: [right_sum]
    edits:
      rust:
        - ['cx.save(&self.totals);', 'cx.save(&self.totals); self.on_timer(cx, "");']
        - ["}\n        cx.set_timer(\"gossip\", 250);", '}']
  - name: adds_messages
    about: >
      A message changes the sum each time that it arrives, or an old message replaces a newer total. Merging must be
      idempotent, and independent of the order.
    fails: [5-copies]
    breaks: [right_sum]
    edits:
      rust:
        - - 'let Message::Gossip(totals) = message;'
          - 'let Message::Gossip(mut totals) = message; let news = totals[from].0 - self.totals[from].0; if news < 0 { totals[from].0 -= 2 * news; }'
  - name: waits_for_peers
    about: >
      A node replies only when it has heard from other nodes, so it is not available in a partition.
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
      A node stops to gossip after some rounds, or pauses ever longer, though no peer has confirmed that it has the
      state. A partition can outlast any number of attempts.
    fails: [6b-long-partition]
    breaks: [right_sum]
    edits:
      rust:
        - ["}\n        cx.set_timer(\"gossip\", 250);", '} if cx.now() < 5000 { cx.set_timer("gossip", 250); }']
  - name: forgets_totals
    about: >
      A node does not save an addition before it replies, saves only a part of its totals, or does not read them
      back. After a restart its own total begins anew, and hides or loses additions.
    fails: [7-crash]
    breaks: [right_sum]
    edits:
      rust:
        - ['cx.load().unwrap_or(vec![(0, 0); cx.nodes])', 'vec![(0, 0); cx.nodes]']
  - name: replies_first
    about: >
      A node acknowledges an addition before it is on the disk.
    fails: [8a-crash-in-a-step]
    breaks: [right_sum]
    edits:
      rust:
        - ['cx.save(&self.totals);', '']
        - ['cx.reply(&client, json!({}));', 'cx.reply(&client, json!({})); cx.save(&self.totals);']
  - name: sends_first
    about: >
      A node sends an addition to others before it is on its own disk. After a crash it counts from an older total,
      and its next additions hide behind the one that others have.
    fails: [8b-sent-and-forgotten]
    breaks: [right_sum]
    edits:
      rust:
        - ['cx.save(&self.totals);', 'self.on_timer(cx, ""); cx.save(&self.totals);']
  - name: silent_after_restart
    about: >
      A restarted node does not spread the totals that it has read from its disk, until it gets another addition.
    fails: [9-swarm]
    breaks: [right_sum]
    edits:
      rust:
        - ["vec![(0, 0); cx.nodes]);\n        cx.set_timer(\"gossip\", 250);", 'vec![(0, 0); cx.nodes]);']
        - - 'cx.save(&self.totals);'
          - 'cx.save(&self.totals); if self.totals[cx.me] != (0, 0) { self.on_timer(cx, ""); }'
