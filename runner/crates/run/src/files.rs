//! What is stored about runs: saved failures, and the parts that all result files share.

pub mod file_hashes;
pub mod file_parts;
pub mod saved_failure;
