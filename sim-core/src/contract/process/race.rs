//! Waits for whichever of two futures completes first.

use std::future::{Future, poll_fn};
use std::pin::pin;
use std::task::Poll;

/// The output of [`race`].
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Either<L, R> {
    /// The first future was ready.
    Left(L),
    /// The second future was ready, and the first was not.
    Right(R),
}

/// Waits until either of two futures completes, and drops the other. If both are ready at once, the result of `left` is
/// returned.
///
/// ```
/// use sim_core::process::{Either, Node, Program, race};
/// use sim_core::Duration;
///
/// /// Waits for a message, unless a request arrives first.
/// async fn message_first<A: Program>(node: Node<A>) -> Option<A::Message> {
///     match race(node.receive(), node.request()).await {
///         Either::Left((_, message)) => Some(message),
///         Either::Right((id, _)) => {
///             node.redirect(id, None);
///             None
///         }
///     }
/// }
/// ```
pub async fn race<L: Future, R: Future>(left: L, right: R) -> Either<L::Output, R::Output> {
    let (mut left, mut right) = (pin!(left), pin!(right));
    poll_fn(|cx| match left.as_mut().poll(cx) {
        Poll::Ready(output) => Poll::Ready(Either::Left(output)),
        Poll::Pending => right.as_mut().poll(cx).map(Either::Right),
    })
    .await
}
