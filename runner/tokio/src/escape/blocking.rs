//! Implements tokio's blocking functions, such as `block_on` and `blocking_recv`.

use std::panic::resume_unwind;
use std::pin::pin;
use std::sync::Arc;
use std::task::{Context, Poll, Wake, Waker};
use std::thread::{self, Thread};

use super::{EscapeKind, StopTask};
use crate::kernel::try_with;

/// Blocks on a future on behalf of `function`. Inside a node, no other task can run while this blocks, so the future
/// must be ready immediately.
pub(crate) fn block_on<F: Future>(function: &str, future: F) -> F::Output {
    let mut future = pin!(future);
    let waker = Waker::from(Arc::new(ThreadWaker(thread::current())));
    loop {
        if let Poll::Ready(output) = future.as_mut().poll(&mut Context::from_waker(&waker)) {
            return output;
        }
        try_with(|kernel| {
            let guard = &kernel.guard;
            if !guard.may_wait_for_thread() {
                guard.refuse(|| {
                    EscapeKind::Blocking.describe(&guard.node, format_args!("`{function}`"))
                });
                resume_unwind(Box::new(StopTask));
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
