//! The simulator as a WebAssembly module, which turns a URL query string into an HTML timeline.
//!
//! The module has no imports and shares a single buffer with `index.html`. The page calls `sim_room`, writes the query
//! into the buffer, calls `sim_answer`, and then reads `sim_length` bytes starting at `sim_start`.

#![cfg(target_family = "wasm")]
#![expect(
    unsafe_code,
    reason = "JavaScript needs fixed export names, and these do not collide with any other symbol"
)]

use std::cell::RefCell;

use sim_runner_lib::scenario::BuiltInScenarios;
use sim_runner_lib::{Catalogue, site};

thread_local! {
    /// Holds the query, which is later replaced by the response.
    static BUFFER: RefCell<Vec<u8>> = const { RefCell::new(Vec::new()) };
}

/// Allocates a buffer of `bytes` bytes for the query.
#[unsafe(export_name = "sim_room")]
pub extern "C" fn room(bytes: usize) {
    BUFFER.set(vec![0; bytes]);
}

/// Replaces the query with the HTML timeline and returns true, or with an error message and returns false.
#[unsafe(export_name = "sim_answer")]
pub extern "C" fn answer() -> bool {
    let engines = sim_protocols::engines().into_iter().chain([sim_programs::engine()]);
    let catalogue =
        Catalogue::from_iter(engines).with_scenarios(BuiltInScenarios::new(sim_scenarios::ALL));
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
