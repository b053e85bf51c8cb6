//! Translates each client operation in a scenario into an HTTP request to the service.

use reqwest::Client;
use sim_runner::prelude::RequestId;
use sim_runner::workloads::set::{Reply, Request};

/// Sends a request. Returns `None` if the outcome is unknown: the request may have taken effect, or
/// may still do so.
pub(crate) async fn send(http: Client, _: RequestId, request: Request) -> Option<Reply> {
    let url = "http://service/lists/set";
    match request {
        Request::Add(element) => {
            http.post(url).json(&element).send().await.ok()?.error_for_status().ok()?;
            Some(Reply::Added(element))
        }
        Request::Read => http.get(url).send().await.ok()?.json().await.ok().map(Reply::Elements),
    }
}
