//! How large an image may be. `docs/reference/compose.md#images` lists the same limits.

use crate::ImageError;

/// The largest amount of something that is accepted.
pub(crate) struct Limit {
    pub(crate) most: u64,
    text: &'static str,
}

impl Limit {
    pub(crate) fn check(&self, amount: u64) -> Result<(), ImageError> {
        if amount > self.most {
            return Err(ImageError::new(
                format!("it exceeds the limit of {}", self.text),
                "use an image within that limit",
            ));
        }
        Ok(())
    }

    /// Adds `amount` to `total`, and checks the sum.
    pub(crate) fn add(&self, total: &mut u64, amount: u64) -> Result<(), ImageError> {
        *total = total.saturating_add(amount);
        self.check(*total)
    }
}

pub(crate) const BYTES: Limit = Limit { most: 16 << 30, text: "16 GiB of uncompressed data" };
pub(crate) const ENTRIES: Limit = Limit { most: 1_000_000, text: "1,000,000 entries" };
pub(crate) const LAYERS: Limit = Limit { most: 256, text: "256 layers" };
pub(crate) const MANIFESTS: Limit = Limit { most: 4096, text: "4,096 manifests" };
pub(crate) const DOCUMENT: Limit = Limit { most: 4 << 20, text: "4 MiB for a JSON document" };
pub(crate) const HEADERS: Limit = Limit { most: 1 << 20, text: "1 MiB of headers for an entry" };
pub(crate) const PATH: Limit = Limit { most: 4096, text: "4,096 bytes for a path" };
pub(crate) const LINKS: Limit = Limit { most: 40, text: "40 symbolic links in a path" };
