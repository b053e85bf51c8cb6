//! Reads and writes the section `paths`, which says where a scenario's relative paths start.
//!
//! The folders are part of the text, so every scenario that is derived from another one inherits them. In memory, they are
//! relative to the working directory, and the section is left out if that is the only one. In a file, they are relative to the
//! folder from which `saved_in` leads to the file.

use std::cmp::Reverse;
use std::path::{Path, PathBuf};

use sim_text::paths::{absolute, folder_of, relative, shown};
use sim_text::start_folders::{StartFolders, join};
use sim_yaml::{Node, Value, in_brackets, list, map, scalar};

use crate::error::ScenarioErrors;
use crate::model::tree::configs;
use crate::read::source::ScenarioSource;
use crate::read::{splice, yaml};

const SECTION: &str = "paths";
const START_IN: &str = "start_in";
const TYPED_IN: &str = "typed_in";
const SAVED_IN: &str = "saved_in";

/// The keys of a config whose values contain paths of the host.
const KEYS_WITH_PATHS: [&str; 12] = [
    "program", "command", "client", "workload", "check", "test", "tests", "path", "image",
    "images", "root", "compose",
];

/// Returns the folders of a scenario in memory.
pub(crate) fn of_tree(tree: &Node) -> StartFolders {
    let field = |key| tree.get(SECTION)?.get(key);
    let listed = field(START_IN).into_iter().flat_map(Node::items);
    let mut folders = StartFolders::new(listed.filter_map(Node::text).map(PathBuf::from));
    let typed = field(TYPED_IN).into_iter().flat_map(Node::entries);
    folders.typed = typed
        .filter_map(|(path, folder)| Some((path.text()?.into(), folder.text()?.into())))
        .collect();
    folders
}

/// Returns the folders of a scenario's text in memory.
#[must_use]
pub fn of_text(text: &str) -> StartFolders {
    yaml::parse(text).map(|tree| of_tree(&tree)).unwrap_or_default()
}

/// Returns the text with which a scenario finds the same files when it is read from `file`.
#[must_use]
pub fn to_store(text: &str, file: &Path) -> String {
    let Some(tree) = with_programs(text) else { return text.into() };
    let (folders, place) = (of_tree(&tree), real(folder_of(file)));
    let main = real(folders.main());
    // The nearest folder that has both, so that nothing above the project is named.
    let Some(root) = place.ancestors().find(|it| main.starts_with(it)) else { return text.into() };
    let folders = folders.map(|it| Some(route(root, &real(it))));
    with_section(text, &tree, Some(section(&folders, Some(&route(root, &place)))))
}

/// Returns the text for a file whose place is not known. It finds the same files from this working directory.
#[must_use]
pub fn to_print(text: &str) -> String {
    with_programs(text).map_or_else(
        || text.into(),
        |tree| with_section(text, &tree, Some(section(&of_tree(&tree), None))),
    )
}

impl ScenarioSource {
    /// Lets the paths of a scenario that has just been read from its file start in the folder of that file.
    #[must_use]
    pub fn located(self) -> Self {
        // Neither a built-in scenario nor standard input has a folder.
        if !self.path.is_file() || self.path.starts_with("/dev") {
            return self;
        }
        let Some(tree) = with_programs(&self.text) else { return self };
        if tree.get(SECTION).is_some() {
            return self.restored();
        }
        let folders = StartFolders::new([from_here(folder_of(&self.path)), ".".into()]);
        self.with_folders(&tree, &folders)
    }

    /// Undoes [`to_store`].
    #[must_use]
    pub fn restored(self) -> Self {
        let tree = yaml::parse(&self.text).ok();
        let Some(tree) = tree.filter(|it| it.get(SECTION).is_some_and(is_valid)) else {
            return self;
        };
        let (stored, place) = (of_tree(&tree), real(folder_of(&self.path)));
        let saved_in = splice::follow(&tree, &[SECTION, SAVED_IN]).and_then(Node::text);
        let root = saved_in.and_then(|it| root_above(&place, Path::new(it)));
        let root = root.filter(|root| root.join(stored.main()).is_dir());
        let folders = match root.or_else(|| root_with_files(&place, &tree, &stored)) {
            Some(root) => stored.map(|it| Some(from_here(&root.join(it)))),
            // The file has been moved out of its project.
            None => {
                let kept = stored.map(|it| it.is_dir().then(|| it.into()));
                let mut folders =
                    StartFolders::new(kept.folders().iter().cloned().chain([from_here(&place)]));
                folders.typed = kept.typed;
                folders
            }
        };
        self.with_folders(&tree, &folders)
    }

    /// Like [`with_overrides`](Self::with_overrides), but the paths in the overrides start in the working directory.
    pub fn with_typed_overrides(self, overrides: &[String]) -> Result<Self, ScenarioErrors> {
        let source = self.with_overrides(overrides)?;
        let tree = yaml::parse(&source.text).ok();
        let Some(tree) = tree.filter(|it| it.get(SECTION).is_some_and(is_valid)) else {
            return Ok(source);
        };
        let (mut folders, mut words) = (of_tree(&tree), Vec::new());
        for (path, _) in overrides.iter().filter_map(|it| it.split_once('=')) {
            let keys = Vec::from_iter(path.split('.').map(str::trim));
            if let Some(value) = splice::follow(&tree, &keys) {
                collect_words(&keys, value, &mut words);
            }
        }
        let here = PathBuf::from(".");
        for word in words.into_iter().filter(|it| !it.is_empty() && Path::new(it).is_relative()) {
            if folders.folders().iter().chain([&here]).any(|it| join(it, word).exists()) {
                folders.typed.insert(word.into(), here.clone());
            }
        }
        Ok(source.with_folders(&tree, &folders))
    }

    fn with_folders(self, tree: &Node, folders: &StartFolders) -> Self {
        let section = (*folders != StartFolders::default()).then(|| section(folders, None));
        Self { text: with_section(&self.text, tree, section), ..self }
    }
}

/// Parses a scenario, unless it cannot name any file.
fn with_programs(text: &str) -> Option<Node> {
    let tree =
        (text.contains("linux") || text.contains("program")).then(|| yaml::parse(text))?.ok()?;
    let has_programs = tree.get("protocol").and_then(Node::text) == Some("linux")
        || configs(&tree).any(|(_, config)| config.get("program").is_some())
        || tree.get("matrix").is_some_and(|axes| in_brackets(axes).contains("program"));
    has_programs.then_some(tree)
}

/// An invalid section is left for the compiler to report.
fn is_valid(section: &Node) -> bool {
    section.get(START_IN).is_some()
        && section.entries().iter().all(|(key, value)| match key.text() {
            Some(START_IN) => matches!(value.value, Value::List(_)),
            Some(TYPED_IN) => matches!(value.value, Value::Map(_)),
            Some(SAVED_IN) => value.text().is_some(),
            _ => false,
        })
}

/// Collects all that could be a path in the value at `keys`, which may be a command line.
fn collect_words<'a>(keys: &[&'a str], value: &'a Node, words: &mut Vec<&'a str>) {
    value.items().iter().for_each(|item| collect_words(keys, item, words));
    for (key, value) in value.entries() {
        collect_words(&[keys, &[key.text().unwrap_or_default()]].concat(), value, words);
    }
    let mut in_config = keys.iter().skip_while(|key| **key != "config");
    if let Some(text) = value.text().filter(|_| in_config.any(|it| KEYS_WITH_PATHS.contains(it))) {
        words.extend(text.split(['\'', '"']).chain(text.split_whitespace()).chain([text]));
    }
}

/// Returns the folder from which `saved_in` leads to `place`. The last name may differ, because a later sweep moves saved failures
/// to a neighbouring folder.
fn root_above<'a>(place: &'a Path, saved_in: &Path) -> Option<&'a Path> {
    if saved_in == Path::new(".") {
        return Some(place);
    }
    let outer = saved_in.parent().filter(|it| !it.as_os_str().is_empty());
    let is_match = place.ends_with(saved_in)
        || outer.zip(place.parent()).is_some_and(|(outer, parent)| parent.ends_with(outer));
    place.ancestors().nth(saved_in.iter().count()).filter(|_| is_match)
}

/// Finds the root of a file that has been moved within its project. That is the nearest folder above it from which most of the
/// scenario's paths lead to files, unless the working directory has as many.
fn root_with_files<'a>(place: &'a Path, tree: &Node, stored: &StartFolders) -> Option<&'a Path> {
    let mut words = Vec::new();
    collect_words(&[], tree, &mut words);
    words.retain(|word| Path::new(word).is_relative() && Path::new(word).file_name().is_some());
    let found_from = |root: &Path| {
        let folders = || stored.folders().iter().chain(stored.typed.values());
        words.iter().filter(|word| folders().any(|it| root.join(it).join(word).exists())).count()
    };
    let best = place.ancestors().min_by_key(|root| Reverse(found_from(root)))?;
    (found_from(best) > found_from(Path::new("."))).then_some(best)
}

fn section(folders: &StartFolders, saved_in: Option<&Path>) -> Node {
    let name = |folder: &Path| Node {
        value: Value::Scalar { text: shown(folder), quoted: true },
        ..scalar("")
    };
    let mut entries = vec![(START_IN, list(folders.folders().iter().map(|it| name(it)).collect()))];
    if !folders.typed.is_empty() {
        entries.push((TYPED_IN, map(folders.typed.iter().map(|(path, it)| (&**path, name(it))))));
    }
    entries.extend(saved_in.map(|it| (SAVED_IN, name(it))));
    map(entries)
}

/// Replaces, adds or removes the section. It is added at the end, so that errors keep their line numbers.
fn with_section(text: &str, tree: &Node, section: Option<Node>) -> String {
    let edit = match section {
        Some(section) => splice::set(text, tree, &[SECTION], &in_brackets(&section)).ok(),
        None => splice::remove(text, tree, &[SECTION.into()]),
    };
    edit.map_or_else(|| text.into(), |edit| edit.applied_to(text))
}

/// Resolves the symbolic links in a path whose end need not exist yet.
fn real(path: &Path) -> PathBuf {
    let resolve =
        |start: &Path| Some(start.canonicalize().ok()?.join(path.strip_prefix(start).ok()?));
    let existing = path.ancestors().find_map(resolve);
    absolute(
        &existing
            .or_else(|| Some(Path::new(".").canonicalize().ok()?.join(path)))
            .unwrap_or_else(|| path.into()),
    )
}

fn route(from: &Path, to: &Path) -> PathBuf {
    if from == to { ".".into() } else { relative(from, to) }
}

fn from_here(folder: &Path) -> PathBuf {
    route(&real(Path::new(".")), &real(folder))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stored_file_finds_its_root_unless_it_has_moved_on_its_own() {
        let root = |place, saved_in| root_above(Path::new(place), Path::new(saved_in));
        let project = Some(Path::new("/shop"));
        assert_eq!(root("/shop/results/a/failures", "results/a/failures"), project);
        assert_eq!(root("/shop/results/a/earlier-failures", "results/a/failures"), project);
        assert_eq!(root("/shop/regressions", "regressions"), project);
        assert_eq!(root("/shop", "."), project);
        assert_eq!(root("/shop/tests/sim/regressions", "results/a/failures"), None);
        assert_eq!(root("/tmp/copies", "regressions"), None);
    }

    #[test]
    fn a_file_that_has_moved_within_its_project_finds_the_root_by_its_paths() {
        let project = tempfile::tempdir().unwrap();
        let place = project.path().join("tests/regressions");
        std::fs::create_dir_all(&place).unwrap();
        let tree = yaml::parse("config: { test: python3 tests/a.py, image: [.env] }").unwrap();
        let root = || root_with_files(&place, &tree, &StartFolders::default());
        assert_eq!(root(), None);
        std::fs::write(project.path().join("tests/a.py"), "").unwrap();
        assert_eq!(root(), Some(project.path()));
    }

    #[test]
    fn only_a_scenario_with_programs_gets_the_section() {
        let file = Path::new("results/a/failures/x.json");
        let raft = "protocol: raft\nabout: not a program\n";
        assert_eq!(to_store(raft, file), raft);
        let linux = "protocol: linux\nconfig: { test: ls }\n";
        let stored = to_store(linux, file);
        assert!(stored.starts_with(linux) && stored.contains("results/a/failures"), "{stored}");
        assert_eq!(ScenarioSource::new(file, stored).restored().text, linux);
    }
}
