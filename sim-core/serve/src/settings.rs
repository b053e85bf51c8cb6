//! What a node needs to know in order to start.

use std::net::{SocketAddr, TcpListener, ToSocketAddrs};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use sim_core::NodeId;

use crate::Error;
use crate::identity::Identity;

/// A connection's first packet holds the name, and has to be small.
const LONGEST_NAME: usize = 255;
/// The length of a packet has to fit in 32 bits.
const LARGEST_LIMIT: usize = 1 << 30;

/// Describes a cluster, and one node's place in it. `C` is the protocol's [`Config`](sim_core::Protocol::Config).
#[derive(Clone, Debug)]
#[must_use]
pub struct Settings<C> {
    pub(crate) identity: Identity,
    pub(crate) addresses: Vec<String>,
    pub(crate) configs: Vec<C>,
    pub(crate) folder: PathBuf,
    pub(crate) max_message_size: usize,
    pub(crate) retry_after: Duration,
    listener: Option<Arc<TcpListener>>,
    allows_unauthenticated_peers: bool,
}

impl<C> Settings<C> {
    /// Describes the node `me`, which keeps its data in `folder`.
    ///
    /// `cluster` is a name that no other cluster has. `nodes` lists the `HOST:PORT` and the config of every node, in the
    /// order of their IDs. Addresses and configs may change between starts, but the number of nodes may not.
    pub fn new(
        cluster: impl Into<String>,
        me: NodeId,
        nodes: impl IntoIterator<Item = (impl Into<String>, C)>,
        folder: impl Into<PathBuf>,
    ) -> Self {
        let (addresses, configs): (Vec<String>, _) =
            nodes.into_iter().map(|(address, config)| (address.into(), config)).unzip();
        let size = u32::try_from(addresses.len()).unwrap_or(u32::MAX);
        Self {
            identity: Identity { cluster: cluster.into(), size, node: me, version: 0 },
            addresses,
            configs,
            folder: folder.into(),
            max_message_size: 64 << 20,
            retry_after: Duration::from_millis(250),
            listener: None,
            allows_unauthenticated_peers: false,
        }
    }

    /// Sets the version of the protocol's records and messages, which is 0 by default. A node refuses a folder or a peer
    /// with another version, so increase it whenever old bytes would be misread.
    pub const fn version(mut self, version: u32) -> Self {
        self.identity.version = version;
        self
    }

    /// Limits the encoded size of a message, request or reply. The default is 64 MiB.
    pub const fn max_message_size(mut self, bytes: usize) -> Self {
        self.max_message_size = bytes;
        self
    }

    /// Sets how long a request waits for an answer before it is sent to another node. The default is 250 ms.
    pub const fn retry_after(mut self, wait: Duration) -> Self {
        self.retry_after = wait;
        self
    }

    /// Accepts peers on this socket, instead of binding the node's own address.
    pub fn listener(mut self, listener: TcpListener) -> Self {
        self.listener = Some(Arc::new(listener));
        self
    }

    /// Allows the node to listen on an address other than loopback.
    ///
    /// **Peers are not authenticated, and nothing is encrypted.** Anyone who can reach that address can act as any node.
    pub const fn allow_unauthenticated_peers(mut self) -> Self {
        self.allows_unauthenticated_peers = true;
        self
    }

    pub(crate) fn validate(&self) -> Result<(), Error> {
        let Identity { cluster, size, node, .. } = &self.identity;
        let is_valid = |address: &&String| {
            let parts = address.rsplit_once(':');
            parts.is_some_and(|(host, port)| !host.is_empty() && port.parse::<u16>().is_ok())
        };
        let repeated = (1..self.addresses.len())
            .find(|&node| self.addresses[..node].contains(&self.addresses[node]));
        let problem = if node.0 >= *size {
            format!("the node's ID is {}, but the list has {size} nodes, counted from 0", node.0)
        } else if let Some(address) = self.addresses.iter().find(|it| !is_valid(it)) {
            format!("the address {address:?} must have the form HOST:PORT")
        } else if let Some(node) = repeated {
            format!("two nodes have the address {}; give each its own", self.addresses[node])
        } else if cluster.len() > LONGEST_NAME {
            format!("the name of the cluster must have at most {LONGEST_NAME} bytes")
        } else if self.max_message_size > LARGEST_LIMIT {
            format!("`Settings::max_message_size` must be at most {LARGEST_LIMIT}")
        } else if self.retry_after.is_zero() {
            "`Settings::retry_after` must be greater than zero".to_owned()
        } else {
            return Ok(());
        };
        Err(Error::Invalid(problem))
    }

    /// Returns the socket on which the node accepts its peers.
    pub(crate) fn listen(&self) -> Result<TcpListener, Error> {
        let own = &self.addresses[self.identity.node.index()];
        let failed = |cause| Error::io(format!("listen on {own}"), cause);
        let listener = if let Some(listener) = &self.listener {
            self.may_listen_on(&listener.local_addr().map_err(failed)?)?;
            listener.try_clone()
        } else {
            let addresses = Vec::from_iter(own.to_socket_addrs().map_err(failed)?);
            addresses.iter().try_for_each(|address| self.may_listen_on(address))?;
            TcpListener::bind(&addresses[..])
        };
        let listener = listener.map_err(failed)?;
        listener.set_nonblocking(true).map_err(failed)?;
        Ok(listener)
    }

    fn may_listen_on(&self, address: &SocketAddr) -> Result<(), Error> {
        if address.ip().to_canonical().is_loopback() || self.allows_unauthenticated_peers {
            return Ok(());
        }
        Err(Error::Invalid(format!(
            "{address} is not a loopback address, and anyone who can reach it could act as a peer; if the network is \
             private, call `Settings::allow_unauthenticated_peers`"
        )))
    }
}
