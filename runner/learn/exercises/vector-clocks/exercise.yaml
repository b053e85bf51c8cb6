order: 4
mistakes:
  - name: never_supersedes
    about: >
      A put does not remove the values that its context covers, or keys share their values.
    fails: [1-one-client]
    breaks: [script]
    edits:
      rust:
        - ['item.merge(&Item { clock, siblings: Vec::new() });', '']
  - name: node_clock
    about: >
      A put replaces a value that its client has not read: the node judges by its own clock, or by one vector for
      each value, and not by the context. Two clients of one node are concurrent too; each value needs a dot, its
      own node and count.
    fails: [2-one-node]
    breaks: [no_lost_write]
    edits:
      rust:
        - ['if let Some(clock) = context {', 'if let Some(clock) = Some(item.clock.clone()) {']
  - name: covers_too_little
    about: >
      The context covers only a part of the siblings that the get returned, so a put leaves some of them beside
      itself.
    fails: [2-one-node]
    breaks: [no_stale_sibling]
    edits:
      rust:
        - - 'context = item.clock.clone();'
          - 'context = item.clock.clone(); if let Some(first) = item.siblings.first() { context[first.0] = first.1; }'
  - name: union
    about: >
      A merge keeps or takes a sibling that was superseded on the other side. A sibling that one side lacks, though
      its clock covers it, is gone for good.
    fails: [3-three-nodes]
    breaks: [no_stale_sibling]
    edits:
      rust:
        - - 'self.siblings.retain(|own| other.siblings.contains(own) || !covers(&other.clock, own));'
          - 'self.siblings.retain(|own| !other.siblings.is_empty() || !covers(&other.clock, own));'
  - name: one_winner
    about: >
      A merge drops a sibling that is concurrent, or that both sides have: it picks a winner, or updates the clock
      before it compares with it.
    fails: [3-three-nodes]
    breaks: [no_lost_write]
    edits:
      rust:
        - ['other.siblings.contains(own) || !covers(&other.clock, own)', '!covers(&other.clock, own)']
  - name: sends_once
    about: >
      A node sends a put only once, or only a few times, so the other side of a partition never gets it.
    fails: [4a-partition]
    breaks: [no_lost_write]
    edits:
      rust:
        - ['cx.save(&self.items);', 'cx.save(&self.items); self.on_timer(cx, "");']
        - ["}\n        cx.set_timer(\"gossip\", 250);", '}']
  - name: gives_up
    about: >
      A node stops to gossip after some rounds, or pauses ever longer, though no peer has confirmed that it has the
      state. A partition can outlast any number of attempts.
    fails: [4b-long-partition]
    breaks: [no_lost_write]
    edits:
      rust:
        - ["}\n        cx.set_timer(\"gossip\", 250);", '} if cx.now() < 5000 { cx.set_timer("gossip", 250); }']
  - name: clock_not_merged
    about: >
      A merge does not take the maximum of each count, so a sibling that is known or superseded looks new when it
      arrives again.
    fails: [3-three-nodes]
    breaks: [no_stale_sibling]
    edits:
      rust:
        - ['*own = *other.max(own);', '']
  - name: forgets_items
    about: >
      A put, or the count of its node, is not on the disk before the reply. After a restart the put is gone, or its
      count is used again, so that others take the new value for an old one.
    fails: [6-crashes]
    breaks: [no_lost_write]
    edits:
      rust:
        - ['cx.save(&self.items);', '']
        - ['cx.reply(&client, json!({}));', 'cx.reply(&client, json!({})); cx.save(&self.items);']
  - name: forgets_clock
    about: >
      The clock of a key is not saved, or is rebuilt from the siblings. After a restart the node no longer knows
      which values were superseded.
    fails: [6-crashes, 9-swarm]
    breaks: [no_stale_sibling]
    edits:
      rust:
        - - 'node.items = cx.load().unwrap_or_default();'
          - 'node.items = cx.load().unwrap_or_default(); for item in node.items.values_mut() { item.clock = vec![0; cx.nodes]; for it in &item.siblings { item.clock[it.0] = item.clock[it.0].max(it.1); } }'
  - name: sends_first
    about: >
      A node sends a put to others before it is on its own disk, and after a crash gives its count to another put.
    fails: [6-crashes, 7-sent-and-forgotten]
    breaks: [no_lost_write]
    edits:
      rust:
        - ['cx.save(&self.items);', 'self.on_timer(cx, ""); cx.save(&self.items);']
  - name: context_dropped
    about: >
      A put removes the siblings that its context covers, and then drops the context. A value that the node has
      forgotten in a crash comes back beside its successor. Merge the context into the clock, or save each merge.
    fails: [6-crashes, 8-context-ahead]
    breaks: [no_stale_sibling]
    edits:
      rust:
        - ['item.merge(&Item { clock, siblings: Vec::new() });', 'item.siblings.retain(|own| !covers(&clock, own));']
