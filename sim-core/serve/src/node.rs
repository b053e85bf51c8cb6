//! The handle of a node, and the start and end of its thread.

use std::any::{Any, type_name};
use std::fmt;
use std::net::TcpListener;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{self, Arc};
use std::thread::{self, JoinHandle};
use std::time::Instant;

use sim_core::internal::driver::Driver;
use sim_core::internal::rng::RngKey;
use sim_core::protocol::{Cluster, RecoveredEntry, RecoveredRecords};
use tokio::sync::{Semaphore, mpsc, oneshot, watch};

use crate::clock::Clock;
use crate::encoding::{append_record, decode, decode_records, encode_within};
use crate::host::{Call, EncodedRequest, Host};
use crate::log::{Batch, Log};
use crate::process::Process;
use crate::{Error, Outcome, Servable, Settings};

/// How many calls may be unfinished at once.
const MOST_CALLS: usize = 4096;

/// A running node of the protocol `P`, which has a thread of its own.
///
/// The handle is `Send` and `Sync`, even if `P` is not, and its futures work with any executor. Dropping it ends the node
/// as a crash would, and waits until the folder is free.
pub struct Node<P> {
    // The fields are dropped in this order, and closing the channel is what ends the thread.
    calls: mpsc::UnboundedSender<Call<P>>,
    _thread: JoinOnDrop,
    permits: Arc<Semaphore>,
    failure: watch::Receiver<Option<Error>>,
    syncs: Arc<AtomicU64>,
    max_message_size: usize,
}

impl<P: Servable> Node<P> {
    /// Creates the folder of a new node, with its [initial records](sim_core::Protocol::initial_disk).
    ///
    /// Call this once in a node's life, and not whenever its folder is missing. A node that has run before would forget
    /// what it has promised, such as its votes, and would repeat the IDs of its requests.
    ///
    /// # Errors
    ///
    /// If the settings are invalid, the folder already holds a node, or it cannot be written.
    pub fn create(settings: &Settings<P::Config>) -> Result<(), Error> {
        Self::validate(settings)?;
        let cluster = Cluster::new(settings.configs.clone());
        let mut records = Vec::new();
        for record in P::initial_disk(settings.identity.node, &cluster) {
            append_record(&mut records, &record)?;
        }
        Log::create(&settings.folder, &settings.identity, records)
    }

    /// Starts a node that has been [created](Self::create), and blocks until it has restored its state.
    ///
    /// # Errors
    ///
    /// If the settings are invalid, the node cannot listen, or its folder is missing, in use, damaged or another's.
    pub fn open(settings: Settings<P::Config>) -> Result<Self, Error> {
        Self::validate(&settings)?;
        let (log, found, clock) = Log::open(&settings.folder, &settings.identity)?;
        let listener = settings.listen()?;
        let (name, max_message_size) =
            (settings.identity.node.to_string(), settings.max_message_size);
        let (calls, incoming) = mpsc::unbounded_channel();
        let (report, failure) = watch::channel(None);
        let (restored, is_restored) = sync::mpsc::channel();
        let syncs = Arc::default();
        let start = Start::<P> {
            settings,
            log,
            found,
            clock,
            listener,
            calls: incoming,
            syncs: Arc::clone(&syncs),
        };
        let thread = thread::Builder::new().name(name).spawn(move || {
            let result = catch_unwind(AssertUnwindSafe(|| start.run(|| _ = restored.send(()))));
            if let Err(error) = result.unwrap_or_else(|panic| Err(panicked(&*panic))) {
                tracing::error!(%error, "the node has ended");
                report.send_replace(Some(error));
            }
        });
        let thread = JoinOnDrop(Some(thread.map_err(|cause| Error::io("start a thread", cause))?));
        if is_restored.recv().is_err() {
            drop(thread);
            return Err(failure.borrow().clone().expect("the thread has reported its failure"));
        }
        let permits = Arc::new(Semaphore::new(MOST_CALLS));
        Ok(Self { calls, _thread: thread, permits, failure, syncs, max_message_size })
    }

    fn validate(settings: &Settings<P::Config>) -> Result<(), Error> {
        if !Driver::<P>::IS_SUPPORTED {
            return Err(Error::Invalid(format!(
                "`{}` uses files or async tasks, but only a state machine with a log of records can be served",
                type_name::<P>()
            )));
        }
        settings.validate()
    }

    /// Sends a request to this node, and then wherever redirects and retries take it, until `deadline`.
    ///
    /// The outcome is the reply, *refused* if the request has not taken effect and never will, or else *unknown*. All
    /// attempts have the same ID, but another call gets a new one. Dropping the future ends the retries.
    ///
    /// # Errors
    ///
    /// If the request is too large or the node has already ended, nothing is sent. [`Error::Encoding`] can also concern
    /// the reply.
    pub fn request(
        &self,
        request: &P::Request,
        deadline: Instant,
    ) -> impl Future<Output = Result<Outcome<P::Reply>, Error>> + Send + use<'_, P> {
        let body = encode_within("request", request, self.max_message_size)
            .and_then(|body| decode::<P::Request>(&body).map(|_| body));
        async move {
            let body = body?;
            let Ok(permit) = Arc::clone(&self.permits).try_acquire_owned() else {
                return Ok(Outcome::Refused);
            };
            let (outcome, received) = oneshot::channel();
            let call = Call::Request(EncodedRequest { body, deadline, outcome }, permit);
            if self.calls.send(call).is_err() {
                return Err(self.ended().await);
            }
            Ok(match received.await {
                Ok(Outcome::Ok(reply)) => Outcome::Ok(decode(&reply)?),
                Ok(Outcome::Refused) => Outcome::Refused,
                Ok(Outcome::Unknown) | Err(_) => Outcome::Unknown,
            })
        }
    }

    /// Calls `read` with this node's state, between two steps. That state may be behind the rest of the cluster.
    ///
    /// # Errors
    ///
    /// If the node has ended.
    pub async fn inspect<T: Send + 'static>(
        &self,
        read: impl FnOnce(&P) -> T + Send + 'static,
    ) -> Result<T, Error> {
        let permit = Arc::clone(&self.permits).acquire_owned().await;
        let (result, received) = oneshot::channel();
        _ = self.calls.send(Call::Inspect(Box::new(move |process| {
            _ = result.send(read(process));
            drop(permit);
        })));
        match received.await {
            Ok(value) => Ok(value),
            Err(_) => Err(self.ended().await),
        }
    }

    /// Waits until the node has ended by itself, and returns why. Its folder can then be opened again.
    pub async fn ended(&self) -> Error {
        let mut failure = self.failure.clone();
        let error = failure.wait_for(Option::is_some).await.ok().and_then(|error| error.clone());
        error.expect("the thread only ends without an error when the handle is dropped")
    }

    /// Returns how many syncs have completed since the node was opened.
    #[must_use]
    pub fn syncs(&self) -> u64 {
        self.syncs.load(Ordering::Relaxed)
    }
}

impl<P> fmt::Debug for Node<P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Node").field("failure", &*self.failure.borrow()).finish_non_exhaustive()
    }
}

/// Everything that moves to the node's thread.
struct Start<P: Servable> {
    settings: Settings<P::Config>,
    log: Log,
    found: Batch,
    clock: Clock,
    listener: TcpListener,
    calls: mpsc::UnboundedReceiver<Call<P>>,
    syncs: Arc<AtomicU64>,
}

impl<P: Servable> Start<P> {
    fn run(self, on_restored: impl FnOnce()) -> Result<(), Error> {
        let Self { settings, log, found, clock, listener, calls, syncs } = self;
        // Dropping the runtime waits for a sync that is in progress, and so for the lock on the folder.
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
        let runtime = runtime.map_err(|cause| Error::io("start tokio", cause))?;
        let host = Host::<P>::new(&settings, clock, found.marks.unused_serial, syncs);
        let seed = getrandom::u64().map_err(|cause| Error::io("get random numbers", cause))?;
        let [choices, delays] = [0, 1].map(|purpose| RngKey::new(seed).about(purpose));
        let cluster = Cluster::new(settings.configs);
        let driver = Driver::new(host.me, cluster, clock.read(), choices, recover(found)?);
        runtime.block_on(async {
            let listener = listener.try_into().map_err(|cause| Error::io("listen", cause))?;
            on_restored();
            host.run(Process::new(&host, driver, delays.draw()).run(), log, listener, calls).await
        })
    }
}

/// Returns the records for `restore`. The engine does not call that at the first start, unless there are some.
fn recover<R: serde::de::DeserializeOwned>(
    found: Batch,
) -> Result<Option<RecoveredRecords<R>>, Error> {
    let records = decode_records(&found.records)?;
    let is_needed = found.marks.clock.is_some() || !records.is_empty();
    let entries = records.into_iter().map(RecoveredEntry::Record);
    Ok(is_needed.then(|| RecoveredRecords::new(entries.collect())))
}

fn panicked(payload: &(dyn Any + Send)) -> Error {
    let text = payload.downcast_ref::<String>().map(String::as_str);
    let text = text.or_else(|| payload.downcast_ref::<&str>().copied());
    Error::Panicked(text.unwrap_or("the payload is not text").to_owned())
}

struct JoinOnDrop(Option<JoinHandle<()>>);

impl Drop for JoinOnDrop {
    fn drop(&mut self) {
        // An inspection can own the last reference to the handle, and a thread cannot wait for itself.
        if let Some(thread) = self.0.take_if(|it| it.thread().id() != thread::current().id()) {
            _ = thread.join();
        }
    }
}
