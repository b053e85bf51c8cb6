//! In the protocols that people read first, a case-insensitive search for a name that `sim` prints must find the line
//! that uses it, and not just a table.

use std::fs;

use sim_core::subject::NameKind;

use crate::{files_below, root};

const PROTOCOLS: [&str; 4] = ["raft", "paxos", "pbft", "nakamoto"];

/// The files that only declare names or support tests.
const SKIPPED: [&str; 7] =
    ["embedded.rs", "flaw.rs", "names.rs", "released.rs", "renames.rs", "testing.rs", "wire.rs"];

/// Returns the source of a protocol and of the shared parts in lower case, without tests.
fn source(protocol: &str) -> String {
    let mut source = String::new();
    for folder in [&format!("protocols/crates/{protocol}/src"), "protocols/src/parts/src"] {
        for file in files_below(&root().join(folder), "rs") {
            if !SKIPPED.iter().any(|name| file.ends_with(name)) {
                let text = fs::read_to_string(file).expect("the file is readable");
                source.extend(text.split("#[cfg(test)]\nmod tests").next());
            }
        }
    }
    source.to_lowercase()
}

#[test]
fn a_printed_name_leads_to_the_line_that_uses_it() {
    let mut missing = Vec::new();
    for protocol in PROTOCOLS {
        let mut all = sim_protocols::engines().into_iter().map(|engine| engine.facts());
        let metadata = all.find(|it| it.name == protocol).expect("the protocol is built in");
        let (source, renames) = (source(protocol), metadata.renames);
        // Some line of code must have the name as a whole word, after `marker`.
        let mut require = |marker: &str, name: &str| {
            let code = source.lines().filter(|line| !line.trim_start().starts_with("//"));
            let uses = code.filter_map(|line| Some(line.split_once(marker)?.1));
            let mut words =
                uses.flat_map(|rest| rest.split(|it: char| !it.is_alphanumeric() && it != '_'));
            if !words.any(|word| word.eq_ignore_ascii_case(name)) {
                missing.push(format!("{protocol}: {name} after `{marker}`"));
            }
        };
        metadata.points.iter().for_each(|point| require("reached(", renames.point(point.name)));
        metadata.flaws.iter().for_each(|flaw| require("::", renames.flaw(flaw.name)));
        metadata.messages.iter().for_each(|message| require("::", message));
        metadata.timers.iter().for_each(|timer| require("timer::", timer));
        // Any other setting has the name of its field.
        let settings = renames.entries().filter(|rename| rename.kind == NameKind::Setting);
        settings.for_each(|setting| require("config", setting.current));
        for property in &metadata.properties {
            // The name heads the documentation of its checker, or is declared beside it.
            let name = renames.property(property.name);
            if !source.contains(&format!("/// `{name}`: "))
                && !source.contains(&format!("\"{name}\""))
            {
                missing.push(format!("{protocol}: the property {name}"));
            }
        }
    }
    assert!(missing.is_empty(), "{missing:#?}");
}
