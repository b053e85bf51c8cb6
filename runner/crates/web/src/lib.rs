//! The simulator, compiled to WebAssembly. It runs the simulation described by a URL query string, and renders the run
//! as an HTML timeline.
//!
//! The WebAssembly module has no imports, and exchanges data with `index.html` through a single buffer. The page calls
//! `sim_room` to allocate the buffer, writes the query into it, and calls `sim_answer`. It then reads the response,
//! using `sim_start` and `sim_length` to get its address and length.

#![cfg(target_family = "wasm")]
#![expect(
    unsafe_code,
    reason = "JavaScript needs fixed export names, and these do not collide with any other symbol"
)]

use std::cell::RefCell;

use sim_runner_lib::Catalogue;
use sim_runner_lib::internal::{BuiltInScenarios, site};

thread_local! {
    /// The buffer shared with JavaScript. It first holds the query, and then the response.
    static BUFFER: RefCell<Vec<u8>> = const { RefCell::new(Vec::new()) };
}

/// Allocates a buffer of `bytes` bytes for the query.
#[unsafe(export_name = "sim_room")]
pub extern "C" fn room(bytes: usize) {
    BUFFER.set(vec![0; bytes]);
}

/// Runs the query in the buffer. On success, replaces the buffer's contents with the HTML page and returns `true`.
/// On failure, replaces them with an error message and returns `false`.
#[unsafe(export_name = "sim_answer")]
pub extern "C" fn answer() -> bool {
    let engines = sim_protocols::engines().into_iter().chain([sim_programs::engine()]);
    let scenarios = BuiltInScenarios::new(sim_scenarios::FILES)
        .with_worked_examples(sim_scenarios::WORKED_EXAMPLES);
    let catalogue = Catalogue::from_iter(engines)
        .with_readmes(sim_protocols::READMES)
        .with_scenarios(scenarios);
    let page = site::page(&catalogue, &String::from_utf8_lossy(&BUFFER.take()));
    let is_page = page.is_ok();
    BUFFER.set(page.unwrap_or_else(String::into_bytes));
    is_page
}

/// The address of the buffer in the module's memory.
#[unsafe(export_name = "sim_start")]
pub extern "C" fn start() -> *mut u8 {
    BUFFER.with_borrow_mut(Vec::as_mut_ptr)
}

/// The length of the buffer.
#[unsafe(export_name = "sim_length")]
pub extern "C" fn length() -> usize {
    BUFFER.with_borrow(Vec::len)
}
