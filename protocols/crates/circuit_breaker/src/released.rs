//! Names kept for compatibility with earlier releases.

/// The former name of [`CircuitBreaker`](crate::CircuitBreaker), kept for backward compatibility.
#[doc(hidden)]
pub use crate::CircuitBreaker as Breaker;
/// The former name of [`CircuitBreakerSubject`](crate::CircuitBreakerSubject), kept for backward compatibility.
#[doc(hidden)]
pub use crate::CircuitBreakerSubject as Payments;
/// The former name of [`CircuitState`](crate::CircuitState), kept for backward compatibility.
#[doc(hidden)]
pub use crate::CircuitState as Circuit;
/// The former name of [`EventualRecovery`](crate::EventualRecovery), kept for backward compatibility.
#[doc(hidden)]
pub use crate::EventualRecovery as Recovers;
/// The former name of [`ExponentialBackoffCheck`](crate::ExponentialBackoffCheck), kept for backward compatibility.
#[doc(hidden)]
pub use crate::ExponentialBackoffCheck as BacksOff;
/// The former name of [`FailureThresholdCheck`](crate::FailureThresholdCheck), kept for backward compatibility.
#[doc(hidden)]
pub use crate::FailureThresholdCheck as OpensForAReason;
/// The former name of [`NoCallsDuringCoolDown`](crate::NoCallsDuringCoolDown), kept for backward compatibility.
#[doc(hidden)]
pub use crate::NoCallsDuringCoolDown as LeftAlone;
/// The former name of [`NoCloseWithoutProbe`](crate::NoCloseWithoutProbe), kept for backward compatibility.
#[doc(hidden)]
pub use crate::NoCloseWithoutProbe as ClosesWhenAnswered;
/// The former name of [`NoDuplicatePayments`](crate::NoDuplicatePayments), kept for backward compatibility.
#[doc(hidden)]
pub use crate::NoDuplicatePayments as PaidOnce;
/// The former name of [`PaymentAttempt`](crate::PaymentAttempt), kept for backward compatibility.
#[doc(hidden)]
pub use crate::PaymentAttempt as Attempt;
/// The former name of [`PaymentNode`](crate::PaymentNode), kept for backward compatibility.
#[doc(hidden)]
pub use crate::PaymentNode as Shielded;
/// The former name of [`PaymentOutcome`](crate::PaymentOutcome), kept for backward compatibility.
#[doc(hidden)]
pub use crate::PaymentOutcome as Outcome;
/// The former name of [`PaymentRequest`](crate::PaymentRequest), kept for backward compatibility.
#[doc(hidden)]
pub use crate::PaymentRequest as Pay;
/// The former name of [`PaymentService`](crate::PaymentService), kept for backward compatibility.
#[doc(hidden)]
pub use crate::PaymentService as Service;
/// The former name of [`ReplyMatchesOutcome`](crate::ReplyMatchesOutcome), kept for backward compatibility.
#[doc(hidden)]
pub use crate::ReplyMatchesOutcome as OutcomeIsTrue;

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    NeverForgives, CountsStragglers, FloodsHalfOpen, TriesOnce, RestsByWallClock, PaysAgain,
    PaidUnwritten,
}
