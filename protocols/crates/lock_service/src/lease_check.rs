//! Checks that a lease is not cut short. The other properties only say that it ends.

use sim_protocol_parts::prelude::*;

use super::LockServiceNode;
use super::wire::{FencingToken, Reply, Request};

/// `leases_last`: a lock is not taken from a holder whose lease is still running.
///
/// This looks only at requests and replies. A lease counts from the arrival of the holder's last answered request for the
/// lock. A manager's clock can run almost twice as fast as real time, so only the first half of a lease is certain.
#[derive(Clone, Default, Hash, Debug, Described)]
pub(super) struct LeasesLast {
    /// The latest request of each client, and when it first arrived.
    requests: SortedMap<ClientId, (u32, Key, Time)>,
    /// The number of each client's latest request to release each lock.
    releases: SortedMap<(ClientId, Key), u32>,
    grants: SortedMap<Key, Grant>,
    /// The shortest lease of any manager.
    lease: Option<Duration>,
}

/// The latest reply which said that a client holds a lock.
#[derive(Clone, Copy, Hash, Debug)]
struct Grant {
    token: FencingToken,
    request: RequestId,
    arrived: Time,
}

impl Invariant<LockServiceNode> for LeasesLast {
    fn requested(&mut self, time: Time, _: NodeId, id: RequestId, request: &Request) {
        let (Request::Acquire { key, .. } | Request::Release { key }) = *request else { return };
        if self.requests.get(&id.client).is_none_or(|(number, ..)| *number < id.number) {
            self.requests.insert(id.client, (id.number, key, time));
        }
        if matches!(request, Request::Release { .. }) {
            let latest = self.releases.entry((id.client, key)).or_default();
            *latest = id.number.max(*latest);
        }
    }

    fn observe(&mut self, step: &Step<'_, LockServiceNode>) -> Result<(), String> {
        let Some(LockServiceNode::Manager(manager)) = step.state else { return Ok(()) };
        let lease = manager.config.lease.min(self.lease.unwrap_or(Duration::MAX));
        self.lease = Some(lease);
        for (request, reply) in step.replies() {
            if let Reply::Held { token, .. } = *reply
                && let Some(&(number, key, arrived)) = self.requests.get(&request.client)
                && number == request.number
            {
                self.add_grant(key, Grant { token, request, arrived }, (step.time, lease))?;
            }
        }
        Ok(())
    }
}

impl LeasesLast {
    fn add_grant(
        &mut self,
        key: Key,
        grant: Grant,
        (now, lease): (Time, Duration),
    ) -> Result<(), String> {
        match self.grants.get(&key) {
            Some(earlier) if earlier.token > grant.token => return Ok(()),
            Some(&Grant { token, request, arrived }) if token < grant.token => {
                let is_released = self.releases.get(&(request.client, key)) > Some(&request.number);
                let elapsed = now.since(arrived);
                if !is_released && elapsed.saturating_add(elapsed) < lease {
                    return Err(format!(
                        "lock {key:?} was granted to {}, although request {request} had renewed its holder's \
                         lease of {lease} at {arrived}",
                        grant.request
                    ));
                }
            }
            _ => {}
        }
        self.grants.insert(key, grant);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const KEY: Key = Key(0);

    /// Returns whether a second client may get the lock this many milliseconds into a lease of one second.
    fn may_take_over(millis: u64, is_released: bool) -> bool {
        let id = |client, number| RequestId { client: ClientId(client), number };
        let grant =
            |token, request| Grant { token: FencingToken(token), request, arrived: Time::ZERO };
        let (mut check, lease) = (LeasesLast::default(), Duration::from_secs(1));
        check.add_grant(KEY, grant(1, id(0, 1)), (Time::ZERO, lease)).unwrap();
        if is_released {
            check.requested(Time::ZERO, NodeId(1), id(0, 2), &Request::Release { key: KEY });
        }
        let now = Time::ZERO + Duration::from_millis(millis);
        check.add_grant(KEY, grant(2, id(1, 1)), (now, lease)).is_ok()
    }

    #[test]
    fn a_lock_changes_hands_only_after_a_release_or_an_expiry() {
        assert!(!may_take_over(100, false));
        assert!(may_take_over(100, true) && may_take_over(1_000, false));
    }
}
