//! An axum greeting service with a hyper client.

use std::time::Duration;

use axum::Router;
use axum::body::{Body, to_bytes};
use axum::extract::Path;
use axum::routing::get;
use hyper_util::client::legacy::Client;
use hyper_util::rt::TokioExecutor;
use sim_tokio::hosts::Builder;
use tokio::net::TcpListener;

use crate::fingerprints::print_fingerprints;

#[test]
fn the_service_greets_a_client_behind_a_partition() {
    let mut runs = Vec::new();
    for seed in 0..20 {
        let mut sim = Builder::new().rng_seed(seed).build();
        sim.host("server", || async {
            let greet = |Path(name): Path<String>| async move { format!("Hello {name}!") };
            let router = Router::new().route("/greet/{name}", get(greet));
            Ok(axum::serve(TcpListener::bind("0.0.0.0:9999").await?, router).await?)
        });
        sim.client("client", async {
            let client = Client::builder(TokioExecutor::new()).build_http::<Body>();
            let answer = client.get("http://10.0.0.1:9999/greet/Ada".parse()?).await?;
            assert_eq!(to_bytes(Body::new(answer.into_body()), 100).await?, "Hello Ada!");
            Ok(())
        });
        sim.partition("client", "server", Duration::ZERO..Duration::from_secs(1));
        sim.run().unwrap_or_else(|error| panic!("seed {seed}: {error}"));
        runs.push(sim.fingerprint());
    }
    print_fingerprints("ported/axum", runs);
}
