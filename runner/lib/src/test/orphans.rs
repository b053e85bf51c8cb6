//! Reports the regressions that no test runs any longer, because their test or its file was renamed or removed.
//!
//! This is a warning and not a failure, because the test may exist with other features or on another platform.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::Once;
use std::{env, fs, thread};

use sim_scenario::files_below;
use sim_view::terminal::{ColorMode, print_error};

/// Prints the warnings past the test harness. `own` is a test's default folder, `PACKAGE/sim-regressions/CRATE/TEST`.
pub(super) fn warn_once(own: &Path) {
    static WARNED: Once = Once::new();
    WARNED.call_once(|| {
        for folder in orphans(own, listed_tests).unwrap_or_default() {
            let text = format!(
                "warning: no test runs the regressions in {}\n\
                 If you renamed their test or its file, rename the folder too. Otherwise, delete it.",
                folder.display()
            );
            print_error(ColorMode::Never, &text);
        }
    });
}

fn orphans(own: &Path, list: impl FnOnce() -> Option<Vec<String>>) -> Option<Vec<PathBuf>> {
    let own_crate = own.parent()?;
    let root = own_crate.parent()?;
    let package = root.parent()?;
    let manifest = fs::read_to_string(package.join("Cargo.toml")).ok()?.replace('-', "_");
    let others = |parent: &Path| {
        let has_files = |folder: &PathBuf| files_below(folder).is_ok_and(|files| !files.is_empty());
        children(parent).filter(|it| it != own && it.is_dir()).filter(has_files).collect::<Vec<_>>()
    };
    let mut found = others(own_crate);
    // A custom harness might run its tests instead of listing them.
    let tests = (!found.is_empty() && !manifest.contains("harness")).then(list).flatten();
    found.retain(|folder| {
        // The second `Test` of a function has the suffix `-2`.
        let name = name(folder).split('-').next().unwrap_or_default().replace('.', "::");
        tests.as_ref().is_some_and(|tests| !tests.contains(&name))
    });
    let sources = ["tests", "examples", "benches", "src/bin"].map(|it| package.join(it));
    let is_target = |wanted: &str| {
        let mut files = sources.iter().flat_map(|folder| children(folder));
        manifest.contains(&format!("\"{wanted}\""))
            || files.any(|file| name(&file.with_extension("")).replace('-', "_") == wanted)
    };
    let removed = children(root).filter(|folder| folder != own_crate && !is_target(name(folder)));
    found.extend(removed.flat_map(|folder| others(&folder)));
    // A test can also choose its folder with `Test::regressions`.
    found.retain(|folder| {
        let written = format!("{}/{}\"", folder.parent().map_or("", name), name(folder));
        !["src", "tests", "examples"].iter().any(|it| mentions(&package.join(it), &written))
    });
    found.sort();
    Some(found)
}

/// Asks the test harness for the names of all tests in this executable.
fn listed_tests() -> Option<Vec<String>> {
    let own = thread::current().name().filter(|name| *name != "main")?.to_owned();
    let output = Command::new(env::current_exe().ok()?).arg("--list").output().ok()?;
    let text = String::from_utf8(output.stdout).ok()?;
    let names = text.lines().filter_map(|line| line.strip_suffix(": test")).map(String::from);
    Some(names.collect::<Vec<_>>()).filter(|names| names.contains(&own))
}

/// Whether a Rust file at or below `path` contains `text`.
fn mentions(path: &Path, text: &str) -> bool {
    match path.extension().is_some_and(|extension| extension == "rs") {
        true => fs::read_to_string(path).is_ok_and(|code| code.contains(text)),
        false => !path.is_symlink() && children(path).any(|child| mentions(&child, text)),
    }
}

fn children(folder: &Path) -> impl Iterator<Item = PathBuf> + use<> {
    fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path())
}

fn name(path: &Path) -> &str {
    path.file_name().and_then(|name| name.to_str()).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_folders_without_a_test_are_reported() {
        let package = tempfile::tempdir().unwrap();
        let write = |path: PathBuf, text: &str| {
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, text).unwrap();
        };
        write(package.path().join("Cargo.toml"), "name = \"my-lib\"");
        write(package.path().join("tests/other-file.rs"), "\"sim-regressions/own/chosen\"");
        let root = package.path().join("sim-regressions");
        let unused = ["old_file/a", "own/old_name"];
        let used = ["own/a", "own/inner.b-2", "own/chosen", "other_file/a", "my_lib/a"];
        used.iter().chain(&unused).for_each(|it| write(root.join(it).join("x.yaml"), ""));
        let found = orphans(&root.join("own/a"), || Some(vec!["a".into(), "inner::b".into()]));
        assert_eq!(found.unwrap(), unused.map(|it| root.join(it)));
    }
}
