//! Records whether a job has ever established a TCP connection that it tried to open, or resolved a name that it asked for.

use std::collections::BTreeMap;
use std::net::{Ipv4Addr, SocketAddr, SocketAddrV4};

use sim_os::FileHandle;
use sim_os::net::PeerAddress;

use super::{SocketState, SocketTable};
use crate::guest::{Guest, JobId};

/// What has become of a job's attempts to connect.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum ConnectionAttempts {
    /// No connection was established. Holds the address of the first attempt.
    Failed(SocketAddrV4),
    /// At least one connection was established.
    Succeeded,
}

#[derive(Default)]
pub(super) struct AttemptLog {
    /// The first name that each job has asked for, until it has resolved any.
    lookups: BTreeMap<JobId, Result<(), String>>,
    by_job: BTreeMap<JobId, ConnectionAttempts>,
    /// The sockets whose handshake may be in progress.
    pending: BTreeMap<FileHandle, JobId>,
}

impl SocketTable {
    pub(crate) fn note_attempt(&mut self, handle: FileHandle, job: JobId, to: SocketAddr) {
        let to = match to {
            SocketAddr::V4(to) => to,
            // The only IPv6 address is another name for this machine.
            SocketAddr::V6(to) => SocketAddrV4::new(Ipv4Addr::LOCALHOST, to.port()),
        };
        let known = self.attempts.by_job.entry(job).or_insert(ConnectionAttempts::Failed(to));
        if *known != ConnectionAttempts::Succeeded {
            self.attempts.pending.insert(handle, job);
        }
    }

    /// Call this for each datagram that a job has sent.
    pub(super) fn note_lookup(&mut self, job: JobId, to: PeerAddress, datagram: &[u8]) {
        let Some((name, is_found)) = self.network.name_lookup(to, datagram) else { return };
        let known = self.attempts.lookups.entry(job).or_insert(Err(name));
        if is_found {
            *known = Ok(());
        }
    }

    /// Call this whenever the readiness of a socket may have changed.
    pub(super) fn update_attempt(&mut self, handle: FileHandle) {
        let Some(&job) = self.attempts.pending.get(&handle) else { return };
        match self.open.get(&handle).map(|socket| &socket.state) {
            Some(SocketState::Stream(stream))
                if self.network.connection(*stream).is_established() =>
            {
                self.attempts.by_job.insert(job, ConnectionAttempts::Succeeded);
            }
            Some(_) => return,
            None => {}
        }
        self.attempts.pending.remove(&handle);
    }
}

impl Guest {
    /// Removes and returns what has become of the TCP connections that a job has tried to open, if it has tried any.
    pub fn take_connection_attempts(&mut self, job: JobId) -> Option<ConnectionAttempts> {
        self.sockets.attempts.by_job.remove(&job)
    }

    /// Removes and returns what has become of a job's queries to the name server, if it has sent any. If no name has
    /// resolved, the error is the first one.
    pub fn take_name_lookups(&mut self, job: JobId) -> Option<Result<(), String>> {
        self.sockets.attempts.lookups.remove(&job)
    }
}
