order: 8
promises:
  agreement: a node votes at most once per term, and all nodes always agree on the committed entry at each index
  never_falls: a node's term never decreases, even across a crash
  converged: all nodes eventually have the same commit index
  stable_leader: one node becomes the leader and remains the only leader
mistakes:
  - name: timer_not_reset
    about: >
      No leader lasts: the leader does not keep sending heartbeats, followers do not reset their
      election timers on a heartbeat, or all nodes use the same timeout.
    fails: [1a-first-leader]
    breaks: [stable_leader]
    edits:
      rust:
        - ["(Role::Follower, Some(from));\n                self.wait_for_leader(cx);", '(Role::Follower, Some(from));']
  - name: vote_kept
    about: >
      No new leader is elected: a node keeps its vote when the term increases, a candidate does not
      retry, or a candidate waits for more than a majority of votes.
    fails: [1b-leader-dies]
    breaks: [stable_leader]
    edits:
      rust:
        - ['(self.term, self.voted_for) = (term, None);', 'self.term = term;']
  - name: never_steps_down
    about: >
      A leader that sees a higher term adopts that term, but does not become a follower.
    fails: [1c-leader-returns]
    breaks: [one_leader_per_term]
    edits:
      rust:
        - - '(self.role, self.leader) = (Role::Follower, None);'
          - 'if self.role != Role::Leader { (self.role, self.leader) = (Role::Follower, None); }'
  - name: votes_twice
    about: >
      A node votes twice in one term: it does not check its earlier vote, or it clears the vote
      although the term has not changed.
    fails: [1b-leader-dies, 1d-close-elections]
    breaks: [agreement]
    says: '`vote['
    edits:
      rust:
        - ['term == self.term && is_free &&', 'term == self.term &&']
  - name: stale_vote
    about: >
      A vote from an earlier term is counted: the candidate does not check the term of a reply, or
      keeps the votes from its previous election.
    fails: [1d-close-elections, 3e-late-vote]
    breaks: [one_leader_per_term, agreement]
    edits:
      rust:
        - ['granted && term == self.term && self.role', 'granted && self.role']
  - name: counts_replies
    about: >
      The candidate counts votes instead of distinct voters, so a duplicated message is counted
      twice. Alternatively, it wins with less than a majority.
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
      A follower truncates its log on every AppendEntries, so a delayed message removes entries that
      the follower has already acknowledged. It may truncate only when entries conflict.
    fails: [2a-first-entries, 2b-follower-behind, 2c-late-messages]
    breaks: [converged]
    edits:
      rust:
        - ['if known < entries.len() {', 'if true {']
  - name: match_is_log_length
    about: >
      The leader assumes that a reply covers its whole log, although it has appended entries since
      sending the request. Alternatively, a follower acknowledges its whole log instead of only the
      entries up to the end of the request.
    fails: [2b-follower-behind, 2c-late-messages, 3f-hunted-leaders]
    # If the leader overestimates both followers, they reject all further entries, and nothing commits (seed 1 of 2b).
    breaks: [converged, no_panic, still_works]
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
      The leader commits an entry that has not been replicated to a majority.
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
      A leader answers reads directly from its store, bypassing the log. A leader that does not know
      that it has been deposed then returns stale values.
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
      Voters compare only the lengths of the logs. They must compare the terms of the last entries
      first.
    fails: [3c-longer-log]
    breaks: [script, agreement]
    edits:
      rust:
        - ['(last_term, last_index) >= own', 'last_index >= own.1']
  - name: any_previous_entry
    about: >
      A follower accepts entries as long as it has some entry at the previous index, without
      comparing that entry's term with `prev_term`.
    fails: [3c-longer-log]
    breaks: [agreement]
    says: '`committed['
    edits:
      rust:
        - [' || self.term_at(prev_index) != prev_term', '']
  - name: commits_own_entries
    about: >
      A follower commits up to the leader's commit index, although its entries after those in the
      message may be leftovers that the leader does not have. Alternatively, it commits before
      checking the previous entry.
    fails: [3c-longer-log, 3f-hunted-leaders]
    breaks: [agreement]
    says: '`committed['
    edits:
      rust:
        - - 'if prev_index > self.log.len() ||'
          - 'self.commit_index = self.commit_index.max(commit.min(self.log.len())); if prev_index > self.log.len() ||'
  - name: commits_old_term
    about: >
      The leader commits an entry from an earlier term because a majority has it. It may commit by
      counting replicas only for entries from its own term (Figure 8).
    fails: [3d-figure-8]
    breaks: [script, agreement]
    edits:
      rust:
        - [' && self.term_at(index) == self.term {', ' {']
  - name: match_index_kept
    about: >
      A new leader keeps `match_index` from an earlier term in which it was leader, and so counts a
      follower as having entries that it never had.
    fails: [3g-second-reign]
    breaks: [agreement]
    edits:
      rust:
        - ['self.match_index = vec![0; cx.nodes];', 'self.match_index.resize(cx.nodes, 0);']
  - name: stale_acknowledgement
    about: >
      A leader counts a reply to an `AppendEntries` from an earlier term, when its log was
      different.
    fails: [3g-second-reign]
    breaks: [agreement, no_panic]
    edits:
      rust:
        - ['if term != self.term || self.role != Role::Leader {', 'if self.role != Role::Leader {']
  - name: forgets_term
    about: >
      The term is not saved every time it changes, or is not loaded after a crash.
    fails: [4a-all-crash]
    breaks: [never_falls]
    edits:
      rust:
        - ['(node.term, node.voted_for, node.log) = cx.load().unwrap_or_default();', '']
  - name: forgets_log
    about: >
      The log is not saved every time it changes, or is not loaded after a crash.
    fails: [4a-all-crash]
    breaks: [agreement]
    says: '`committed['
    edits:
      rust:
        - ['cx.save(&(self.term, self.voted_for, &self.log))', 'cx.save(&(self.term, self.voted_for, &self.log[..0]))']
  - name: no_timer_after_restart
    about: >
      A node that recovers saved state does not set its election timer, so no leader is elected
      after all nodes have crashed.
    fails: [4a-all-crash]
    breaks: [script]
    edits:
      rust:
        - ['node.wait_for_leader(cx);', 'if node.term == 0 { node.wait_for_leader(cx); }']
  - name: vote_not_saved
    about: >
      A vote is not on disk before the reply is sent, so the node can vote again after a crash.
    fails: [4b-crash-in-election]
    breaks: [agreement]
    says: '`vote['
    edits:
      rust:
        - ["self.voted_for = Some(from);\n                    self.save(cx);", 'self.voted_for = Some(from);']
  - name: saves_only_growth
    about: >
      A follower saves its log only when the length changes, and not when it replaces conflicting
      entries.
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
      A node resets its election timer even when it rejects a candidate, so a node with a stale log
      keeps the others from starting an election that they could win.
    fails: [4d-replaced-entries]
    breaks: [script]
    edits:
      rust:
        - ['let is_up_to_date =', 'self.wait_for_leader(cx); let is_up_to_date =']
  - name: acknowledges_first
    about: >
      A follower acknowledges entries, or a leader counts its own copy, before the entries are on
      disk.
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
