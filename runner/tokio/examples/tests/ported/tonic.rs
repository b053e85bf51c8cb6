//! A gRPC greeting service with a unary method and a streaming method.

use std::time::Duration;

use sim_tokio::hosts::Builder;
use tokio::net::TcpListener;
use tokio::sync::mpsc;
use tokio::time::sleep;
use tokio_stream::wrappers::ReceiverStream;
use tonic::transport::Server;
use tonic::transport::server::TcpIncoming;
use tonic::{Code, Request, Response, Status};

use self::proto::greeter_client::GreeterClient;
use self::proto::greeter_server::{Greeter, GreeterServer};
use self::proto::{Greeting, Name};
use crate::fingerprints::print_fingerprints;

mod proto {
    tonic::include_proto!("greeter");
}

struct GreeterService;

#[tonic::async_trait]
impl Greeter for GreeterService {
    async fn greet(&self, request: Request<Name>) -> Result<Response<Greeting>, Status> {
        let Name { name } = request.into_inner();
        if name.is_empty() {
            return Err(Status::invalid_argument("there is no name"));
        }
        Ok(Response::new(Greeting { text: format!("Hello {name}!") }))
    }

    type GreetThriceStream = ReceiverStream<Result<Greeting, Status>>;

    async fn greet_thrice(
        &self,
        request: Request<Name>,
    ) -> Result<Response<Self::GreetThriceStream>, Status> {
        let (sender, receiver) = mpsc::channel(1);
        tokio::spawn(async move {
            for number in 1..=3 {
                let text = format!("{number}: Hello {}!", request.get_ref().name);
                if sender.send(Ok(Greeting { text })).await.is_err() {
                    return;
                }
                sleep(Duration::from_secs(1)).await;
            }
        });
        Ok(Response::new(ReceiverStream::new(receiver)))
    }
}

#[test]
fn the_service_greets_once_and_thrice() {
    let mut runs = Vec::new();
    for seed in 0..20 {
        let mut sim = Builder::new().rng_seed(seed).fail_rate(0.02).build();
        sim.host("server", || async {
            let incoming = TcpIncoming::from(TcpListener::bind("0.0.0.0:50051").await?);
            let server = Server::builder().add_service(GreeterServer::new(GreeterService));
            Ok(server.serve_with_incoming(incoming).await?)
        });
        sim.client("client", async {
            // Retry until the connection succeeds, because the server may not be listening yet.
            let mut client = loop {
                match GreeterClient::connect("http://10.0.0.1:50051").await {
                    Ok(client) => break client,
                    Err(_) => sleep(Duration::from_millis(10)).await,
                }
            };
            let name = |name: &str| Name { name: name.to_owned() };
            assert_eq!(client.greet(name("Ada")).await?.into_inner().text, "Hello Ada!");
            let refused = client.greet(name("")).await.expect_err("there is no name");
            assert_eq!(refused.code(), Code::InvalidArgument);
            let mut greetings = client.greet_thrice(name("Ada")).await?.into_inner();
            for number in 1..=3 {
                let greeting = greetings.message().await?.expect("the stream has three greetings");
                assert_eq!(greeting.text, format!("{number}: Hello Ada!"));
            }
            assert_eq!(greetings.message().await?, None);
            Ok(())
        });
        sim.run().unwrap_or_else(|error| panic!("seed {seed}: {error}"));
        runs.push(sim.fingerprint());
    }
    print_fingerprints("ported/tonic", runs);
}
