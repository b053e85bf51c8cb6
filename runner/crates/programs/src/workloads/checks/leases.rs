//! The client-visible guarantees of a lock with leases and fencing tokens.

use std::collections::BTreeMap;

use serde_json::Value;
use sim_core::history::{HistoryTimestamp, Outcome};
use sim_core::report::Evidence;
use sim_core::{ClientId, Duration, Time};

use super::{HistoryEntry, evidence, result};
use crate::workloads::operation::{LEASE, Operation};

/// The extra time that a server may add to a lease to allow for clock drift.
const MARGIN: Duration = Duration::from_millis(100);

/// An `acquire` request that may have succeeded, together with the same client's next `release`.
struct LockAttempt<'a> {
    acquire: &'a HistoryEntry,
    release: Option<&'a HistoryEntry>,
}

impl LockAttempt<'_> {
    /// Returns the fencing token and the time at which the client received it, or `None` if the client was not told
    /// that it had acquired the lock.
    fn grant(&self) -> Option<(u64, HistoryTimestamp)> {
        result(self.acquire).and_then(Value::as_u64).zip(self.acquire.ended)
    }

    /// Returns the time until which the client can safely assume that it holds the lock. The client cannot know when
    /// the server started the lease, so it measures the lease from the time it sent its request (Gray and Cheriton
    /// 1989).
    fn safe_until(&self) -> Time {
        let expiry = self.acquire.invoked.time + LEASE;
        self.release.map_or(expiry, |release| expiry.min(release.invoked.time))
    }

    /// Returns whether the server might still consider this client to be the lock holder at `time`.
    fn may_last_until(&self, time: Time) -> bool {
        let Some(ended) = self.acquire.ended else { return true };
        let released = self.release.filter(|it| self.grant().is_some() && result(it).is_some());
        let is_released = released.and_then(|it| it.ended).is_some_and(|end| end.time < time);
        !is_released && time <= ended.time + LEASE + MARGIN
    }
}

/// Collects each client's `acquire` requests that may have succeeded, in the order in which they were sent.
fn claims(history: &[HistoryEntry]) -> BTreeMap<ClientId, Vec<LockAttempt<'_>>> {
    let mut claims: BTreeMap<ClientId, Vec<LockAttempt<'_>>> = BTreeMap::new();
    for entry in history {
        let own = claims.entry(entry.id.client).or_default();
        match (&entry.request, &entry.outcome) {
            (Operation::Acquire, Outcome::Ok(_) | Outcome::Unknown) => {
                own.push(LockAttempt { acquire: entry, release: None });
            }
            (Operation::Release, _) => {
                let open = own.iter_mut().rev().take_while(|claim| claim.release.is_none());
                open.for_each(|claim| claim.release = Some(entry));
            }
            _ => {}
        }
    }
    claims
}

/// Returns the successful `acquire` requests with their tokens and reply times, sorted by reply time.
fn grants(history: &[HistoryEntry]) -> Vec<(LockAttempt<'_>, u64, HistoryTimestamp)> {
    let claims = claims(history).into_values().flatten();
    let mut grants: Vec<_> =
        claims.filter_map(|it| it.grant().map(|(token, arrived)| (it, token, arrived))).collect();
    grants.sort_by_key(|(.., arrived)| arrived.order);
    grants
}

/// Checks that two clients are never entitled to use the lock at the same time.
pub(crate) fn one_holder(history: &[HistoryEntry]) -> Result<(), Evidence> {
    let mut holder: Option<LockAttempt<'_>> = None;
    for (claim, _, arrived) in grants(history) {
        let until = holder.as_ref().map_or(Time::ZERO, LockAttempt::safe_until);
        // Skip a grant whose lease had already expired when the reply arrived, because the client never held the lock.
        if claim.safe_until() <= arrived.time {
            continue;
        }
        let (new, old) = (claim.acquire, holder.as_ref().map(|held| held.acquire));
        if let Some(old) = old.filter(|old| old.id.client != new.id.client && arrived.time < until)
        {
            return Err(evidence(
                "two holders",
                &format!(
                    "{} acquired the lock at {}, while {} held it until {until}",
                    new.id.client, arrived.time, old.id.client
                ),
                &[old, new],
            ));
        }
        if claim.safe_until() > until {
            holder = Some(claim);
        }
    }
    Ok(())
}

/// Checks that fencing tokens increase: if one successful `acquire` completes before another is sent, the later request
/// must get a higher token.
pub(crate) fn tokens_rise(history: &[HistoryEntry]) -> Result<(), Evidence> {
    let grants = grants(history);
    // `highest[i]` is the grant with the highest token in `grants[..=i]`.
    let mut highest: Vec<(&HistoryEntry, u64)> = Vec::new();
    for (claim, token, _) in &grants {
        let new = claim.acquire;
        let before = grants.partition_point(|(.., arrived)| arrived.order < new.invoked.order);
        if let Some((old, was)) = highest[..before].last().filter(|(_, was)| was >= token) {
            return Err(evidence(
                "old token",
                &format!("{} received token {token} after {} had received {was}", new.id, old.id),
                &[*old, new],
            ));
        }
        let earlier = highest.last().copied().filter(|(_, was)| was > token);
        highest.push(earlier.unwrap_or((new, *token)));
    }
    Ok(())
}

/// Checks that an `acquire` request is refused only if another client might be holding the lock at the time.
pub(crate) fn refused_only_if_held(history: &[HistoryEntry]) -> Result<(), Evidence> {
    let claims = claims(history);
    for refused in history {
        let (Operation::Acquire, Outcome::Refused, Some(ended)) =
            (&refused.request, &refused.outcome, refused.ended)
        else {
            continue;
        };
        let may_hold = |own: &Vec<LockAttempt<'_>>| {
            let sent = own.partition_point(|claim| claim.acquire.invoked.order < ended.order);
            // Check the client's last two requests, because the server may not have received the most recent one yet.
            own[..sent].iter().rev().take(2).any(|it| it.may_last_until(refused.invoked.time))
        };
        if !claims.iter().any(|(client, own)| *client != refused.id.client && may_hold(own)) {
            return Err(evidence(
                "needless refusal",
                &format!(
                    "{} was refused the lock at {}, although no other client held \
                 it",
                    refused.id, refused.invoked.time
                ),
                &[refused],
            ));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::super::tests::{history, verdict};
    use super::*;

    #[test]
    fn a_lock_passes_on_after_its_lease_or_its_release() {
        let verdict_of = |lines| verdict(one_holder(&history(lines)));
        assert_eq!(verdict_of("1 0 10 acquire => 1; 2 995 1005 acquire => 2"), "holds");
        assert_eq!(verdict_of("1 0 10 acquire => 1; 2 980 990 acquire => 2"), "two holders");
        let released = "1 0 10 acquire => 1; 1 20 90 release => unknown; 2 30 40 acquire => 2";
        assert_eq!(verdict_of(released), "holds");
        let renewed = "1 0 10 acquire => 1; 1 500 510 acquire => 2; 2 1200 1210 acquire => 3";
        assert_eq!(verdict_of(renewed), "two holders");
        assert_eq!(verdict_of("1 0 1500 acquire => 1; 2 1100 1110 acquire => 2"), "holds");
    }

    #[test]
    fn only_tokens_of_concurrent_requests_may_arrive_out_of_order() {
        let verdict_of = |lines| verdict(tokens_rise(&history(lines)));
        assert_eq!(verdict_of("1 0 1500 acquire => 1; 2 1100 1110 acquire => 2"), "holds");
        assert_eq!(verdict_of("1 0 10 acquire => 2; 1 20 30 acquire => 2"), "old token");
        let late = "1 0 50 acquire => 1; 2 10 20 acquire => 5; 2 60 70 acquire => 3";
        assert_eq!(verdict_of(late), "old token");
    }

    #[test]
    fn a_free_lock_is_granted() {
        let verdict_of = |lines| verdict(refused_only_if_held(&history(lines)));
        assert_eq!(verdict_of("1 0 10 acquire => 1; 2 900 910 acquire => refused"), "holds");
        assert_eq!(
            verdict_of("1 0 500 acquire => unknown; 2 1400 1410 acquire => refused"),
            "holds"
        );
        for needless in [
            "1 0 10 acquire => 1; 2 1200 1210 acquire => refused",
            "1 0 10 acquire => 1; 1 20 30 acquire => refused",
            "1 0 10 acquire => 1; 1 20 30 release => null; 2 40 50 acquire => refused",
        ] {
            assert_eq!(verdict_of(needless), "needless refusal", "{needless}");
        }
    }
}
