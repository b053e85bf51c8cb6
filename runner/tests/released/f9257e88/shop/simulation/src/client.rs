//! Translates each client operation in a scenario into an HTTP request to the service.

use reqwest::{Client, Method, StatusCode};
use sim_protocol_parts::kv::{Command, Output};

/// Sends a command. Returns `None` if the outcome is unknown: the command may have taken effect, or
/// may still do so.
pub(crate) async fn send(http: Client, command: Command) -> Option<Output> {
    let request = |method| http.request(method, format!("http://service/{:?}", command.key()));
    let request = match command {
        Command::Get { .. } => request(Method::GET),
        Command::Put { value, .. } => request(Method::PUT).json(&value),
        Command::Delete { .. } => request(Method::DELETE),
        Command::CompareAndSet { expected, value, .. } => {
            request(Method::PUT).header("if-match", expected).json(&value)
        }
    };
    let reply = request.send().await.ok()?;
    match reply.status() {
        StatusCode::OK => reply.json().await.ok().map(Output::Value),
        StatusCode::NO_CONTENT => Some(Output::Done),
        StatusCode::NOT_FOUND => Some(Output::Absent),
        StatusCode::PRECONDITION_FAILED => Some(Output::Differs),
        _ => None,
    }
}
