//! What is stored about runs: recordings, saved failures and shards.

pub mod file_hashes;
pub mod file_parts;
pub(crate) mod fingerprints;
pub mod recording;
pub mod saved_failure;
pub mod shards;
