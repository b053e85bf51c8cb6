//! Protocol crates set `doctest = false` to save build time. This checks that none of those crates has a doc example.

use std::fs;
use std::path::Path;

use crate::files;

#[test]
fn each_example_in_the_comments_of_a_protocol_is_tested() {
    let protocols = Path::new(env!("CARGO_MANIFEST_DIR")).join("../protocols/crates");
    let text = |path: &Path| fs::read_to_string(path).expect("the file is readable");
    let mut examples = 0;
    for manifest in files(&protocols, &["toml"]) {
        let is_tested = !text(&manifest).contains("doctest = false");
        for file in files(manifest.parent().expect("a file has a parent folder"), &["rs"]) {
            let is_of_the_library = !file.components().any(|part| part.as_os_str() == "examples");
            if is_of_the_library && text(&file).contains("```") {
                examples += 1;
                assert!(is_tested, "{} has an example: remove `doctest = false`", file.display());
            }
        }
    }
    assert!(examples > 0, "`clocks` has examples");
}
