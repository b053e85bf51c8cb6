//! Translates each client operation in a scenario into an HTTP request to the service.

use reqwest::{Client, Method, StatusCode};
use sim_runner::prelude::RequestId;
use sim_runner::workloads::kv::{Reply, Request};

/// Sends a command. Returns `None` if the outcome is unknown: the command may have taken effect, or
/// may still do so.
pub(crate) async fn send(http: Client, _: RequestId, command: Request) -> Option<Reply> {
    let request = |method| http.request(method, format!("http://service/{:?}", command.key()));
    let request = match command {
        Request::Get { .. } => request(Method::GET),
        Request::Put { value, .. } => request(Method::PUT).json(&value),
        Request::Delete { .. } => request(Method::DELETE),
        Request::CompareAndSet { expected, value, .. } => {
            request(Method::PUT).header("if-match", expected).json(&value)
        }
    };
    let reply = request.send().await.ok()?;
    match reply.status() {
        StatusCode::OK => reply.json().await.ok().map(Reply::Value),
        StatusCode::NO_CONTENT => Some(Reply::Done),
        StatusCode::NOT_FOUND => Some(Reply::Absent),
        StatusCode::PRECONDITION_FAILED => Some(Reply::Differs),
        _ => None,
    }
}
