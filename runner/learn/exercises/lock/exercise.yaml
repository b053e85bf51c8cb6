order: 1
mistakes:
  - name: renewal_refused
    about: >
      The server refuses the holder itself, which must be able to renew its lease.
    fails: [1-one-client]
    breaks: [script]
    edits:
      rust:
        - ['holder == client.name()', 'false']
  - name: same_token
    about: >
      A renewal keeps its token, or the count begins again after a release. Each grant needs a higher token.
    fails: [1-one-client]
    breaks: [tokens_rise]
    edits:
      rust:
        - ['self.grant.token + 1', 'self.grant.token + u64::from(holder.is_none())']
  - name: any_release
    about: >
      A release frees the lock although it does not belong to the present grant: any client can release the lock of
      another.
    fails: [2-take-turns]
    breaks: [one_holder]
    edits:
      rust:
        - ['token == self.grant.token', 'token > 0']
  - name: release_ignored
    about: >
      The lock stays taken after its holder has released it.
    fails: [2-take-turns]
    breaks: [refused_only_if_held]
    edits:
      rust:
        - ['self.grant.holder = None;', '']
  - name: never_expires
    about: >
      The lease does not end in time: the server never compares its end with the clock, or moves the end although it
      refuses.
    fails: [3-silent-holder]
    breaks: [refused_only_if_held]
    edits:
      rust:
        - ['now < self.expiry', 'true']
  - name: renewal_without_lease
    about: >
      The server ends a lease too early: a renewal does not move its end, or the lease is shorter than `lease_ms`.
    fails: [3-silent-holder]
    breaks: [one_holder]
    edits:
      rust:
        - ['self.expiry = now + lease_ms;', 'if now >= self.expiry || token == 1 { self.expiry = now + lease_ms; }']
        - ['let now = cx.now();', 'let now = cx.now(); if self.grant.holder.is_none() { self.expiry = 0; }']
  - name: release_by_name
    about: >
      The server checks the name of the client that releases, and not its token. A late release then ends a later
      grant to the same client.
    fails: [4-late-messages]
    breaks: [one_holder]
    edits:
      rust:
        - ['token == self.grant.token', 'self.grant.holder.as_deref() == Some(client.name())']
  - name: wall_clock
    about: >
      The server measures the lease by the wall clock, which can jump. Only a monotonic clock measures a length of
      time.
    fails: [5-clock-jumps]
    breaks: [one_holder]
    edits:
      rust:
        - ['let now = cx.now();', 'let now = cx.wall();']
        - ['cx.now() + grant.lease_ms', 'cx.wall() + grant.lease_ms']
  - name: forgets_token
    about: >
      The token is not on the disk before each reply, or is not read from it, so the new process gives out old
      tokens.
    fails: [6-crash]
    breaks: [tokens_rise]
    edits:
      rust:
        - ['cx.load().unwrap_or_default()', 'Grant { holder: Some("".into()), token: 0, lease_ms: 1000 }']
  - name: forgets_holder
    about: >
      After a restart the server takes the lock to be free, though a lease of the old process may still run. It must
      keep the holder for a whole lease, or wait that long.
    fails: [6-crash]
    breaks: [one_holder]
    edits:
      rust:
        - ['cx.now() + grant.lease_ms', '0']
  - name: saved_expiry
    about: >
      The end of the lease is saved as a time of the old process, whose clock began at another moment; or no lease
      ends after a restart. The lock stays taken for too long.
    fails: [6-crash]
    breaks: [script]
    edits:
      rust:
        - - 'Grant { holder: Some(client.name().into()), token, lease_ms }'
          - 'Grant { holder: Some(client.name().into()), token, lease_ms: now + lease_ms }'
  - name: replies_first
    about: >
      The server replies before the grant is on its disk, so a crash in between forgets a holder and its token.
    fails: [6-crash, 7-crash-in-a-step]
    breaks: [one_holder, tokens_rise]
    edits:
      rust:
        - ['cx.save(&self.grant);', '']
        - - 'return cx.reply(&client, json!({ "token": token }));'
          - 'cx.reply(&client, json!({ "token": token })); return cx.save(&self.grant);'
  - name: outage_by_wall_clock
    about: >
      After a restart the server computes the rest of the lease from a saved time of the wall clock, which may have
      jumped. No clock tells how long it was down.
    fails: [8-clock-set-in-a-crash]
    breaks: [one_holder, script]
    edits:
      rust:
        - ['cx.now() + grant.lease_ms', 'cx.now() + grant.lease_ms.saturating_sub(cx.wall())']
        - ['token, lease_ms };', 'token, lease_ms: cx.wall() + lease_ms };']
