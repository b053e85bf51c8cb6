//! Two HTTP services built on common libraries. The first stores durable counters, and the second is an audit service
//! that keeps a copy of the first service's log. Neither contains any simulation-specific code.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use axum::extract::{Path, State};
use axum::http::StatusCode;
use axum::routing::{get, post};
use axum::{Json, Router};
use chrono::{DateTime, Utc};
use serde::{Deserialize, Serialize};
use tokio::fs::{self, File, OpenOptions};
use tokio::io::{self, AsyncWriteExt};
use tokio::net::TcpListener;
use tokio::sync::{Mutex, mpsc};
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use tracing::{info, warn};
use uuid::Uuid;

/// A log entry that records one addition to a counter.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Entry {
    pub id: Uuid,
    pub at: DateTime<Utc>,
    pub counter: String,
    pub by: u64,
    /// The counter's value after the addition.
    pub value: u64,
}

#[derive(Serialize, Deserialize)]
pub struct AddRequest {
    pub by: u64,
}

#[derive(Clone)]
struct CounterService {
    counters: Arc<Mutex<HashMap<String, u64>>>,
    log: Arc<Mutex<File>>,
    copies: mpsc::UnboundedSender<Entry>,
    /// Whether to enable a deliberate race, in which two additions read the same old value.
    races: bool,
}

const LOG: &str = "data/tally.jsonl";

/// Serves the counters on port 80, and sends a copy of each addition to the auditors.
pub async fn tally(auditors: &str, races: bool) -> io::Result<()> {
    fs::create_dir_all("data").await?;
    let text = fs::read_to_string(LOG).await.unwrap_or_default();
    let whole = text.rfind('\n').map_or(0, |end| end + 1);
    let entries = text[..whole].lines().filter_map(|line| serde_json::from_str(line).ok());
    let counters: HashMap<String, u64> =
        entries.map(|entry: Entry| (entry.counter, entry.value)).collect();
    let log = OpenOptions::new().create(true).append(true).open(LOG).await?;
    log.set_len(whole as u64).await?;
    log.sync_all().await?;
    for folder in ["data", "."] {
        File::open(folder).await?.sync_all().await?;
    }
    info!(?counters, "recovered");

    let (stop, tasks) = (CancellationToken::new(), TaskTracker::new());
    let (copies, entries) = mpsc::unbounded_channel();
    tasks.spawn(copy(format!("http://{auditors}/entries"), entries, stop.clone()));
    let _stop = stop.drop_guard();
    let state = CounterService {
        counters: Arc::new(Mutex::new(counters)),
        log: Arc::new(Mutex::new(log)),
        copies,
        races,
    };
    let app = Router::new().route("/counters/{name}", get(read).post(add)).with_state(state);
    axum::serve(TcpListener::bind("0.0.0.0:80").await?, app).await
}

async fn read(State(tally): State<CounterService>, Path(name): Path<String>) -> Json<u64> {
    Json(tally.counters.lock().await.get(&name).copied().unwrap_or(0))
}

async fn add(
    State(tally): State<CounterService>,
    Path(counter): Path<String>,
    Json(AddRequest { by }): Json<AddRequest>,
) -> Result<Json<Entry>, StatusCode> {
    // Perform the addition in a separate task. This handler is cancelled if the client disconnects, which could
    // otherwise leave the addition half done.
    let added = tokio::spawn(async move { tally.add(counter, by).await });
    match added.await {
        Ok(Ok(entry)) => Ok(Json(entry)),
        _ => Err(StatusCode::INTERNAL_SERVER_ERROR),
    }
}

impl CounterService {
    async fn add(&self, counter: String, by: u64) -> io::Result<Entry> {
        let mut counters = self.counters.lock().await;
        let value = counters.get(&counter).copied().unwrap_or(0) + by;
        let entry = Entry { id: Uuid::new_v4(), at: Utc::now(), counter, by, value };
        if self.races {
            drop(counters);
            self.save(&entry).await?;
            counters = self.counters.lock().await;
        } else {
            self.save(&entry).await?;
        }
        counters.insert(entry.counter.clone(), value);
        info!(id = %entry.id, counter = entry.counter, value, "added");
        // Ignore the error, because sending only fails if the service is shutting down.
        let _ = self.copies.send(entry.clone());
        Ok(entry)
    }

    async fn save(&self, entry: &Entry) -> io::Result<()> {
        let mut log = self.log.lock().await;
        log.write_all(format!("{}\n", serde_json::to_string(entry)?).as_bytes()).await?;
        log.sync_data().await
    }
}

/// Sends each entry to the audit service, retrying until it is accepted.
async fn copy(to: String, mut entries: mpsc::UnboundedReceiver<Entry>, stop: CancellationToken) {
    let client = reqwest::Client::builder().timeout(Duration::from_millis(500)).build();
    let client = client.expect("the HTTP client settings are valid");
    while let Some(entry) = entries.recv().await {
        loop {
            match client.post(&to).json(&entry).send().await.and_then(|it| it.error_for_status()) {
                Ok(_) => break,
                Err(error) => warn!(id = %entry.id, %error, "no auditor accepted the entry"),
            }
            let wait = Duration::from_millis(rand::random_range(20..100));
            tokio::select! {
                () = sleep(wait) => {}
                () = stop.cancelled() => return,
            }
        }
    }
}

/// The entries that the audit service has received, by ID.
pub type AuditLog = Arc<std::sync::Mutex<HashMap<Uuid, Entry>>>;

/// Runs the audit service on port 80.
pub async fn audit(audited: AuditLog) -> io::Result<()> {
    let take = |State(audited): State<AuditLog>, Json(entry): Json<Entry>| async move {
        audited.lock().expect("no task panicked").insert(entry.id, entry);
    };
    let list = |State(audited): State<AuditLog>| async move {
        Json(audited.lock().expect("no task panicked").values().cloned().collect::<Vec<_>>())
    };
    let app = Router::new().route("/entries", post(take).get(list)).with_state(audited);
    axum::serve(TcpListener::bind("0.0.0.0:80").await?, app).await
}
