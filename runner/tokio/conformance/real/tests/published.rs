//! Runs the conformance programs on the real tokio. `BLESS=1 cargo test` records their output.

use std::fmt::Write;

use programs::{OutputLog, EXPECTED, PROGRAMS};

#[test]
fn output_matches_the_recording() {
    let mut all = String::new();
    for program in PROGRAMS {
        let notes = OutputLog::default();
        let uses_network = ["tcp/", "udp/"].iter().any(|start| program.name.starts_with(start));
        let mut runtime = tokio::runtime::Builder::new_current_thread();
        let runtime = runtime.enable_all().start_paused(!uses_network).build();
        let runtime = runtime.expect("the runtime can be built");
        runtime.block_on((program.run)(notes.clone()));
        write!(all, "{}\n{notes}", program.name).expect("writing to a string cannot fail");
    }
    if std::env::var_os("BLESS").is_some() {
        std::fs::write(concat!(env!("CARGO_MANIFEST_DIR"), "/../notes.txt"), all)
            .expect("the folder can be written");
    } else {
        assert_eq!(all, EXPECTED);
    }
}
