//! Implements tokio's blocking functions, such as `block_on` and `blocking_recv`.

use std::panic::resume_unwind;
use std::pin::pin;
use std::sync::Arc;
use std::task::{Context, Poll, Wake, Waker};
use std::thread::{self, Thread};

use super::{SimulationEscapeKind, TaskUnwindPayload};
use crate::kernel::try_with;

/// Blocks until a future completes. `function` is the name of the calling tokio function, for error messages. Inside a
/// node, no other task can run while this blocks, so the future must be ready immediately.
pub(crate) fn block_on<F: Future>(function: &str, future: F) -> F::Output {
    let mut future = pin!(future);
    let waker = Waker::from(Arc::new(ThreadWaker(thread::current())));
    loop {
        if let Poll::Ready(output) = future.as_mut().poll(&mut Context::from_waker(&waker)) {
            return output;
        }
        try_with(|kernel| {
            let escape_monitor = &kernel.escape_monitor;
            if !escape_monitor.may_wait_for_thread() {
                escape_monitor.refuse(|| {
                    SimulationEscapeKind::Blocking
                        .describe(&escape_monitor.node, format_args!("`{function}`"))
                });
                resume_unwind(Box::new(TaskUnwindPayload));
            }
        });
        thread::park();
    }
}

struct ThreadWaker(Thread);

impl Wake for ThreadWaker {
    fn wake(self: Arc<Self>) {
        self.0.unpark();
    }
}
