//! Checks that every link in the documentation points to an existing file and heading.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use super::files;

#[test]
fn every_link_of_a_page_leads_somewhere() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let (mut checked, mut broken) = (0, Vec::new());
    let hidden = [".github/CONTRIBUTING.md", ".ci/README.md", ".ci/RELEASING.md"];
    for page in files(&root, &["md"]).into_iter().chain(hidden.map(|path| root.join(path))) {
        let text = fs::read_to_string(&page).expect("the page is readable");
        let folder = page.parent().expect("a file has a parent folder");
        for link in links(&text) {
            let (path, heading) = link.split_once('#').unwrap_or((link, ""));
            let target = if path.is_empty() { page.clone() } else { folder.join(path) };
            checked += 1;
            if !exists(&target, heading) {
                broken.push(format!("{}: {link}", page.strip_prefix(&root).unwrap().display()));
            }
        }
    }
    assert!(broken.is_empty(), "broken links:\n{}", broken.join("\n"));
    assert!(checked > 500, "only {checked} links");
}

/// Comments, messages and starters name a page by its path in the repository.
#[test]
fn every_page_that_the_source_mentions_exists() {
    let root = super::root();
    let endings = ["rs", "md", "toml", "yaml", "yml", "sh", "py", "go", "js", "html", "txt"];
    let mut checked = 0;
    for file in [&root, &root.join(".ci")].into_iter().flat_map(|folder| files(folder, &endings)) {
        // The files that a release wrote are never edited, so they name the pages of that release.
        if file.starts_with(root.join("runner/tests/released")) {
            continue;
        }
        let bytes = fs::read(&file).expect("the file is readable");
        let text = String::from_utf8_lossy(&bytes);
        let lines = text.lines().filter(|line| line.contains("docs/"));
        let is_separator = |it: char| !it.is_alphanumeric() && !"/._-#*".contains(it);
        for word in lines.flat_map(|line| line.split(is_separator)) {
            let link = word.trim_end_matches('.');
            if link.starts_with("docs/") && link.contains(".md") && !link.contains('*') {
                let (path, heading) = link.split_once('#').unwrap_or((link, ""));
                assert!(exists(&root.join(path), heading), "{}: {link}", file.display());
                checked += 1;
            }
        }
    }
    assert!(checked > 20, "only {checked} mentions");
}

/// Returns whether `target` exists and, unless `heading` is empty, has that heading.
fn exists(target: &Path, heading: &str) -> bool {
    match heading {
        "" => target.exists(),
        _ => fs::read_to_string(target).is_ok_and(|text| has_heading(&text, heading)),
    }
}

/// Returns the links to local pages and files. External links are not checked.
fn links(text: &str) -> impl Iterator<Item = &str> {
    let targets = prose(text).flat_map(|line| line.split("](").skip(1));
    let targets = targets.filter_map(|rest| rest.split([')', ' ']).next());
    targets.filter(|target| !target.contains("://") && !target.starts_with("mailto:"))
}

/// Returns the lines of `text` that are not inside a code block.
fn prose(text: &str) -> impl Iterator<Item = &str> {
    let mut is_code = false;
    text.lines().filter(move |line| {
        let is_fence = line.trim_start().starts_with("```");
        is_code ^= is_fence;
        !is_code && !is_fence
    })
}

/// Returns whether a page has a heading with the given anchor. As on GitHub, an anchor is built from the letters,
/// digits, hyphens and spaces in the heading, and repeated anchors get a numeric suffix.
fn has_heading(text: &str, anchor: &str) -> bool {
    let mut known: BTreeMap<String, usize> = BTreeMap::new();
    let headings = prose(text).filter(|line| line.starts_with('#'));
    let mut anchors = headings.map(|line| {
        let title = line.trim_start_matches('#').trim().to_lowercase();
        let kept = title.chars().filter(|it| it.is_alphanumeric() || " -_".contains(*it));
        let slug: String = kept.map(|it| if it == ' ' { '-' } else { it }).collect();
        let before = known.entry(slug.clone()).or_default();
        *before += 1;
        if *before == 1 { slug } else { format!("{slug}-{}", *before - 1) }
    });
    anchors.any(|known| known == anchor)
}

#[test]
fn a_link_to_a_missing_heading_is_found() {
    let page = "# A `page`\n\n[here](#a-page) and [there](https://example.org)\n\n```sh\n# no [link](x)\n```\n## A page\n";
    assert_eq!(links(page).collect::<Vec<_>>(), ["#a-page"]);
    assert!(has_heading(page, "a-page") && has_heading(page, "a-page-1"));
    assert!(!has_heading(page, "no-linkx") && !has_heading(page, "a-page-2"));
}
