//! Tests the linearizability checker, using example histories and a reference checker.
//!
//! The reference checker (`reference.rs`) follows the definition literally, trying all orders without partitioning,
//! caching or pruning. It is simple enough to verify by inspection, but too slow for more than ten operations.

mod anomalies;
mod cases;
mod models;
mod randomised;
mod reference;
mod registers;
mod sizes;
mod text;

use std::collections::BTreeMap;
use std::fmt::Debug;

use sim_core::check::linearizable::Model;
use sim_core::history::{History, Operation, Outcome};
use sim_core::internal::check::linearizable::{Checker, Counterexample, Verdict};
use sim_core::{ClientId, RequestId, Time};

use models::*;
use reference::*;
use text::*;
