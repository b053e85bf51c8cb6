//! Finds the blocked calls that a change of a file concerns.
//!
//! The queues form a graph without cycles. A change travels from a pipe to its open ends, from an open file to the
//! `epoll` instances that watch it, and from any open file to the calls that wait for it.

use std::collections::BTreeMap;

use crate::machine::PipeId;
use crate::{FileHandle, Machine};

/// Something that changes, waits for a change, or both.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum Vertex {
    Pipe(PipeId),
    File(FileHandle),
    Waiter(u32),
}

#[derive(Default)]
struct Edges {
    sources: Vec<Vertex>,
    /// An `epoll` instance is listed once for each descriptor through which it watches the file.
    subscribers: Vec<Vertex>,
}

#[derive(Default)]
pub(crate) struct WaitQueues {
    is_enabled: bool,
    graph: BTreeMap<Vertex, Edges>,
    woken: Vec<u32>,
}

impl WaitQueues {
    pub(crate) fn subscribe(&mut self, subscriber: Vertex, source: Vertex) {
        if self.is_enabled {
            self.graph.entry(source).or_default().subscribers.push(subscriber);
            self.graph.entry(subscriber).or_default().sources.push(source);
        }
    }

    /// Undoes one call of `subscribe`.
    pub(crate) fn unsubscribe(&mut self, subscriber: Vertex, source: Vertex) {
        self.remove_edge(source, |edges| &mut edges.subscribers, subscriber);
        self.remove_edge(subscriber, |edges| &mut edges.sources, source);
    }

    pub(crate) fn remove(&mut self, vertex: Vertex) {
        let Some(Edges { sources, subscribers }) = self.graph.remove(&vertex) else { return };
        for source in sources {
            self.remove_edge(source, |edges| &mut edges.subscribers, vertex);
        }
        for subscriber in subscribers {
            self.remove_edge(subscriber, |edges| &mut edges.sources, vertex);
        }
    }

    fn remove_edge(&mut self, from: Vertex, list: fn(&mut Edges) -> &mut Vec<Vertex>, to: Vertex) {
        let Some(edges) = self.graph.get_mut(&from) else { return };
        if let Some(index) = list(edges).iter().position(|vertex| *vertex == to) {
            list(edges).swap_remove(index);
        }
        if edges.sources.is_empty() && edges.subscribers.is_empty() {
            self.graph.remove(&from);
        }
    }

    pub(crate) fn wake(&mut self, changed: Vertex) {
        fn visit(graph: &BTreeMap<Vertex, Edges>, vertex: Vertex, woken: &mut Vec<u32>) {
            if let Vertex::Waiter(waiter) = vertex {
                woken.push(waiter);
            } else if let Some(edges) = graph.get(&vertex) {
                edges.subscribers.iter().for_each(|subscriber| visit(graph, *subscriber, woken));
            }
        }
        visit(&self.graph, changed, &mut self.woken);
    }
}

/// Waiting for particular files. A *waiter* is a number that the front end chooses, such as the ID of a thread.
impl Machine {
    /// Makes a change in the readiness of a file wake [its waiters](Self::wait_for), instead of advancing
    /// [`changes`](Self::changes). `epoll` then reports files in the order in which they became ready, as Linux
    /// does. Call this before any file is opened.
    pub fn enable_wait_queues(&mut self) {
        assert!(self.descriptions.is_empty(), "an open file would be missing from the queues");
        self.wait_queues.is_enabled = true;
    }

    /// Wakes `waiter` whenever `file` may have become ready, and when it is closed.
    pub fn wait_for(&mut self, waiter: u32, file: FileHandle) {
        self.wait_queues.subscribe(Vertex::Waiter(waiter), Vertex::File(file));
    }

    /// Removes `waiter` from the queues of all files.
    pub fn stop_waiting(&mut self, waiter: u32) {
        self.wait_queues.remove(Vertex::Waiter(waiter));
    }

    /// Wakes the waiters of a file, even though its readiness may be the same as before.
    pub fn wake_waiters(&mut self, file: FileHandle) {
        self.wait_queues.wake(Vertex::File(file));
    }

    /// Removes and returns a waiter that has been woken. The same one may be returned several times.
    pub fn next_woken(&mut self) -> Option<u32> {
        self.wait_queues.woken.pop()
    }

    /// Returns whether [`next_woken`](Self::next_woken) would return a waiter.
    #[must_use]
    pub const fn has_woken(&self) -> bool {
        !self.wait_queues.woken.is_empty()
    }

    pub(crate) fn note_change_of(&mut self, changed: Vertex) {
        if self.wait_queues.is_enabled {
            self.wait_queues.wake(changed);
            self.enqueue_in_pollers(changed);
        } else {
            self.changes += 1;
        }
    }

    fn enqueue_in_pollers(&mut self, changed: Vertex) {
        let mut index = 0;
        while let Some(&subscriber) =
            self.wait_queues.graph.get(&changed).and_then(|edges| edges.subscribers.get(index))
        {
            index += 1;
            let Vertex::File(handle) = subscriber else { continue };
            if let Vertex::File(file) = changed {
                self.enqueue(handle, file);
            }
            self.enqueue_in_pollers(subscriber);
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;
    use std::sync::Arc;

    use rand_chacha::ChaCha8Rng;
    use rand_chacha::rand_core::SeedableRng as _;

    use crate::{
        EmptyImage, FileKind, FileSystem, FileSystemSettings, Machine, PollInterest, Readiness,
        TriggerMode,
    };

    const READABLE: PollInterest =
        PollInterest { wanted: Readiness::READ, trigger: TriggerMode::Level, token: 0 };

    fn machine() -> Machine {
        let settings = FileSystemSettings {
            model: crate::CrashModel::Ext4,
            stores_directories: true,
            is_limited: true,
        };
        let fs = FileSystem::new(Arc::new(EmptyImage), settings);
        let mut machine = Machine::new(fs, ChaCha8Rng::seed_from_u64(0));
        machine.enable_wait_queues();
        machine
    }

    fn woken(machine: &mut Machine) -> BTreeSet<u32> {
        std::iter::from_fn(|| machine.next_woken()).collect()
    }

    #[test]
    fn a_change_wakes_only_the_waiters_of_its_file() {
        let mut machine = machine();
        let (busy, idle) = (machine.pipe(), machine.pipe());
        machine.wait_for(1, busy[0]);
        machine.wait_for(2, idle[0]);
        machine.write(busy[1], b"x").unwrap();
        assert_eq!((woken(&mut machine), machine.changes()), ([1].into(), 0));

        machine.stop_waiting(1);
        machine.release(busy[1]);
        machine.release(idle[1]);
        assert_eq!(woken(&mut machine), [2].into());

        machine.release(busy[0]);
        machine.release(idle[0]);
        assert!(machine.wait_queues.graph.is_empty());
    }

    #[test]
    fn nested_pollers_pass_a_change_on_while_any_descriptor_is_watched() {
        let mut machine = machine();
        let (inner, outer) = (machine.poller(), machine.poller());
        let socket = machine.external(FileKind::Socket);
        machine.watch(outer, (3, inner), READABLE).unwrap();
        machine.watch(inner, (4, socket), READABLE).unwrap();
        machine.watch(inner, (5, socket), READABLE).unwrap();
        let peer = machine.pair_up(socket);
        machine.wait_for(1, outer);
        for (descriptor, is_still_watched) in [(4, true), (5, false)] {
            machine.rewatch(inner, (descriptor, socket), None).unwrap();
            woken(&mut machine);
            machine.write(peer, b"x").unwrap();
            assert_eq!(machine.has_woken(), is_still_watched);
        }
    }
}
