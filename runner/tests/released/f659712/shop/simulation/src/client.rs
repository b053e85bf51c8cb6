//! The requests of the scenario's clients, as the service gets them.

use reqwest::{Client, Method, StatusCode};
use sim_protocol_parts::kv::{Command, Output};

/// Sends a command. `None` if its fate is unknown: it may have had an effect, or may still have one.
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
