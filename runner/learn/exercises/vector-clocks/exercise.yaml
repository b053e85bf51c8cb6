order: 4
mistakes:
  - name: never_supersedes
    about: >
      A put does not remove the values that its context covers, or keys share their values.
    fails: 1-one-client
    breaks: script
    edits:
      rust:
        - ['item.merge(&Item { clock, siblings: Vec::new() });', '']
  - name: node_clock
    about: >
      A put replaces a value that its client has not read: the node judges by its own clock, or by one vector for
      each value, and not by the context. Two clients of one node are concurrent too; each value needs a dot, its
      own node and count.
    fails: 2-one-node
    breaks: no_lost_write
    edits:
      rust:
        - ['if let Some(clock) = context {', 'if let Some(clock) = Some(item.clock.clone()) {']
  - name: covers_too_little
    about: >
      The context covers only a part of the siblings that the get returned, so a put leaves some of them beside
      itself.
    fails: 2-one-node
    breaks: no_stale_sibling
    edits:
      rust:
        - - 'context = item.clock.clone();'
          - 'context = item.clock.clone(); if let Some(first) = item.siblings.first() { context[first.0] = first.1; }'
  - name: union
    about: >
      A merge keeps or takes a sibling that was superseded on the other side. A sibling that one side lacks, though
      its clock covers it, is gone for good.
    fails: 3-three-nodes
    breaks: no_stale_sibling
    edits:
      rust:
        - - 'self.siblings.retain(|own| other.siblings.contains(own) || !covers(&other.clock, own));'
          - 'self.siblings.retain(|own| !other.siblings.is_empty() || !covers(&other.clock, own));'
  - name: one_winner
    about: >
      A merge drops a sibling that is concurrent, or that both sides have: it picks a winner, or updates the clock
      before it compares with it.
    fails: 3-three-nodes
    breaks: no_lost_write
    edits:
      rust:
        - ['other.siblings.contains(own) || !covers(&other.clock, own)', '!covers(&other.clock, own)']
  - name: sends_once
    about: >
      A node sends a put only once, or only a few times, so the other side of a partition never gets it.
    fails: 4-partition
    breaks: no_lost_write
    edits:
      rust:
        - ['cx.save(&self.items);', 'cx.save(&self.items); self.on_timer(cx, "");']
        - ["}\n        cx.set_timer(\"gossip\", 250);", '}']
  - name: clock_not_merged
    about: >
      A merge does not take the maximum of each count, so a sibling that is known or superseded looks new when it
      arrives again.
    fails: 3-three-nodes
    breaks: no_stale_sibling
    edits:
      rust:
        - ['*own = *other.max(own);', '']
  - name: forgets_items
    about: >
      A put, or the count of its node, is not on the disk before the reply. After a restart the put is gone, or its
      count is used again, so that others take the new value for an old one.
    fails: 6-crashes
    breaks: no_lost_write
    edits:
      rust:
        - ['cx.save(&self.items);', '']
        - ['cx.reply(&client, json!({}));', 'cx.reply(&client, json!({})); cx.save(&self.items);']
  - name: sends_first
    about: >
      A node sends a put to others before it is on its own disk, and after a crash gives its count to another put.
    fails: 7-sent-and-forgotten
    breaks: no_lost_write
    edits:
      rust:
        - ['cx.save(&self.items);', 'self.on_timer(cx, ""); cx.save(&self.items);']
