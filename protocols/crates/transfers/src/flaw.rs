//! Known transaction bugs that a scenario can enable.

use sim_protocol_parts::prelude::*;

/// A known bug that a scenario can enable, as in `config: { flaw: checks_balance_before_locking }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "transfers/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// A transfer checks the balance before it holds the lock, so two transfers spend the same
    /// money.
    #[breaks(never_overdrawn, strictly_serializable)]
    #[flaw(trigger = "insufficient_funds", scenario = "transfers/contended")]
    ChecksBalanceBeforeLocking,
    /// A transfer locks the payer's account first, so transfers in opposite directions can
    /// deadlock.
    #[breaks(money_conserved, reply)]
    #[flaw(trigger = "Prepared", scenario = "transfers/contended")]
    NoLockOrdering,
    /// A read ignores locks, so it may miss a transfer that is already visible in the other
    /// account.
    #[breaks(strictly_serializable)]
    #[flaw(trigger = "transferred", scenario = "transfers/delayed_commit_decision")]
    ReadsLockedAccounts,
    /// A transfer whose outcome message was lost is applied to its second account again.
    #[breaks(money_conserved, strictly_serializable, never_overdrawn)]
    #[flaw(trigger = "duplicate_request", scenario = "transfers/lossy")]
    TransferAppliedTwice,
}
