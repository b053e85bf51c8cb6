order: 1
mistakes:
  - name: renewal_refused
    about: >
      The server refuses a request from the current holder, which must be able to renew its lease.
    fails: [1-one-client]
    breaks: [script]
    edits:
      rust:
        - ['holder == client.name()', 'false']
  - name: same_token
    about: >
      A renewal reuses its token, or the token counter restarts after a release. Every grant needs a
      higher token.
    fails: [1-one-client]
    breaks: [tokens_rise]
    edits:
      rust:
        - ['self.grant.token + 1', 'self.grant.token + u64::from(holder.is_none())']
  - name: any_release
    about: >
      A release frees the lock even if it does not match the current grant, so any client can
      release another client's lock.
    fails: [2-take-turns]
    breaks: [one_holder]
    edits:
      rust:
        - ['token == self.grant.token', 'token > 0']
  - name: release_ignored
    about: >
      The lock remains held after its holder has released it.
    fails: [2-take-turns]
    breaks: [refused_only_if_held]
    edits:
      rust:
        - ['self.grant.holder = None;', '']
  - name: never_expires
    about: >
      The lease does not expire on time: the server never compares the expiry time with the clock,
      or it extends the lease when it refuses a request.
    fails: [3-silent-holder]
    breaks: [refused_only_if_held]
    edits:
      rust:
        - ['now < self.expiry', 'true']
  - name: renewal_without_lease
    about: >
      The server ends a lease too early: a renewal does not extend it, or the lease is shorter than
      `lease_ms`.
    fails: [3-silent-holder]
    breaks: [one_holder]
    edits:
      rust:
        - ['self.expiry = now + lease_ms;', 'if now >= self.expiry || token == 1 { self.expiry = now + lease_ms; }']
        - ['let now = cx.now();', 'let now = cx.now(); if self.grant.holder.is_none() { self.expiry = 0; }']
  - name: release_by_name
    about: >
      On a release, the server checks the client's name instead of its token. A delayed release then
      ends a later grant to the same client.
    fails: [4-late-messages]
    breaks: [one_holder]
    edits:
      rust:
        - ['token == self.grant.token', 'self.grant.holder.as_deref() == Some(client.name())']
  - name: wall_clock
    about: >
      The server measures the lease with the wall clock, which can jump. Only a monotonic clock is
      safe for measuring durations.
    fails: [5-clock-jumps]
    breaks: [one_holder]
    edits:
      rust:
        - ['let now = cx.now();', 'let now = cx.wall();']
        - ['cx.now() + grant.lease_ms', 'cx.wall() + grant.lease_ms']
  - name: forgets_token
    about: >
      The token is not on disk before each reply, or is not loaded again, so the server reissues old
      tokens after a restart.
    fails: [6-crash]
    breaks: [tokens_rise]
    edits:
      rust:
        - ['cx.load().unwrap_or_default()', 'Grant { holder: Some("".into()), token: 0, lease_ms: 1000 }']
  - name: forgets_holder
    about: >
      After a restart, the server assumes that the lock is free, although a lease from before the
      crash may still be valid. It must keep the holder for a full lease, or wait that long before
      granting the lock.
    fails: [6-crash]
    breaks: [one_holder]
    edits:
      rust:
        - ['cx.now() + grant.lease_ms', '0']
  - name: saved_expiry
    about: >
      The lock is held for too long after a restart. Either the expiry time was saved using the
      monotonic clock, which restarts with the process, or leases never expire after a restart.
    fails: [6-crash]
    breaks: [script]
    edits:
      rust:
        - - 'Grant { holder: Some(client.name().into()), token, lease_ms }'
          - 'Grant { holder: Some(client.name().into()), token, lease_ms: now + lease_ms }'
  - name: replies_first
    about: >
      The server replies before the grant is on disk, so a crash in between loses the holder and its
      token.
    fails: [6-crash, 7-crash-in-a-step]
    breaks: [one_holder, tokens_rise]
    edits:
      rust:
        - ['cx.save(&self.grant);', '']
        - - 'return cx.reply(&client, json!({ "token": token }));'
          - 'cx.reply(&client, json!({ "token": token })); return cx.save(&self.grant);'
  - name: outage_by_wall_clock
    about: >
      After a restart, the server computes the remaining lease from a saved wall-clock time, but the
      wall clock may have jumped. No clock can tell the server how long it was down.
    fails: [8-clock-set-in-a-crash]
    breaks: [one_holder, script]
    edits:
      rust:
        - ['cx.now() + grant.lease_ms', 'cx.now() + grant.lease_ms.saturating_sub(cx.wall())']
        - ['token, lease_ms };', 'token, lease_ms: cx.wall() + lease_ms };']
