order: 4
mistakes:
  - name: never_supersedes
    about: >
      A put does not remove the values that its context covers, or different keys share their
      values.
    fails: [1-one-client]
    breaks: [script]
    edits:
      rust:
        - ['item.merge(&Item { clock, siblings: Vec::new() });', '']
  - name: node_clock
    about: >
      A put replaces a value that its client has not read, because the node decides using its own
      clock, or one vector per value, instead of the context. Two clients of the same node can also
      write concurrently, so each value needs a dot: the node and counter of its own put.
    fails: [2-one-node]
    breaks: [no_lost_write]
    edits:
      rust:
        - ['if let Some(clock) = context {', 'if let Some(clock) = Some(item.clock.clone()) {']
  - name: covers_too_little
    about: >
      The context covers only some of the siblings that the get returned, so a put fails to remove
      the others.
    fails: [2-one-node]
    breaks: [no_stale_sibling]
    edits:
      rust:
        - - 'context = item.clock.clone();'
          - 'context = item.clock.clone(); if let Some(first) = item.siblings.first() { context[first.0] = first.1; }'
  - name: union
    about: >
      A merge keeps or adds a sibling that the other side has superseded. If one side's clock covers
      a sibling that it no longer has, that sibling must be dropped.
    fails: [3-three-nodes]
    breaks: [no_stale_sibling]
    edits:
      rust:
        - - 'self.siblings.retain(|own| other.siblings.contains(own) || !covers(&other.clock, own));'
          - 'self.siblings.retain(|own| !other.siblings.is_empty() || !covers(&other.clock, own));'
  - name: one_winner
    about: >
      A merge drops a sibling that is concurrent, or that both sides have: it picks a single winner,
      or updates the clock before comparing against it.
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
      A node stops gossiping after a few rounds, or backs off without limit, even though no peer has
      confirmed receiving its state. A partition can outlast any fixed number of attempts.
    fails: [4b-long-partition]
    breaks: [no_lost_write]
    edits:
      rust:
        - ["}\n        cx.set_timer(\"gossip\", 250);", '} if cx.now() < 5000 { cx.set_timer("gossip", 250); }']
  - name: clock_not_merged
    about: >
      A merge does not take the maximum of each counter, so a known or superseded sibling looks new
      when it arrives again.
    fails: [3-three-nodes]
    breaks: [no_stale_sibling]
    edits:
      rust:
        - ['*own = *other.max(own);', '']
  - name: forgets_items
    about: >
      A put, or the node's counter, is not on disk before the reply. After a restart, the put is
      lost or its counter value is reused, so other nodes mistake a new value for an old one.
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
      A node sends a put to other nodes before it is on its own disk, and after a crash reuses its
      counter value for another put.
    fails: [6-crashes, 7-sent-and-forgotten]
    breaks: [no_lost_write]
    edits:
      rust:
        - ['cx.save(&self.items);', 'self.on_timer(cx, ""); cx.save(&self.items);']
  - name: context_dropped
    about: >
      A put removes the siblings that its context covers, but then discards the context. A value
      that the node lost in a crash later reappears next to the value that superseded it. Merge the
      context into the clock, or save after every merge.
    fails: [6-crashes, 8-context-ahead]
    breaks: [no_stale_sibling]
    edits:
      rust:
        - ['item.merge(&Item { clock, siblings: Vec::new() });', 'item.siblings.retain(|own| !covers(&clock, own));']
