//! Compares the writes of three nodes of `kv` with those of three members of etcd, on loopback and on Linux.
//!
//! `etcd` must be on the `PATH`, and the data is in the temporary folder. Each of 64 clients sends one write at a time to
//! the leader. For `kv`, each has its own connection. For etcd, they share one, as they do in its client library.

use std::error::Error;
use std::net::{SocketAddr, TcpListener};
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use bytes::Bytes;
use futures_util::future::try_join_all;
use http_body_util::{BodyExt, Full};
use hyper::client::conn::{http1, http2};
use hyper::{Request, StatusCode};
use hyper_util::rt::{TokioExecutor, TokioIo};
use tokio::net::TcpStream;

type Result<T> = std::result::Result<T, Box<dyn Error>>;

const CLIENTS: usize = 64;
const KEYS: usize = 10_000;
const VALUE: [u8; 100] = [b'x'; 100];
const WARM_UP: Duration = Duration::from_secs(1);
const MEASURED: Duration = Duration::from_secs(5);

#[derive(Clone, Copy, Debug)]
enum System {
    Kv,
    Etcd,
}

struct Server {
    process: Child,
    address: SocketAddr,
}

impl Drop for Server {
    fn drop(&mut self) {
        _ = self.process.kill();
        _ = self.process.wait();
    }
}

enum Client {
    Http(http1::SendRequest<Full<Bytes>>),
    Grpc(http2::SendRequest<Full<Bytes>>),
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<()> {
    println!("system  writes/s       p50       p99  writes/sync  servers' CPU/write");
    for system in [System::Kv, System::Etcd, System::Etcd, System::Kv] {
        let folder = tempfile::tempdir()?;
        measure(system, &system.start(folder.path())?).await?;
    }
    Ok(())
}

async fn measure(system: System, servers: &[Server]) -> Result<()> {
    let leader = system.find_leader(servers).await?;
    let mut clients = system.connect(leader).await?;
    load(&mut clients, leader, WARM_UP).await?;
    let before = (system.status(leader).await?.1, cpu_time(servers)?, Instant::now());
    let mut latencies = load(&mut clients, leader, MEASURED).await?;
    let (elapsed, cpu) = (before.2.elapsed(), cpu_time(servers)? - before.1);
    let syncs = system.status(leader).await?.1 - before.0;
    latencies.sort_unstable();
    let writes = latencies.len() as f64;
    let percentile = |percent: usize| latencies[latencies.len() * percent / 100];
    println!(
        "{:6}  {:8.0}  {:>8.1?}  {:>8.1?}  {:11.1}  {:>18.1?}",
        format!("{system:?}").to_lowercase(),
        writes / elapsed.as_secs_f64(),
        percentile(50),
        percentile(99),
        writes / syncs,
        cpu.div_f64(writes),
    );
    Ok(())
}

/// Returns the latency of each write. One that fails ends the benchmark.
async fn load(clients: &mut [Client], to: SocketAddr, length: Duration) -> Result<Vec<Duration>> {
    let end = Instant::now() + length;
    let run = async |(first, client): (usize, &mut Client)| {
        let mut latencies = Vec::new();
        while Instant::now() < end {
            let (key, sent) = ((first + latencies.len() * CLIENTS) % KEYS, Instant::now());
            client.put(to, &format!("{key:08}")).await?;
            latencies.push(sent.elapsed());
        }
        Result::Ok(latencies)
    };
    Ok(try_join_all(clients.iter_mut().enumerate().map(run)).await?.concat())
}

impl System {
    fn start(self, folder: &Path) -> Result<Vec<Server>> {
        let sockets = (0..6).map(|_| TcpListener::bind("127.0.0.1:0"));
        let sockets = sockets.collect::<std::io::Result<Vec<_>>>()?;
        let addresses = sockets.into_iter().map(|socket| socket.local_addr());
        let addresses = addresses.collect::<std::io::Result<Vec<_>>>()?;
        let (peers, clients) = addresses.split_at(3);
        let list = |item: fn((usize, &SocketAddr)) -> String| {
            Vec::from_iter(peers.iter().enumerate().map(item)).join(",")
        };
        let spawn = |program: &str, arguments: String| {
            let mut command = Command::new(program);
            command.args(arguments.split_whitespace()).current_dir(folder).stderr(Stdio::null());
            command.spawn().map_err(|error| format!("cannot start {program}: {error}"))
        };
        let start = |node: usize| {
            let (peer, address) = (peers[node], clients[node]);
            let process = match self {
                Self::Kv => {
                    let (kv, nodes) = (env!("CARGO_BIN_EXE_kv"), list(|(_, it)| it.to_string()));
                    let common =
                        format!("--cluster bench --id {node} --nodes {nodes} --data {node}");
                    spawn(kv, format!("create {common}"))?.wait()?;
                    spawn(kv, format!("open {common} --http {address}"))?
                }
                Self::Etcd => {
                    let cluster = list(|(node, it)| format!("n{node}=http://{it}"));
                    let arguments = format!(
                        "--name n{node} --initial-cluster {cluster} \
                         --listen-peer-urls http://{peer} --initial-advertise-peer-urls http://{peer} \
                         --listen-client-urls http://{address} --advertise-client-urls http://{address}"
                    );
                    spawn("etcd", arguments)?
                }
            };
            Ok(Server { process, address })
        };
        (0..3).map(start).collect()
    }

    /// Returns whether a server is the leader, and how often it has synced its log.
    async fn status(self, address: SocketAddr) -> Result<(bool, f64)> {
        let (path, leads, syncs) = match self {
            Self::Kv => ("/status", "role leader", "syncs "),
            Self::Etcd => (
                "/metrics",
                "etcd_server_is_leader 1",
                "etcd_disk_wal_fsync_duration_seconds_count ",
            ),
        };
        let request =
            Request::get(path).header("host", address.to_string()).body(Full::default())?;
        let response = connect_http(address).await?.send_request(request).await?;
        let body = response.collect().await?.to_bytes();
        let mut lines = str::from_utf8(&body)?.lines();
        let syncs = lines.clone().find_map(|line| line.strip_prefix(syncs));
        Ok((lines.any(|line| line == leads), syncs.ok_or("the syncs are not reported")?.parse()?))
    }

    async fn find_leader(self, servers: &[Server]) -> Result<SocketAddr> {
        for server in servers.iter().cycle().take(600) {
            if let Ok((true, _)) = self.status(server.address).await {
                return Ok(server.address);
            }
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
        Err(format!("{self:?} elected no leader").into())
    }

    async fn connect(self, address: SocketAddr) -> Result<Vec<Client>> {
        match self {
            Self::Kv => {
                let connections = try_join_all((0..CLIENTS).map(|_| connect_http(address))).await?;
                Ok(connections.into_iter().map(Client::Http).collect())
            }
            Self::Etcd => {
                let stream = connect_tcp(address).await?;
                let (sender, connection) = http2::handshake(TokioExecutor::new(), stream).await?;
                tokio::spawn(connection);
                Ok((0..CLIENTS).map(|_| Client::Grpc(sender.clone())).collect())
            }
        }
    }
}

impl Client {
    async fn put(&mut self, address: SocketAddr, key: &str) -> Result<()> {
        let has_succeeded = match self {
            Self::Http(sender) => {
                let request =
                    Request::put(format!("/keys/{key}")).header("host", address.to_string());
                sender.ready().await?;
                let response = sender.send_request(request.body(VALUE[..].into())?).await?;
                response.status() == StatusCode::NO_CONTENT
            }
            Self::Grpc(sender) => {
                // A `PutRequest` has the key in field 1 and the value in field 2. Writing these few bytes by hand spares
                // the workspace a compiler for protobuf.
                const { assert!(VALUE.len() < 128, "a length must fit in one byte") };
                let lengths = [[0x0A, key.len() as u8], [0x12, VALUE.len() as u8]];
                let put = [&lengths[0], key.as_bytes(), &lengths[1], &VALUE].concat();
                let body = [&[0][..], &(put.len() as u32).to_be_bytes(), &put].concat();
                let request = Request::post(format!("http://{address}/etcdserverpb.KV/Put"))
                    .header("content-type", "application/grpc")
                    .header("te", "trailers");
                sender.ready().await?;
                let response = sender.send_request(request.body(body.into())?).await?;
                let response = response.collect().await?;
                let status = response.trailers().and_then(|trailers| trailers.get("grpc-status"));
                status.is_some_and(|status| status == "0")
            }
        };
        if has_succeeded { Ok(()) } else { Err(format!("the write of {key} failed").into()) }
    }
}

async fn connect_tcp(address: SocketAddr) -> Result<TokioIo<TcpStream>> {
    let stream = TcpStream::connect(address).await?;
    stream.set_nodelay(true)?;
    Ok(TokioIo::new(stream))
}

async fn connect_http(address: SocketAddr) -> Result<http1::SendRequest<Full<Bytes>>> {
    let (sender, connection) = http1::handshake(connect_tcp(address).await?).await?;
    tokio::spawn(connection);
    Ok(sender)
}

/// Returns the user and system time of all servers, which Linux counts in ticks of 10 ms.
fn cpu_time(servers: &[Server]) -> Result<Duration> {
    let mut ticks = 0;
    for server in servers {
        let stat = std::fs::read_to_string(format!("/proc/{}/stat", server.process.id()))?;
        for field in stat.split(' ').skip(13).take(2) {
            ticks += field.parse::<u64>()?;
        }
    }
    Ok(Duration::from_millis(10 * ticks))
}
