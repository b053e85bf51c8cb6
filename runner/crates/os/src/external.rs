//! Open files that a front end implements, such as network sockets. The machine only knows when they
//! are ready, which is all that descriptors and pollers need.

use crate::machine::{BOTH, Object};
use crate::{Handle, Kind, Machine, Ready};

pub(crate) struct External {
    pub(crate) kind: Kind,
    pub(crate) ready: Ready,
    /// Counts of read and write readiness events, for edge-triggered polling.
    pub(crate) reader_edges: u64,
    pub(crate) writer_edges: u64,
}

impl Machine {
    /// Creates an open file whose I/O the front end implements. Initially, it is neither readable nor writable.
    pub fn external(&mut self, kind: Kind) -> Handle {
        let file = External { kind, ready: Ready::NONE, reader_edges: 0, writer_edges: 0 };
        self.add(Object::External(file), BOTH)
    }

    /// Sets the readiness of an external file. A condition triggers an edge if it is new or is in `renewed`, such as
    /// [`Ready::READ`] when more data arrives. Closed files are ignored.
    pub fn set_readiness(&mut self, handle: Handle, ready: Ready, renewed: Ready) {
        let Some(Object::External(file)) =
            self.descriptions.get_mut(&handle).map(|it| &mut it.object)
        else {
            return;
        };
        let edges = ready.0 & (!file.ready.0 | renewed.0);
        file.ready = ready;
        file.reader_edges += u64::from(edges & !Ready::WRITE.0 != 0);
        file.writer_edges += u64::from(edges & !Ready::READ.0 != 0);
        self.changes += u64::from(edges != 0);
    }

    /// Advances [`changes`](Self::changes), so that blocked calls are retried even though no file's readiness changed.
    pub const fn note_change(&mut self) {
        self.changes += 1;
    }

    /// Removes and returns an external file or a socket whose last descriptor has been closed.
    pub fn next_closed(&mut self) -> Option<Handle> {
        self.closed.pop()
    }
}
