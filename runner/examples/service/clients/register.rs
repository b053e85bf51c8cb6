//! Translates each client operation in a scenario into an HTTP request to the service.

use reqwest::{Client, StatusCode};
use sim_runner::prelude::RequestId;
use sim_runner::workloads::register::{Reply, Request};

/// Sends a request. Returns `None` if the outcome is unknown: the request may have taken effect, or
/// may still do so.
pub(crate) async fn send(http: Client, _: RequestId, request: Request) -> Option<Reply> {
    let url = "http://service/register";
    let request = match request {
        Request::Write(value) => http.put(url).json(&value),
        Request::Read => http.get(url),
    };
    let reply = request.send().await.ok()?;
    match reply.status() {
        StatusCode::OK => reply.json().await.ok().map(Reply::Value),
        StatusCode::NO_CONTENT => Some(Reply::Done),
        StatusCode::NOT_FOUND => Some(Reply::Value(None)),
        _ => None,
    }
}
