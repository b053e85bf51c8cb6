//! Ping-pong over TCP, while the server crashes and packets are lost.

use std::time::Duration;

use sim_tokio::hosts::{Builder, Result};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::time::sleep;

use crate::fingerprints::print_fingerprints;

const ROUNDS: u8 = 20;

async fn answer_pings() -> Result {
    let listener = TcpListener::bind("0.0.0.0:1738").await?;
    loop {
        let (mut stream, _) = listener.accept().await?;
        tokio::spawn(async move {
            while let Ok(number) = stream.read_u8().await {
                stream.write_u8(number + 1).await?;
            }
            std::io::Result::Ok(())
        });
    }
}

/// Exchanges pings and pongs, counting from `from` up to `ROUNDS`. Returns the last number reached, even on an error.
async fn ping(stream: &mut TcpStream, from: u8) -> std::result::Result<u8, (u8, std::io::Error)> {
    let mut number = from;
    while number < ROUNDS {
        stream.write_u8(number).await.map_err(|error| (number, error))?;
        number = stream.read_u8().await.map_err(|error| (number, error))?;
    }
    Ok(number)
}

#[test]
fn every_ping_gets_its_pong() {
    let mut runs = Vec::new();
    for seed in 0..50 {
        let mut sim = Builder::new().rng_seed(seed).fail_rate(0.05).build();
        sim.host("server", answer_pings);
        sim.client("client", async {
            let mut stream = TcpStream::connect("server:1738").await?;
            assert_eq!(ping(&mut stream, 0).await.map_err(|(_, error)| error)?, ROUNDS);
            Ok(())
        });
        sim.run().unwrap_or_else(|error| panic!("seed {seed}: {error}"));
        runs.push(sim.fingerprint());
    }
    print_fingerprints("ported/ping_pong", runs);
}

#[test]
fn a_crash_resets_the_stream_and_a_new_one_goes_on() {
    let mut runs = Vec::new();
    for seed in 0..50 {
        let mut sim = Builder::new().rng_seed(seed).build();
        sim.host("server", answer_pings);
        sim.client("client", async {
            let mut stream = TcpStream::connect("server:1738").await?;
            let Err((number, _)) = ping(&mut stream, 0).await else {
                panic!("the server crashed, and the stream did not end");
            };
            let mut stream = loop {
                match TcpStream::connect("server:1738").await {
                    Ok(stream) => break stream,
                    Err(_) => sleep(Duration::from_millis(50)).await,
                }
            };
            assert_eq!(ping(&mut stream, number).await.map_err(|(_, error)| error)?, ROUNDS);
            Ok(())
        });
        sim.crash("server", Duration::from_millis(500)..Duration::from_secs(1));
        sim.run().unwrap_or_else(|error| panic!("seed {seed}: {error}"));
        runs.push(sim.fingerprint());
    }
    print_fingerprints("ported/ping_pong/crash", runs);
}
