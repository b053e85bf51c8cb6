//! Replaces only the random bytes of one thread, without a [`LibcCallHandler`](crate::LibcCallHandler).

use std::cell::Cell;
use std::hash::RandomState;

type Generator = Box<dyn FnMut() -> u64>;

thread_local! {
    static GENERATOR: Cell<Option<Generator>> = const { Cell::new(None) };
}

/// Calls `run`, during which this thread's requests for random bytes are answered by `generator`.
///
/// If the thread has not created a `HashMap` before, `generator` also decides the order of all its hash maps. This
/// works on macOS and on Linux with glibc.
///
/// ```
/// use std::hash::{BuildHasher, RandomState};
/// use std::thread;
///
/// use sim_tokio_system::with_random_words;
///
/// let hash = |word| {
///     let run = move || with_random_words(move || word, || RandomState::new().hash_one("key"));
///     thread::spawn(run).join().unwrap()
/// };
/// # #[cfg(any(all(target_os = "linux", target_env = "gnu"), target_os = "macos"))]
/// assert_eq!(hash(1), hash(1));
/// assert_ne!(hash(1), hash(2));
/// ```
pub fn with_random_words<T>(
    generator: impl FnMut() -> u64 + 'static,
    run: impl FnOnce() -> T,
) -> T {
    struct RestoreOnDrop(Option<Generator>);
    impl Drop for RestoreOnDrop {
        fn drop(&mut self) {
            GENERATOR.set(self.0.take());
        }
    }
    #[cfg(any(all(target_os = "linux", target_env = "gnu"), target_os = "macos"))]
    crate::libc_functions::link();
    let _outer = RestoreOnDrop(GENERATOR.replace(Some(Box::new(generator))));
    // Draw the keys first, so that they do not depend on what else asks for random bytes.
    std::hint::black_box(RandomState::new());
    run()
}

/// Returns the next bytes of this thread's generator, if it has one.
#[cfg(any(all(target_os = "linux", target_env = "gnu"), target_os = "macos"))]
pub(crate) fn next_bytes() -> Option<[u8; 8]> {
    let mut generator = GENERATOR.try_with(Cell::take).ok()??;
    let word = generator();
    GENERATOR.set(Some(generator));
    Some(word.to_le_bytes())
}
