//! Tests that every Rust block in the manual is an excerpt of code that CI compiles, and that all
//! manifests for users have the same profile.

use crate::{TUTORIAL, blocks, pages, read, read_example};

const SOURCES: &[&str] = &[
    "protocols/crates/paxos/src/early.rs",
    "protocols/crates/raft/src/highlight.rs",
    "protocols/libraries/tests/crdts.rs",
    "runner/examples/lock.rs",
    "runner/examples/server/main.rs",
    "runner/examples/service/first_test.rs",
    "runner/tests/manual/byzantine.rs",
    "runner/tests/manual/counter.rs",
    "runner/tests/manual/gossip.rs",
    "runner/tests/manual/stack.rs",
    "sim-core/serve/examples/highest.rs",
    // The example in its documentation.
    "sim-core/src/contract/process.rs",
];

/// Returns whether `source` contains the lines of `snippet`, apart from their indentation. A line that starts with
/// `// …` matches any number of lines.
fn is_excerpt(snippet: &str, source: &str) -> bool {
    let [snippet, source] = [snippet, source].map(|text| {
        let lines = text.lines().map(|line| line.trim_start_matches("//!").trim());
        lines.filter(|line| !line.is_empty()).collect::<Vec<_>>()
    });
    let mut rest = &source[..];
    for piece in snippet.split(|line| line.starts_with("// …")).filter(|piece| !piece.is_empty())
    {
        match rest.windows(piece.len()).position(|lines| lines == piece) {
            Some(start) => rest = &rest[start + piece.len()..],
            None => return false,
        }
    }
    true
}

#[test]
fn every_rust_block_is_part_of_a_compiled_file() {
    let sources: Vec<String> = SOURCES.iter().map(|path| read_example(path)).collect();
    let mut checked = 0;
    for (name, text) in pages().into_iter().filter(|(name, _)| name != TUTORIAL) {
        for (_, block) in blocks(&text).into_iter().filter(|(language, _)| language == "rust") {
            let is_compiled = sources.iter().any(|source| is_excerpt(&block, source));
            assert!(is_compiled, "{name}: no file in `SOURCES` contains this block:\n{block}");
            checked += 1;
        }
    }
    assert!(checked >= SOURCES.len(), "only {checked} blocks");
}

#[test]
fn the_guides_and_the_starters_have_the_profile_of_the_readme() {
    let readme = blocks(&read("README.md"));
    let profile =
        readme.iter().find_map(|(_, block)| block.find("[profile.").map(|at| &block[at..]));
    let profile = profile.expect("the README has a profile");
    for path in [
        "docs/guides/libraries.md",
        "docs/guides/tokio.md",
        "runner/examples/payments/manifest.toml",
        "runner/examples/service/manifest.toml",
        "runner/lib/src/lib.rs",
    ] {
        // `sim new` can write dependencies by path, which Cargo would otherwise build incrementally.
        let text = read(path).replace(", incremental = false", "");
        assert!(is_excerpt(profile, &text), "{path} lacks this profile:\n{profile}");
    }
}

#[test]
fn an_excerpt_must_mark_what_it_leaves_out() {
    let source = "one\n    two\nthree\n";
    assert!(is_excerpt("two\nthree", source) && is_excerpt("one\n// …\nthree", source));
    assert!(!is_excerpt("one\nthree", source) && !is_excerpt("three\n// …\none", source));
}
