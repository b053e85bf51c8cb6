//! Translates each client operation in a scenario into an HTTP request to the service.

use reqwest::Client;
use sim_runner::prelude::RequestId;
use sim_runner::workloads::counter::{Reply, Request};

/// Sends a request. Returns `None` if the outcome is unknown: the request may have taken effect, or
/// may still do so.
pub(crate) async fn send(http: Client, _: RequestId, request: Request) -> Option<Reply> {
    let url = "http://service/lists/counter";
    match request {
        Request::Add(amount) => {
            http.post(url).json(&amount).send().await.ok()?.error_for_status().ok()?;
            Some(Reply::Added(amount))
        }
        Request::Read => {
            let amounts: Vec<u64> = http.get(url).send().await.ok()?.json().await.ok()?;
            Some(Reply::Value(amounts.iter().sum()))
        }
    }
}
