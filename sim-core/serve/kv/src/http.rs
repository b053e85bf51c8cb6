//! The interface for clients: `GET`, `PUT` and `DELETE` of `/keys/KEY`, and `GET /status`.

use std::convert::Infallible;
use std::sync::Arc;
use std::time::{Duration, Instant};

use bytes::Bytes;
use http_body_util::{BodyExt, Full, Limited};
use hyper::body::Incoming;
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper::{Method, Response, StatusCode};
use hyper_util::rt::TokioIo;
use sim_core::Protocol;
use sim_raft::{Raft, Request};
use sim_serve::{Error, Node, Outcome};
use tokio::net::TcpListener;

use crate::store::{CAPACITY, Command, LONGEST, Output, Store};

const TIMEOUT: Duration = Duration::from_secs(1);

pub(crate) async fn serve(listener: TcpListener, node: Arc<Node<Raft<Store>>>) -> Infallible {
    loop {
        let stream = match listener.accept().await {
            Ok((stream, _)) => stream,
            Err(error) => {
                tracing::warn!(%error, "cannot accept a client");
                tokio::time::sleep(TIMEOUT).await;
                continue;
            }
        };
        _ = stream.set_nodelay(true);
        let node = Arc::clone(&node);
        tokio::spawn(async move {
            let service = service_fn(|request| respond(&node, request));
            _ = http1::Builder::new().serve_connection(TokioIo::new(stream), service).await;
        });
    }
}

async fn respond(
    node: &Node<Raft<Store>>,
    request: hyper::Request<Incoming>,
) -> Result<Response<Full<Bytes>>, Error> {
    let (head, body) = request.into_parts();
    let path = head.uri.path();
    if path == "/status" {
        let role = node.inspect(Protocol::role).await?;
        return Ok(text(StatusCode::OK, format!("role {role}\nsyncs {}\n", node.syncs())));
    }
    let Some(key) = path.strip_prefix("/keys/").filter(|key| key.len() <= LONGEST) else {
        let help = format!("use /status, or /keys/KEY with a key of at most {LONGEST} bytes\n");
        return Ok(text(StatusCode::BAD_REQUEST, help));
    };
    let body = Limited::new(body, LONGEST).collect().await.map(|body| body.to_bytes());
    let Some(value) = body.as_ref().ok().and_then(|body| str::from_utf8(body).ok()) else {
        let help = format!("a value must be UTF-8, and have at most {LONGEST} bytes\n");
        return Ok(text(StatusCode::BAD_REQUEST, help));
    };
    // The command is not `Send`, so it has to be dropped before the future is awaited.
    let outcome = {
        let command = match head.method {
            Method::GET => Command::Get { key: key.into() },
            Method::PUT => Command::Put { key: key.into(), value: value.into() },
            Method::DELETE => Command::Delete { key: key.into() },
            _ => return Ok(text(StatusCode::METHOD_NOT_ALLOWED, "use GET, PUT or DELETE\n")),
        };
        node.request(&Request::Command(command), Instant::now() + TIMEOUT)
    };
    Ok(match outcome.await? {
        Outcome::Ok(reply) => match reply.output() {
            Some(Output::Value(Some(value))) => text(StatusCode::OK, value.to_string()),
            Some(Output::Value(None)) => text(StatusCode::NOT_FOUND, "the key has no value\n"),
            Some(Output::Done) | None => text(StatusCode::NO_CONTENT, ""),
            Some(Output::Full) => {
                let help = format!("the store holds at most {CAPACITY} bytes\n");
                text(StatusCode::INSUFFICIENT_STORAGE, help)
            }
        },
        Outcome::Refused => text(StatusCode::SERVICE_UNAVAILABLE, "the request had no effect\n"),
        Outcome::Unknown => text(StatusCode::GATEWAY_TIMEOUT, "the outcome is unknown\n"),
    })
}

fn text(status: StatusCode, body: impl Into<Bytes>) -> Response<Full<Bytes>> {
    let mut response = Response::new(Full::new(body.into()));
    *response.status_mut() = status;
    response
}
