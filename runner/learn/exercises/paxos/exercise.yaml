order: 7
mistakes:
  - name: own_value
    about: >
      The proposer sends or returns its own client's value, even though an acceptor in its majority
      has reported an accepted value.
    fails: [2-second-proposer]
    breaks: [script]
    says: '8'
    edits:
      rust:
        - ['proposal.highest.map_or(proposal.value, |(_, value)| value)', 'proposal.value']
  - name: ballot_zero
    about: >
      Ballots start at 0, and 0 also stands for "nothing accepted", for example in a test of its
      truth value. A value that was accepted in the first ballot is then overlooked.
    fails: [2-second-proposer]
    breaks: [script]
    says: '8'
    edits:
      python:
        - ['cx.load() or (0, {})', 'cx.load() or (-1, {})']
        - - 'proposal["promises"][sender] = message["accepted"]'
          - 'proposal["promises"][sender] = message["accepted"] if message["accepted"] and message["accepted"][0][0] else []'
  - name: ballot_stays_low
    about: >
      A proposer that was outbid does not try again with a higher ballot.
    fails: [2-second-proposer]
    breaks: [script]
    says: 'got no reply'
    edits:
      rust:
        - - 'Message::Outbid { by } => self.durable.round = self.durable.round.max(by.0),'
          - 'Message::Outbid { .. } => self.proposals.clear(),'
  - name: no_timeout
    about: >
      The proposer retries only after a rejection, or only once. A lost message produces no response
      at all, so every ballot needs a timeout.
    fails: [3-lost-messages]
    breaks: [script]
    edits:
      rust:
        - ['cx.set_timer("retry", cx.random(200..500));', '']
        - - 'Message::Outbid { by } => self.durable.round = self.durable.round.max(by.0),'
          - 'Message::Outbid { by } => { self.durable.round = self.durable.round.max(by.0); cx.set_timer("retry", cx.random(200..500)); }'
  - name: breaks_promise
    about: >
      An acceptor accepts or promises a ballot lower than one that it has already promised, two
      proposers use the same ballot, or a proposer changes a ballot's value after sending it.
    fails: [4-competition, 6d-broken-ballots]
    breaks: [one_value_chosen]
    edits:
      rust:
        - ['if acceptor.promised > ballot {', 'if false {']
  - name: forgets_client
    about: >
      A request gets no reply. Either a second client for the same slot on the same node replaces
      the first, or proposers outbid each other forever because they retry immediately or after
      equal delays.
    fails: [4-competition]
    breaks: [answered_within]
    edits:
      rust:
        - ['for client in &proposal.clients {', 'for client in &proposal.clients[..1] {']
  - name: counts_replies
    about: >
      The proposer counts replies instead of distinct acceptors, so a duplicated message is counted
      twice.
    fails: [5-copies]
    breaks: [one_value_chosen]
    edits:
      rust:
        - ['proposal.promises.insert(from)', 'proposal.promises.insert(proposal.promises.len())']
        - ['proposal.acceptances.insert(from)', 'proposal.acceptances.insert(proposal.acceptances.len())']
  - name: any_reported_value
    about: >
      The proposer picks the first, last or largest reported value instead of the one with the
      highest accepted ballot. Alternatively, an acceptor reports its value with a ballot other than
      the one in which it accepted the value.
    fails: [6a-half-accepted]
    breaks: [one_value_chosen]
    edits:
      rust:
        - ['proposal.highest = proposal.highest.max(accepted);', 'proposal.highest = proposal.highest.or(accepted);']
  - name: last_reported_value
    about: >
      The proposer picks the last or smallest reported value instead of the one with the highest
      accepted ballot.
    fails: [6b-stale-report]
    breaks: [one_value_chosen]
    edits:
      rust:
        - - 'proposal.highest = proposal.highest.max(accepted);'
          - 'if from != cx.me || proposal.highest.is_none() { proposal.highest = accepted.or(proposal.highest); }'
  - name: accept_is_no_promise
    about: >
      An acceptor does not raise its promised ballot when it accepts a value, so a delayed Accept
      for a lower ballot overwrites that value.
    fails: [6c-missed-prepare]
    breaks: [one_value_chosen]
    edits:
      rust:
        - - '*acceptor = Acceptor { promised: ballot, accepted: Some((ballot, value)) };'
          - 'acceptor.accepted = Some((ballot, value));'
  - name: stale_reply
    about: >
      A promise or acceptance for an earlier ballot is counted towards the current one: replies are
      not matched against the ballot, or are not discarded when a new ballot starts.
    fails: [7a-late-replies]
    breaks: [script]
    edits:
      rust:
        - ['.filter(|proposal| proposal.ballot == ballot)', '']
        - - 'Message::Accept { slot, ballot, value: proposal.value }'
          - 'Message::Accept { slot, ballot: proposal.ballot, value: proposal.value }'
  - name: stale_acceptance
    about: >
      An acceptance for an earlier ballot is counted towards the current one. A value is chosen only
      if a majority has accepted it in the same ballot.
    fails: [7b-late-acceptance]
    breaks: [one_value_chosen]
    edits:
      rust:
        - - "self.current(slot, ballot) else { return };\n                proposal.acceptances"
          - 'self.proposals.get_mut(&slot) else { return }; proposal.acceptances'
  - name: forgets_all
    about: >
      The accepted value is not saved to disk, or is not loaded after a crash.
    fails: [8a-crash]
    breaks: [script]
    edits:
      rust:
        - ['cx.load().unwrap_or_default()', 'Durable::default()']
  - name: ballot_used_twice
    about: >
      A proposer does not save its round before using it. After a crash, it reuses the same ballot
      for a different value.
    fails: [8b-ballot-used-twice]
    breaks: [one_value_chosen]
    edits:
      rust:
        - ['cx.load().unwrap_or_default()', 'Durable { round: 0, ..cx.load().unwrap_or_default() }']
  - name: promise_not_saved
    about: >
      An acceptor replies before its promise or accepted value is on disk, or does not save its
      promise at all.
    fails: [9-crashes-in-ballots]
    breaks: [one_value_chosen]
    edits:
      rust:
        - ["cx.save(&self.durable);\n                cx.send(from, &promise);", 'cx.send(from, &promise);']
