//! Stubs for tokio's signal API. Simulated processes never receive signals, not even when a crash terminates them.

/// Waits for Ctrl-C. This never completes, because simulated nodes receive no signals.
#[expect(clippy::missing_errors_doc, reason = "this function never fails")]
pub async fn ctrl_c() -> std::io::Result<()> {
    std::future::pending().await
}

/// Unix signals.
pub mod unix {
    use std::task::{Context, Poll};

    /// A kind of signal.
    #[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
    pub struct SignalKind(i32);

    macro_rules! kinds {
        ($($name:ident = $number:literal),+) => {
            impl SignalKind {
                $(
                    #[doc = concat!("Signal ", $number, ".")]
                    #[must_use]
                    pub const fn $name() -> Self {
                        Self($number)
                    }
                )+
            }
        };
    }
    kinds!(
        hangup = 1,
        interrupt = 2,
        quit = 3,
        user_defined1 = 10,
        user_defined2 = 12,
        pipe = 13,
        alarm = 14,
        terminate = 15,
        child = 17,
        window_change = 28,
        io = 29
    );

    impl SignalKind {
        /// Creates a signal kind from its number.
        #[must_use]
        pub const fn from_raw(number: i32) -> Self {
            Self(number)
        }

        /// Returns the signal's number.
        #[must_use]
        pub const fn as_raw_value(&self) -> i32 {
            self.0
        }
    }

    impl From<i32> for SignalKind {
        fn from(number: i32) -> Self {
            Self(number)
        }
    }

    impl From<SignalKind> for i32 {
        fn from(kind: SignalKind) -> Self {
            kind.0
        }
    }

    /// A listener for one kind of signal.
    #[derive(Debug)]
    pub struct Signal(());

    /// Creates a listener for the given kind of signal. In a simulation, the listener never receives a signal.
    #[expect(clippy::missing_errors_doc, reason = "this function never fails")]
    pub fn signal(_: SignalKind) -> std::io::Result<Signal> {
        Ok(Signal(()))
    }

    impl Signal {
        /// Waits for the next signal. This never completes, because simulated nodes receive no signals.
        pub async fn recv(&mut self) -> Option<()> {
            std::future::pending().await
        }

        /// Polls for the next signal. This always returns `Pending`, because simulated nodes receive no signals.
        pub fn poll_recv(&mut self, _: &mut Context<'_>) -> Poll<Option<()>> {
            Poll::Pending
        }
    }
}
