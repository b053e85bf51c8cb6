order: 8
promises:
  agreement: a node has one vote in a term, and an index has one committed entry, on all nodes and for ever
  never_falls: the term of a node never falls, not even in a crash
  converged: all nodes have the same commit index in the end
  stable_leader: one node becomes the leader, and stays the only one
mistakes:
  - name: timer_not_reset
    about: >
      No leader stays: it does not repeat its heartbeat, a follower does not reset its timer on one, or all nodes
      have the same timeout.
    fails: [1a-first-leader]
    breaks: [stable_leader]
    edits:
      rust:
        - ["(Role::Follower, Some(from));\n                self.wait_for_leader(cx);", '(Role::Follower, Some(from));']
  - name: vote_kept
    about: >
      No second leader is elected: a node keeps its vote when the term rises, a candidate does not try again, or it
      needs more votes than a majority.
    fails: [1b-leader-dies]
    breaks: [stable_leader]
    edits:
      rust:
        - ['(self.term, self.voted_for) = (term, None);', 'self.term = term;']
  - name: never_steps_down
    about: >
      A leader that sees a higher term takes that term, but does not become a follower.
    fails: [1c-leader-returns]
    breaks: [one_leader_per_term]
    edits:
      rust:
        - - '(self.role, self.leader) = (Role::Follower, None);'
          - 'if self.role != Role::Leader { (self.role, self.leader) = (Role::Follower, None); }'
  - name: votes_twice
    about: >
      A node votes twice in one term: it does not check its earlier vote, or forgets it without a new term.
    fails: [1b-leader-dies, 1d-close-elections]
    breaks: [agreement]
    says: '`vote['
    edits:
      rust:
        - ['term == self.term && is_free &&', 'term == self.term &&']
  - name: stale_vote
    about: >
      A vote of an earlier term counts: the candidate does not compare the term of a reply, or keeps the votes of
      its last election.
    fails: [1d-close-elections, 3e-late-vote]
    breaks: [one_leader_per_term, agreement]
    edits:
      rust:
        - ['granted && term == self.term && self.role', 'granted && self.role']
  - name: counts_replies
    about: >
      The candidate counts votes and not voters, so the copy of a message counts twice; or it needs fewer than a
      majority.
    fails: [1e-copies]
    breaks: [one_leader_per_term]
    edits:
      rust:
        - ['self.votes.insert(voter);', 'self.votes.insert(self.votes.len());']
  - name: commit_not_sent
    about: >
      Followers never learn the commit index: the leader does not send it, or a follower ignores it in a heartbeat.
    fails: [2a-first-entries]
    breaks: [converged]
    edits:
      rust:
        - - 'self.commit_index = self.commit_index.max(commit.min(index));'
          - 'if !entries.is_empty() { self.commit_index = self.commit_index.max(commit.min(index)); }'
  - name: never_backs_up
    about: >
      The leader does not go back in its log when a follower rejects entries, so that follower never catches up.
    fails: [2b-follower-behind, 3a-leader-cut-off]
    breaks: [converged]
    edits:
      rust:
        - ['self.next_index[from] = self.match_index[from].max(index) + 1;', '']
  - name: truncates_always
    about: >
      A follower cuts its log behind each AppendEntries, so a late one removes entries that it has acknowledged. It
      may cut only at a conflict.
    fails: [2a-first-entries, 2b-follower-behind, 2c-late-messages]
    breaks: [converged]
    edits:
      rust:
        - ['if known < entries.len() {', 'if true {']
  - name: match_is_log_length
    about: >
      The leader takes a reply to be about its whole log, though it has appended entries since it sent the request;
      or a follower acknowledges its whole log, and not only up to the last entry of the request.
    fails: [2b-follower-behind, 2c-late-messages, 3f-hunted-leaders]
    breaks: [converged, no_panic]
    edits:
      rust:
        - ['self.match_index[from] = self.match_index[from].max(index);', 'self.match_index[from] = self.log.len();']
  - name: no_term_check
    about: >
      A follower keeps entries that conflict with the leader's: it does not compare the terms of the previous entry
      or of the new ones.
    fails: [3a-leader-cut-off]
    breaks: [agreement]
    says: '`committed['
    edits:
      rust:
        - ['self.term_at(at + 1) == new.term', '*at < self.log.len()']
  - name: commits_alone
    about: >
      The leader commits an entry that no majority has.
    fails: [3a-leader-cut-off]
    breaks: [agreement]
    says: '`committed['
    edits:
      rust:
        - ['matched[cx.nodes - cx.majority()]', 'matched[cx.nodes - 1]']
        - - "self.save(cx);\n        self.replicate(cx);"
          - "self.save(cx);\n        self.advance_commit(cx);\n        self.replicate(cx);"
  - name: reads_locally
    about: >
      A leader answers reads from its store, without the log. A deposed leader does not know that it is one, and
      returns stale values.
    fails: [3a-leader-cut-off]
    breaks: [linearizable]
    edits:
      rust:
        - - 'self.log.push(Entry {'
          - 'if let Request::Read { key } = request { return cx.reply(&client, json!({ "value": self.store.get(&key).unwrap_or(&0) })); } self.log.push(Entry {'
  - name: votes_for_any_log
    about: >
      A node votes for a candidate whose log is less up to date than its own, so the new leader lacks committed
      entries.
    fails: [3b-stale-candidate]
    breaks: [agreement]
    says: '`committed['
    edits:
      rust:
        - ['(last_term, last_index) >= own', 'true']
  - name: longer_log_wins
    about: >
      Voters compare the lengths of logs, though the terms of the last entries come first.
    fails: [3c-longer-log]
    breaks: [script, agreement]
    edits:
      rust:
        - ['(last_term, last_index) >= own', 'last_index >= own.1']
  - name: any_previous_entry
    about: >
      A follower accepts entries if it has any entry before them, without comparing its term with `prev_term`.
    fails: [3c-longer-log]
    breaks: [agreement]
    says: '`committed['
    edits:
      rust:
        - [' || self.term_at(prev_index) != prev_term', '']
  - name: commits_own_entries
    about: >
      A follower commits up to the leader's commit index, though the entries behind those of this message may be its
      own, which the leader lacks; or it does so before it has checked the previous entry.
    fails: [3c-longer-log, 3f-hunted-leaders]
    breaks: [agreement]
    says: '`committed['
    edits:
      rust:
        - - 'if prev_index > self.log.len() ||'
          - 'self.commit_index = self.commit_index.max(commit.min(self.log.len())); if prev_index > self.log.len() ||'
  - name: commits_old_term
    about: >
      The leader commits an entry of an earlier term because a majority has it. It may count copies only for entries
      of its own term (Figure 8).
    fails: [3d-figure-8]
    breaks: [script, agreement]
    edits:
      rust:
        - [' && self.term_at(index) == self.term {', ' {']
  - name: match_index_kept
    about: >
      A new leader keeps `match_index` from an earlier term in which it led, and so counts a follower for entries that
      this follower never had.
    fails: [3g-second-reign]
    breaks: [agreement]
    edits:
      rust:
        - ['self.match_index = vec![0; cx.nodes];', 'self.match_index.resize(cx.nodes, 0);']
  - name: stale_acknowledgement
    about: >
      A leader counts a reply to an `AppendEntries` of an earlier term, when its log was another.
    fails: [3g-second-reign]
    breaks: [agreement, no_panic]
    edits:
      rust:
        - ['if term != self.term || self.role != Role::Leader {', 'if self.role != Role::Leader {']
  - name: forgets_term
    about: >
      The term is not saved each time that it changes, or is not read back after a crash.
    fails: [4a-all-crash]
    breaks: [never_falls]
    edits:
      rust:
        - ['(node.term, node.voted_for, node.log) = cx.load().unwrap_or_default();', '']
  - name: forgets_log
    about: >
      The log is not saved each time that it changes, or is not read back after a crash.
    fails: [4a-all-crash]
    breaks: [agreement]
    says: '`committed['
    edits:
      rust:
        - ['cx.save(&(self.term, self.voted_for, &self.log))', 'cx.save(&(self.term, self.voted_for, &self.log[..0]))']
  - name: no_timer_after_restart
    about: >
      A node that finds a saved state sets no election timer, so no leader is elected after all have crashed.
    fails: [4a-all-crash]
    breaks: [script]
    edits:
      rust:
        - ['node.wait_for_leader(cx);', 'if node.term == 0 { node.wait_for_leader(cx); }']
  - name: vote_not_saved
    about: >
      A vote is not on the disk before the reply leaves, so the node votes again after a crash.
    fails: [4b-crash-in-election]
    breaks: [agreement]
    says: '`vote['
    edits:
      rust:
        - ["self.voted_for = Some(from);\n                    self.save(cx);", 'self.voted_for = Some(from);']
  - name: saves_only_growth
    about: >
      A follower does not save its log when it replaces conflicting entries, but only when the length changes.
    fails: [4d-replaced-entries]
    breaks: [agreement]
    says: '`committed['
    edits:
      rust:
        - - 'self.log.truncate(prev_index + known);'
          - 'let length = self.log.len(); self.log.truncate(prev_index + known);'
        - - "&entries[known..]);\n                    self.save(cx);"
          - '&entries[known..]); if self.log.len() > length { self.save(cx); }'
  - name: any_candidate_resets_timer
    about: >
      A node restarts its election timer for a candidate that it refuses, so a node with an old log keeps the others from
      an election that they could win.
    fails: [4d-replaced-entries]
    breaks: [script]
    edits:
      rust:
        - ['let is_up_to_date =', 'self.wait_for_leader(cx); let is_up_to_date =']
  - name: acknowledges_first
    about: >
      A follower acknowledges entries, or a leader counts its own copy, before they are on the disk.
    fails: [4c-slow-disks]
    breaks: [agreement]
    says: '`committed['
    edits:
      rust:
        - - 'self.log.extend_from_slice(&entries[known..]);'
          - 'self.log.extend_from_slice(&entries[known..]); cx.send(from, &Message::Appended { term, success: true, index });'
  - name: leader_saves_nothing
    about: >
      A leader counts itself in the majority for an entry that it has not saved.
    fails: [4e-leader-crashes]
    breaks: [agreement]
    says: '`committed['
    edits:
      rust:
        - ["request });\n        self.save(cx);", 'request });']
