//! The bank workload: money moves between accounts, and the balances must always add up to the same total.

use std::collections::{BTreeMap, BTreeSet};

use super::{Anomaly, Finding, Report};

/// Checks reads that return the balances of all accounts, as Jepsen's `bank` checker does. Under snapshot isolation, a
/// read never sees a partially applied transfer.
///
/// If a read omits an account, that account's balance is taken to be zero.
///
/// ```
/// use sim_core::internal::check::workload::{Anomaly, BankChecker};
///
/// // The second read sees only half of a transfer.
/// let mut bank = BankChecker::default();
/// bank.read(&[(0, Some(60)), (1, Some(40))]);
/// bank.read(&[(0, Some(50)), (1, Some(40))]);
/// bank.read(&[(0, Some(50)), (1, Some(50))]);
/// let found = &bank.report(false).violations[0];
/// assert_eq!(found.anomaly, Anomaly::WrongTotal { found: 90, expected: 100 });
/// ```
#[derive(Debug, Default)]
pub struct BankChecker {
    reads: Vec<Vec<(u32, Option<i64>)>>,
    /// The accounts that take part in a transfer. A read may omit these accounts, because they may be empty at the
    /// time.
    active: BTreeSet<u32>,
    total: Option<i64>,
}

impl BankChecker {
    /// Records a successful read. `balances` pairs each account with its balance, which is `None` if the read returned
    /// no balance for the account.
    pub fn read(&mut self, balances: &[(u32, Option<i64>)]) {
        let mut balances = balances.to_vec();
        balances.sort_unstable();
        self.reads.push(balances);
    }

    /// Records that this account takes part in a transfer. An account that holds money and takes part in no transfer
    /// must appear in every read.
    pub fn involve(&mut self, account: u32) {
        self.active.insert(account);
    }

    /// Sets the expected total of all balances. If no total is set, the first read's total is used instead, so any
    /// money lost before that read goes unnoticed.
    ///
    /// ```
    /// use sim_core::internal::check::workload::{Anomaly, BankChecker};
    ///
    /// let mut bank = BankChecker::default();
    /// bank.read(&[(0, Some(95))]);
    /// bank.set_total(100);
    /// let found = &bank.report(false).violations[0];
    /// assert_eq!(found.anomaly, Anomaly::WrongTotal { found: 95, expected: 100 });
    /// ```
    pub const fn set_total(&mut self, total: i64) {
        self.total = Some(total);
    }

    /// Checks that no money was created or lost and, unless overdrafts are allowed, that no balance is negative.
    #[must_use]
    pub fn report(&self, allows_overdrafts: bool) -> Report {
        let total = |read: &[(u32, Option<i64>)]| -> i128 {
            read.iter().filter_map(|(_, balance)| *balance).map(i128::from).sum()
        };
        let mut report = Report::default();
        let Some(first) = self.reads.first() else {
            report.untested = Some("the balances were never read");
            return report;
        };
        let expected = self.total.map_or_else(|| total(first), i128::from);
        let mut appearances: BTreeMap<u32, usize> = BTreeMap::new();
        for (account, _) in self.reads.iter().flatten() {
            *appearances.entry(*account).or_default() += 1;
        }
        let is_wrong = |(account, balance): &&(u32, Option<i64>)| {
            let may_vanish = *balance == Some(0) || self.active.contains(account);
            balance.is_none() || !may_vanish && appearances[account] < self.reads.len()
        };
        for (index, read) in (0..).zip(&self.reads) {
            let is_complete = read.iter().all(|(_, balance)| balance.is_some());
            let overdrawn = read.iter().find_map(|(account, balance)| {
                balance.filter(|balance| *balance < 0).map(|balance| (*account, balance))
            });
            let anomaly = match (read.iter().find(is_wrong), overdrawn) {
                _ if is_complete && total(read) != expected => {
                    let [found, expected] = [total(read), expected].map(clamped);
                    let among = self.total.is_none().then_some(0).into_iter().chain([index]);
                    let anomaly = Anomaly::WrongTotal { found, expected };
                    report.violations.push(Finding::new(anomaly, among));
                    continue;
                }
                (Some(&(account, _)), _) => Anomaly::WrongAccount { account },
                (None, Some((account, balance))) if !allows_overdrafts => {
                    Anomaly::Negative { account, balance }
                }
                _ => continue,
            };
            report.violations.push(Finding::new(anomaly, [index]));
        }
        report
    }
}

fn clamped(sum: i128) -> i64 {
    i64::try_from(sum).unwrap_or(if sum < 0 { i64::MIN } else { i64::MAX })
}
