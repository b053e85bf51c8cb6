//! Channels between the tasks of one process.

use std::cell::Cell;
use std::fmt;
use std::future::Future;
use std::rc::Rc;

use super::mailbox::Mailbox;

/// Creates an unbounded channel between the tasks of one process. Channels from other crates also work, as long as they
/// do not need a thread.
///
/// ```
/// use sim_core::process::channel;
/// # use sim_core::internal::plan::Plan;
/// # use sim_core::internal::{Simulation, SimulationSetup};
/// # use sim_core::process::{Node, Process, Program};
/// # use sim_core::protocol::{Cluster, Never};
/// # use sim_core::{MachineId, Time};
/// # struct Adder;
/// # impl Program for Adder {
/// #     type Config = ();
/// #     type Message = Never;
/// #     type Request = Never;
/// #     type Reply = Never;
/// #     type Record = Never;
/// #     type State = u64;
///
/// async fn run(node: Node<Self>) {
///     let (sender, receiver) = channel();
///     for number in 1..=3 {
///         let sender = sender.clone();
///         node.spawn(async move { sender.send(number) });
///     }
///     drop(sender);
///     while let Some(number) = receiver.receive().await {
///         node.update(|sum| *sum += number);
///     }
/// }
/// # }
/// # let mut run: Simulation<Process<Adder>> =
/// #     Simulation::new(SimulationSetup::new(1, Plan::calm(1, Time::ZERO), Cluster::new(vec![()])));
/// # run.run();
/// # assert_eq!(*run.process(MachineId(0)).expect("the node is up").state(), 6);
/// ```
#[must_use]
pub fn channel<T>() -> (Sender<T>, Receiver<T>) {
    let mailbox = Mailbox::new();
    let senders = Rc::new(Cell::new(1));
    (Sender { mailbox: Rc::clone(&mailbox), senders }, Receiver { mailbox })
}

/// The sending half of a [`channel`].
pub struct Sender<T> {
    mailbox: Rc<Mailbox<T>>,
    /// The number of live senders.
    senders: Rc<Cell<usize>>,
}

/// The receiving half of a [`channel`].
pub struct Receiver<T> {
    mailbox: Rc<Mailbox<T>>,
}

impl<T> Sender<T> {
    /// Sends a value. If no task receives it, it is dropped along with the channel.
    pub fn send(&self, value: T) {
        self.mailbox.put(value);
    }
}

impl<T> Receiver<T> {
    /// Waits for the next value. Returns `None` once all senders have been dropped and the channel is empty.
    pub fn receive(&self) -> impl Future<Output = Option<T>> + Unpin + use<T> {
        self.mailbox.take()
    }
}

impl<T> Clone for Sender<T> {
    fn clone(&self) -> Self {
        self.senders.set(self.senders.get() + 1);
        Self { mailbox: Rc::clone(&self.mailbox), senders: Rc::clone(&self.senders) }
    }
}

impl<T> Drop for Sender<T> {
    fn drop(&mut self) {
        self.senders.set(self.senders.get() - 1);
        if self.senders.get() == 0 {
            self.mailbox.close();
        }
    }
}

impl<T> fmt::Debug for Sender<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Sender").finish_non_exhaustive()
    }
}

impl<T> fmt::Debug for Receiver<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Receiver").finish_non_exhaustive()
    }
}
