//! A sample service that lets you try the simulation before plugging in your own. It is an HTTP key-value store that
//! keeps its values in a file, and contains no simulation-specific code. Delete this file once `main.rs` starts your
//! own service.

use std::collections::HashMap;
use std::io;
use std::sync::Arc;

use axum::extract::{Path, State};
use axum::http::{HeaderMap, StatusCode};
use axum::routing::get;
use axum::{Json, Router};
use serde::Deserialize;
use sim_runner::prelude::*;
use tokio::fs::{self, File};
use tokio::io::AsyncWriteExt;
use tokio::net::TcpListener;
use tokio::sync::Mutex;

/// A deliberate bug. Switch it on with `--set config.flaw=races` to see how the simulator finds it.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Flaw {
    /// The lock is released while the disk syncs.
    #[breaks(reply, linearizable)]
    #[flaw(trigger = "Data", scenario = "faults")]
    Races,
}

type Values = HashMap<String, u64>;

#[derive(Clone)]
struct Store {
    values: Arc<Mutex<Values>>,
    flaw: Option<Flaw>,
}

pub(crate) async fn serve(flaw: Option<Flaw>) -> io::Result<()> {
    let values = match fs::read("values").await {
        Ok(bytes) => {
            // A killed process may not have synced its last rename, which a power cut could still undo.
            File::open(".").await?.sync_all().await?;
            serde_json::from_slice(&bytes)?
        }
        Err(_) => Values::new(),
    };
    let store = Store { values: Arc::new(Mutex::new(values)), flaw };
    let app = Router::new().route("/{key}", get(read).put(write).delete(delete)).with_state(store);
    axum::serve(TcpListener::bind("0.0.0.0:80").await?, app).await
}

async fn read(
    State(store): State<Store>,
    Path(key): Path<String>,
) -> Result<Json<u64>, StatusCode> {
    store.values.lock().await.get(&key).copied().map(Json).ok_or(StatusCode::NOT_FOUND)
}

async fn write(
    State(store): State<Store>,
    Path(key): Path<String>,
    headers: HeaderMap,
    Json(value): Json<u64>,
) -> StatusCode {
    let expected = headers.get("if-match").and_then(|value| value.to_str().ok()?.parse().ok());
    store.change(key, Some(value), expected).await
}

async fn delete(State(store): State<Store>, Path(key): Path<String>) -> StatusCode {
    store.change(key, None, None).await
}

impl Store {
    /// Updates a value. The update runs in a separate task so that it completes even if the client disconnects, which
    /// cancels the request handler.
    async fn change(self, key: String, value: Option<u64>, expected: Option<u64>) -> StatusCode {
        let changed = tokio::spawn(async move {
            let mut values = self.values.lock().await;
            if expected.is_some() && values.get(&key).copied() != expected {
                return Ok(StatusCode::PRECONDITION_FAILED);
            }
            let mut new = values.clone();
            match value {
                Some(value) => drop(new.insert(key, value)),
                None => drop(new.remove(&key)),
            }
            if self.flaw == Some(Flaw::Races) {
                drop(values);
                save(&new).await?;
                values = self.values.lock().await;
            } else {
                save(&new).await?;
            }
            *values = new;
            io::Result::Ok(StatusCode::NO_CONTENT)
        });
        changed.await.ok().and_then(Result::ok).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR)
    }
}

/// Saves the values atomically, by writing and syncing a new file and then renaming it over the old one.
async fn save(values: &Values) -> io::Result<()> {
    let mut new = File::create("values.new").await?;
    new.write_all(&serde_json::to_vec(values)?).await?;
    new.sync_all().await?;
    fs::rename("values.new", "values").await?;
    File::open(".").await?.sync_all().await
}
