//! Finds the one image that a path or a name refers to.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::{fs, io};

use crate::ImageError;
use crate::cache::{self, Cache};
use crate::catalogue::{self, Candidate, Contents, PLATFORM, Plan};
use crate::name::{self, Name};
use crate::store::Store;

pub(crate) enum Found {
    Folder(PathBuf),
    Image(Source, Box<Plan>),
}

/// An archive or layout, which is opened at most once, and only if the cache is not enough.
#[derive(Clone)]
pub(crate) struct Source {
    path: PathBuf,
    store: Option<Rc<Store>>,
}

impl Source {
    pub(crate) fn store(&mut self, cache: &Cache) -> Result<Rc<Store>, ImageError> {
        let store = match self.store.take() {
            Some(store) => store,
            None => Rc::new(Store::open(&self.path, cache)?),
        };
        Ok(Rc::clone(self.store.insert(store)))
    }
}

pub(crate) fn by_path(path: &Path, cache: &Cache) -> Result<Found, ImageError> {
    if path.is_dir() && !is_layout(path) {
        return Ok(Found::Folder(path.to_owned()));
    }
    choose(list(path, cache)?, "refer to one of them by name, or save it on its own")
}

pub(crate) fn by_name(reference: &str, folder: &Path, cache: &Cache) -> Result<Found, ImageError> {
    let name = Name::parse(reference).ok_or_else(|| {
        ImageError::new(
            "it is not a valid image name",
            "write a name such as `postgres:16`, or a path that starts with `./`",
        )
    })?;
    let (mut matches, mut others, mut root) = (Vec::new(), BTreeSet::new(), None);
    for path in children(folder).map_err(|error| ImageError::unreadable(folder, error))? {
        let file = path.file_name().unwrap_or_default().to_string_lossy();
        let archive = name::archive_stem(&file);
        let stem = archive.unwrap_or(&file);
        let conventional = name.matches_file(stem);
        if archive.is_none() && !is_layout(&path) {
            if conventional && path.is_dir() && !name.is_pinned() {
                root = Some(path);
            }
            continue;
        }
        match list(&path, cache) {
            Ok(candidates) => {
                for (source, candidate) in candidates {
                    if has_name(&candidate, stem, &name) {
                        matches.push((source, candidate));
                    } else {
                        others.insert(describe(&source, &candidate));
                    }
                }
            }
            Err(error) if conventional => return Err(in_file(&path, error)),
            Err(error) => {
                others.insert(format!("the unusable `{file}` ({})", error.what));
            }
        }
    }
    let fix = "remove all but one of them, or give the path of one";
    match (root, matches.first()) {
        (None, None) => Err(missing(&name, folder, others)),
        (None, Some(_)) => choose(matches, fix),
        (Some(root), None) => Ok(Found::Folder(root)),
        (Some(root), Some((source, candidate))) => {
            Err(ambiguous(&[format!("`{}`", root.display()), describe(source, candidate)], fix))
        }
    }
}

fn is_layout(path: &Path) -> bool {
    path.join("oci-layout").is_file()
}

fn children(folder: &Path) -> io::Result<BTreeSet<PathBuf>> {
    if is_layout(folder) {
        return Ok([folder.to_owned()].into());
    }
    match fs::read_dir(folder) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(BTreeSet::new()),
        entries => entries?.map(|entry| Ok(entry?.path())).collect(),
    }
}

fn list(path: &Path, cache: &Cache) -> Result<Vec<(Source, Candidate)>, ImageError> {
    let metadata = path.metadata().map_err(|error| ImageError::unreadable(path, error))?;
    let mut source = Source { path: path.to_owned(), store: None };
    let mut read = || source.store(cache).map(|store| catalogue::read(&store));
    let candidates = if metadata.is_dir() {
        read()??
    } else if metadata.is_file() {
        // An archive without images is remembered too, so that it is not decompressed for every lookup.
        cache.remember(&format!("archive {path:?} {}", cache::stamp(&metadata)), read)??
    } else {
        return Err(ImageError::damaged("it is neither a regular file nor a folder"));
    };
    Ok(candidates.into_iter().map(|candidate| (source.clone(), candidate)).collect())
}

/// The name of the file, `stem`, can supply what an image's labels omit, but never overrides them.
fn has_name(candidate: &Candidate, stem: &str, name: &Name) -> bool {
    let Candidate { labels, contents } = candidate;
    let named_by_file = name.matches_file(stem);
    if name.is_pinned() {
        return labels.digests.contains(&name.version)
            || matches!(contents, Ok(Contents::Runnable(plan)) if plan.digest == name.version)
            || (named_by_file && labels.names.is_empty() && labels.digests.is_empty());
    }
    let is_name = |label: &str| Name::parse(label).as_ref() == Some(name);
    let matches = |label: &String| {
        if label.contains([':', '/']) {
            // Podman adds this prefix to the images that it builds.
            is_name(label) || label.strip_prefix("localhost/").is_some_and(is_name)
        } else {
            *label == name.version
                && (named_by_file || stem == name::conventional(&name.repository))
        }
    };
    labels.names.iter().any(matches) || (named_by_file && labels.names.is_empty())
}

fn choose(mut candidates: Vec<(Source, Candidate)>, fix: &str) -> Result<Found, ImageError> {
    candidates.sort_by_key(|(_, candidate)| candidate.labels.specialised);
    let (mut chosen, mut descriptions) = (None, Vec::new());
    let (mut digests, mut baselines, mut platforms) =
        (BTreeSet::new(), BTreeSet::new(), BTreeSet::new());
    for (source, candidate) in candidates {
        let description = describe(&source, &candidate);
        if candidate.labels.specialised && baselines.contains(&description) {
            continue;
        }
        match candidate.contents.map_err(|error| in_file(&source.path, error))? {
            Contents::OtherPlatform(platform) => {
                platforms.insert(platform);
            }
            Contents::Runnable(plan) => {
                if digests.insert(plan.digest.clone()) {
                    descriptions.push(description.clone());
                    chosen = Some(Found::Image(source, plan));
                }
                if !candidate.labels.specialised {
                    baselines.insert(description);
                }
            }
        }
    }
    match chosen {
        Some(_) if descriptions.len() > 1 => Err(ambiguous(&descriptions, fix)),
        Some(found) => Ok(found),
        None if platforms.is_empty() => Err(ImageError::damaged("it contains no image")),
        None => Err(ImageError::new(
            format!("it is built for {}, not {PLATFORM}", Vec::from_iter(platforms).join(", ")),
            format!("pull or build it with `--platform {PLATFORM}`, and save it again"),
        )),
    }
}

fn describe(source: &Source, candidate: &Candidate) -> String {
    let file = source.path.file_name().unwrap_or_default().display();
    match candidate.labels.names.first() {
        Some(name) => format!("`{name}` in `{file}`"),
        None => format!("an untagged image in `{file}`"),
    }
}

fn in_file(path: &Path, error: ImageError) -> ImageError {
    let file = path.file_name().unwrap_or_default().display();
    ImageError::new(format!("{} (in `{file}`)", error.what), error.fix)
}

fn ambiguous(descriptions: &[String], fix: &str) -> ImageError {
    ImageError::new(format!("it matches several images: {}", descriptions.join(", ")), fix)
}

fn missing(name: &Name, folder: &Path, others: BTreeSet<String>) -> ImageError {
    let mut what = format!("it is not in `{}`", folder.display());
    if !others.is_empty() {
        what += &format!(", which has {}", Vec::from_iter(others).join(", "));
    }
    let prepare =
        if folder.is_dir() { String::new() } else { format!("mkdir -p {} && ", quote(folder)) };
    let file = quote(&folder.join(name::conventional(name) + ".tar"));
    let fix = format!(
        "pull or build it, then run this command:\n$ {prepare}docker save -o {file} {name}"
    );
    ImageError { what, fix, is_missing: true }
}

fn quote(path: &Path) -> String {
    let text = path.to_string_lossy();
    if text.chars().all(|c| c.is_ascii_alphanumeric() || "/._-".contains(c)) {
        return text.into_owned();
    }
    format!("'{}'", text.replace('\'', r"'\''"))
}
