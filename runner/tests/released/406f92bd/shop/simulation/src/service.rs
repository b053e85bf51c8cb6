//! A sample service that lets you try the simulation before plugging in your own. It is an HTTP store that
//! keeps values and lists in a file, and contains no simulation-specific code. Delete this file once `main.rs` starts your
//! own service.

use std::collections::HashMap;
use std::io;
use std::sync::Arc;

use axum::extract::{Path, State};
use axum::http::{HeaderMap, StatusCode};
use axum::routing::get;
use axum::{Json, Router};
use serde::Deserialize;
use serde_json::{Value, json};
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

type Values = HashMap<String, Value>;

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
    let app = Router::new()
        .route("/{key}", get(read).put(write).delete(delete))
        .route("/lists/{key}", get(read_list).post(append))
        .with_state(store);
    axum::serve(TcpListener::bind("0.0.0.0:80").await?, app).await
}

async fn read(
    State(store): State<Store>,
    Path(key): Path<String>,
) -> Result<Json<Value>, StatusCode> {
    store.values.lock().await.get(&key).cloned().map(Json).ok_or(StatusCode::NOT_FOUND)
}

async fn write(
    State(store): State<Store>,
    Path(key): Path<String>,
    headers: HeaderMap,
    Json(value): Json<Value>,
) -> Result<StatusCode, StatusCode> {
    let expected: Option<Value> =
        headers.get("if-match").and_then(|value| value.to_str().ok()?.parse().ok());
    let write = move |values: &mut Values| {
        if expected.is_some() && values.get(&key) != expected.as_ref() {
            return Err(StatusCode::PRECONDITION_FAILED);
        }
        values.insert(key, value);
        Ok(StatusCode::NO_CONTENT)
    };
    store.change(write).await
}

async fn delete(
    State(store): State<Store>,
    Path(key): Path<String>,
) -> Result<StatusCode, StatusCode> {
    let delete = move |values: &mut Values| {
        values.remove(&key);
        Ok(StatusCode::NO_CONTENT)
    };
    store.change(delete).await
}

async fn read_list(State(store): State<Store>, Path(key): Path<String>) -> Json<Value> {
    Json(store.values.lock().await.get(&key).cloned().unwrap_or(json!([])))
}

/// Appends an element to a list, and returns the new list.
async fn append(
    State(store): State<Store>,
    Path(key): Path<String>,
    Json(element): Json<Value>,
) -> Result<Json<Value>, StatusCode> {
    let append = move |values: &mut Values| {
        let list = values.entry(key).or_insert(json!([]));
        list.as_array_mut().ok_or(StatusCode::CONFLICT)?.push(element);
        Ok(Json(list.clone()))
    };
    store.change(append).await
}

impl Store {
    /// Edits and saves the values. This runs in a separate task so that it completes even if the client disconnects, which
    /// cancels the request handler.
    async fn change<T: Send + 'static>(
        self,
        edit: impl FnOnce(&mut Values) -> Result<T, StatusCode> + Send + 'static,
    ) -> Result<T, StatusCode> {
        const FAILED: StatusCode = StatusCode::INTERNAL_SERVER_ERROR;
        let changed = tokio::spawn(async move {
            let mut values = self.values.lock().await;
            let mut new = values.clone();
            let reply = edit(&mut new)?;
            if self.flaw == Some(Flaw::Races) {
                drop(values);
                save(&new).await.or(Err(FAILED))?;
                values = self.values.lock().await;
            } else {
                save(&new).await.or(Err(FAILED))?;
            }
            *values = new;
            Ok(reply)
        });
        changed.await.unwrap_or(Err(FAILED))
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
