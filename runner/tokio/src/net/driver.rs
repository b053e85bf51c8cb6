//! Connects the network stack of [`sim_os`] to the node's messages, timers and waiting tasks.

use std::cell::RefCell;
use std::future::poll_fn;
use std::io;
use std::pin::Pin;
use std::rc::Rc;
use std::task::{Context, Poll, Waker};

use sim_core::Time;
use sim_core::files::FileOperation;
use sim_core::process::{Node, Program};
use sim_os::Errno;
use sim_os::net::{NetworkEvent, NetworkStack, Packet, SocketId};

use crate::error::io_error;
use crate::kernel::{BoxedFuture, Kernel};

/// A node's network stack, and the tasks that are waiting on its sockets.
pub(crate) struct NetworkDriver {
    pub(crate) network: RefCell<NetworkStack>,
    /// For each socket, the wakers of the tasks that are waiting to read and to write, indexed by [`IoDirection`]. The
    /// list is sorted by socket.
    waiting: RefCell<Vec<(SocketId, [Vec<Waker>; 2])>>,
    /// The waker of the background task that runs [`network_task`], and the deadline of that task's current timer.
    network_task: RefCell<Option<(Waker, Option<Time>)>>,
}

/// The kind of readiness that a task is waiting for.
#[derive(Clone, Copy)]
pub(super) enum IoDirection {
    Read,
    Write,
}

impl NetworkDriver {
    pub(crate) fn new(network: NetworkStack) -> Self {
        Self {
            network: network.into(),
            waiting: RefCell::default(),
            network_task: RefCell::default(),
        }
    }

    #[inline]
    fn search(&self, socket: SocketId) -> Result<usize, usize> {
        self.waiting.borrow().binary_search_by_key(&socket, |(socket, _)| *socket)
    }

    fn wake(&self, socket: SocketId, direction: IoDirection) {
        if let Ok(index) = self.search(socket) {
            self.waiting.borrow_mut()[index].1[direction as usize].drain(..).for_each(Waker::wake);
        }
    }

    fn forget(&self, socket: SocketId) {
        if let Ok(index) = self.search(socket) {
            self.waiting.borrow_mut().remove(index);
        }
    }

    pub(super) fn register(&self, socket: SocketId, direction: IoDirection, waker: &Waker) {
        let index = self.search(socket).unwrap_or_else(|index| {
            self.waiting.borrow_mut().insert(index, (socket, Default::default()));
            index
        });
        let wakers = &mut self.waiting.borrow_mut()[index].1[direction as usize];
        if !wakers.iter().any(|registered| registered.will_wake(waker)) {
            wakers.push(waker.clone());
        }
    }
}

impl Kernel {
    /// Runs a network operation on behalf of the program. If the operation changes the network stack's timer or queues
    /// a loopback packet, wakes the background network task to handle it.
    #[inline]
    pub(super) fn net<T>(&self, operation: impl FnOnce(&mut NetworkStack) -> T) -> T {
        let mut network = self.driver.network.borrow_mut();
        let result = self.drive(&mut network, self.now(), operation);
        if let Some((waker, timer)) = &*self.driver.network_task.borrow()
            && (*timer != network.timer() || network.has_local_packet())
        {
            waker.wake_by_ref();
        }
        result
    }

    /// Attempts a socket operation. If it would block, registers the task to be woken when the socket may be ready.
    #[inline]
    pub(super) fn poll_net<T>(
        &self,
        cx: &Context<'_>,
        (socket, direction): (SocketId, IoDirection),
        operation: impl FnOnce(&mut NetworkStack) -> sim_os::Result<T>,
    ) -> Poll<io::Result<T>> {
        match self.net(operation) {
            Err(sim_os::Error::Errno(Errno::Again)) => {
                self.driver.register(socket, direction, cx.waker());
                Poll::Pending
            }
            result => Poll::Ready(result.map_err(io_error)),
        }
    }

    /// Runs `operation` on the network stack at time `now`. Then sends any packets that it produced, and wakes the
    /// tasks whose sockets may have become ready.
    #[inline]
    fn drive<T>(
        &self,
        network: &mut NetworkStack,
        now: Time,
        operation: impl FnOnce(&mut NetworkStack) -> T,
    ) -> T {
        network.set_time(now);
        let result = operation(network);
        if network.has_event() {
            self.handle_events(network);
        }
        result
    }

    fn handle_events(&self, network: &mut NetworkStack) {
        while let Some(event) = network.next_event() {
            match event {
                NetworkEvent::Send(to, packet) => self.machine.send(to, packet),
                NetworkEvent::Readable(socket) => self.driver.wake(socket, IoDirection::Read),
                NetworkEvent::Writable(socket) => self.driver.wake(socket, IoDirection::Write),
                NetworkEvent::Gone(socket) => self.driver.forget(socket),
            }
        }
    }
}

/// Returns `Ok` if `is_ready` is true. Otherwise returns `Errno::Again`, which makes [`Kernel::poll_net`] wait.
pub(super) fn wait_unless(is_ready: bool) -> sim_os::Result<()> {
    if is_ready { Ok(()) } else { Err(Errno::Again.into()) }
}

/// A background task that delivers incoming packets and faults to the network stack and fires its timer.
pub(crate) async fn network_task<A>(node: Node<A>, kernel: Rc<Kernel>)
where
    A: Program<Message = Packet, Record = FileOperation>,
{
    let mut packet = node.receive();
    let mut fault = node.connection_break();
    let mut armed: Option<(Time, BoxedFuture<()>)> = None;
    let mut has_yielded = false;
    poll_fn(move |cx| {
        let (network, now) = (&mut *kernel.driver.network.borrow_mut(), node.now());
        loop {
            if let Poll::Ready(how) = Pin::new(&mut fault).poll(cx) {
                fault = node.connection_break();
                kernel.drive(network, now, |network| network.break_connections(how));
                continue;
            }
            if let Poll::Ready((from, arrived)) = Pin::new(&mut packet).poll(cx) {
                packet = node.receive();
                kernel.drive(network, now, |network| network.on_packet(from, arrived));
                continue;
            }
            if network.has_local_packet() {
                kernel.drive(network, now, NetworkStack::deliver_local_packet);
                continue;
            }
            has_yielded = !has_yielded && network.has_pending_acks();
            if has_yielded {
                cx.waker().wake_by_ref();
                return Poll::Pending;
            }
            if network.has_pending_acks() {
                network.plan_timer();
            }
            let timer = network.timer();
            // Record the new deadline. The waker only needs to be stored once, because a task's waker never changes.
            kernel
                .driver
                .network_task
                .borrow_mut()
                .get_or_insert_with(|| (cx.waker().clone(), None))
                .1 = timer;
            if armed.as_ref().map(|(end, _)| *end) != timer {
                armed = timer.map(|end| (end, kernel.machine.sleep_until(end)));
            }
            let Some((end, sleep)) = &mut armed else { return Poll::Pending };
            if Pin::new(sleep).poll(cx).is_pending() {
                return Poll::Pending;
            }
            // The timer can fire early when a run is replayed with modified timing. Pass a time no earlier than the
            // deadline, so that the network stack still treats the timer as expired.
            let due = now.max(*end);
            armed = None;
            kernel.drive(network, now, |network| network.on_timer(due));
        }
    })
    .await
}
