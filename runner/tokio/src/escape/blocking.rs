//! The blocking functions of tokio.

use std::panic::resume_unwind;
use std::pin::pin;
use std::sync::Arc;
use std::task::{Context, Poll, Wake, Waker};
use std::thread::{self, Thread};

use super::{Kind, Stopped};
use crate::kernel::try_with;

/// Blocks on a future for `function`. No other task of a node can run meanwhile, so there it must be ready at once.
pub(crate) fn block_on<F: Future>(function: &str, future: F) -> F::Output {
    let mut future = pin!(future);
    let waker = Waker::from(Arc::new(Unpark(thread::current())));
    loop {
        if let Poll::Ready(output) = future.as_mut().poll(&mut Context::from_waker(&waker)) {
            return output;
        }
        try_with(|kernel| {
            let guard = &kernel.guard;
            if !guard.may_wait_for_thread() {
                guard.refuse(|| Kind::Blocking.describe(&guard.node, format_args!("`{function}`")));
                resume_unwind(Box::new(Stopped));
            }
        });
        thread::park();
    }
}

struct Unpark(Thread);

impl Wake for Unpark {
    fn wake(self: Arc<Self>) {
        self.0.unpark();
    }
}
