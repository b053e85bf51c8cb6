//! Tests an axum service under network partitions, crashes and slow links.
//!
//! ```text
//! cargo run --release --bin axum -- run examples/scenarios/payments.yaml
//! cargo run --release --bin axum -- run examples/scenarios/payments.yaml --set config.flaw=drops_half
//! ```
//!
//! The service, a bank, is defined in `service.rs`. The other nodes are *tellers*, which forward each client's payment
//! to the bank over HTTP and retry until the request succeeds.

mod service;

use std::collections::BTreeSet;
use std::fmt;
use std::process::ExitCode;
use std::time::Duration;

use axum::http::Request;
use hyper_util::client::legacy::Client;
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::rt::TokioExecutor;
use serde::Deserialize;
use service::{Bank, Flaw, Ledger};
use sim_core::check::{Invariant, LivenessChecker, Step};
use sim_core::client::SingleReplyClient;
use sim_core::files::FileOperation;
use sim_core::process::{Node, Process, Program};
use sim_core::protocol::{MessageKindId, StorageFormat};
use sim_core::subject::{self, CoveragePoint, OperationTable, OperationsOf, Property, Subject};
use sim_core::{NodeId, RequestId, Time};
use sim_runner::Catalogue;
use sim_tokio::Packet;
use tokio::time::{sleep, timeout};

const BANK: NodeId = NodeId(0);
const TELLER: NodeId = NodeId(1);

/// The program that every node runs, as either the bank or a teller.
struct PaymentServiceSubject;

#[derive(Clone, Hash)]
struct PaymentRequest;

/// Prints the request as it is written in a scenario, so that `sim shrink` can put it in the scenarios that it
/// generates.
impl fmt::Debug for PaymentRequest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("pay")
    }
}

/// The reply that tells a client that its payment has been credited.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Paid;

impl Program for PaymentServiceSubject {
    type Config = Config;
    type Message = Packet;
    type Request = PaymentRequest;
    type Reply = Paid;
    type Record = FileOperation;
    /// On the bank, the payments that have been credited. On a teller, the payments that have been confirmed to
    /// clients.
    type State = Ledger;
    const DISK: StorageFormat<FileOperation> = StorageFormat::FILES;

    async fn run(node: Node<Self>) {
        let program = async {
            if node.me() == BANK { run_bank(&node).await } else { run_teller(&node).await }
        };
        sim_tokio::run(node.clone(), &["bank", "teller1", "teller2"], program).await;
    }

    fn kind(packet: &Packet) -> MessageKindId {
        packet.kind()
    }
}

async fn run_bank(node: &Node<PaymentServiceSubject>) {
    let bank = Bank::open(node.config().flaw).await.expect("disk operations succeed");
    // Publish the ledger so that the invariant checkers can inspect it. The service's own code does not need to know
    // about the checkers.
    node.publish(bank.ledger.clone());
    let clients = node.clone();
    tokio::task::spawn_local(async move {
        loop {
            let (id, PaymentRequest) = clients.request().await;
            clients.redirect(id, Some(TELLER));
        }
    });
    service::serve(bank).await.expect("the port is free");
}

async fn run_teller(node: &Node<PaymentServiceSubject>) {
    let client = Client::builder(TokioExecutor::new()).build_http();
    loop {
        let (id, PaymentRequest) = node.request().await;
        let (node, client) = (node.clone(), client.clone());
        tokio::task::spawn_local(async move {
            let payment = number(id);
            pay(&client, payment).await;
            node.update(|confirmed| confirmed.lock().expect("no task panicked").push(payment));
            node.reply(id, Paid);
        });
    }
}

/// Retries the request until the bank has credited the payment.
async fn pay(client: &Client<HttpConnector, String>, payment: u64) {
    loop {
        let request =
            Request::put(format!("http://10.0.0.1/payments/{payment}")).body(String::new());
        let answer = client.request(request.expect("the request is valid"));
        match timeout(Duration::from_millis(300), answer).await {
            Ok(Ok(answer)) if answer.status().is_success() => return,
            _ => sleep(Duration::from_millis(50)).await,
        }
    }
}

fn number(id: RequestId) -> u64 {
    u64::from(id.client.0) << 32 | u64::from(id.number)
}

/// The keys that a scenario can set under `config:`.
#[derive(Clone, Default, Debug, Deserialize)]
#[serde(deny_unknown_fields, default)]
struct Config {
    flaw: Option<Flaw>,
}

/// A cursor into the bank's ledger that yields each entry once.
#[derive(Clone, Default, Hash)]
struct LedgerCursor {
    /// Identifies the bank's current process. It changes when the bank restarts.
    incarnation: u32,
    seen: usize,
}

impl LedgerCursor {
    /// Returns the entries added since the last call, and whether the bank has restarted. After a restart, all entries
    /// are returned again.
    fn next(&mut self, step: &Step<'_, Process<PaymentServiceSubject>>) -> (Vec<u64>, bool) {
        let Some(process) = step.state.filter(|_| step.node == BANK) else {
            return (Vec::new(), false);
        };
        let has_restarted = self.incarnation != step.incarnation;
        if has_restarted {
            *self = Self { incarnation: step.incarnation, seen: 0 };
        }
        let state = process.state();
        let ledger = state.lock().expect("no task panicked");
        let new = ledger[self.seen..].to_vec();
        self.seen = ledger.len();
        (new, has_restarted)
    }
}

/// Checks that no payment appears twice in the bank's ledger.
#[derive(Clone, Default, Hash)]
struct NoDuplicateCredits {
    entries: LedgerCursor,
    credited: BTreeSet<u64>,
}

impl Invariant<Process<PaymentServiceSubject>> for NoDuplicateCredits {
    fn observe(&mut self, step: &Step<'_, Process<PaymentServiceSubject>>) -> Result<(), String> {
        let (new, has_restarted) = self.entries.next(step);
        if has_restarted {
            self.credited.clear();
        }
        match new.into_iter().find(|payment| !self.credited.insert(*payment)) {
            Some(payment) => Err(format!("the bank credited payment {payment:#x} twice")),
            None => Ok(()),
        }
    }
}

/// Checks that the bank eventually credits every payment that a teller has confirmed.
#[derive(Default)]
struct NoLostPayments {
    entries: LedgerCursor,
    credited: BTreeSet<u64>,
    confirmed: BTreeSet<u64>,
    missing: BTreeSet<u64>,
    since: Option<Time>,
}

impl LivenessChecker<Process<PaymentServiceSubject>> for NoLostPayments {
    fn observe(&mut self, step: &Step<'_, Process<PaymentServiceSubject>>) {
        let (new, has_restarted) = self.entries.next(step);
        if has_restarted {
            self.credited.clear();
            self.missing = self.confirmed.clone();
        }
        for payment in new {
            self.missing.remove(&payment);
            self.credited.insert(payment);
        }
        if let Some(teller) = step.state.filter(|_| step.node != BANK) {
            // Scan from the newest payment, and stop at the first one that was already seen.
            let state = teller.state();
            let confirmed = state.lock().expect("no task panicked");
            for payment in
                confirmed.iter().rev().take_while(|payment| self.confirmed.insert(**payment))
            {
                if !self.credited.contains(payment) {
                    self.missing.insert(*payment);
                }
            }
        }
        self.since = self.missing.is_empty().then(|| self.since.unwrap_or(step.time));
    }

    fn met_since(&self) -> Option<Time> {
        self.since
    }

    fn must_last(&self) -> bool {
        true
    }

    fn waiting_for(&self) -> String {
        format!("{} confirmed payments are missing from the bank's ledger", self.missing.len())
    }
}

impl Subject for PaymentServiceSubject {
    type Protocol = Process<Self>;
    type Client = SingleReplyClient<Process<Self>>;

    const NAME: &'static str = "http_payments";
    const GUARANTEE: &'static str = "each confirmed payment is credited exactly once";
    const MESSAGES: &'static [&'static str] = Packet::KINDS;
    const TIMERS: &'static [&'static str] = &["Sleep"];
    const OPERATIONS: OperationsOf<Self> = OperationTable {
        names: &["pay"],
        draw: |_, _, _, _| PaymentRequest,
        parse: |text, _| if text == "pay" { Ok(PaymentRequest) } else { Err("write `pay`".into()) },
        ..OperationTable::NONE
    };
    const POINTS: &'static [CoveragePoint] = &[];
    const PROPERTIES: &'static [Property<Self>] = &[
        Property::always::<NoDuplicateCredits>("credited_once", "no payment is credited twice"),
        Property::eventually::<NoLostPayments>(
            "confirmed_is_credited",
            "every payment that a teller confirmed is credited",
        ),
    ];
    const FLAWS: &'static [subject::Flaw] = &[
        subject::Flaw {
            name: "unlocks_between",
            about: "the bank releases the lock between checking for a duplicate and recording a payment",
            breaks: "credited_once",
            or_breaks: &[],
            trigger: "Data",
            scenario: "payments",
            swarm: None,
            is_embedded: false,
        },
        subject::Flaw {
            name: "early_ack",
            about: "the bank replies before its journal is durable",
            breaks: "confirmed_is_credited",
            or_breaks: &[],
            trigger: "Data",
            scenario: "payments",
            swarm: None,
            is_embedded: false,
        },
        subject::Flaw {
            name: "drops_half",
            about: "a client disconnect can cancel a payment after it is journalled but before it is credited",
            breaks: "credited_once",
            or_breaks: &[],
            trigger: "Data",
            scenario: "payments",
            swarm: None,
            is_embedded: false,
        },
    ];
}

fn main() -> ExitCode {
    sim_runner::main(Catalogue::standard().with::<PaymentServiceSubject>())
}

#[cfg(test)]
#[path = "../../../../tests/fingerprints/mod.rs"]
mod fingerprints;

#[cfg(test)]
mod tests {
    use sim_runner::internal::ScenarioSource;

    use super::*;

    #[test]
    fn each_payment_is_credited_once() {
        let scenario = concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios/payments.yaml");
        let catalogue = Catalogue::standard().with::<PaymentServiceSubject>();
        sim_runner::assert_passes(&catalogue, scenario, &["run.seeds=0..30"]);

        let scenario = ScenarioSource::read(scenario)
            .and_then(|it| catalogue.prepare(&it))
            .expect("the scenario is valid");
        let mut worker = scenario.worker();
        fingerprints::print_fingerprints("axum", (0..3).map(|seed| worker.run(seed).fingerprint));
    }
}
