//! An HTTP service that credits payments, using axum, tokio and a journal on disk. It contains no simulation-specific
//! code.

use std::sync::{Arc, Mutex};

use axum::Router;
use axum::extract::{Path, State};
use axum::http::StatusCode;
use axum::routing::put;
use tokio::fs::{File, OpenOptions};
use tokio::io::{self, AsyncWriteExt};
use tokio::net::TcpListener;

/// The payments that were credited, in order.
pub type Ledger = Arc<Mutex<Vec<u64>>>;

#[derive(Clone)]
pub struct Bank {
    pub ledger: Ledger,
    journal: Arc<tokio::sync::Mutex<File>>,
    flaw: Option<Flaw>,
}

/// Typical bugs that can be switched on.
#[derive(Clone, Copy, PartialEq, Eq, Debug, serde::Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Flaw {
    /// Releases the lock between checking for a duplicate and recording a payment.
    UnlocksBetween,
    /// Replies before the journal is durable.
    EarlyAck,
    /// Credits the payment directly in the HTTP handler, so a client disconnect can cancel it halfway through.
    DropsHalf,
}

impl Bank {
    /// Loads the journal. If the last line is incomplete because of a crash, it is discarded.
    pub async fn open(flaw: Option<Flaw>) -> io::Result<Self> {
        let text = tokio::fs::read_to_string("journal").await.unwrap_or_default();
        let whole = text.rfind('\n').map_or(0, |end| end + 1);
        let ledger = text[..whole].lines().filter_map(|line| line.parse().ok()).collect();
        let journal = OpenOptions::new().create(true).append(true).open("journal").await?;
        journal.set_len(whole as u64).await?;
        journal.sync_all().await?;
        File::open(".").await?.sync_all().await?;
        let journal = Arc::new(tokio::sync::Mutex::new(journal));
        Ok(Self { ledger: Arc::new(Mutex::new(ledger)), journal, flaw })
    }

    fn is_credited(&self, payment: u64) -> bool {
        self.ledger.lock().expect("no task panicked").contains(&payment)
    }
}

pub async fn serve(bank: Bank) -> io::Result<()> {
    let app = Router::new().route("/payments/{id}", put(credit)).with_state(bank);
    axum::serve(TcpListener::bind("0.0.0.0:80").await?, app).await
}

/// Handles a request to credit a payment. The work runs in a separate task, because this handler is cancelled if the
/// client disconnects, which could leave the payment half done.
async fn credit(
    State(bank): State<Bank>,
    Path(payment): Path<u64>,
) -> Result<&'static str, StatusCode> {
    let credited = if bank.flaw == Some(Flaw::DropsHalf) {
        bank.credit(payment).await
    } else {
        tokio::spawn(async move { bank.credit(payment).await })
            .await
            .map_err(io::Error::from)
            .flatten()
    };
    credited.map_err(|_| StatusCode::INTERNAL_SERVER_ERROR)
}

impl Bank {
    /// Credits a payment. Repeated calls for the same payment have no further effect.
    async fn credit(&self, payment: u64) -> io::Result<&'static str> {
        let mut journal = self.journal.lock().await;
        if self.is_credited(payment) {
            return Ok("credited before");
        }
        if self.flaw == Some(Flaw::UnlocksBetween) {
            drop(journal);
            journal = self.journal.lock().await;
        }
        journal.write_all(format!("{payment}\n").as_bytes()).await?;
        if self.flaw != Some(Flaw::EarlyAck) {
            journal.sync_data().await?;
        }
        self.ledger.lock().expect("no task panicked").push(payment);
        Ok("credited")
    }
}
