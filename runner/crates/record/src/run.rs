//! Runs simulations. All runs are started from this module.
//!
//! | module | job |
//! |---|---|
//! | [`scenario`] | prepares a scenario to run |
//! | [`seed`] | runs one seed, and checks its properties |
//! | [`ending`] | continues that run until the system has shown that it still works |
//! | `programs` | reads the reports of machines, and adds the parts of the ending that only programs need |
//! | `controls` | repeats the seed with one change, where the run itself cannot decide |
//! | `findings` | collects what these have found, and weighs it |
//! | [`report`], [`outcome`] | hold the result |
//! | [`files`] | stores runs |
//! | [`process`] | connects runs to the real process |

mod controls;
pub mod ending;
pub mod files;
mod findings;
pub mod outcome;
pub mod process;
mod programs;
pub mod report;
pub mod scenario;
pub mod seed;
