order: 7
mistakes:
  - name: own_value
    about: >
      The proposer sends, or replies with, the value of its own client, though an acceptor of its majority has
      reported an accepted one.
    fails: [2-second-proposer]
    breaks: [script]
    says: '8'
    edits:
      rust:
        - ['proposal.highest.map_or(proposal.value, |(_, value)| value)', 'proposal.value']
  - name: ballot_stays_low
    about: >
      A proposer that was outbid does not try again with a higher ballot.
    fails: [2-second-proposer]
    breaks: [script]
    says: 'unknown'
    edits:
      rust:
        - - 'Message::Outbid { by } => self.durable.round = self.durable.round.max(by.0),'
          - 'Message::Outbid { .. } => self.proposals.clear(),'
  - name: no_timeout
    about: >
      The proposer tries again only after a refusal, or only once. A lost message gives no sign: a ballot needs a
      timeout, each time.
    fails: [3-lost-messages]
    breaks: [script]
    edits:
      rust:
        - ['cx.set_timer("retry", cx.random(200..500));', '']
        - - 'Message::Outbid { by } => self.durable.round = self.durable.round.max(by.0),'
          - 'Message::Outbid { by } => { self.durable.round = self.durable.round.max(by.0); cx.set_timer("retry", cx.random(200..500)); }'
  - name: breaks_promise
    about: >
      An acceptor accepts or promises a ballot below one that it has promised, two proposers use the same ballot, or
      a proposer changes the value of a ballot after it has sent it.
    fails: [4-competition, 6d-broken-ballots]
    breaks: [one_value_chosen]
    edits:
      rust:
        - ['if acceptor.promised > ballot {', 'if false {']
  - name: forgets_client
    about: >
      A request gets no reply: a second client of the node for the same slot replaces the first, or proposers outbid
      each other for ever because they try again at once or after equal pauses.
    fails: [4-competition]
    breaks: [answered_within]
    edits:
      rust:
        - ['for client in &proposal.clients {', 'for client in &proposal.clients[..1] {']
  - name: counts_replies
    about: >
      The proposer counts replies and not acceptors, so the copy of a message counts twice.
    fails: [5-copies]
    breaks: [one_value_chosen]
    edits:
      rust:
        - ['proposal.promises.insert(from)', 'proposal.promises.insert(proposal.promises.len())']
        - ['proposal.acceptances.insert(from)', 'proposal.acceptances.insert(proposal.acceptances.len())']
  - name: any_reported_value
    about: >
      Of the reported values, the proposer takes another one than that with the highest accepted ballot: the first,
      the last or the largest. Or an acceptor reports its value with another ballot than that in which it accepted.
    fails: [6a-half-accepted]
    breaks: [one_value_chosen]
    edits:
      rust:
        - ['proposal.highest = proposal.highest.max(accepted);', 'proposal.highest = proposal.highest.or(accepted);']
  - name: last_reported_value
    about: >
      Of the reported values, the proposer takes the last or the smallest, and not that with the highest accepted
      ballot.
    fails: [6b-stale-report]
    breaks: [one_value_chosen]
    edits:
      rust:
        - - 'proposal.highest = proposal.highest.max(accepted);'
          - 'if from != cx.me || proposal.highest.is_none() { proposal.highest = accepted.or(proposal.highest); }'
  - name: accept_is_no_promise
    about: >
      An acceptor that accepts a ballot does not raise its promise to it, so a late Accept of a lower ballot
      overwrites the value.
    fails: [6c-missed-prepare]
    breaks: [one_value_chosen]
    edits:
      rust:
        - - '*acceptor = Acceptor { promised: ballot, accepted: Some((ballot, value)) };'
          - 'acceptor.accepted = Some((ballot, value));'
  - name: stale_reply
    about: >
      A promise or an acceptance of an earlier ballot counts for the present one: replies are not compared with the
      ballot, or are not forgotten when a new one begins.
    fails: [7a-late-replies]
    breaks: [script]
    edits:
      rust:
        - ['.filter(|proposal| proposal.ballot == ballot)', '']
        - - 'Message::Accept { slot, ballot, value: proposal.value }'
          - 'Message::Accept { slot, ballot: proposal.ballot, value: proposal.value }'
  - name: stale_acceptance
    about: >
      An acceptance of an earlier ballot counts for the present one. A value is chosen only if a majority has accepted
      it in one ballot.
    fails: [7b-late-acceptance]
    breaks: [one_value_chosen]
    edits:
      rust:
        - - "self.current(slot, ballot) else { return };\n                proposal.acceptances"
          - 'self.proposals.get_mut(&slot) else { return }; proposal.acceptances'
  - name: forgets_all
    about: >
      The accepted value is not on the disk, or is not read back after a crash.
    fails: [8a-crash]
    breaks: [script]
    edits:
      rust:
        - ['cx.load().unwrap_or_default()', 'Durable::default()']
  - name: ballot_used_twice
    about: >
      A proposer does not save its round before it uses it. After a crash it takes the same ballot for another value.
    fails: [8b-ballot-used-twice]
    breaks: [one_value_chosen]
    edits:
      rust:
        - ['cx.load().unwrap_or_default()', 'Durable { round: 0, ..cx.load().unwrap_or_default() }']
  - name: promise_not_saved
    about: >
      An acceptor replies before its promise or its accepted value is on the disk, or does not save its promise at
      all.
    fails: [9-crashes-in-ballots]
    breaks: [one_value_chosen]
    edits:
      rust:
        - ["cx.save(&self.durable);\n                cx.send(from, &promise);", 'cx.send(from, &promise);']
