//! Tests errors, crashes and races in simulations built with `sim_tokio::hosts`.

use std::sync::Arc;
use std::sync::atomic::{AtomicU8, Ordering};
use std::time::Duration;

use futures_util::FutureExt as _;
use sim_tokio as tokio;
use sim_tokio::hosts::{Builder, Result};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::time::{Instant, sleep, timeout};

fn run(client: impl Future<Output = Result> + 'static) -> String {
    let mut sim = Builder::new().simulation_duration(Duration::from_secs(5)).build();
    sim.host("server", || async {
        let listener = TcpListener::bind("0.0.0.0:80").await?;
        loop {
            listener.accept().await?;
        }
    });
    sim.client("client", client);
    sim.run().expect_err("the client fails").to_string()
}

#[test]
fn a_client_that_does_not_finish_is_named() {
    let error = run(async {
        sleep(Duration::from_secs(6)).await;
        Ok(())
    });
    assert_eq!(error, "these clients did not finish within 5s: [\"client\"]");
}

#[test]
fn an_error_of_a_host_ends_the_run() {
    let error = run(async {
        TcpStream::connect("server:80").await?;
        TcpStream::connect("server:81").await?;
        Ok(())
    });
    assert_eq!(error, "connection refused");
}

#[test]
fn a_crash_loses_the_files_that_were_not_synced() {
    let mut sim = Builder::new().build();
    sim.host("server", || async {
        if tokio::fs::try_exists("synced").await? {
            assert!(!tokio::fs::try_exists("lost").await?);
            TcpListener::bind("0.0.0.0:80").await?.accept().await?;
        }
        tokio::fs::write("synced", "").await?;
        tokio::fs::File::open(".").await?.sync_all().await?;
        tokio::fs::write("lost", "").await?;
        std::future::pending().await
    });
    sim.client("client", async {
        while TcpStream::connect("server:80").await.is_err() {
            sleep(Duration::from_millis(100)).await;
        }
        Ok(())
    });
    sim.crash("server", Duration::from_secs(1)..Duration::from_secs(2));
    sim.run().expect("the server listens after its crash");
}

/// Increments a counter, but does not store the new value until a file sync has completed. Two concurrent requests can
/// therefore read the same old value.
async fn add(mut stream: TcpStream, count: Arc<AtomicU8>) -> Result {
    let new = count.load(Ordering::Relaxed) + 1;
    let mut file = tokio::fs::File::create("count").await?;
    file.write_all(&[new]).await?;
    file.sync_all().await?;
    count.store(new, Ordering::Relaxed);
    Ok(stream.write_all(&[new]).await?)
}

/// Runs two increments with each of 50 seeds, and returns the number of runs in which an increment is lost.
fn lost_additions(settings: &mut Builder) -> usize {
    let mut loses = |seed| {
        let mut sim = settings.rng_seed(seed).build();
        sim.host("server", || async {
            let (listener, count) = (TcpListener::bind("0.0.0.0:80").await?, Arc::default());
            loop {
                let (stream, _) = listener.accept().await?;
                let count = Arc::clone(&count);
                tokio::spawn(async { add(stream, count).await.expect("the disk does not fail") });
            }
        });
        let sum = Arc::new(AtomicU8::new(0));
        for client in ["one", "other"] {
            let sum = Arc::clone(&sum);
            sim.client(client, async move {
                let new = TcpStream::connect("server:80").await?.read_u8().await?;
                sum.fetch_add(new, Ordering::Relaxed);
                Ok(())
            });
        }
        sim.run().expect("both are answered");
        sum.load(Ordering::Relaxed) == 2
    };
    (0..50).filter(|seed| loses(*seed)).count()
}

#[test]
fn a_race_during_a_sync_is_found_by_default() {
    let lost = lost_additions(Builder::new().max_message_latency(Duration::from_millis(10)));
    assert!(lost >= 5, "{lost} of 50 seeds lose an addition");
    let mut without = Builder::new();
    without.max_message_latency(Duration::from_millis(10)).fsync(Duration::ZERO..Duration::ZERO);
    assert_eq!(lost_additions(&mut without), 0, "a sync that takes no time hides it");
}

#[test]
fn delays_are_bounded_and_never_make_a_free_lock_look_busy() {
    let delayed = Arc::new(AtomicU8::new(0));
    for seed in 0..20 {
        let (mut sim, delayed) = (Builder::new().rng_seed(seed).build(), Arc::clone(&delayed));
        let task = async move {
            let (start, mutex) = (Instant::now(), tokio::sync::Mutex::new(()));
            for _ in 0..200 {
                assert!(mutex.lock().now_or_never().is_some());
                assert!(timeout(Duration::ZERO, mutex.lock()).await.is_ok());
                tokio::select! {
                    biased;
                    _ = mutex.lock() => {}
                    () = async {} => panic!("the first branch is ready"),
                }
            }
            assert!(start.elapsed() < Duration::from_millis(34), "30 ms and a tenth of the time");
            delayed.fetch_add(u8::from(!start.elapsed().is_zero()), Ordering::Relaxed);
        };
        sim.client("client", async {
            tokio::task::set_delays(true);
            Ok(tokio::spawn(task).await?)
        });
        sim.run().expect("the task finishes");
    }
    assert!((1..20).contains(&delayed.load(Ordering::Relaxed)), "some seeds have delays");
}
