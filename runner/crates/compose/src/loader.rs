//! Combines compose files, and those that they include or extend, into one tree.
//!
//! The order of the steps is that of `loadYamlFile` in compose-go's `loader/loader.go`.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::rc::Rc;

use crate::context::Context;
use crate::document::{Document, ParsedFile};
use crate::env_file::{self, Format};
use crate::item::Item;
use crate::merge::{merge, normalise};
use crate::source::{Decoding, Position, real_path};
use crate::{Diagnostic, keys};

/// Merges a file and its override files. `depth` is the number of `include` keys that have led to them.
pub(crate) fn combine(
    cx: &mut Context,
    documents: &[Document],
    depth: usize,
) -> Result<Item, Diagnostic> {
    let mut merged = documents[0].root.with_entries(Vec::new());
    for document in documents {
        keys::PROJECT.check_spelling(&document.root)?;
        let document = Document { root: with_includes(cx, document, depth)?, ..document.clone() };
        if let Some(services) = document.root.entry("services").filter(|it| it.is_null()) {
            return Err(services.at.diagnostic("`services` is empty", "remove this key"));
        }
        let root = document.root.map_services(|service| extended(cx, &document, service, 0))?;
        merged = merge(cx, &[], &document.tagged.discard(&[], &merged), &root)?;
        merged = normalise(&merged)?;
    }
    Ok(merged)
}

/// Returns a service with the keys that it inherits. See `applyServiceExtends` in compose-go's `loader/extends.go`.
fn extended(
    cx: &mut Context,
    document: &Document,
    service: &Item,
    depth: usize,
) -> Result<Item, Diagnostic> {
    keys::SERVICE.check_spelling(service)?;
    let Some(extends) = service.get("extends") else { return Ok(service.clone()) };
    if depth == MAX_DEPTH {
        let what = format!("`extends` has a cycle or more than {MAX_DEPTH} levels");
        return Err(extends.at.diagnostic(what, "move the common keys into one base service"));
    }
    let mut name = extends;
    if extends.is_map() {
        keys::EXTENDS.check(cx, extends)?;
        name = extends.require("service")?;
    }
    let other = extends.get("file").map(|file| extended_file(cx, file)).transpose()?;
    let owner = other.as_ref().unwrap_or(document);
    let base = owner.root.declaration("services", name.text()?, &name.at)?;
    let path = ["services", &service.key];
    let base = document.tagged.discard(&path, &extended(cx, owner, base, depth + 1)?);
    let merged = merge(cx, &path, &base, &service.without("extends"))?;
    Ok(service.with_entries(merged.entries()?.to_vec()))
}

fn extended_file(cx: &mut Context, file: &Item) -> Result<Document, Diagnostic> {
    let path = cx.host_path(file.text()?, &file.at)?;
    let key = (real_path(&path), file.at.variables.clone());
    if let Some(document) = cx.documents.get(&key) {
        return Ok(document.clone());
    }
    let mut start = cx.open(&path, &file.at, Decoding::Strict)?;
    start.variables = file.at.variables.clone();
    let mut document = ParsedFile::new(start)?.substitute(cx)?;
    document.root = normalise(&document.root)?;
    cx.documents.insert(key, document.clone());
    Ok(document)
}

/// Adds what the included projects declare. See `ApplyInclude` and `importResource` in compose-go's `loader/include.go`.
fn with_includes(cx: &mut Context, document: &Document, depth: usize) -> Result<Item, Diagnostic> {
    let Some(includes) = document.root.get("include") else { return Ok(document.root.clone()) };
    let mut root = document.root.without("include");
    for include in includes.items()? {
        let project = included_project(cx, include, depth + 1)?;
        let mut sections = Vec::new();
        for name in ["services", "volumes", "networks", "secrets", "configs"] {
            let Some(section) = project.get(name) else { continue };
            let discard = |it: &Item| Ok(document.tagged.discard(&[name, &it.key], it));
            sections.push(section.map_entries(discard)?);
        }
        root = merge(cx, &[], &root.with_entries(sections), &root)?;
    }
    Ok(root)
}

fn included_project(cx: &mut Context, include: &Item, depth: usize) -> Result<Item, Diagnostic> {
    cx.included_projects += 1;
    if depth > MAX_DEPTH || cx.included_projects > MAX_INCLUDED_PROJECTS {
        let what = format!(
            "`include` has a cycle, more than {MAX_DEPTH} levels or more than {MAX_INCLUDED_PROJECTS} entries"
        );
        return Err(include.at.diagnostic(what, "include each file only once"));
    }
    let mut files = include;
    if include.is_map() {
        keys::INCLUDE.check(cx, include)?;
        files = include.require("path")?;
    }
    let mut starts = Vec::new();
    for file in files.items()? {
        let path = cx.host_path(file.text()?, &file.at)?;
        starts.push(cx.open(&path, &file.at, Decoding::Strict)?);
    }
    let first = starts.first().ok_or_else(|| files.expected("the path of a compose file"))?;
    let folder = match include.get("project_directory") {
        Some(folder) => cx.host_path(folder.text()?, &folder.at)?,
        None => first.resolve("."),
    };
    let variables = Rc::new(included_variables(cx, include, folder.join(".env"))?);
    let mut documents = Vec::new();
    for start in starts {
        let mut start = start.relative_to(&folder);
        start.variables = Rc::clone(&variables);
        documents.push(ParsedFile::new(start)?.substitute(cx)?);
    }
    combine(cx, &documents, depth)
}

/// Reads the `env_file` of an `include`, or else `usual` if that exists. The variables of the including project take precedence.
fn included_variables(
    cx: &mut Context,
    include: &Item,
    usual: PathBuf,
) -> Result<BTreeMap<String, String>, Diagnostic> {
    let mut files: Vec<(PathBuf, &Position)> = Vec::new();
    for file in include.get("env_file").map_or(Ok(&[][..]), Item::items)? {
        files.push((cx.host_path(file.text()?, &file.at)?, &file.at));
    }
    if files.is_empty() && usual.is_file() {
        files.push((usual, &include.at));
    }
    let mut values = BTreeMap::new();
    for (path, at) in files.iter().filter(|(path, _)| path.as_os_str() != "/dev/null") {
        let mut file = cx.open(path, at, Decoding::MarkInvalid)?;
        file.variables = at.variables.clone();
        env_file::parse(cx, &file, Format::Interpolated, &BTreeMap::new(), &mut values)?;
    }
    values.extend((*include.at.variables).clone());
    cx.charge(values.iter().map(|(name, value)| name.len() + value.len()).sum(), &include.at)?;
    Ok(values)
}

const MAX_DEPTH: usize = 32;
/// Files that each include the next one twice would otherwise take exponential time.
const MAX_INCLUDED_PROJECTS: usize = 1_000;
