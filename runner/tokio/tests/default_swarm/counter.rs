//! A durable counter over TCP, and a client that retries.

use std::collections::BTreeSet;
use std::io;
use std::sync::Arc;
use std::time::Duration;

use sim_tokio as tokio;
use tokio::fs::{File, OpenOptions};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::Mutex;

struct State {
    total: u64,
    seen: BTreeSet<u64>,
    journal: File,
}

pub(crate) async fn serve(repeats_retries: bool) -> io::Result<()> {
    let bytes = tokio::fs::read("journal").await.unwrap_or_default();
    let journal = OpenOptions::new().create(true).append(true).open("journal").await?;
    let mut state = State { total: 0, seen: BTreeSet::new(), journal };
    let mut valid = 0;
    for record in bytes.chunks_exact(24) {
        let [id, amount, check] = [0, 8, 16].map(|at| {
            u64::from_be_bytes(record[at..at + 8].try_into().expect("a field has eight bytes"))
        });
        if check != checksum(id, amount) {
            break;
        }
        valid += 24;
        state.total += amount;
        state.seen.insert(id);
    }
    state.journal.set_len(valid).await?;
    state.journal.sync_all().await?;
    File::open(".").await?.sync_all().await?;
    let state = Arc::new(Mutex::new(state));
    let listener = TcpListener::bind("0.0.0.0:80").await?;
    let (failed, mut failure) = tokio::sync::mpsc::channel(1);
    tokio::spawn(async move {
        while let Ok((mut stream, _)) = listener.accept().await {
            let (state, failed) = (state.clone(), failed.clone());
            tokio::spawn(async move {
                let (id, amount) = (stream.read_u64().await?, stream.read_u64().await?);
                let mut state = state.lock().await;
                if amount > 0 && (state.seen.insert(id) || repeats_retries) {
                    if let Err(error) = append(&mut state.journal, id, amount).await {
                        // Keep the lock, so that nothing is answered before the process ends.
                        let _ = failed.send(error).await;
                        return std::future::pending().await;
                    }
                    state.total += amount;
                }
                let total = state.total;
                drop(state);
                stream.write_u64(total).await
            });
        }
    });
    Err(failure.recv().await.unwrap_or_else(|| io::Error::other("accept failed")))
}

const fn checksum(id: u64, amount: u64) -> u64 {
    (id ^ 0x5bd1_e995)
        .wrapping_mul(0x9e37_79b9_7f4a_7c15)
        .rotate_left(29)
        .wrapping_add(amount)
        .wrapping_mul(0xbf58_476d_1ce4_e5b9)
}

async fn append(journal: &mut File, id: u64, amount: u64) -> io::Result<()> {
    journal
        .write_all([id, amount, checksum(id, amount)].map(u64::to_be_bytes).as_flattened())
        .await?;
    journal.flush().await?;
    journal.sync_data().await
}

/// Adds `amount`, or only reads if it is 0. Returns the total.
pub(crate) async fn call(address: &str, id: u64, amount: u64) -> Option<u64> {
    for _ in 0..4 {
        let attempt = async {
            let mut stream = TcpStream::connect(address).await?;
            stream.write_all([id, amount].map(u64::to_be_bytes).as_flattened()).await?;
            stream.read_u64().await
        };
        match tokio::time::timeout(Duration::from_millis(600), attempt).await {
            Ok(Ok(total)) => return Some(total),
            _ => tokio::time::sleep(Duration::from_millis(100)).await,
        }
    }
    None
}
