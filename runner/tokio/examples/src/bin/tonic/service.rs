//! A file-backed key-value store with a gRPC interface. Replicas receive a stream of the store's log, and serve reads
//! from their own copies. This module contains no simulation-specific code.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use prost::Message;
use tokio::fs::{self, File};
use tokio::io::{self, AsyncWriteExt};
use tokio::net::TcpListener;
use tokio::sync::{Mutex, mpsc, watch};
use tokio::time::sleep;
use tokio_stream::wrappers::ReceiverStream;
use tonic::transport::server::TcpIncoming;
use tonic::transport::{Channel, Endpoint, Server};
use tonic::{Request, Response, Status};

use self::proto::store_client::StoreClient;
use self::proto::store_server::{self, StoreServer};
use self::proto::{Command, Entry, FollowRequest, LengthReply, LengthRequest};

pub mod proto {
    tonic::include_proto!("store");
}

/// Typical bugs that can be switched on.
#[derive(Clone, Copy, PartialEq, Eq, Debug, serde::Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Flaw {
    /// Executes a command again when its client retries it.
    ExecutesAgain,
    /// Renames the new log file over the old file before the new contents are durable.
    RenamesEarly,
    /// Reads from the replica without checking that its log is up to date.
    ReadsAtOnce,
}

/// The executed commands, in order. Subscribers are notified of each new entry.
pub type Log = Arc<watch::Sender<Vec<Entry>>>;

fn value(log: &[Entry], key: &str) -> Option<u64> {
    let writes = log.iter().rev().filter(|entry| entry.took_effect);
    writes.filter_map(|entry| entry.command.as_ref()).find(|it| it.key == key)?.value
}

#[derive(Clone)]
pub struct Store {
    pub log: Log,
    /// A lock that is held while the log file is being replaced.
    file: Arc<Mutex<()>>,
    flaw: Option<Flaw>,
}

impl Store {
    pub async fn open(flaw: Option<Flaw>) -> io::Result<Self> {
        let log = match fs::read("log").await {
            Ok(bytes) => {
                // A killed process may not have synced its last rename, which a power cut could still undo.
                File::open(".").await?.sync_all().await?;
                proto::Log::decode(&*bytes)?.entries
            }
            Err(error) if error.kind() == io::ErrorKind::NotFound => Vec::new(),
            Err(error) => return Err(error),
        };
        Ok(Self { log: Arc::new(watch::Sender::new(log)), file: Arc::default(), flaw })
    }

    pub async fn serve(self, at: SocketAddr) -> Result<(), Box<dyn std::error::Error>> {
        let incoming = TcpIncoming::from(TcpListener::bind(at).await?);
        Ok(Server::builder()
            .add_service(StoreServer::new(self))
            .serve_with_incoming(incoming)
            .await?)
    }

    async fn execute(&self, command: Command) -> io::Result<Entry> {
        let _alone = self.file.lock().await;
        let mut entries = self.log.borrow().clone();
        let is_same = |entry: &&Entry| entry.command.as_ref().is_some_and(|it| it.id == command.id);
        if let Some(entry) = entries.iter().find(is_same)
            && self.flaw != Some(Flaw::ExecutesAgain)
        {
            return Ok(entry.clone());
        }
        let took_effect =
            command.expected.is_none() || command.expected == value(&entries, &command.key);
        let entry = Entry { command: Some(command), took_effect };
        entries.push(entry.clone());
        self.save(&proto::Log { entries }).await?;
        self.log.send_modify(|log| log.push(entry.clone()));
        Ok(entry)
    }

    /// Replaces the log file atomically, so that a crash leaves either the old contents or the new ones.
    async fn save(&self, log: &proto::Log) -> io::Result<()> {
        let mut file = File::create("log.new").await?;
        file.write_all(&log.encode_to_vec()).await?;
        if self.flaw != Some(Flaw::RenamesEarly) {
            file.sync_all().await?;
        }
        fs::rename("log.new", "log").await?;
        File::open(".").await?.sync_all().await
    }
}

#[tonic::async_trait]
impl store_server::Store for Store {
    async fn execute(&self, request: Request<Command>) -> Result<Response<Entry>, Status> {
        let store = self.clone();
        // Run the command in a separate task, because this future is cancelled if the client times out. Stopping
        // halfway could leave the file and the in-memory log inconsistent.
        let task = tokio::spawn(async move { Self::execute(&store, request.into_inner()).await });
        Ok(Response::new(task.await.map_err(io::Error::from).flatten()?))
    }

    async fn length(&self, _: Request<LengthRequest>) -> Result<Response<LengthReply>, Status> {
        Ok(Response::new(LengthReply { length: self.log.borrow().len() as u64 }))
    }

    type FollowStream = ReceiverStream<Result<Entry, Status>>;

    async fn follow(
        &self,
        request: Request<FollowRequest>,
    ) -> Result<Response<Self::FollowStream>, Status> {
        let mut next = request.into_inner().from as usize;
        let mut log = self.log.subscribe();
        let (sender, receiver) = mpsc::channel(16);
        tokio::spawn(async move {
            while let Ok(log) = log.wait_for(|log| log.len() > next).await.map(|log| log.clone()) {
                for entry in log.into_iter().skip(next) {
                    next += 1;
                    if sender.send(Ok(entry)).await.is_err() {
                        return;
                    }
                }
            }
        });
        Ok(Response::new(ReceiverStream::new(receiver)))
    }
}

/// A read replica that keeps a copy of the store's log.
#[derive(Clone)]
pub struct Replica {
    pub log: Log,
    store: StoreClient<Channel>,
    flaw: Option<Flaw>,
}

const PAUSE: Duration = Duration::from_millis(50);

impl Replica {
    pub fn of(store: Endpoint, flaw: Option<Flaw>) -> Self {
        let channel = store
            .connect_timeout(Duration::from_millis(500))
            .timeout(Duration::from_millis(300))
            // Enable keep-alive pings. Without them, a replica waiting on an idle stream would never detect that the
            // store is down.
            .http2_keep_alive_interval(Duration::from_millis(500))
            .keep_alive_timeout(Duration::from_millis(500))
            .connect_lazy();
        Self { log: Log::default(), store: StoreClient::new(channel), flaw }
    }

    /// Streams the store's log forever, reconnecting after errors.
    pub async fn follow(mut self) {
        loop {
            let from = self.log.borrow().len() as u64;
            if let Ok(entries) = self.store.follow(FollowRequest { from }).await {
                let mut entries = entries.into_inner();
                while let Ok(Some(entry)) = entries.message().await {
                    self.log.send_modify(|log| log.push(entry));
                }
            }
            sleep(PAUSE).await;
        }
    }

    /// Retries a command until the store replies. Returns whether the command took effect.
    pub async fn execute(&mut self, command: Command) -> bool {
        loop {
            match self.store.execute(command.clone()).await {
                Ok(entry) => return entry.into_inner().took_effect,
                Err(_) => sleep(PAUSE).await,
            }
        }
    }

    /// Waits until the local log has caught up with the store's current log, and then reads the key locally.
    pub async fn read(&mut self, key: &str) -> Option<u64> {
        let length = loop {
            if self.flaw == Some(Flaw::ReadsAtOnce) {
                break 0;
            }
            match self.store.length(LengthRequest {}).await {
                Ok(reply) => break reply.into_inner().length as usize,
                Err(_) => sleep(PAUSE).await,
            }
        };
        let mut log = self.log.subscribe();
        let log = log
            .wait_for(|log| log.len() >= length)
            .await
            .expect("this replica keeps the channel's sender alive");
        value(&log, key)
    }
}
