//! Finds the crate that is making a call.

use std::backtrace::Backtrace;

use sim_tokio_system::unobserved;

/// The crates that only pass a call on.
const PLUMBING: [&str; 7] =
    ["std", "core", "alloc", "__rustc", "tokio", "sim_tokio", "sim_tokio_system"];

/// The innermost crates on this thread's stack, as the subject of a sentence.
pub(super) fn caller() -> String {
    let backtrace = unobserved(|| Backtrace::force_capture().to_string());
    match crates(&backtrace)[..] {
        [] => "the service".into(),
        [only] => format!("the crate `{only}`"),
        [inner, outer, ..] => format!("the crate `{inner}` (called by `{outer}`)"),
    }
}

/// The crates in the frames of the running task, from the innermost. Stable Rust only offers a backtrace as text.
fn crates(backtrace: &str) -> Vec<&str> {
    let functions = backtrace.lines().filter_map(|line| {
        let (number, function) = line.trim_start().split_once(": ")?;
        number.parse::<u32>().is_ok().then_some(function)
    });
    let names = functions
        .take_while(|function| !function.starts_with("<sim_tokio::kernel::Within"))
        .filter_map(|function| function.split_once("::")?.0.rsplit(['<', '&', ' ', '(']).next());
    let mut crates = Vec::new();
    for name in names.take_while(|name| *name != "sim_core") {
        if !PLUMBING.contains(&name) && !crates.contains(&name) {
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
            5: <sim_tokio::kernel::Within<F> as core::future::future::Future>::poll
            6: simulation::main";
        assert_eq!(crates(backtrace), ["store", "shop"]);
        assert!(crates("0: <unknown>").is_empty());
    }
}
