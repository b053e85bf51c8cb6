//! Bytes that traces show in decoded form.

use std::hash::{Hash, Hasher};
use std::ops::Deref;
use std::rc::Rc;
use std::{fmt, thread};

use sim_text::host;

/// A message or record in a library's own encoding. It dereferences to its bytes, and traces show it decoded.
///
/// ```
/// # use sim_runner_lib::Encoded;
/// let message = Encoded::new([0, 7], |bytes| format!("Ping({})", bytes[1]));
/// assert_eq!(*message, [0, 7]);
/// assert_eq!(format!("{message:?}"), "Ping(7)");
/// ```
#[derive(Clone)]
pub struct Encoded {
    bytes: Rc<[u8]>,
    describe: fn(&[u8]) -> String,
}

impl Encoded {
    /// Copies `bytes`. `describe` decodes and formats them, and is only called for runs that are shown.
    pub fn new(bytes: impl AsRef<[u8]>, describe: fn(&[u8]) -> String) -> Self {
        Self { bytes: bytes.as_ref().into(), describe }
    }
}

impl Deref for Encoded {
    type Target = [u8];

    fn deref(&self) -> &[u8] {
        &self.bytes
    }
}

impl PartialEq for Encoded {
    fn eq(&self, other: &Self) -> bool {
        self.bytes == other.bytes
    }
}

impl Eq for Encoded {}

impl Hash for Encoded {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.bytes.hash(state);
    }
}

impl fmt::Debug for Encoded {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (bytes, describe) = (&*self.bytes, self.describe);
        // Showing a run must not change it, so a decoder's panic must not end the run.
        let decode = move || std::panic::catch_unwind(|| describe(bytes)).ok();
        // For the same reason, keep the decoder away from the run's thread, on which each new `HashMap` changes the
        // order of all later ones.
        let text = match cfg!(feature = "seed-hash-maps") {
            true => {
                thread::scope(|scope| host::spawn(scope, "decoder", decode).join().ok().flatten())
            }
            false => decode(),
        };
        match text {
            Some(text) => f.write_str(&text),
            None => write!(f, "Undecodable(b\"{}\")", bytes.escape_ascii()),
        }
    }
}
