//! When a call bypasses the simulation, this module uses a backtrace to find out which crate made the call.

use std::backtrace::Backtrace;

use sim_tokio_system::unobserved;

/// Crates that only forward calls, and so are never reported as the caller.
const IGNORED_CRATES: [&str; 7] =
    ["std", "core", "alloc", "__rustc", "tokio", "sim_tokio", "sim_tokio_system"];

/// Describes the caller by naming the innermost crates on this thread's call stack. The result is worded so that it can
/// be used at the start of an error message.
pub(super) fn caller() -> String {
    let backtrace = unobserved(|| Backtrace::force_capture().to_string());
    match crates(&backtrace)[..] {
        [] => "the service".into(),
        [only] => format!("the crate `{only}`"),
        [inner, outer, ..] => format!("the crate `{inner}` (called by `{outer}`)"),
    }
}

/// Returns the crates that appear in the running task's stack frames, innermost first. This has to parse the formatted
/// backtrace, because stable Rust provides no access to individual frames.
fn crates(backtrace: &str) -> Vec<&str> {
    let functions = backtrace.lines().filter_map(|line| {
        let (number, function) = line.trim_start().split_once(": ")?;
        number.parse::<u32>().is_ok().then_some(function)
    });
    let names = functions
        .take_while(|function| !function.starts_with("<sim_tokio::kernel::KernelScopedFuture"))
        .filter_map(|function| function.split_once("::")?.0.rsplit(['<', '&', ' ', '(']).next());
    let mut crates = Vec::new();
    for name in names.take_while(|name| *name != "sim_core") {
        if !IGNORED_CRATES.contains(&name) && !crates.contains(&name) {
            crates.push(name);
        }
    }
    crates
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_foreign_crates_of_the_task_are_named() {
        let backtrace = "0: open64
            1: std::fs::write
                 at /src/other::fs.rs:1:2
            2: <&mut store::Log as std::io::Write>::write
            3: store::put
            4: <F as shop::Handler>::call::{{closure}}
            5: <sim_tokio::kernel::KernelScopedFuture<F> as core::future::future::Future>::poll
            6: simulation::main";
        assert_eq!(crates(backtrace), ["store", "shop"]);
        assert!(crates("0: <unknown>").is_empty());
    }
}
