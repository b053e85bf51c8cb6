//! Why a node cannot start, has ended, or cannot take a request.

use std::path::PathBuf;
use std::sync::Arc;
use std::{fmt, io};

/// Why a node cannot start, has ended, or cannot take a request.
#[derive(Clone, thiserror::Error)]
#[non_exhaustive]
pub enum Error {
    /// The settings or the protocol cannot be used.
    #[error("{0}")]
    Invalid(String),
    /// [`Node::create`](crate::Node::create) found a node in this folder.
    #[error("{0} already holds a node; open it instead of creating it")]
    AlreadyCreated(PathBuf),
    /// [`Node::open`](crate::Node::open) found no node in this folder.
    #[error("{0} holds no node; correct the path, or create the node if it has never run")]
    NotCreated(PathBuf),
    /// Another node is using this folder.
    #[error("{0} is in use; stop the other node, or give each node its own folder")]
    Locked(PathBuf),
    /// The folder was created with other settings, or in another format.
    #[error("{path} has {difference}; use the folder, settings and program of this node")]
    Mismatch {
        /// The log.
        path: PathBuf,
        /// What differs.
        difference: String,
    },
    /// The log has damage that no crash can have caused.
    #[error("{path} is damaged at byte {offset}; the node has lost data, and must not rejoin")]
    Damaged {
        /// The log.
        path: PathBuf,
        /// Where the damaged frame begins.
        offset: usize,
    },
    /// A call to the operating system failed.
    #[error("cannot {action}: {cause}")]
    Io {
        /// What the node tried to do.
        action: String,
        /// The operating system's error.
        cause: Arc<io::Error>,
    },
    /// A message, request or reply is larger than [the limit](crate::Settings::max_message_size).
    #[error("a {what} has {size} bytes, but `Settings::max_message_size` is {limit}")]
    TooLarge {
        /// The kind of value.
        what: &'static str,
        /// The length of its encoding.
        size: usize,
        /// The largest length that is allowed.
        limit: usize,
    },
    /// A value cannot be encoded or decoded.
    #[error(
        "a `{type_name}` does not fit the binary format ({problem}); its type must not have changed, and must not use \
         serde's `untagged`, `tag`, `flatten` or `skip_serializing_if`"
    )]
    Encoding {
        /// The type of the value.
        type_name: &'static str,
        /// What the encoder or decoder reported.
        problem: String,
    },
    /// The node's thread panicked with this message.
    #[error("the node panicked: {0}")]
    Panicked(String),
    /// The protocol called [`halt`](sim_core::Context::halt).
    #[error("the protocol halted the node")]
    Halted,
}

/// Shows the message and its advice, because this is what `main` and `unwrap` print.
impl fmt::Debug for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl Error {
    pub(crate) fn io(action: impl Into<String>, cause: impl Into<io::Error>) -> Self {
        Self::Io { action: action.into(), cause: Arc::new(cause.into()) }
    }
}
