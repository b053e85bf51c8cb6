//! Collaborative text editing with `yrs`, the Rust port of Yjs.
//!
//! Editing a document produces an *update* that other copies of the document can apply. Each node stores every update,
//! and broadcasts its own updates once they are durable. It also periodically sends its state vector to a random peer,
//! which replies with the updates that the node is missing.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::fmt;
use std::rc::Rc;

use ::yrs::updates::decoder::Decode;
use ::yrs::updates::encoder::Encode;
use ::yrs::{
    ClientID, Doc, GetString, IdSet, Options, ReadTxn, StateVector, Text, TextRef, Transact,
    TransactionMut, Update,
};
use serde::Deserialize;
use sim_core::protocol::{Cluster, MessageKindId, RecoveredRecords};
use sim_core::subject::{
    CoveragePoint, FaultModel, Flaw, OperationsOf, Property, Renames, RequiredNodes, Subject,
};
use sim_core::{ClientId, Context, Duration, NodeId, Protocol, RequestId};
use sim_protocol_parts::client::StickyClient;
use sim_protocol_parts::copies::{ConvergentReplica, ReplicaConvergence};
use sim_protocol_parts::tables::point;
use sim_shared_text::{
    CollaborativeEditor, Command, NoLostEdits, PropagationMode, Reply, SharedTextSubject,
    StrongConvergence,
};

use crate::flaw::flaw;

/// A node with a copy of the text.
pub(crate) struct EditorNode {
    me: NodeId,
    config: Config,
    document: Doc,
    text: TextRef,
    /// The IDs of all inserted characters that this node knows of. The document's state vector is not enough, because
    /// it omits characters that arrived after a missing update.
    inserted: IdSet,
    /// For each client, the number of the last edit request that this node applied. Used to detect retries.
    done: BTreeMap<ClientId, u32>,
}

/// The adapter's settings. They have the same names as the settings of the built-in `shared_text` protocol, so that
/// scenarios written for `shared_text` can be reused.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct Config {
    anti_entropy: Duration,
    spread: PropagationMode,
    collect_tombstones: bool,
    flaw: Option<LibraryMisuse>,
}

impl Default for Config {
    fn default() -> Self {
        let anti_entropy = Duration::from_millis(200);
        Self { anti_entropy, spread: PropagationMode::Edits, collect_tombstones: false, flaw: None }
    }
}

/// A mistake that an application can make when using the library.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
enum LibraryMisuse {
    /// All documents use the same client ID.
    OneClientId,
    /// Edits are broadcast before they are durable, and the client ID is reused after a crash.
    NoFsync,
    /// Edits are broadcast once, and lost ones are never requested.
    NoSync,
}

/// A message between nodes, in the Yjs encoding.
#[derive(Clone, Hash)]
pub(crate) enum Message {
    Update(Rc<[u8]>),
    /// Summarises the edits that the sender has, and asks the receiver for any edits that the sender is missing.
    StateVector(Rc<[u8]>),
}

/// An update stored on disk. If the edit was made on this node, the record also identifies the client request that
/// caused it.
#[derive(Clone, Hash, Debug)]
pub(crate) struct Record {
    update: Rc<[u8]>,
    asked: Option<RequestId>,
}

/// A periodic timer that makes the node synchronise with a random peer.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(crate) struct AntiEntropy;

impl Protocol for EditorNode {
    type Config = Config;
    type Message = Message;
    type Timer = AntiEntropy;
    type Request = Command;
    type Reply = Reply;
    type Record = Record;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let config = cluster.config(me).clone();
        // Pass explicit IDs, because the library would otherwise generate them from operating system entropy.
        let one = config.flaw == Some(LibraryMisuse::OneClientId);
        let client = if one { ClientID::new(1) } else { client(me) };
        let mut options = Options::with_guid_and_client_id("text".into(), client);
        options.skip_gc = !config.collect_tombstones;
        let document = Doc::with_options(options);
        let text = document.get_or_insert_text("text");
        let (inserted, done) = (IdSet::new(), BTreeMap::new());
        Self { me, config, document, text, inserted, done }
    }

    fn restore(&mut self, found: RecoveredRecords<Record>) {
        for Record { update, asked } in found.records() {
            let mut document = self.document.transact_mut();
            apply_update(&mut document, &update);
            self.inserted.merge_with(document.insert_set().clone());
            self.done.extend(asked.map(|id| (id.client, id.number)));
        }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        self.on_timer(cx, AntiEntropy);
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, AntiEntropy: AntiEntropy) {
        cx.set_timer(AntiEntropy, self.config.anti_entropy);
        if self.config.flaw == Some(LibraryMisuse::NoSync) {
            return;
        }
        let document = self.document.transact();
        let message = match self.config.spread {
            PropagationMode::State => update_for(&document, &StateVector::default()),
            _ => Message::StateVector(document.state_vector().encode_v1().into()),
        };
        let another = cx.sample(1);
        cx.multicast(another, message);
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::StateVector(known) => {
                let known =
                    StateVector::decode_v1(&known).expect("the network does not corrupt messages");
                let document = self.document.transact();
                if known != document.state_vector() {
                    cx.reached("edits_resent");
                }
                // Reply even if the two state vectors are equal, because the peer may still be missing deletions. State
                // vectors do not track deletions, so every reply includes all of them.
                cx.send(from, update_for(&document, &known));
            }
            Message::Update(update) => {
                let mut document = self.document.transact_mut();
                apply_update(&mut document, &update);
                self.inserted.merge_with(document.insert_set().clone());
                if document.has_missing_updates() {
                    cx.reached("dependency_missing");
                } else if !document.has_changes() {
                    return cx.reached("duplicate_update");
                }
                // No flush is needed. The node that made the edit has it on disk, so if this copy is lost in a crash,
                // anti-entropy will deliver it again.
                cx.write(Record { update, asked: None });
            }
        }
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, command: Command) {
        if self.done.get(&id.client).is_some_and(|done| *done >= id.number) {
            cx.reached("duplicate_request");
            return cx.reply(id, Reply::Done);
        }
        let mut document = self.document.transact_mut();
        let length = self.text.len(&document);
        match command {
            Command::Read => {
                return cx.reply(id, Reply::Text(self.text.get_string(&document)));
            }
            Command::Type { word, at } => self.text.insert(&mut document, at.min(length), &word),
            Command::Erase { letters, at } => {
                let at = at.min(length);
                self.text.remove_range(&mut document, at, letters.min(length - at));
            }
        }
        self.inserted.merge_with(document.insert_set().clone());
        let update: Rc<[u8]> = document.encode_update_v1().into();
        self.done.insert(id.client, id.number);
        cx.write(Record { update: Rc::clone(&update), asked: Some(id) });
        if self.config.flaw != Some(LibraryMisuse::NoFsync) {
            cx.flush();
        }
        if self.config.spread == PropagationMode::Edits {
            cx.broadcast(Message::Update(update));
        }
        cx.reply(id, Reply::Done);
    }

    fn kind(message: &Message) -> MessageKindId {
        MessageKindId(u8::from(matches!(message, Message::StateVector(_))))
    }
}

/// Applies an update. If it depends on updates that have not arrived yet, the document buffers it until they do.
fn apply_update(document: &mut TransactionMut<'_>, update: &[u8]) {
    let update =
        Update::decode_v1(update).expect("the network and the disk do not corrupt updates");
    document.apply_update(update).expect("the update was produced by a valid document");
}

/// Builds a message that contains the edits that a peer is missing, given the peer's state vector `known`.
fn update_for(document: &impl ReadTxn, known: &StateVector) -> Message {
    Message::Update(document.encode_state_as_update_v1(known).into())
}

/// Returns a node's Yjs client ID, which Yjs uses to order concurrent insertions.
fn client(node: NodeId) -> ClientID {
    ClientID::new(u64::from(node.0) + 1)
}

impl ConvergentReplica for EditorNode {
    type Copy = String;

    fn copy(&self) -> String {
        self.text.get_string(&self.document.transact())
    }
}

/// Allows this library to be checked with the invariants of the built-in `shared_text` protocol.
impl CollaborativeEditor for EditorNode {
    fn knows(&self) -> Cow<'_, [u32]> {
        let erased = self.document.transact().snapshot().delete_set;
        let numbers = |letters: &IdSet| -> Vec<u32> {
            let ranges = letters.iter().flat_map(|(client, ranges)| {
                let client = u32::try_from(client.get()).expect("the client ID is a node ID");
                ranges.into_iter().flat_map(move |range| [client, range.start, range.end])
            });
            ranges.collect()
        };
        [numbers(&self.inserted), vec![0], numbers(&erased)].concat().into()
    }

    /// Returns the number of characters that this node has inserted.
    fn keeps(&self) -> u32 {
        self.document.transact().state_vector().get(&client(self.me))
    }

    fn confirms(reply: &Reply) -> bool {
        *reply == Reply::Done
    }
}

impl fmt::Debug for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Update(update) => match Update::decode_v1(update) {
                Ok(update) => write!(f, "{update:?}"),
                Err(error) => write!(f, "{error}"),
            },
            Self::StateVector(known) => match StateVector::decode_v1(known) {
                Ok(known) => write!(f, "{known:?}"),
                Err(error) => write!(f, "{error}"),
            },
        }
    }
}

impl fmt::Debug for EditorNode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}", self.copy())
    }
}

/// Makes `yrs` available to scenarios.
pub(crate) struct YrsSubject;

impl Subject for YrsSubject {
    type Protocol = EditorNode;
    type Client = StickyClient<Command>;

    const NAME: &'static str = "yrs";
    const RENAMES: Renames = sim_shared_text::SharedTextSubject::RENAMES;
    const GUARANTEE: &'static str = "the library `yrs` keeps the copies of a shared text in sync";
    const MESSAGES: &'static [&'static str] = &["Update", "StateVector"];
    const OPERATIONS: OperationsOf<Self> = SharedTextSubject::OPERATIONS;
    const FAULT_MODEL: FaultModel = FaultModel::CRASH_RECOVERY.needs(RequiredNodes::AtLeast(1));
    const POINTS: &'static [CoveragePoint] = &[
        point("duplicate_update", "a node received an update that it already had"),
        point("dependency_missing", "a node received an update before one that it depends on"),
        point("edits_resent", "a node sent another node the edits that it was missing"),
        point("duplicate_request", "a user retried a request that had already completed"),
    ];
    const PROPERTIES: &'static [Property<Self>] = &[
        Property::always::<StrongConvergence>(
            "strong_convergence",
            "nodes that know the same edits have the same text, in whatever order the edits \
             arrived",
        ),
        Property::always::<NoLostEdits>(
            "acknowledged_writes_durable",
            "after a crash, a node still has every edit that it confirmed to its users",
        ),
        Property::eventually::<ReplicaConvergence<String>>(
            "replicas_converge",
            "all nodes that are up have the same text",
        ),
    ];
    const FLAWS: &'static [Flaw] = &[
        flaw(
            "one_client_id",
            "all documents use the same client ID",
            &["strong_convergence", "replicas_converge"],
            "Update",
            "shared_text/swarm",
        ),
        flaw(
            "no_fsync",
            "a node broadcasts edits before they are durable, and reuses its client ID after a crash",
            &["strong_convergence", "acknowledged_writes_durable", "replicas_converge"],
            "Update",
            "shared_text/swarm",
        ),
        flaw(
            "no_sync",
            "a node never requests the edits that it has missed",
            &["replicas_converge"],
            "Update",
            "shared_text/swarm",
        ),
    ];

    fn quorum(_: &Cluster<Config>) -> usize {
        1
    }
}
