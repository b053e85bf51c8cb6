order: 5
promises:
  script: every scripted request gets the reply that the scenario expects
mistakes:
  - name: own_version
    about: >
      A write derives its version from the coordinator's own copy, counter or clock, so the version
      can be lower than that of an earlier write. The coordinator must first query a majority, and
      then choose a version above the highest one reported.
    fails: [2-writes-in-turn]
    breaks: [script]
    edits:
      rust:
        - ['(open.newest.0 + 1, value)', '(self.copies.get(&open.key).map_or(0, |own| own.0) + 1, value)']
  - name: waits_for_all
    about: >
      The coordinator waits for more than a majority, so a single unreachable node blocks it.
    fails: [2-writes-in-turn]
    breaks: [script]
    says: 'got no reply'
    edits:
      rust:
        - ['open.replied.len() >= cx.majority()', 'open.replied.len() >= cx.nodes']
  - name: first_reply
    about: >
      A read returns the coordinator's own copy, or a single reply, instead of the newest value from
      a majority. Alternatively, a write is acknowledged before a majority has stored it.
    fails: [3-changing-majorities]
    breaks: [script]
    edits:
      rust:
        - - 'open.newest = open.newest.max(copy);'
          - 'if open.writes.is_some() || open.replied.is_empty() || from == cx.me { open.newest = if open.writes.is_some() { open.newest.max(copy) } else { copy }; }'
  - name: equal_versions
    about: >
      Two concurrent writes get the same version, and replicas disagree about which is newer. A
      version needs a tie-breaker that is unique to the write, even among writes through the same
      node.
    fails: [4-concurrent-writes]
    breaks: [linearizable]
    edits:
      rust:
        - ['if copy > *own {', 'if copy.0 > own.0 {']
        - ['open.newest = open.newest.max(copy);', 'if copy.0 > open.newest.0 { open.newest = copy; }']
  - name: older_is_not_acknowledged
    about: >
      A replica does not acknowledge a value that is older than its own copy, or the coordinator
      replaces one pending write of a key with another. One of two concurrent writes then gets no
      reply.
    fails: [4-concurrent-writes]
    breaks: [answered_within]
    edits:
      rust:
        - ['if copy > *own {', 'if copy < *own { return; } if copy > *own {']
  - name: no_write_back
    about: >
      A read replies before a majority has stored the value that it returns. It skips the write-back
      phase, always or in some cases, so a later read may see only older copies.
    fails: [6a-half-written, 6b-lost-messages]
    breaks: [linearizable]
    edits:
      rust:
        - - '(open.is_storing, open.replied) = (true, BTreeSet::new());'
          - 'if open.writes.is_none() { cx.reply(&client, json!({ "value": open.newest.1 })); return drop(self.open.remove(&client)); } (open.is_storing, open.replied) = (true, BTreeSet::new());'
  - name: stores_older
    about: >
      A replica stores whatever arrives, so a delayed message replaces a newer value with an older
      one.
    fails: [5-late-write]
    breaks: [script]
    edits:
      rust:
        - ['if copy > *own {', 'if copy != *own {']
  - name: counts_replies
    about: >
      The coordinator counts replies instead of distinct replicas, so a duplicated message is
      counted twice.
    fails: [7-copies]
    breaks: [linearizable]
    edits:
      rust:
        - ['open.replied.insert(from);', 'open.replied.insert(open.replied.len());']
        - ['open.replied.insert(from) &&', 'open.replied.insert(open.replied.len()) &&']
  - name: stale_phase
    about: >
      A delayed reply is counted towards the wrong phase or the wrong request.
    fails: [6a-half-written, 6b-lost-messages, 8-slow-disks, 9a-late-replies]
    breaks: [linearizable]
    edits:
      rust:
        - - "if open.is_storing {\n                    return;"
          - "if open.is_storing {\n                    return self.on_message(cx, from, Message::Stored { client });"
  - name: replies_first
    about: >
      A replica acknowledges a value before it is on disk, or does not load it after a crash.
    fails: [8-slow-disks]
    breaks: [linearizable]
    edits:
      rust:
        - - 'cx.save(&self.copies);'
          - 'cx.send(from, &Message::Stored { client: client.clone() }); cx.save(&self.copies);'
  - name: numbers_begin_anew
    about: >
      A coordinator numbers its requests with an in-memory counter. After a crash it reuses those
      numbers, and mistakes delayed replies to old requests for replies to new ones.
    fails: [9b-replies-after-a-crash]
    breaks: [linearizable]
    edits:
      rust:
        - ['Query { client: Client,', 'Query { client: usize,']
        - ['Found { client: Client,', 'Found { client: usize,']
        - ['Store { client: Client,', 'Store { client: usize,']
        - ['Stored { client: Client', 'Stored { client: usize']
        - ['open: BTreeMap<Client, Operation>,', 'open: BTreeMap<usize, Operation>, clients: Vec<Client>,']
        - ['self.open.insert(', 'self.clients.push(client); let client = self.clients.len() - 1; self.open.insert(']
        - ['cx.reply(&client, if', 'cx.reply(&self.clients[client], if']
