//! Translates each client operation in a scenario into an HTTP request to the service.

use reqwest::Client;
use sim_runner::prelude::RequestId;
use sim_runner::workloads::appends::{Reply, Request};

/// Sends a request. Returns `None` if the outcome is unknown: the request may have taken effect, or
/// may still do so.
pub(crate) async fn send(http: Client, _: RequestId, request: Request) -> Option<Reply> {
    let url = format!("http://service/lists/{:?}", request.key);
    let request = match request.element {
        Some(element) => http.post(url).json(&element),
        None => http.get(url),
    };
    let list: Vec<u64> = request.send().await.ok()?.json().await.ok()?;
    Some(list.into_iter().collect())
}
